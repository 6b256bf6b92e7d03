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
  local values = call('HMGET', RECORDS, unpack(keys))
  for at = 1, #ids do
    if values[at] then return true end
  end
end

-- The shape of new tasks with this spec, with their queue. `assignment` is that of their tenant, or nil if it is not read yet.
local function shape_for(spec, queues, assignment)
  local _, _, tenant, _, routing = read('<Layout.SPEC_UP_TO_ROUTING>', spec)
  if assignment == nil then assignment = call('HGET', RECORDS, '<Key.ASSIGNMENT>' .. tenant) end
  local group = routing == <Routing.Shared> and (assignment or '<Task.DEFAULT_GROUP>')
  local shape = group and new_shape(pack('<Layout.NEW_HEAD_END>', '<Empty.HEAD_COUNTERS_AND_FLAGS>', #group, group, #spec, spec))
  if not shape then return end
  local class = pack('<Layout.GROUP_CLASS>', #group + 1, '<Key.GROUP_QUEUES>', group, <Mode.PLAIN>, #shape.kind, shape.kind, shape.version)
  local key = pack('<Layout.QUEUE_KEY>', '<State.Ready>', class, #tenant, tenant)
  if not queues[key] then
    local size, turn, used, held = read('<Queue>', call('HGET', RECORDS, key) or '<Empty.Queue>')
    if held == 1 then return end
    queues[key] = { class = class, size = size, turn = turn, used = used }
  end
  if not ready[class] then ready[#ready + 1], ready[class] = class, true end
  if shape.priority > 0 then insert(pack('<Layout.PRIORITY_ENTRY>', '<Key.PRIORITIES>', shape.priority, shape.kind)) end
  shape.key, shape.queue = key, queues[key]
  return shape
end

function plan()
  local ids, bodies, specs = read_adds()
  if not ids or not ids[1] then return end
  local _, _, first_tenant = read('<Layout.SPEC_UP_TO_ROUTING>', specs[1])
  local heads = {}
  for at = 1, #ids do heads[at] = '<Key.HEAD>' .. ids[at] end
  local stored = call('HMGET', RECORDS, '<Key.HEADER>', '<Key.EXTENSION>', '<History.KEY>', '<History.COPY>',
    '<Key.ASSIGNMENT>' .. first_tenant, unpack(heads))
  if not load_header(unpack(stored, 1, 4)) or (header.has_aliases == 1 and has_alias(ids)) then return end
  for at = 6, #stored do
    if stored[at] then return end
  end
  local queues, replies = {}, {}
  local by_spec = { [specs[1]] = shape_for(specs[1], queues, stored[5]) }
  if not by_spec[specs[1]] then return end
  for at = 1, #ids do
    local id, body, spec = ids[at], bodies[at], specs[at]
    local shape = by_spec[spec] or shape_for(spec, queues)
    if not shape then return end
    local order, queue = stamp(), shape.queue
    local rank = order + (<MAX_PRIORITY> - shape.priority) * <PRIORITY_AGEING_MICROS>
    set(heads[at], pack('<Layout.HEAD_START><Layout.RAW>', <State.Ready>, rank, order, floor(order / 1000), 0,
      '<Encoded.NO_WORKER>', 0, #body, 0, 0, shape.rest))
    set('<Key.BODY>' .. id, body)
    insert(pack('<Layout.ENTRY>', shape.key, rank, id))
    local by_own_id = byte(spec, -1) == <Spec.OWN_ID> and own_id_entry(id, shape.tenant)
    if by_own_id then insert(by_own_id) end
    if queue.size == 0 then
      queue.turn, queue.used = stamp(), 0
      insert(pack('<Layout.TURN_ENTRY>', '<Key.TURNS>', queue.class, queue.turn, shape.tenant))
    end
    by_spec[spec], shape.added, queue.size = shape, shape.added + 1, queue.size + 1
  end
  for key, queue in pairs(queues) do set(key, pack('<Queue>', queue.size, queue.turn, queue.used, 0)) end
  for at = 1, #ARGV - 2 do replies[at] = '<Reply.Done>' end
  return replies
end
