-- Changes cells of slots, each request as a whole or not at all; the same decisions as model/pool/cells.rs, with which the
-- tests compare it.
--
-- KEYS: the board, the counts of changes, with what the names of slots begin, and what limits count.
-- ARGV: with what the channels of nodes begin, the channel of ends, that of the board; the numbers of slots, of nodes, of limits, of
-- shapes and of requests, packed, with the head of each request after them; the slots; the cells of nodes, of limits and of assigned
-- tenants on the board; the shapes; then of each request: the new cell, the cells that were seen ('' for none), those that are
-- written, the names of those that go, what is told of jobs to callers, and more new cells with the numbers of their slots.
-- A shape is what many requests have in common, so it is read once: who writes, how many arguments there are of each sort, whether it
-- only adds a job, and what is done to the counts of limits.
-- A head is the numbers of the slot and of the shape; for an owner, also what it has heard and its name.
-- Returns for each request the number of its change, or below 0 why it is refused; or which limit does not allow it, when it
-- will (0: not by time alone), and its number.

-- Each use of a global name costs a look-up.
local ARGV, unpack, type, call, pack, read, sub = ARGV, unpack, type, redis.call, struct.pack, struct.unpack, string.sub
local board, counts, begin, counted = KEYS[1], KEYS[2], KEYS[3], KEYS[4]
local heads = ARGV[4]
local slots, nodes, limits, shape_count, requests, head = read('>I2I2I2I2I2', heads)
local WAIT, START, ENDLESS = 1, 2, 2 ^ 52
local THERE, DIFFERS, FENCED, MOVED, BEHIND = -1, -2, -3, -4, -4
--LARGE
local NOBODY = '\0\0\0\0\0\0\0\0'

local newer = call('HGET', board, 'f')
if newer then return redis.error_reply('PONOSFORMAT ' .. (string.match(newer, '^%d+$') or '')) end
local known = call('HMGET', board, unpack(ARGV, 5, 5 + slots + nodes + limits))
local assigned = known[slots + nodes + limits + 1]
assigned = assigned and read('>I8', assigned) or 0
-- For each slot: how often others than its owner have changed it, and the last change of a cell that was there.
local numbers = call('HMGET', counts, unpack(ARGV, 5, 4 + slots))
local renumbered, renumbered_len, told, ended, verdicts = {}, 0, {}, {}, {}

-- The number of the next change of a slot, and that of its last change of a cell that was there.
local function next_number(slot)
  if not numbers[slot] then return 1, 0 end
  local news, turn = read('>I8I8', numbers[slot])
  return news + 1, turn
end

local function renumber(slot, news, turn)
  local packed = pack('>I8I8', news, turn)
  numbers[slot] = packed
  renumbered[renumbered_len + 1] = ARGV[4 + slot]
  renumbered[renumbered_len + 2] = packed
  renumbered_len = renumbered_len + 2
end

-- For each limit how many jobs wait and run, when the next start is due, and its number; and what is allowed, if it is set.
-- A batch is no limit: its last number is how many of its tasks have failed.
local meters, bounds, batches, moved, released, queue_is_bounded = {}, {}, {}, {}, {}, false
if limits > 0 then
  local first = 5 + slots + nodes
  local found = call('HMGET', counted, unpack(ARGV, first, first + limits - 1))
  for limit = 1, limits do
    meters[limit] = found[limit] and { read('>I8I8I8I8', found[limit]) } or { 0, 0, 0, 0 }
    local bound = known[slots + nodes + limit]
    batches[limit] = sub(ARGV[first + limit - 1], 1, 7) == 'lbatch/'
    bounds[limit] = bound and { read('>I8I8I8I8B', bound) }
    queue_is_bounded = queue_is_bounded or (bound and bounds[limit][2] < ENDLESS)
  end
end

local shapes, at, only_adds = {}, 6 + slots + nodes + limits, not queue_is_bounded
for index = 1, shape_count do
  local text, changes = ARGV[at], {}
  local shape = { read('>I2I2I2I2I2I2I2BI8B', text) }
  for position = shape[11], #text, 14 do changes[#changes + 1] = { read('>I2i4i4i4', text, position) } end
  only_adds = only_adds and shape[10] == 1 and shape[9] == assigned
  shape[10], shapes[index], at = changes, shape, at + 1
end

