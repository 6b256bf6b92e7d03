-- The fast path: adds, syncs and log lines of plain tasks, while their limits have nothing to decide and classes are not merged.
-- The whole machine takes several times as long for them, because it decodes every field, and as a script defines its functions anew.
--
-- A plain task has no key, unique name, deadline, predecessor or follower, and has not failed.
--
-- A planner only reads. For any other case it returns nothing, and for a damaged record it may raise. The whole machine then applies
-- the commands. Both must store and reply the same bytes: tests/engine/pool_script.rs checks that.

-- The plan: records to set and to delete, and entries to add and to remove.
-- The nils reserve the capacity for one task, because a table that grows is allocated again and again.
--#state record_sets = { nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil }
--#state index_adds = { nil, nil, nil, nil, nil, nil, nil, nil }
--#state record_deletes, index_removes = {}, { nil, nil, nil, nil }
-- Accounts to set and to delete, and channels that are each followed by a message. A planner that has any makes these lists.
--#state account_sets, account_deletes, messages

-- A head is read in two parts. The second is the same for all plain tasks of a kind, tenant and priority: its counters and flags are 0.
-- This has what such tasks share, by that second part.
--#state shapes = {}

local function set(key, value)
  local count = #record_sets
  record_sets[count + 1], record_sets[count + 2] = key, value
end

local function delete(key) record_deletes[#record_deletes + 1] = key end

local function insert(entry)
  local count = #index_adds
  index_adds[count + 1], index_adds[count + 2] = '0', entry
end

local function remove(entry) index_removes[#index_removes + 1] = entry end

local function publish(channel, message)
  messages = messages or { nil, nil }
  local count = #messages
  messages[count + 1], messages[count + 2] = channel, message
end

-- The values of some records. Neither list may be changed afterwards.
local function fetch(keys)
  local values, count = call('HMGET', RECORDS, unpack(keys)), #fetched
  fetched[count + 1], fetched[count + 2] = keys, values
  return values
end

-- A new list of the keys of the header, to which a planner adds its own. They begin at `OWN_KEYS`.
local function header_keys()
  return { '<Key.HEADER>', '<Key.EXTENSION>', '<History.KEY>', '<History.COPY>', '<Key.ARCHIVE>', nil, nil, nil }
end
local ARCHIVE_KEY, OWN_KEYS = 5, 6

-- Reads those keys. Returns their values if the pool is open, has no merged classes, and was last written by a release that counts its writes.
local function load_header(keys)
  local stored = fetch(keys)
  local _, epoch = read('<Extension>', stored[2] or '<Empty.Extension>')
  if epoch > 0 or stored[3] ~= stored[4] then return false end
  local format, migrating, has_aliases, last, due, members, routed, woken, done, dead, timekeeper, passes, cursor = read('<Header>', stored[1])
  header = {
    format = format, has_aliases = has_aliases, stamp = last, due = due, members = members, routed = routed, woken = woken, done = done,
    dead = dead, timekeeper = timekeeper, passes = passes, cursor = cursor, history = next_history(stored[3]),
  }
  return (format == <BASE_FORMAT> or format == <FORMAT>) and migrating == 0 and stored
end

-- The second part of a head, with this value of the flag `has_parts`.
local function with_parts(rest, flag)
  return sub(rest, 1, <Size.HEAD_END_BEFORE_HAS_PARTS>) .. flag .. sub(rest, <Offset.HEAD_END_HAS_FOLLOWERS>)
end

-- The shape of the tasks whose heads end with these bytes, if they are plain.
local function new_shape(rest)
  local counters, discards, key_limit, for_pool, _, _, kind, version, tenant, priority, crashes, _, _, routing, _, _, _, hold, _, alias =
    read('<Layout.PLAIN_HEAD_END>', rest)
  if counters ~= '<Empty.HEAD_COUNTERS>' or key_limit + routing + hold + #alias > 0 then return end
  shapes[rest] = {
    rest = rest, discards = discards, for_pool = for_pool, kind = kind, version = version, tenant = tenant, priority = priority,
    crashes = crashes, added = 0, claimed = 0, ended = 0,
  }
  return shapes[rest]
end

-- Writes what a planner has decided. Returns the replies, or nothing if the call is for the whole machine.
local function apply_plan(plan)
  local is_read, replies = pcall(plan)
  if not is_read or not replies then return end
  if index_removes[1] then call('ZREM', INDEX, unpack(index_removes)) end
  if index_adds[1] then call('ZADD', INDEX, unpack(index_adds)) end
  if account_sets then call('HSET', ACCOUNTS, unpack(account_sets)) end
  if account_deletes then call('HDEL', ACCOUNTS, unpack(account_deletes)) end
  set('<Key.HEADER>', pack('<Header>', header.format, 0, header.has_aliases, header.stamp, header.due, header.members, header.routed,
    header.woken, header.done, header.dead, header.timekeeper, header.passes, #header.cursor, header.cursor))
  set('<History.KEY>', header.history)
  set('<History.COPY>', header.history)
  call('HSET', RECORDS, unpack(record_sets))
  if record_deletes[1] then call('HDEL', RECORDS, unpack(record_deletes)) end
  for at = 1, messages and #messages or 0, 2 do redis.pcall('PUBLISH', messages[at], messages[at + 1]) end
  replies[#replies + 1] = header.history
  return replies
end
