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
--@stream/maintain.lua:5
local needs_policy = true
--@stream/begin.lua:16
local info, log, marks = KEYS[1], KEYS[2], KEYS[6]

local max_len, max_bytes, max_age, slack, known, heard, now = struct.unpack('>I8I8I8I8I8I8I8', ARGV[3])
local here = tonumber(server_run)

local META = '>I8I8I8I8I8I8I8I8I8I8I8'
local meta = redis.pcall('HGET', info, '')
if type(meta) == 'table' then return meta end
local generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, latest =
  0, 0, 0, 1, 0, 0, 0, 0, 0, here, 0

local renewed = false

local head_end = meta and string.sub(meta, 89) or ARGV[2]

local policy
if not meta or head_end ~= ARGV[2] or string.byte(meta, 65) ~= 0 then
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
--@stream/head.lua:4
local function check_stream(head, wanted)
--@stream/outdated.lua:2
local is_outdated = #head > 64 and #head <= 128 and string.byte(head) == 0 and string.byte(head, 65) ~= 0
--@stream/head.lua:6
  if is_outdated then return 'PONOSOUTDATED' end
  return check_head(head, 88, wanted)
end
--@stream/begin.lua:35
  if meta then refusal, policy_at = check_stream(meta, ARGV[2]) end
  if refusal then return redis.error_reply(refusal) end
  if policy_at and not needs_policy then
    local length, size, age, when_behind, ttl, sliding, deadline = struct.unpack('>I8I8I8I8I8I8I8', head_end, policy_at)
    if ttl + sliding + deadline == 0 then policy = { max_len = length, max_bytes = size, max_age = age, when_behind = when_behind } end
  end

  local has_only_limits = policy ~= nil
  if not has_only_limits then
    local last_write = meta and struct.unpack('>I8', meta, 9) or 0
--@stream/expire.lua:2
local function expire(tombstone_ms)
  local scope, name = string.match(info, '^(.*}):s:(.*):i$')
  for _, group in ipairs(redis.call('HKEYS', info)) do
    local ending = ':' .. #name .. ':' .. name .. ':' .. group
    redis.call('UNLINK', scope .. ':g' .. ending, scope .. ':p' .. ending)
  end
  redis.call('UNLINK', unpack(KEYS, 1, 7))
  local generation = struct.unpack('>I8', meta)
--@tombstone.lua:2
redis.pcall('HSET', KEYS[1] .. '-', '', string.format('%d', generation))
redis.pcall('PEXPIRE', KEYS[1] .. '-', tombstone_ms)
--@stream/expire.lua:11
  redis.pcall('PUBLISH', ARGV[1], 'd')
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
--@stream/begin.lua:47
  end
--@stream/limits.lua:2
if policy.max_len > 0 then max_len = policy.max_len end
if policy.max_bytes > 0 then max_bytes = policy.max_bytes end
if policy.max_age > 0 then max_age = policy.max_age < 1125899906842624 and policy.max_age or 0 end
if policy.when_behind > 0 then slack = policy.when_behind - 1 end
--@stream/begin.lua:49
  if has_only_limits then policy = nil end
end
if meta then
  generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, latest =
    struct.unpack(META, meta)

  if latest - now < 60000 then now = math.max(now, latest) end

  local other = here > 0 and here ~= run
  if other or known > generation or (known == generation and heard > last) then
    renewed, generation = true, math.max(now, generation + 1, known + 1)
    if other then run = here end
  end
end
--@stream/store.lua:4
local before_all = last

local function write_meta()
  local packed = struct.pack(META, generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, now)
  if renewed then
    local begins = struct.pack('>I8I8', generation, before_all + 1)
    local generations = (redis.call('HGET', info, '\1') or '') .. begins
    redis.call('HSET', info, '\1', string.sub(generations, -1024))
  end
  redis.call('HSET', info, '', packed .. head_end)
end