-- Which limit does not allow something now.
local function held(changes, asks, now)
  if asks == 0 or (asks == WAIT and not queue_is_bounded) then return end
  for place, change in ipairs(changes) do
    local limit, more, begun, freed = unpack(change)
    local meter, bound = meters[limit], bounds[limit]
    if asks == START and more == 0 and begun == 0 and freed == 0 then
      if meter[1] + meter[2] > 0 then return { place - 1, 0, meter[4] } end
    elseif bound then
      local running, waiting, interval, tolerance, paused = unpack(bound)
      if asks == WAIT and meter[1] + math.max(1, more) > waiting then return { place - 1, 0, meter[4] } end
      if asks == START and (paused == 1 or meter[2] >= running) then return { place - 1, 0, meter[4] } end
      if asks == START and interval > 0 and meter[3] - tolerance > now * 1000 then
        return { place - 1, math.ceil((meter[3] - tolerance) / 1000), meter[4] }
      end
    end
  end
end

local function count(changes, asks, now)
  for index = 1, #changes do
    local change = changes[index]
    local limit, waiting, running, freed = change[1], change[2], change[3], change[4]
    local meter, bound = meters[limit], bounds[limit]
    local was_full = bound and meter[2] >= bound[1]
    local waits, runs = meter[1] + waiting, meter[2] + running
    meter[1], meter[2], moved[limit] = waits > 0 and waits or 0, runs > 0 and runs or 0, true
    if batches[limit] then
      meter[4] = math.max(0, meter[4] + freed)
      if waiting + running < 0 and meter[1] + meter[2] == 0 then released[limit] = ENDLESS end
    elseif bound then
      if asks == START and bound[3] > 0 then meter[3] = math.max(meter[3], now * 1000) + bound[3] end
      meter[4] = meter[4] + freed
      -- Nobody waits for room if there was some.
      if was_full and running < 0 then released[limit] = meter[4] end
    end
  end
end

