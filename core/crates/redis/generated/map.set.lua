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
--@map/find.lua:10
local hash, log = KEYS[1], KEYS[2]
local log_length, log_bytes, max_value, known, heard, now = struct.unpack('>I8I8I8I8I8I8', ARGV[3])

local RUN = '\255\0\0\0\0run'
local own_fields = redis.pcall('HMGET', hash, '', RUN)
if own_fields.err then return own_fields end
local meta, run = own_fields[1], own_fields[2]
local generation, revision, last, mean, segments = 0, 0, '\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0', 0, 0

local head_end = meta and string.sub(meta, 41) or ARGV[2]

local policy
if not meta or head_end ~= ARGV[2] or log_length ~= 10000 then
  local refusal, policy_at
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
--@map/find.lua:25
  if meta then refusal, policy_at = check_head(meta, 40, ARGV[2]) end
  if refusal then return redis.error_reply(refusal) end
  local last_write = meta and struct.unpack('>I8', meta, 9) or 0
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
--@map/find.lua:29
  local function expire(tombstone_ms)
    end_incarnation(last, tombstone_ms)
    run = false
  end
--@policy.lua:7
local POLICY_LAYOUT = '>I8I8I8I8I8I8I8I8I8'
local NO_POLICY = string.rep('\0', 72)
local declaration = KEYS[1] .. '+'
local declared = not meta and redis.call('HGET', declaration, '')

local function read_policy(bytes, at)
  policy = { declaration = declaration }
  policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding, policy.deadline,
    policy.last_write, policy.is_ttl_changed = struct.unpack(POLICY_LAYOUT, bytes, at)
end

read_policy(policy_at and head_end or declared or NO_POLICY, policy_at or 1)
local is_behind = policy.sliding == 1 and policy.last_write ~= last_write
if policy.deadline > 0 and policy.deadline <= now and not is_behind then
  expire(policy.is_ttl_changed == 1 and 3600000 or 10000)
  meta, head_end, policy_at = false, ARGV[2], nil
  read_policy(NO_POLICY, 1)
end
policy.is_behind = is_behind

function policy.encode()
  return struct.pack(POLICY_LAYOUT, policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding,
    policy.deadline, policy.last_write, policy.is_ttl_changed)
end


