-- The keys and records of the model's keys.rs and records.rs. Flags are 0 or 1, and the id of a worker is its eight bytes.
-- Tasks, queues and accounts are decoded once, and encoded when the step ends.

local WAITS = { [<State.Blocked>] = 1, [<State.Delayed>] = 1, [<State.Retrying>] = 1, [<State.InLine>] = 1, [<State.Held>] = 1,
  [<State.Ready>] = 1, [<State.Parked>] = 1 }
local TIMED = { [<State.Delayed>] = true, [<State.Retrying>] = true, [<State.Waiting>] = true }
local RUNS, ENDED = { [<State.Running>] = 1, [<State.Open>] = 1 },
  { [<State.Done>] = true, [<State.Cancelled>] = true, [<State.Dead>] = true }

local function number(value) return pack('<Layout.U64>', value) end
local function name(text) return pack('<Layout.NAME>', #text, text) end
local function blob(bytes) return pack('<Layout.BLOB>', #bytes, bytes) end

-- The fields of a record; nothing if it is missing or damaged.
local function fields(is_read, ...)
  if is_read then return ... end
end

local function record(format, value)
  if value then return fields(pcall(read, format, value)) end
end

local function set_timer(at, subject)
  insert('<Key.TIMERS>' .. number(at) .. subject, '<Key.TIMERS>')
  if at < header.due then header.due = at end
end

-- A list without duplicates: an item is also a key.
local function include(list, item)
  if not list[item] then list[item], list[#list + 1] = true, item end
end

--#state accounts = {}
-- How many limits this call has looked up, how many rows there are, and all rows once it is cheaper to read them together.
--#state limit_rows = { lookups = 0 }

-- The bounds, the pause and the holds of a limit, as they are stored.
local function rows_of(limit)
  local all = limit_rows.all
  if all then return all[limit], all['<Key.PAUSE>' .. limit], all['<Key.TIMED_HOLDS>' .. limit] end
  limit_rows.lookups = limit_rows.lookups + 1
  -- An ACL that was written for an earlier release may lack this command.
  if limit_rows.lookups == <LOOKUPS_BEFORE_COUNTING_LIMITS> then limit_rows.count = tonumber(redis.pcall('HLEN', LIMITS)) end
  if limit_rows.count and limit_rows.count <= <LIMIT_ROWS_PER_LOOKUP> * limit_rows.lookups then
    local rows = call('HGETALL', LIMITS)
    limit_rows.all = {}
    for at = 1, #rows, 2 do limit_rows.all[rows[at]] = rows[at + 1] end
  end
  return unpack(call('HMGET', LIMITS, limit, '<Key.PAUSE>' .. limit, '<Key.TIMED_HOLDS>' .. limit))
end

-- An account, with the bounds of its limit. Only a limit needs the stored counts, so without one it has just the changes of this call.
local function account(limit)
  local found = accounts[limit]
  if found then return found end
  local bounds, paused, holds = rows_of(limit)
  found = { name = limit, waiting = 0, running = 0, paused = paused }
  if holds then found.holds = machine.decode_holds(holds) end
  if bounds then machine.set_bounds(found, bounds) end
  accounts[limit] = found
  return found
end

-- The fields of `Extension`.
--#state extension = {}

local function upgrade(quiet)
  if extension.old_write + quiet <= now then header.format = <FORMAT> end
  return header.format == <FORMAT>
end

local function merged_key(serial, letter) return pack('<Layout.MERGED_KEY>', '<Key.MERGED>', extension.epoch, serial, letter) end

--#state classes, queues = {}, {}

local function class_by(key)
  local class = classes[key]
  if class then return class end
  local queue_prefix, mode, kind, version = read('<Layout.CLASS>', key)
  local owner, is_routed = sub(queue_prefix, <Offset.BEHIND_TAG>), byte(queue_prefix) == <Key.WORKER_QUEUES>
  class = {
    key = key, turns = '<Key.TURNS>' .. key, queue_prefix = queue_prefix, mode = mode, kind = kind, version = version, queues = {},
    worker = is_routed and owner, group = not is_routed and owner,
  }
  if mode == <Mode.MERGED> then
    class.prefix = merged_key(version, '')
    class.turns, class.resuming = class.prefix .. '<MergedKey.TURNS>', class.prefix .. '<MergedKey.RESUMING>'
  end
  classes[key] = class
  return class
end

-- The class at this position of a string, and the position behind it.
local function parse_class(bytes, from)
  local kind_at = from + <Size.NAME_LENGTH_AND_BYTE> + read('<Layout.U16>', bytes, from)
  local behind = kind_at + <Size.NAME_LENGTH_AND_U32> + read('<Layout.U16>', bytes, kind_at)
  return class_by(sub(bytes, from, behind - 1)), behind
end

-- A ready queue, or the turn of a tenant in a merged class. Its size is 0 if it does not exist.
local function queue(class, tenant)
  local found = class.queues[tenant]
  if found then return found end
  local key = class.prefix and class.prefix .. '<MergedKey.QUEUE>' .. tenant
    or pack('<Layout.QUEUE_KEY>', '<State.Ready>', class.key, #tenant, tenant)
  local size, turn, used, held = record('<Queue>', get(key))
  found = { key = key, class = class, tenant = tenant, size = size or 0, turn = turn, used = used, held = held, is_changed = false }
  class.queues[tenant], queues[#queues + 1] = found, found
  return found
end

--#state specs = {}

local function spec_of(bytes)
  local spec = specs[bytes]
  if spec then return spec end
  local kind, version, tenant, priority, crashes, parks, batch, routing, key, slot, at_once, hold, unique, alias =
    record('<Spec>', bytes)
  if not kind or routing > <Routing.Resident> or hold > <Hold.Time> or batch > <InBatch.Member> then return end
  spec = {
    bytes = bytes, kind = kind, version = version, tenant = tenant, priority = priority, crashes = crashes, parks = parks,
    batch = batch, routing = routing, key = key, slot = slot, at_once = at_once, hold = hold, unique = unique, alias = alias,
    has_own_id = byte(bytes, -1) == <Spec.OWN_ID>,
  }
  specs[bytes] = spec
  return spec
end

-- Tasks by id, false for one that is missing; and those that are to be written.
--#state tasks, saved = {}, {}

local function decode_task(id, is_read, state, at, order, since, fence, worker, deadline, size, starts, failures, crashes,
                           pending, failed, cause, cancelled, holds_key, has_parts, has_followers, discards, for_key, for_pool, group, spec)
  local is_known = is_read and (WAITS[state] or RUNS[state] or ENDED[state] or state == <State.Waiting>)
  spec = is_known and cause <= <Cause.Predecessor> and for_key <= <KeyLimit.OfTenant> and spec_of(spec)
  return spec and {
    id = id, state = state, at = at, order = order, since = since, fence = fence, worker = worker, deadline = deadline, size = size,
    starts = starts, failures = failures, crashes = crashes, pending = pending, failed = failed, cause = cause,
    cancelled = cancelled, holds_key = holds_key, has_parts = has_parts, has_followers = has_followers, discards = discards,
    for_key = for_key, for_pool = for_pool, group = group, spec = spec,
  } or false
end

local function task_by(id)
  local task = tasks[id]
  if task == nil then
    local head = get('<Key.HEAD>' .. id)
    task = head and decode_task(id, pcall(read, '<Head>', head))
    tasks[id] = task
  end
  return task
end

local function save(task) tasks[task.id], saved[task.id], task.head = task, task, nil end

local function encode_task(task)
  local group, spec = task.group, task.spec.bytes
  task.head = task.head or pack('<Head>', task.state, task.at, task.order, task.since, task.fence, task.worker, task.deadline,
    task.size, task.starts, task.failures, task.crashes, task.pending, task.failed, task.cause, task.cancelled, task.holds_key,
    task.has_parts, task.has_followers, task.discards, task.for_key, task.for_pool, #group, group, #spec, spec)
  return task.head
end

local function suspicion(task)
  if task.spec.routing == <Routing.Resident> then return <Mode.RESIDENT> end
  if task.crashes == 0 then return <Mode.PLAIN> end
  local left = task.spec.crashes - task.crashes
  return left <= 1 and <SUSPECTS> or left == 2 and <SHARE_WITH_TWO_SPARE_CRASHES> or left == 3 and <SHARE_WITH_THREE_SPARE_CRASHES>
    or <Mode.PLAIN>
end

-- The queue of a ready task.
local function queue_of(task)
  local spec = task.spec
  local queue_prefix = (spec.routing >= <Routing.Keyed> or task.worker ~= '<Encoded.NO_WORKER>') and '<Key.WORKER_QUEUES>' .. task.worker
    or '<Key.GROUP_QUEUES>' .. task.group
  return queue(class_by(pack('<Layout.CLASS>', #queue_prefix, queue_prefix, suspicion(task), #spec.kind, spec.kind, spec.version)), spec.tenant)
end

local function line_of(spec) return '<State.InLine>' .. name(spec.tenant) .. name(spec.key) end
local function unique_of(spec) return '<Key.UNIQUE>' .. name(spec.tenant) .. spec.unique end
local function resident_of(spec) return '<Key.RESIDENTS>' .. name(spec.key) .. spec.tenant end
local function key_limit_of(task)
  return '<Key.KEY_LIMIT>' .. task.spec.key .. (task.for_key == <KeyLimit.OfTenant> and '<Key.SEPARATOR>' .. task.spec.tenant or '')
end
local function parts_of(task) return '<Key.PARTS>' .. number(task.order) .. name(task.id) end

-- The entry of a task in the index of its state, and the prefix of that entry. `ready` is its queue, if it is in one.
local function entry_of(task, ready)
  local state, at, prefix = task.state, task.at, nil
  if state == <State.Ready> then
    prefix = ready.key
  elseif state == <State.Running> then
    prefix, at = '<State.Running>' .. task.worker, task.fence
  elseif state == <State.InLine> then
    prefix, at = line_of(task.spec), task.order
  elseif state == <State.Held> then
    prefix = '<State.Held>' .. name(key_limit_of(task))
  else
    prefix, at = string.char(state), state == <State.Blocked> and task.order or at
  end
  return pack('<Layout.ENTRY>', prefix, at, task.id), prefix
end

local function put_part(task, part, value)
  task.has_parts = 1
  put_listed(parts_of(task) .. part, value)
end

local function put_body(task, body)
  task.size = #body
  put('<Key.BODY>' .. task.id, body)
end

local function exists(id) return tasks[id] or get('<Key.HEAD>' .. id) end

local function watch_deadline(task)
  if task.deadline > 0 then set_timer(task.deadline, '<Timer.Deadline>' .. task.id) end
end

local function is_shadow(task) return byte(task.id) == <Task.SHADOW_MARK> end
local function is_fresh(task) return task.starts == 0 and WAITS[task.state] end
local function is_between_runs(task) return task.state == <State.Retrying> or (task.state == <State.Delayed> and task.starts > 0) end

-- A set of functions. Each encodes what a lazy module has changed in this call.
--#state deferred = {}

local function flush()
  for id, task in pairs(saved) do put('<Key.HEAD>' .. id, encode_task(task)) end
  for _, each in ipairs(queues) do
    -- The queue of a merged class may have been deleted as garbage meanwhile.
    if each.is_changed and not changed[each.key] then
      put(each.key, each.size > 0 and pack('<Queue>', each.size, each.turn, each.used, each.held))
    end
  end
  for encode in pairs(deferred) do encode() end
  flush_records()
  flush_index()
end

-- What a step collects: see `Machine` in the model's machine.rs. Notices are encoded, and `changes` are those for callers.
--#state reserved, notices, changes = {}, {}, {}

local function new_reply()
  return { signalled = 0, claimed = {}, signals = {}, overdue = {}, schedules = {}, given_up = {} }
end

local function report(list, item) list[#list + 1] = item end

-- The task of an entry. If its record is unreadable, the entry is removed.
local function listed_task(prefix, entry, id)
  local task = task_by(id)
  if task and task.state == byte(prefix) then return task end
  remove(entry, prefix)
  report(synced.given_up, name(id))
end

-- The task of a run, if that run still counts.
local function claimed(id, fence, state)
  local task = task_by(id)
  return task and task.state == state and task.fence == fence and (state == <State.Open> or get('<Key.SESSION>' .. task.worker)) and task
end

local function repeated(token)
  local id = get('<Key.TOKEN>' .. token)
  return id and '<Reply.Existing>' .. name(id)
end

local function forget_tokens(most)
  for _ = 1, most do
    local at, _, entry = first('<Key.TOKEN>')
    if not at or at > now then return end
    delete_listed(entry, '<Key.TOKEN>')
  end
end

local function note_value(token, value)
  forget_tokens(2)
  put_listed('<Key.TOKEN>' .. token, value, '<Key.TOKEN>')
end

local function note(token, task)
  note_value(token, task.id)
  return '<Reply.Existing>' .. name(task.id)
end

--#export WAITS TIMED RUNS ENDED number name blob fields record set_timer include accounts account extension upgrade
--#export merged_key class_by parse_class queue spec_of tasks saved decode_task task_by save encode_task queue_of
--#export line_of unique_of resident_of key_limit_of parts_of entry_of put_part put_body exists watch_deadline is_shadow
--#export is_fresh is_between_runs flush reserved notices changes new_reply report listed_task claimed repeated
--#export forget_tokens note note_value deferred