-- The owner of a slot, if there is one, is told of a change: where its cells go, piece by piece. All are joined once, as Lua
-- reads each byte of a string that it makes.
local function tell(slot, number, cells)
  local owner = known[slot] and sub(known[slot], 9, 16) or NOBODY
  if owner == NOBODY then return end
  local message = told[owner] or { parts = { 'j' }, heads = {} }
  told[owner] = message
  message.heads[#message.heads + 1] = #message.parts + 1
  message.parts[#message.parts + 1] = pack('>I4I8I2', tonumber(ARGV[4 + slot]), number, cells)
  return message.parts
end

local function add(parts, name, value)
  if not parts then return end
  local last = #parts
  parts[last + 1], parts[last + 2], parts[last + 3] = pack('>I2I4', #name, #value), name, value
end

-- Most calls only add jobs that no limit can refuse. This loop does the same for them as the next one, without its questions.
if only_adds then
  local added, numbered = {}, { read('>' .. string.rep('H', 2 * requests), heads, head) }
  -- Tables that have their size already: to grow, a table is copied several times.
  verdicts, renumbered = { unpack(numbered, 1, requests) }, { unpack(numbered) }
  for request = 1, requests do
    local slot, shape = numbered[2 * request - 1], numbered[2 * request]
    local field, number, turn = ARGV[4 + slot], 0, 0
    if numbers[slot] then number, turn = read('>I8I8', numbers[slot]) end
    local packed = pack('>I8I8', number + 1, turn)
    local name, value = ARGV[at], sub(packed, 1, 8) .. ARGV[at + 1]
    if call('HSETNX', begin .. field, name, value) == 1 then
      renumbered_len = renumbered_len + 2
      numbers[slot], renumbered[renumbered_len - 1], renumbered[renumbered_len] = packed, field, packed
      if known[slot] then add(tell(slot, number + 1, 1), name, value) end
      added[shape], verdicts[request] = (added[shape] or 0) + 1, number + 1
    else
      verdicts[request] = THERE
    end
    at = at + 2
  end
  for shape, times in pairs(added) do
    local changes = shapes[shape][10]
    for _, change in ipairs(changes) do change[2] = change[2] * times end
    count(changes, WAIT, 0)
  end
end

for request = #verdicts + 1, requests do
  local slot, shape
  slot, shape, head = read('>I2I2', heads, head)
  local node, fresh, seen, sets, drops, ends, more, asks, now, changes = unpack(shapes[shape])
  local heard, as
  if node > 0 then heard, as, head = read('>I8c16', heads, head) end
  local key, new = begin .. ARGV[4 + slot], at
  local number, turn = next_number(slot)
  local first_seen = new + 2 * fresh
  local first_set = first_seen + 2 * seen
  local first_drop = first_set + 2 * sets
  local first_end = first_drop + drops
  local first_more = first_end + ends
  at = first_more + 3 * more
  local verdict = 0
  if asks == WAIT and now ~= assigned then
    verdict = MOVED
  elseif fresh == 1 and call('HEXISTS', key, ARGV[new]) == 1 then
    verdict = THERE
  end
  for index = first_more, verdict == 0 and at - 1 or 0, 3 do
    local other = begin .. ARGV[4 + read('>I2', ARGV[index])]
    if call('HEXISTS', other, ARGV[index + 1]) == 1 then verdict = THERE end
  end
  if verdict == 0 and node > 0 then
    local slot_cell = known[slot]
    if not known[slots + node] or not slot_cell or sub(slot_cell, 1, 16) ~= as or heard >= number then
      verdict = FENCED
    elseif turn > heard and sets + drops > 0 then
      verdict = BEHIND - turn
    end
  end
  for index = first_seen, verdict == 0 and first_set - 1 or 0, 2 do
    if (call('HGET', key, ARGV[index]) or '') ~= ARGV[index + 1] then verdict = DIFFERS end
  end
  verdict = verdict == 0 and held(changes, asks, now) or verdict
  if verdict == 0 then
    if node == 0 then
      local parts = tell(slot, number, fresh + sets + drops)
      if fresh == 1 then
        local value = pack('>I8', number) .. ARGV[new + 1]
        call('HSET', key, ARGV[new], value)
        add(parts, ARGV[new], value)
      end
      for index = first_set, first_drop - 1, 2 do add(parts, ARGV[index], ARGV[index + 1]) end
      for index = first_drop, first_end - 1 do add(parts, ARGV[index], '') end
      renumber(slot, number, seen + sets + drops == 0 and turn or number)
      verdict = number
    end
    for index = first_more, at - 1, 3 do
      local other, name = read('>I2', ARGV[index]), ARGV[index + 1]
      number, turn = next_number(other)
      renumber(other, number, turn)
      local cell = pack('>I8', number) .. ARGV[index + 2]
      call('HSET', begin .. ARGV[4 + other], name, cell)
      add(tell(other, number, 1), name, cell)
    end
    count(changes, asks, now)
    if sets > 0 then call('HSET', key, unpack(ARGV, first_set, first_drop - 1)) end
    if drops > 0 then call('HDEL', key, unpack(ARGV, first_drop, first_end - 1)) end
    for index = first_end, first_more - 1 do ended[#ended + 1] = ARGV[index] end
  end
  verdicts[request] = verdict
end

if renumbered_len > 0 then call('HSET', counts, unpack(renumbered, 1, renumbered_len)) end
local kept, news_of_limits = {}, {}
for limit in pairs(moved) do
  local name, meter = ARGV[4 + slots + nodes + limit], meters[limit]
  if meter[1] == 0 and meter[2] == 0 and meter[4] == 0 then
    call('HDEL', counted, name)
  else
    kept[#kept + 1] = name
    kept[#kept + 1] = pack('>I8I8I8I8', unpack(meter))
  end
  if released[limit] then
    news_of_limits[#news_of_limits + 1] = pack('>I2I8', #name - 1, released[limit]) .. sub(name, 2)
  end
end
if #kept > 0 then call('HSET', counted, unpack(kept)) end
if #news_of_limits > 0 then redis.pcall('PUBLISH', ARGV[3], 'l' .. table.concat(news_of_limits)) end
for owner, message in pairs(told) do
  local text = table.concat(message.parts)
  if #text > LARGE then
    text = 'j'
    for _, place in ipairs(message.heads) do text = text .. sub(message.parts[place], 1, 12) .. '\0\0' end
  end
  -- Who does not hear it finds out by itself.
  redis.pcall('PUBLISH', ARGV[1] .. string.format('%08x%08x', read('>I4I4', owner)), text)
end
if #ended > 0 then redis.pcall('PUBLISH', ARGV[2], 'e' .. table.concat(ended)) end
return verdicts
