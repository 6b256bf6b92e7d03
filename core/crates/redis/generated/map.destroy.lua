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
local declaration = hash .. '+'
local meta = redis.pcall('HGET', hash, '')


local function remove_policy()
  local record, at = redis.pcall('HGET', declaration, ''), 1
  if type(meta) == 'string' and #meta > 40 then
--@head.lua:4
local function check_head(head, numbers, wanted)
  local at = string.find(head, '\255', numbers + 1, true) or #head + 1
  local codec, required = string.sub(head, numbers + 1, at - 1), nil
  local policy_at
  at = at + 1
  while at <= #head do
    if at + 4 > #head then return 'PONOSDAMAGED' end
    local tag, length = struct.unpack('>BI4', head, at)
    at = at + 5 + length
    if at > #head + 1 then return 'PONOSDAMAGED' end
    if tag == 128 then return 'PONOSFORMAT ' .. (string.match(string.sub(head, at - length, at - 1), '^%d+$') or '') end
    if tag == 32 and length >= 72 then policy_at = at - length - numbers end
    if tag >= 128 then required = required or tag end
  end
  if required then return 'PONOSFIELD ' .. required end
  if (string.byte(codec) or 0) == 0 then return 'PONOSDAMAGED' end
  if codec == 'str' then codec = 'text' end
  if wanted and wanted ~= '' and codec ~= (wanted == 'str' and 'text' or wanted) then return 'PONOSCODEC ' .. codec end
  return nil, policy_at
end
--@map/destroy.lua:16
    record, at = string.sub(meta, 41), select(2, check_head(meta, 40))
  end
  redis.call('UNLINK', declaration)
  local when_behind = type(record) == 'string' and at and select(4, struct.unpack('>I8I8I8I8', record, at)) or 0
  if when_behind == 0 then return end
  redis.call('HSET', declaration, '', struct.pack('>I8I8I8I8I8I8I8I8I8', 0, 0, 0, when_behind, 0, 0, 0, 0, 0))
  redis.call('PEXPIRE', declaration, 60000)
end

if type(meta) ~= 'string' or #meta < 16 then
  remove_policy()

  if redis.call('UNLINK', hash) == 1 then redis.call('UNLINK', log) end
  return { '', 0, 0, 0 }
end
local generation, revision = struct.unpack('>I8I8', meta)
if ARGV[5] and tonumber(ARGV[5]) ~= generation then return { '', generation, revision, 0 } end
remove_policy()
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
--@map/destroy.lua:35
local message = end_incarnation(ARGV[4], 3600000)
if not message then return { '', generation, revision, 0 } end
return { message, generation, revision + 1, revision + 1 }