function policy.note_write(number, at)
  if policy.sliding == 1 then policy.last_write = number end
  if policy.ttl > 0 and policy.ttl < 1125899906842624 and (policy.sliding == 1 or policy.deadline == 0) then
    policy.deadline = math.max(policy.deadline, at + policy.ttl)
  end
  local record = policy.encode()
  if record == NO_POLICY then return end
  if not policy_at then
    local separator = string.find(head_end, '\255', 1, true) and '' or '\255'
    head_end = head_end .. separator .. struct.pack('>BI4', 32, #record)
    policy_at = #head_end + 1
    redis.call('UNLINK', declaration)
  end
  head_end = string.sub(head_end, 1, policy_at - 1) .. record .. string.sub(head_end, policy_at + #record)
end
--@map/find.lua:34
  if log_length ~= 10000 then policy.max_len = log_length end
  if policy.max_len > 0 then log_length = policy.max_len end
end
if meta then generation, revision, last, mean, segments = struct.unpack('>I8I8c16I4I4', meta) end
--@map/begin.lua:5
local may_be_lost = known > generation or (known == generation and heard > revision)
if meta then
  may_be_lost = may_be_lost or (run and run ~= server_run and server_run ~= '0')
elseif may_be_lost then

  may_be_lost = redis.call('EXISTS', log) == 0 or redis.pcall('XRANGE', log, '-', '+', 'COUNT', 1)[1]
end
if may_be_lost then
--@map/bridge.lua:3
local follows = generation
if not meta then generation, revision = known, heard end
local next = math.max(now, known + 1, generation + 1 + math.ceil(math.max(0, heard - revision) / 1000))
generation, revision = next, revision + (next - generation) * 1000
local message = struct.pack('>I8I8I8I4I4c16BI2', generation, follows, revision, 1, 19, last, 1, 0)
--@map/append.lua:2
local id = string.format('%d-%d', generation, revision)
local added = redis.pcall('XADD', log, id, 'd', message)
if type(added) == 'table' and added.err then
  if not string.find(added.err, 'equal or smaller', 1, true) then return added end
  redis.call('UNLINK', log)
  redis.call('XADD', log, id, 'd', message)
end
if not meta then redis.call('PERSIST', log) end
--@map/bridge.lua:9
if policy then policy.note_write(revision, (policy.is_behind or not meta) and now or 0) end
meta, run = struct.pack('>I8I8c16I4I4', generation, revision, last, mean, segments) .. head_end, server_run == '0' and run or server_run
redis.call('HSET', hash, '', meta, RUN, run)
redis.pcall('PUBLISH', ARGV[1], message)
--@map/begin.lua:14
end
if not meta then
--@generation.lua:3
local function new_generation()
  local older = known
  if redis.call('EXISTS', log) == 1 then

    local about = redis.pcall('XINFO', 'STREAM', log)
    for index = 1, #about, 2 do
      if about[index] == 'last-generated-id' then
        older = math.max(older, tonumber(string.match(about[index + 1], '^%d+')))
      end
    end
  end
  return math.max(now, older + 1)
end
--@map/begin.lua:17
  generation = new_generation()

  local has_ttl = policy.ttl > 0 and policy.ttl < 1125899906842624
  if has_ttl or policy.when_behind > 0 then revision = generation * 1000 end
end
local first = revision + 1
--@map/set.lua:10
revision = first
local records = { '', ARGV[5], ARGV[6] }
local fields = { '', '', ARGV[4], struct.pack('>I8', revision) .. ARGV[6] }
for at = 7, #ARGV, 3 do
  revision = revision + 1
  local place = #fields
  fields[place + 1] = ARGV[at]
  fields[place + 2] = struct.pack('>I8', revision) .. ARGV[at + 2]
  records[place] = ARGV[at + 1]
  records[place + 1] = ARGV[at + 2]
end
last = string.sub(ARGV[#ARGV - 1], 5, 20)
--@map/log.lua:4
local count = revision - first + 1
records[1] = struct.pack('>I8I8I8I4', generation, now, first, count)
local message = table.concat(records)
mean = mean == 0 and #message or math.ceil(mean * 0.95 + #message * 0.05)
local incarnation = generation
--@overlap.lua:4
local overlaps = count > 1 and redis.pcall('XRANGE', log, string.format('%d-%d', incarnation, first), '+', 'COUNT', 1)[1]
--@map/log.lua:10
if overlaps then redis.call('UNLINK', log) end
--@map/append.lua:2
local id = string.format('%d-%d', generation, revision)
local added = redis.pcall('XADD', log, id, 'd', message)
if type(added) == 'table' and added.err then
  if not string.find(added.err, 'equal or smaller', 1, true) then return added end
  redis.call('UNLINK', log)
  redis.call('XADD', log, id, 'd', message)
end
if not meta then redis.call('PERSIST', log) end
--@map/log.lua:13
if revision % 16 < count or #message > 512 then
  local length = math.max(16, math.min(log_length, math.floor(log_bytes / mean)))
  redis.call('XTRIM', log, 'MAXLEN', '~', string.format('%d', length))
end
--@map/set.lua:23
if segments > 0 then
--@map/segments.lua:3
local function segment(key, number) return '\255' .. struct.pack('>I4', number) .. key end


local function segments_of(stored)
  if not stored or #stored < 21 or string.byte(stored, 17) < 128 then return 0 end
  return math.min(segments, (struct.unpack('>I4', stored, 18)))
end
--@map/set.lua:25
  for place = 3, #fields, 2 do
    for number = 1, segments_of(redis.call('HGET', hash, fields[place])) do
      segments = segments - redis.call('HDEL', hash, segment(fields[place], number))
    end
  end
end
if policy then policy.note_write(revision, now) end
fields[2] = struct.pack('>I8I8c16I4I4c0', generation, revision, last, mean, segments, head_end)
if not (meta and run) then fields[#fields + 1], fields[#fields + 2] = RUN, server_run end
redis.call('HSET', hash, unpack(fields))
redis.pcall('PUBLISH', ARGV[1], #message > 262144 and records[1] or message)
return records[1]
