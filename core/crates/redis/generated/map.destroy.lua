-- @generated from core/crates/redis/lua by `make generate`; do not edit.
--@prelude.lua:3
local server_run = table.remove(ARGV)
if server_run == 'packed' then
  local read = struct.unpack
  local arguments = table.remove(ARGV)
  local keys = table.remove(ARGV)
  for list, words in pairs({ [KEYS] = keys, [ARGV] = arguments }) do
    local count, at = #list, 1
    while at <= #words do
      count = count + 1
      list[count], at = read('>I4c0', words, at)
    end
  end
  server_run = table.remove(ARGV)
end

do
  local count = #ARGV
  local fence, signed_epoch = ARGV[count - 1], ARGV[count]
  ARGV[count], ARGV[count - 1] = nil, nil
  if fence ~= '' then
    local stored = redis.pcall('HGET', fence, '')
    if stored or signed_epoch ~= '0' then
      local lowest, epoch = tonumber(stored) or 0, tonumber(signed_epoch)
      if math.abs(epoch) < lowest then return redis.error_reply('PONOSLATE the client has sent a later write') end
      if -epoch > lowest then
        redis.pcall('HSET', fence, '', -epoch)
        redis.pcall('PEXPIRE', fence, '86400000')
      end
    end
  end
end
--@map/destroy.lua:6
local hash, log = KEYS[1], KEYS[2]
local now = struct.unpack('>I8', ARGV[3], 41)
redis.call('UNLINK', hash .. '+')
local meta = redis.pcall('HGET', hash, '')
if type(meta) ~= 'string' or #meta < 16 then

  if redis.call('UNLINK', hash) == 1 then redis.call('UNLINK', log) end
  return { '', 0, 0, 0 }
end
local generation, revision = struct.unpack('>I8I8', meta)
if ARGV[5] and tonumber(ARGV[5]) ~= generation then return { '', generation, revision, 0 } end
--@map/end_incarnation.lua:3
local function end_incarnation(id, tombstone_ms)
  local generation, revision = struct.unpack('>I8I8', meta)
  local empty = redis.call('HLEN', hash) == 1 + redis.call('HEXISTS', hash, '\255\0\0\0\0run')
  redis.call('UNLINK', hash)
--@tombstone.lua:2
redis.pcall('HSET', KEYS[1] .. '-', '', string.format('%d', generation))
redis.pcall('PEXPIRE', KEYS[1] .. '-', tombstone_ms)
--@empty_log.lua:3
local about = redis.pcall('XINFO', 'STREAM', log)
redis.call('UNLINK', log)
for index = 1, #about, 2 do
  if about[index] == 'last-generated-id' then
    redis.pcall('XADD', log, about[index + 1], 'e', '')
    redis.call('XTRIM', log, 'MAXLEN', 0)
    redis.call('PEXPIRE', log, 3600000)
  end
end
--@map/end_incarnation.lua:9
  redis.call('PEXPIRE', log, tombstone_ms)
  if empty then return nil end
  local record = struct.pack('>I4c16BI2', 20, id, 1, 1) .. 'C'
  local message = struct.pack('>I8I8I8I4', generation, now, revision + 1, 1) .. record
  redis.pcall('PUBLISH', ARGV[1], message)
  return message
end
--@map/destroy.lua:18
local message = end_incarnation(ARGV[4], 3600000)
if not message then return { '', generation, revision, 0 } end
return { message, generation, revision + 1, revision + 1 }
