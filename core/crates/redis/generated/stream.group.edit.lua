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
--@stream/group/edit.lua:9
local info, group, leases, version, kind = KEYS[1], KEYS[2], KEYS[3], ARGV[4], ARGV[5]
local meta = redis.call('HGET', info, '')
if not meta then return -1 end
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
--@stream/group/edit.lua:13
local refusal = check_stream(meta)
if refusal then return redis.error_reply(refusal) end
local generation, last, _, cut, _, _, _, _, incarnation = struct.unpack('>I8I8I8I8I8I8I8I8I8', meta)
if tonumber(redis.call('HGET', group, 'g') or 0) ~= incarnation then return -1 end
if ARGV[3] ~= '0' and tonumber(ARGV[3]) ~= generation then return 0 end
if kind == 'samples' then
  redis.call('HSET', group, 'h', ARGV[6])
  return 1
end


local stored, fields, parts = redis.call('HGETALL', group), {}, {}
for at = 1, #stored, 2 do
  if string.find(stored[at], '^[lm]') then fields[#fields + 1], parts[stored[at]] = stored[at], string.sub(stored[at + 1], 9) end
end
local function is_partition(field) return string.sub(field, 1, 1) == 'l' end
local WAITING, RUN, NUMBER_WAITING = 20, 28, 17


local function each_run(visit)
  for _, field in ipairs(fields) do
    local part, at, size, lists = parts[field], NUMBER_WAITING, WAITING, 1
    if not is_partition(field) then at, size, lists = 5, RUN, part and struct.unpack('>I2', part) or 0 end
    for _ = 1, lists do
      local count = struct.unpack('>I4', part, at)
      for run = at + 4, at + count * size, size do
        local first, final = struct.unpack('>I8I8', part, run)
        visit(field, first, size == RUN and final or first, run, at)
      end
      at = at + 4 + count * size + 2
    end
  end
end


local function splice(field, count_at, at, removed, added)
  local part, size = parts[field], is_partition(field) and WAITING or RUN
  local count = struct.pack('>I4', struct.unpack('>I4', part, count_at) - removed + #added)
  local before = string.sub(part, 1, count_at - 1) .. count .. string.sub(part, count_at + 4, at - 1)
  parts[field] = before .. table.concat(added) .. string.sub(part, at + removed * size)
end

local function skip(seq)
  local was_pending = false
  each_run(function(field, first, final, at, count_at)
    if seq < first or seq > final then return end
    local rest, held = {}, string.sub(parts[field], at + 16, at + RUN - 1)
    if first < seq then rest[1] = struct.pack('>I8I8', first, seq - 1) .. held end
    if seq < final then rest[#rest + 1] = struct.pack('>I8I8', seq + 1, final) .. held end
    splice(field, count_at, at, 1, rest)
    was_pending = true
  end)
  return was_pending
end

local function requeue()
  local is_pending, added = {}, {}
  each_run(function(_, first, final)
    for seq = first, math.min(final, last) do is_pending[seq] = true end
  end)
  for at = 6, #ARGV, 2 do
    local field, seq = ARGV[at], tonumber(ARGV[at + 1])
    if seq < cut then return false end
    if parts[field] and not is_pending[seq] and seq <= struct.unpack('>I8', parts[field]) then
      added[field], is_pending[seq] = added[field] or {}, true
      table.insert(added[field], struct.pack('>I8I4I8', seq, 0, 0))
    end
  end
  for field, entries in pairs(added) do splice(field, NUMBER_WAITING, NUMBER_WAITING + 4, 0, entries) end
  return true
end

if kind == 'settings' and redis.call('HGET', group, 'o') ~= ARGV[6] then return 0 end
if kind == 'skip' and not skip(tonumber(ARGV[6])) then return 0 end
if kind == 'requeue' and not requeue() then return 0 end
if kind == 'seek' then
  local partition = struct.pack('>I8I8I4', math.min(math.max(tonumber(ARGV[6]), cut - 1), last), 0, 0)
  for _, field in ipairs(fields) do parts[field] = is_partition(field) and partition end
end
local floor = last
each_run(function(_, first) floor = math.min(floor, first - 1) end)

if kind == 'settings' then redis.call('HSET', group, 'o', ARGV[7], 'f', ARGV[8]) end
if kind == 'pause' then redis.call('HSET', group, 'p', ARGV[6]) end
for _, field in ipairs(fields) do
  if is_partition(field) then floor = math.min(floor, (struct.unpack('>I8', parts[field]))) end
  if parts[field] then
    redis.call('HSET', group, field, version .. parts[field])
  else
    redis.call('HDEL', group, field)
    redis.call('ZREM', leases, string.sub(field, 2))
  end
end
redis.call('HSET', group, 'e', version)
redis.call('HSET', info, ARGV[2], string.format('%d', floor))
--@stream/group/change.lua:5
local function tell_change(leases, channel, name)
  redis.pcall('ZADD', leases, 1 + (redis.call('ZSCORE', leases, '') or 0), '')
  local told = redis.pcall('PUBLISH', channel, 'g' .. name)
  return type(told) == 'number' and told or 0
end
--@stream/group/edit.lua:109
tell_change(leases, ARGV[1], ARGV[2])
return 1
