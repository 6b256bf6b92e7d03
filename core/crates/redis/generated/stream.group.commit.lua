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
--@stream/group/generation.lua:3
local info, group, leases = KEYS[1], KEYS[2], KEYS[3]
local meta = redis.call('HGET', info, '')
if meta and (#meta <= 88 or string.find(meta, '\255', 89, true)) then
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
--@stream/head.lua:4
local function check_stream(head, wanted)
--@stream/outdated.lua:2
local is_outdated = #head > 64 and #head <= 128 and string.byte(head) == 0 and string.byte(head, 65) ~= 0
--@stream/head.lua:6
  if is_outdated then return 'PONOSOUTDATED' end
  return check_head(head, 88, wanted)
end
--@stream/group/generation.lua:7
  local refusal = check_stream(meta)
  if refusal then return redis.error_reply(refusal) end
end

if not meta or struct.unpack('>I8', meta, 65) ~= tonumber(ARGV[3]) then return { -1 } end
if redis.call('HGET', group, 'g') ~= ARGV[3] then return { -1 } end
--@stream/group/update.lua:11
local goes, takes, parts = ARGV[6], ARGV[8], tonumber(ARGV[9])
if ARGV[7] ~= '' then
  local count = redis.call('ZSCORE', leases, goes)
  if count and tonumber(count) ~= tonumber(ARGV[7]) then return { 2 } end
end
if takes ~= '' then
  local generation, last = struct.unpack('>I8I8', meta)
  local of, number = struct.unpack('>I8I8', takes)
  if (of > 0 and of ~= generation) or number > last then return { 3 } end
end
for index = 1, parts do
  local stored = redis.call('HGET', group, ARGV[8 + 2 * index])
  local version = stored and string.sub(stored, 1, 8) or ''
  if version ~= ARGV[9 + 2 * index] then
    return { 0, redis.call('HGETALL', group), redis.call('ZRANGE', leases, 0, -1, 'WITHSCORES') }
  end
end

--@stream/group/change.lua:5
local function tell_change(leases, channel, name)
  redis.pcall('ZADD', leases, 1 + (redis.call('ZSCORE', leases, '') or 0), '')
  local told = redis.pcall('PUBLISH', channel, 'g' .. name)
  return type(told) == 'number' and told or 0
end
--@stream/group/update.lua:30
local function commit()
  for index = 1, parts do
    local field, value = ARGV[8 + 2 * index], ARGV[9 + 2 * parts + index]
    if value == '' then
      redis.call('HDEL', group, field)
    else
      redis.call('HSET', group, field, value)
    end
  end
  if goes ~= '' then redis.call('ZREM', leases, goes) end
  redis.call('HSET', info, ARGV[2], ARGV[4])
  if ARGV[5] == '1' then
    tell_change(leases, ARGV[1], ARGV[2])
  elseif ARGV[5] ~= '' then
    redis.pcall('PUBLISH', ARGV[1], 'g' .. ARGV[5])
  end
end
--@stream/group/commit.lua:4
commit()
return { 1 }
