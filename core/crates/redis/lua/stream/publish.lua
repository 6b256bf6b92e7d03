-- Publishes what has conditions, ids or delays; the same decisions as machine/publish.rs of the store, by the tests.
--
-- ARGV, after those of every publish: the number of requests, then each: its head (flags, the last number it expects,
-- the event after which it may have been done before, the number of its events) and for each event its id, its delay
-- and the event.
-- Everything is decided first, so a refusal leaves nothing half done; `commit` then does it.
-- Returns the generation and a status for each request: the refusal, or for each event its number, 0 if it is delayed,
-- below 0 if it was there before: -1 less the number.

local needs_policy = false
--#include stream/begin.lua
--#include stream/store.lua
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

-- How many of the events up to `number` of a generation are still in this history; nil for another incarnation.
local function in_common(of, number)
  local generations = redis.call('HGET', info, '\1') or ''
  for at = 1, #generations, 16 do
    if struct.unpack('>I8', generations, at) == of then
      if at + 16 > #generations then return number end
      return math.min(number, struct.unpack('>I8', generations, at + 24) - 1)
    end
  end
end

-- All requests of a lost call come again together, so they share one search. It has read the events from `searched` on, and
-- `missing` is the last number that it has not found.
local found, searched, missing = nil, last + 1, 0

-- The numbers of the events behind one, by whose they are, and whether these are all: the log may not reach back.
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
  if has(<Stream.MUST_EXIST_FLAG>) and not created then return <Stream.Refusal.Missing>, stop end
  if has(<Stream.IS_RETRY_FLAG>) then
    local found, whole = published(after_generation, after)
    if was_done(from, items, found) then return done_before(from, items, found), stop end
    if not whole then return <Stream.Refusal.Unknown>, stop end
  end
  if has(<Stream.EXPECTS_LAST_FLAG>) and expected ~= last + count then return <Stream.Refusal.LastDiffers>, stop end
  local size = 0
  for index = from, stop - 1, 3 do size = size + #ARGV[index + 2] end
  if is_full(count + items, bytes + size) then return <Stream.Refusal.Full>, stop end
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
