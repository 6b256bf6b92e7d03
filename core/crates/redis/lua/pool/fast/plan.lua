-- The fast path: adds, syncs and log lines of plain tasks, in a pool without limits or merged classes. The whole machine takes several times as
-- long for them, because each call of a script defines its functions anew, and because it decodes every field.
--
-- A plain task has no key, unique name, deadline, predecessor or follower, and has not failed.
--
-- A planner only reads. For any other case it returns nothing, and for a damaged record it may raise. The whole machine then applies
-- the commands. Both must store and reply the same bytes: tests/engine/pool_script.rs checks that.

-- The planner for the first command. Only the file of that one is run.
local plan

-- The plan: records to set and to delete, entries to add and to remove, changes for callers, and the classes that have ready tasks.
-- The nils reserve the capacity for one task, because a table that grows is allocated again and again.
local sets = { nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil }
local adds = { nil, nil, nil, nil, nil, nil, nil, nil }
local removes = { nil, nil, nil, nil }
local deletes, changes, ready = {}, {}, {}
-- A head is read in two parts. The second is the same for all plain tasks of a kind, tenant and priority: its counters and flags are 0.
-- By the second part of their heads, what tasks share, and how many of them are added, claimed and ended.
local shapes = {}

local function set(key, value)
  local count = #sets
  sets[count + 1], sets[count + 2] = key, value
end

local function insert(entry)
  local count = #adds
  adds[count + 1], adds[count + 2] = '0', entry
end

-- Returns whether the pool is open, has no limits or merged classes, and was last written by this release.
local function load_header(stored, extension, history, own_history)
  local format, migrating, has_aliases, last, due, members, routed, woken, done, dead, timekeeper, passes, cursor = read('<Header>', stored)
  header = {
    format = format, has_aliases = has_aliases, stamp = last, due = due, members = members, routed = routed, woken = woken, done = done,
    dead = dead, timekeeper = timekeeper, passes = passes, cursor = cursor, history = history,
  }
  local _, epoch = read('<Extension>', extension or '<Empty.Extension>')
  local is_open = (format == <BASE_FORMAT> or format == <FORMAT>) and migrating == 0
  return is_open and epoch == 0 and history == own_history and call('EXISTS', LIMITS) == 0
end

-- The second part of a head, with this value of the flag `has_parts`.
local function with_parts(rest, flag)
  return sub(rest, 1, <Size.HEAD_END_BEFORE_HAS_PARTS>) .. flag .. sub(rest, <Offset.HEAD_END_HAS_FOLLOWERS>)
end

-- The shape of the tasks whose heads end with these bytes, if they are plain.
local function new_shape(rest)
  local counters, discards, flags, _, _, kind, version, tenant, priority, _, _, _, routing, _, _, _, hold, _, alias =
    read('<Layout.PLAIN_HEAD_END>', rest)
  if counters .. '<Encoded.FALSE>' .. flags ~= '<Empty.HEAD_COUNTERS_AND_FLAGS>' or routing + hold + #alias > 0 then return end
  shapes[rest] = {
    rest = rest, discards = discards, kind = kind, version = version, tenant = tenant, priority = priority,
    added = 0, claimed = 0, ended = 0,
  }
  return shapes[rest]
end
