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
--@stream/group/delete.lua:5
local meta = redis.pcall('HGET', KEYS[1], '')
if type(meta) == 'table' then return meta end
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
--@stream/group/delete.lua:8
local refusal = meta and check_stream(meta)
if refusal then return redis.error_reply(refusal) end
redis.call('UNLINK', KEYS[2], KEYS[3])
local was = redis.call('HDEL', KEYS[1], ARGV[2])
redis.call('PUBLISH', ARGV[1], 'g' .. ARGV[2])
return was
