-- The fast path of commands that add tasks.

-- The ids, bodies and specs of all tasks in the call, if they may be plain and are ready at once.
local function read_adds()
  local ids, bodies, specs, seen, count = {}, {}, {}, {}, 0
  for location = 3, #ARGV do
    local command = ARGV[location]
    local kind, parent, _, spec, due, deadline, on_taken, _, _, _, after, tasks, at = read('<Layout.PLAIN_ADD>', command)
    if kind ~= <Command.Add> or due > now or parent + deadline + on_taken + after > 0 or count + tasks > <MAX_FAST_ADDS> then return end
    for _ = 1, tasks do
      local id, body, behind = read('<Layout.NAME_AND_BLOB>', command, at)
      if seen[id] then return end
      count, at, seen[id] = count + 1, behind, true
      ids[count], bodies[count], specs[count] = id, body, spec
    end
    -- What follows is the last task of a batch, whose fields are empty if there is none.
    if #command ~= at + <Size.EMPTY_LAST_TASK> - 1 then return end
  end
  return ids, bodies, specs
end

local function has_alias(ids)
  local keys = {}
  for at = 1, #ids do keys[at] = '<Key.ALIAS>' .. ids[at] end
  local values = fetch(keys)
  for at = 1, #ids do
    if values[at] then return true end
  end
end

