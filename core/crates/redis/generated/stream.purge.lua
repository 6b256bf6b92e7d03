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
--@stream/purge.lua:5
local info, log, marks, removed = KEYS[1], KEYS[2], KEYS[6], KEYS[7]
local meta = redis.call('HGET', info, '')
if not meta then return 0 end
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
--@stream/purge.lua:9
local refusal = check_stream(meta)
if refusal then return redis.error_reply(refusal) end
local _, last, total, cut, _, _, _, _, incarnation = struct.unpack('>I8I8I8I8I8I8I8I8I8', meta)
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
--@stream/purge.lua:13
redis.call('PERSIST', log)
redis.call('UNLINK', marks, removed)
redis.call('RPUSH', marks, struct.pack('>I8I8I8', last + 1, total, tonumber(ARGV[2])))
redis.call('HSET', info, '', string.sub(meta, 1, 24) .. struct.pack('>I8I8', last + 1, total) .. string.sub(meta, 41))

redis.pcall('PUBLISH', ARGV[1], 'x' .. struct.pack('>I8I8', incarnation, last))
return last + 1 - cut