local function id_of(number) return string.format('%d-%d', incarnation, number) end


local function catch_up()
  if incarnation == 0 then return end
  while true do
    local entry = redis.call('XRANGE', log, '(' .. id_of(last), '+', 'COUNT', 1)[1]
    if not entry then break end
    local head, events = entry[2][1], entry[2][2]
    local _, first, _, before, count = struct.unpack('>I8I8I8I8I4', head, 2)
    last, total = first + count - 1, before + #events - 4 * count

    redis.call('HSET', info, '', string.sub(meta, 1, 8) .. struct.pack('>I8I8', last, total) .. string.sub(meta, 25))
  end
  before_all = last
end


local function entry_at(number)
  local found = redis.call('XRANGE', log, id_of(number), '+', 'COUNT', 1)[1]
  if not found or #found[2][1] ~= 37 then return nil end
  local _, first, at, before, count = struct.unpack('>I8I8I8I8I4', found[2][1], 2)
  return first, at, before, count
end


local lowest
local function floor()
  if lowest ~= nil then return lowest end
--@stream/floor.lua:2
lowest = false
local fields = redis.call('HGETALL', info)
for index = 1, #fields, 2 do
  local settled = fields[index] ~= '' and string.byte(fields[index]) ~= 1 and tonumber(fields[index + 1])
  if settled and (not lowest or settled < lowest) then lowest = settled end
end
--@stream/store.lua:46
  return lowest
end


local function is_full(count, bytes)
  if slack == 0 or not meta then return false end
  local most, most_bytes = max_len * slack, max_bytes * slack
  if last + count - cut < most and total + bytes - base <= most_bytes then return false end
  local settled = floor()
  if not settled or settled >= last then return false end
  if last + count - math.max(settled, cut - 1) > most then return true end
  local _, _, before = entry_at(settled + 1)
  return before ~= nil and total + bytes - before > most_bytes
end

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
--@stream/store.lua:63
local function create()
  if meta then return end
  generation, window, renewed = new_generation(), now, true
  incarnation = generation


  redis.call('UNLINK', info, KEYS[4], KEYS[5], marks, KEYS[7])
  if redis.call('XLEN', log) > 0 then redis.call('UNLINK', log) else redis.call('PERSIST', log) end
  meta = true
  policy.note_write(0, now)
end


local function first_held()
  local settled = slack > 0 and floor()
  return settled and math.max(cut, settled + 1) or math.huge
end


local function cut_at(target)
  if target <= cut then return end
  cut = target
  redis.call('XTRIM', log, 'MINID', id_of(target))
end

local function trim()
  if last - cut < max_len and total - base <= max_bytes and max_age == 0 then return end
  local most = first_held()
  local target = math.max(cut, math.min(last - max_len + 1, most))
  local oldest = max_age > 0 and now - max_age or 0

  local is_unmarked = false
  if total - base > max_bytes then
    local mark = redis.call('LINDEX', marks, 0)
    local next_mark = redis.call('LINDEX', marks, 1)
    local is_far = not next_mark or total - struct.unpack('>I8', next_mark, 9) < max_bytes * 63 / 64
    is_unmarked = is_far or struct.unpack('>I8', mark) > target
    for _ = 1, is_unmarked and 64 or 0 do
      local first, _, before, count = entry_at(target)
      is_unmarked, base = first ~= nil, before or base
      if not first or total - base <= max_bytes or first + count > math.min(most, last) then break end
      target = first + count
    end
  end

  for _ = 1, 64 do
    local mark = redis.call('LINDEX', marks, 1)
    if not mark then break end
    local first, before, at = struct.unpack('>I8I8I8', mark)
    local over = first <= target or (total - base > max_bytes and not is_unmarked) or at < oldest
    if not over or first > most then break end
    target, base = math.max(target, first), math.max(base, before)
    redis.call('LPOP', marks)
  end
  cut_at(target)
end