-- Reads all records that the new tasks need but their queues: the whole machine would read them one by one.
-- Returns by spec the group of its tenant, if the ids are free and no task has a key. It asks for their limits.
local function load_groups(ids, specs)
  local keys, positions, groups, has_key = header_keys(), {}, {}, false
  for at = 1, #ids do keys[OWN_KEYS + at - 1] = '<Key.HEAD>' .. ids[at] end
  for at = 1, #specs do
    if not positions[specs[at]] then
      local kind, _, tenant, _, routing = read('<Layout.SPEC_UP_TO_ROUTING>', specs[at])
      has_key = has_key or routing ~= <Routing.Shared>
      keys[#keys + 1] = '<Key.ASSIGNMENT>' .. tenant
      positions[specs[at]] = #keys
      if not has_key then ask_for_limits(kind, tenant) end
    end
  end
  local stored = load_header(keys)
  if not stored or has_key or (header.has_aliases == 1 and has_alias(ids)) then return end
  for at = 1, #ids do
    if stored[OWN_KEYS + at - 1] then return end
  end
  for spec, position in pairs(positions) do groups[spec] = stored[position] or '<Task.DEFAULT_GROUP>' end
  return groups
end

-- The shape of new tasks with this spec, with their queue.
local function shape_for(spec, group, queues)
  local pool = plain_accounts['<Key.POOL>'].bounds
  local shape = new_shape(pack('<Layout.NEW_HEAD_END>', '<Empty.HEAD_COUNTERS_AND_FLAGS>', pool and pool.is_stored and 1 or 0, #group, group,
    #spec, spec))
  if not shape then return end
  local class = pack('<Layout.GROUP_CLASS>', #group + 1, '<Key.GROUP_QUEUES>', group, <Mode.PLAIN>, #shape.kind, shape.kind, shape.version)
  local key = pack('<Layout.QUEUE_KEY>', '<State.Ready>', class, #shape.tenant, shape.tenant)
  if not queues[key] then
    local size, turn, used, held = read('<Queue>', call('HGET', RECORDS, key) or '<Empty.Queue>')
    queues[key] = { key = key, class = class, kind = shape.kind, tenant = shape.tenant, size = size, turn = turn, used = used, held = held }
    queues[#queues + 1] = queues[key]
  end
  if shape.priority > 0 then insert(pack('<Layout.PRIORITY_ENTRY>', '<Key.PRIORITIES>', shape.priority, shape.kind)) end
  shape.queue, shape.has_own_id = queues[key], byte(spec, -1) == <Spec.OWN_ID>
  return shape
end

local function may_start(kind, tenant)
  local kind_key, tenant_key = ask_for_limits(kind, tenant)
  return load_limits() and not is_pool_blocked() and allowed_starts(plain_accounts[kind_key]) > 0
    and allowed_starts(plain_accounts[tenant_key]) > 0
end

-- The tenant whose turn it is in the class of a queue that has got tasks.
local function first_tenant(queue)
  local prefix = '<Key.TURNS>' .. queue.class
  local entry = stored_range(prefix, '1')[1]
  return entry and sub(entry, #prefix + <Offset.BEHIND_U64>) or queue.tenant
end

local function has_nothing_to_claim(session)
  return not stored_range('<Key.TURNS>', '1')[1] or not (stored_range(turns_of_group(session.group), '1')[1] or has_own_turns(session.worker))
end

local function plan_queueing(id, body, shape)
  local order, queue = stamp(), shape.queue
  local rank = order + (<MAX_PRIORITY> - shape.priority) * <PRIORITY_AGEING_MICROS>
  set('<Key.HEAD>' .. id, pack('<Layout.HEAD_START><Layout.RAW>', <State.Ready>, rank, order, floor(order / 1000), 0,
    '<Encoded.NO_WORKER>', 0, #body, 0, 0, shape.rest))
  insert(pack('<Layout.ENTRY>', queue.key, rank, id))
  if queue.size == 0 then
    queue.turn, queue.used = stamp(), 0
    insert(pack('<Layout.TURN_ENTRY>', '<Key.TURNS>', queue.class, queue.turn, queue.tenant))
  end
  queue.size = queue.size + 1
end

-- Queues or pushes the only task of a call. Returns false if a limit has to hold it.
local function plan_lone_task(id, body, shape)
  local queue, session, standby = shape.queue, nil, nil
  if queue.held == 0 then session, standby = idle_sessions(queue.class) end
  local is_alone = session and queue.size == 0 and has_nothing_to_claim(session)
  if session and not may_start(queue.kind, is_alone and queue.tenant or first_tenant(queue)) then return false end
  if is_alone and plan_push(session, id, body, shape) then return true end
  plan_queueing(id, body, shape)
  wake(session, standby)
  return true
end

-- Wakes a worker for each class. Returns false if a limit has to hold one.
local function plan_wakes(queues)
  local is_woken = {}
  for at = 1, #queues do
    local queue = queues[at]
    if queue.held == 0 and not is_woken[queue.class] then
      local session, standby = idle_sessions(queue.class)
      if session and not may_start(queue.kind, first_tenant(queue)) then return false end
      wake(session, standby)
      is_woken[queue.class] = true
    end
  end
  return true
end

local function plan_add()
  local ids, bodies, specs = read_adds()
  if not ids or not ids[1] then return end
  local groups = load_groups(ids, specs)
  if not groups or not load_limits() then return end
  local queues, by_spec, replies = {}, {}, {}
  for at = 1, #ids do
    local id, body, spec = ids[at], bodies[at], specs[at]
    local shape = by_spec[spec] or shape_for(spec, groups[spec], queues)
    by_spec[spec] = shape
    if not shape then return end
    local by_own_id = shape.has_own_id and own_id_entry(id, shape.tenant)
    if by_own_id then insert(by_own_id) end
    set('<Key.BODY>' .. id, body)
    shape.added = shape.added + 1
    if ids[2] then plan_queueing(id, body, shape) elseif not plan_lone_task(id, body, shape) then return end
  end
  if (ids[2] and not plan_wakes(queues)) or not count_shapes() then return end
  for at = 1, #queues do
    local queue = queues[at]
    if queue.size > 0 then set(queue.key, pack('<Queue>', queue.size, queue.turn, queue.used, queue.held)) end
  end
  plan_accounts()
  for at = 1, #ARGV - 2 do replies[at] = '<Reply.Done>' end
  return replies
end
