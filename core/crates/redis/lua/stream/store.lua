-- The last part of every publish: whether there is room, and appending events, which lets go of what is old.

-- The number of the last event before this call.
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

-- A call that was stopped between the log and info has left an entry that only the log knows: it counts.
local function catch_up()
  if incarnation == 0 then return end
  while true do
    local entry = redis.call('XRANGE', log, '(' .. id_of(last), '+', 'COUNT', 1)[1]
    if not entry then break end
    local head, events = entry[2][1], entry[2][2]
    local _, first, _, before, count = struct.unpack('>I8I8I8I8I4', head, 2)
    last, total = first + count - 1, before + #events - 4 * count
    -- It is stored at once, so that such entries do not pile up while every call is stopped.
    redis.call('HSET', info, '', string.sub(meta, 1, 8) .. struct.pack('>I8I8', last, total) .. string.sub(meta, 25))
  end
  before_all = last
end

-- The head of the first entry that reaches `number`: its first number, time, bytes before it, number of events.
local function entry_at(number)
  local found = redis.call('XRANGE', log, id_of(number), '+', 'COUNT', 1)[1]
  if not found or #found[2][1] ~= 37 then return nil end
  local _, first, at, before, count = struct.unpack('>I8I8I8I8I4', found[2][1], 2)
  return first, at, before, count
end

-- Up to which event all groups have settled everything; false without groups. It is read once, however many requests ask.
local lowest
local function floor()
  if lowest ~= nil then return lowest end
--#include stream/floor.lua
  return lowest
end

-- Whether only what groups have not settled could make room for so many events of so many bytes behind `pending`.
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

--#include generation.lua

local function create()
  if meta then return end
  generation, window, renewed = new_generation(), now, true
  incarnation = generation
  -- If only the info was lost, the other keys name events of an earlier incarnation by numbers that will be used again. Delayed events have
  -- no numbers yet, and stay.
  redis.call('UNLINK', info, KEYS[4], KEYS[5], marks, KEYS[7])
  if redis.call('XLEN', log) > 0 then redis.call('UNLINK', log) else redis.call('PERSIST', log) end
  meta = true
  policy.note_write(0, now)
end

-- The first event that has to stay for the sake of a group.
local function first_held()
  local settled = slack > 0 and floor()
  return settled and math.max(cut, settled + 1) or math.huge
end

-- Trims the events before this one.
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
  -- If the marks were lost, or were set under a higher limit, the next one is far ahead. Up to there the log itself says where to cut.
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
  -- Marks whose part is over, at most so many in one call.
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
  -- A message may be lost: the others find out by their heartbeats.
--#include stream/tell.lua
end