local function append(count, bytes, events, at)
  create()
  local first, before = last + 1, total
  last, total = last + count, total + bytes
  local head = struct.pack('>c1I8I8I8I8I4', 'e', generation, first, at or now, before, count)
  local added = redis.pcall('XADD', log, id_of(last), head, events)
  if type(added) == 'table' and added.err then return added end
  local part = max_bytes / 256
  if first == 1 or before - mark_bytes >= part or (max_age > 0 and now - mark_time >= max_age / 64) then
    redis.call('RPUSH', marks, struct.pack('>I8I8I8', first, before, now))
    mark_bytes, mark_time = before, now
  end
  trim()
  if policy then policy.note_write(last, now) end
  write_meta()

--@stream/tell.lua:3
if #events > 262144 then
  redis.pcall('PUBLISH', ARGV[1], 'n' .. struct.pack('>I8I8', generation, last))
elseif #events > 1024 then
  redis.pcall('PUBLISH', ARGV[1], head)
  redis.pcall('PUBLISH', ARGV[1], events)
else
  redis.pcall('PUBLISH', ARGV[1], head .. events)
end
--@stream/store.lua:137
end
--@stream/maintain.lua:8
catch_up()
local last_write = last
--@change_policy.lua:3
local named = {}
named.max_len, named.max_bytes, named.max_age, named.when_behind, named.ttl, named.sliding = struct.unpack('>I8I8I8I8I8I8', ARGV[4])
local is_ttl_changed = named.ttl > 0 and (named.ttl ~= policy.ttl or named.sliding ~= policy.sliding)
if is_ttl_changed then policy.sliding = named.sliding end
local is_named = false
for setting, value in pairs(named) do
  if value > 0 then policy[setting], is_named = value, true end
end
if not meta then
  if is_named then
    local time = math.min(policy.ttl > 0 and policy.ttl or math.huge, 2592000000)
    redis.call('HSET', policy.declaration, '', policy.encode())
    redis.call('PEXPIRE', policy.declaration, string.format('%d', time))
  end
  return { 0, 0 }
end
if is_ttl_changed then policy.deadline, policy.is_ttl_changed = 0, 1 end
policy.note_write(last_write, (policy.deadline == 0 or policy.is_behind) and now or 0)
--@stream/maintain.lua:12
if not string.find(policy.encode(), '[^%z]') then return { 0, 0 } end
--@stream/limits.lua:2
if policy.max_len > 0 then max_len = policy.max_len end
if policy.max_bytes > 0 then max_bytes = policy.max_bytes end
if policy.max_age > 0 then max_age = policy.max_age < 1125899906842624 and policy.max_age or 0 end
if policy.when_behind > 0 then slack = policy.when_behind - 1 end
--@stream/maintain.lua:16
local function search(is_kept)
  local low, high = cut, last + 1
  while low < high do
    local middle = low == cut and low or math.floor((low + high) / 2)
    local first, at, before, count = entry_at(middle)
    if first and not is_kept(at, before) then low = first + count else high = math.min(middle, first or middle) end
  end
  return low
end

local most = first_held()
local first_young = search(function(at) return max_age == 0 or at >= now - max_age end)
local first_fitting = search(function(_, before) return total - before <= max_bytes end)

first_fitting = math.min(first_fitting, entry_at(last) or first_fitting)
cut_at(math.min(math.max(first_young, first_fitting, last - max_len + 1), most))
local _, oldest_at, before = entry_at(cut)
base = before or (cut > last and total or base)
trim()
write_meta()

if is_named then redis.pcall('PUBLISH', ARGV[1], 'x' .. struct.pack('>I8I8', incarnation, last)) end

if max_age == 0 then return { policy.deadline, policy.deadline } end
local due = now + math.max(max_age, 86400000)

if oldest_at then due = oldest_at + max_age >= now and oldest_at + max_age + 1 or now + max_age end
return { math.min(due, policy.deadline > 0 and policy.deadline or due), policy.deadline }
