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
--@stream/publish.lua:10
local needs_policy = false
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
--@stream/publish.lua:13
catch_up()
local WINDOW, IDS = 120000, 1000000

local appended, count, bytes, delayed, ids = {}, 0, 0, {}, {}
local created = meta ~= false
local is_accepted = false

local function seen(id)
  if ids[id] then return ids[id] end
  if not meta or now >= window + 2 * WINDOW then return nil end
  return tonumber(redis.call('HGET', KEYS[4], id) or (now < window + WINDOW and redis.call('HGET', KEYS[5], id)) or nil)
end


local function in_common(of, number)
  local generations = redis.call('HGET', info, '\1') or ''
  for at = 1, #generations, 16 do
    if struct.unpack('>I8', generations, at) == of then
      if at + 16 > #generations then return number end
      return math.min(number, struct.unpack('>I8', generations, at + 24) - 1)
    end
  end
end



local found, searched, missing = nil, last + 1, 0


local function published(after_generation, after)
  if not meta then return {}, after_generation == 0 end
  if after_generation == 0 then after = 0 else after = in_common(after_generation, after) end
  if not after then return {}, false end
  local wanted, stop = after + 1, searched
  found, searched = found or {}, math.min(searched, wanted)
  while wanted < stop do
    local page = redis.call('XRANGE', log, id_of(wanted), '+', 'COUNT', math.min(20, stop - wanted))
    if #page == 0 then missing, wanted = math.max(missing, stop - 1), stop end
    for _, entry in ipairs(page) do
      local events, at = entry[2][2], 1
      local _, first, _, _, number = struct.unpack('>I8I8I8I8I4', entry[2][1], 2)
      if first > wanted then missing = math.max(missing, first - 1) end
      for seq = first, first + number - 1 do
        local length = struct.unpack('>I4', events, at)
        found[string.sub(events, at + 4, at + 19)] = seq
        at = at + 4 + length
      end
      wanted = first + number
    end
  end
  return found, missing <= after
end

local function done_before(at, items, found)
  local fates = {}
  for index = 1, items do
    local id, delay, event = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
    local seq = found[string.sub(event, 1, 16)]
    local known = id ~= '' and delay == 0 and seen(id)
    fates[index] = seq or (known and -1 - known) or 0
    at = at + 3
  end
  return fates
end

local function late(id, event) return struct.pack('>I2', #id) .. id .. event end

local function was_done(at, items, found)
  for index = at, at + 3 * items - 1, 3 do
    local id, delay, event = ARGV[index], ARGV[index + 1], ARGV[index + 2]
    if found[string.sub(event, 1, 16)] then return true end
    if delay ~= '0' and redis.call('ZSCORE', KEYS[3], late(id, event)) then return true end
  end
  return false
end

local function accept(at)
  local id, delay, event = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
  local known = id ~= '' and seen(id)
  if known then return -1 - known end
  if delay > 0 then
    if id ~= '' then ids[id] = 0 end
    delayed[#delayed + 1] = { now + delay, late(id, event) }
    return 0
  end
  count, bytes = count + 1, bytes + #event
  appended[#appended + 1] = struct.pack('>I4', #event) .. event
  if id ~= '' then ids[id] = last + count end
  return last + count
end

local function decide(at)
  local flags, expected, after_generation, after, items = struct.unpack('>BI8I8I8I4', ARGV[at])
  local from, stop = at + 1, at + 1 + 3 * items
  local function has(flag) return math.floor(flags / flag) % 2 == 1 end
  if has(2) and not created then return 2, stop end
  if has(4) then
    local found, whole = published(after_generation, after)
    if was_done(from, items, found) then return done_before(from, items, found), stop end
    if not whole then return 4, stop end
  end
  if has(1) and expected ~= last + count then return 1, stop end
  local size = 0
  for index = from, stop - 1, 3 do size = size + #ARGV[index + 2] end
  if is_full(count + items, bytes + size) then return 3, stop end
  created, is_accepted = true, true
  local fates = {}
  for index = 1, items do fates[index] = accept(from + 3 * (index - 1)) end
  return fates, stop
end

local function turn_window()
  if now < window + WINDOW and redis.call('HLEN', KEYS[4]) < IDS then return end
  redis.call('UNLINK', KEYS[5])
  if now < window + 2 * WINDOW and redis.call('EXISTS', KEYS[4]) == 1 then
    redis.call('RENAME', KEYS[4], KEYS[5])
  else
    redis.call('UNLINK', KEYS[4])
  end
  window = now
end

local statuses, at = {}, 5
for index = 1, tonumber(ARGV[4]) do statuses[index], at = decide(at) end

local function commit()
  if created and not meta then create() end
  if next(ids) then turn_window() end
  if policy and is_accepted then
    policy.note_write(last, now)
    for _, event in ipairs(delayed) do policy.note_write(last, event[1]) end
  end
  if count > 0 then
    local failed = append(count, bytes, table.concat(appended))
    if failed then return failed end
  elseif created then
    if is_accepted then trim() end
    write_meta()
  end
  for id, seq in pairs(ids) do redis.call('HSET', KEYS[4], id, seq) end
  for _, event in ipairs(delayed) do redis.call('ZADD', KEYS[3], event[1], event[2]) end
  if #delayed > 0 then
    local due = redis.call('ZRANGE', KEYS[3], 0, 0, 'WITHSCORES')[2]
    redis.pcall('PUBLISH', ARGV[1], 'z' .. struct.pack('>I8', tonumber(due)))
  end
end
--@stream/commit.lua:1
local failed = commit()
if failed then return failed end
return { generation, unpack(statuses) }
