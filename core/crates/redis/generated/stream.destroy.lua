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
--@stream/destroy.lua:6
local log = KEYS[2]
local was = redis.call('EXISTS', KEYS[1])
local meta = redis.pcall('HGET', KEYS[1], '')
if type(meta) == 'string' and #meta >= 16 and string.sub(meta, 1, 2) == '\0\0' then

  local generation, last = struct.unpack('>I8I8', meta)
  redis.pcall('XADD', log, string.format('%d-%d', generation, last + 1), 'e', '')
  local tombstone_ms = 3600000
--@tombstone.lua:2
redis.pcall('HSET', KEYS[1] .. '-', '', string.format('%d', generation))
redis.pcall('PEXPIRE', KEYS[1] .. '-', tombstone_ms)
--@stream/destroy.lua:15
end
redis.call('UNLINK', KEYS[1], KEYS[1] .. '+')
for from = 3, #KEYS, 1000 do redis.call('UNLINK', unpack(KEYS, from, math.min(#KEYS, from + 999))) end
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
--@stream/destroy.lua:19
if was == 1 then redis.pcall('PUBLISH', ARGV[1], 'd') end
return was
