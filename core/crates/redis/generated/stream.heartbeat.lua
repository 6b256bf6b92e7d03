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
--@stream/heartbeat.lua:10
local now = tonumber(ARGV[2])
--@stream/group/heartbeat.lua:4
local function beat(leases, consumer)
  local highest = tonumber(redis.call('ZRANGE', leases, -1, -1, 'WITHSCORES')[2] or 0)
  redis.call('ZADD', leases, math.max(now, highest + 1), consumer)
end
--@stream/heartbeat.lua:12
local answer, here, streams = {}, tonumber(server_run), tonumber(ARGV[1])

local TOLD = 32


local function renewed(info, meta, known, heard)
  local generation, last = struct.unpack('>I8I8', meta)
  local run = struct.unpack('>I8', meta, 73)
  local other = here > 0 and here ~= run
  if not (other or known > generation or (known == generation and heard > last)) then return meta end
  generation = math.max(now, generation + 1, known + 1)
  local generations = (redis.call('HGET', info, '\1') or '') .. struct.pack('>I8I8', generation, last + 1)
  local middle = string.sub(meta, 9, 72)
  meta = struct.pack('>I8', generation) .. middle .. struct.pack('>I8', other and here or run) .. string.sub(meta, 81)
  redis.call('HSET', info, '\1', string.sub(generations, -1024), '', meta)
  return meta
end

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
--@stream/heartbeat.lua:33
local refusal

local function try_call(...)
  local found = redis.pcall(...)
  if type(found) ~= 'table' or not found.err then return found end
  if string.sub(found.err, 1, 9) ~= 'WRONGTYPE' then return redis.call(...) end
  refusal = found.err
end

for index = 1, streams do
  local info, log, delayed = KEYS[3 * index - 2], KEYS[3 * index - 1], KEYS[3 * index]
  refusal = nil
  local meta, found = try_call('HGET', info, ''), {}
  if meta then
    local length, due = try_call('XLEN', log), try_call('ZRANGE', delayed, 0, 0, 'WITHSCORES')
    refusal = check_stream(meta) or refusal
    if not refusal then
      meta = renewed(info, meta, tonumber(ARGV[2 * index + 1]), tonumber(ARGV[2 * index + 2]))
      found = { meta, length, due[2] or '' }
    end
  end
  answer[index] = refusal or found
end
for index = 1, #KEYS - 3 * streams do
  local leases, at = KEYS[3 * streams + index], 1 + 2 * streams + 2 * index
  local consumer, place = ARGV[at], tonumber(ARGV[at + 1])
  local is_readable = place == 0 or type(answer[place]) == 'table'
  local told = {}
  if is_readable and try_call('ZSCORE', leases, consumer) then
    beat(leases, consumer)
    told = redis.call('ZRANGE', leases, 0, TOLD - 1, 'WITHSCORES')
  end
  answer[#answer + 1] = told
end
return answer
