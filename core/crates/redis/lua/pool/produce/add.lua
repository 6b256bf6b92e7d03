-- The twin of the model's machine/produce/add.rs.

-- A list of names, and the position behind it.
function machine.read_names(bytes, at)
  local names, count = {}, nil
  count, at = read('<Layout.U32>', bytes, at)
  for index = 1, count do names[index], at = read('<Layout.NAME>', bytes, at) end
  return names, at
end

function machine.read_add(bytes, from)
  local parent, fence, spec, due, deadline, on_taken, span, held, token, _, at = read('<Add>', bytes, from)
  local after, ids, bodies, count = nil, {}, {}, nil
  after, at = machine.read_names(bytes, at - <Size.U32>)
  count, at = read('<Layout.U32>', bytes, at)
  for index = 1, count do ids[index], bodies[index], at = read('<Layout.NAME_AND_BLOB>', bytes, at) end
  local last, last_spec, last_body, last_due, last_deadline, behind = read('<Layout.ADD_LAST_TASK>', bytes, at)
  return {
    parent = parent, fence = fence, spec = spec, due = due, deadline = deadline, on_taken = on_taken, span = span, held = held,
    token = token, after = after, ids = ids, bodies = bodies, last = last, last_spec = last_spec, last_body = last_body,
    last_due = last_due, last_deadline = last_deadline,
  }, behind
end

local function key_limit(spec)
  if spec.routing == <Routing.Shared> then return <KeyLimit.None> end
  if header.format == <FORMAT> and account('<Key.KEY_LIMIT>' .. spec.key .. '<Key.SEPARATOR>' .. spec.tenant).bounds then
    return <KeyLimit.OfTenant>
  end
  return account('<Key.KEY_LIMIT>' .. spec.key).bounds and <KeyLimit.Shared> or <KeyLimit.None>
end

local function new_task(spec, deadline)
  return {
    id = '', state = <State.New>, at = 0, order = 0, since = 0, fence = 0, worker = '<Encoded.NO_WORKER>', deadline = deadline,
    size = 0, starts = 0, failures = 0,
    crashes = 0, pending = 0, failed = 0, cause = <Cause.Failed>, cancelled = 0, holds_key = 0, has_parts = 0, has_followers = 0,
    discards = 0, for_key = key_limit(spec), for_pool = account('<Key.POOL>').bounds and 1 or 0, group = group_of(spec.tenant), spec = spec,
  }
end

local function has_name(spec) return spec.routing == <Routing.Resident> or spec.hold ~= <Hold.None> end

local function repeated_add(add, spec, id)
  local task, final = task_by(id), add.ids[#add.ids]
  if not spec.has_own_id or not task then return '<Reply.Existing>' .. name(id) end
  local old = task.spec
  local is_same = (old.batch == <InBatch.No>) == (spec.batch == <InBatch.No>)
    and (old.routing == <Routing.Resident>) == (spec.routing == <Routing.Resident>)
  if old.has_own_id and old.batch ~= <InBatch.No> then
    is_same = is_same and sub(old.bytes, -<Size.BATCH_FINGERPRINT_AND_MARK>) == sub(spec.bytes, -<Size.BATCH_FINGERPRINT_AND_MARK>)
  else
    is_same = is_same and old.kind == spec.kind and (not final or exists(final))
  end
  return is_same and '<Reply.Existing>' .. name(id) or '<Reply.Conflict>'
end

local function check(add, template, is_limited)
  if add.parent ~= '' and not claimed(add.parent, add.fence, <State.Running>) then return '<Reply.Fenced>' end
  local ids = add.ids
  if #ids > 1 then
    local keys = {}
    for at = 1, #ids do keys[at] = '<Key.HEAD>' .. ids[at] end
    prefetch(keys)
  end
  for at = 1, add.last == '' and #ids or #ids + 1 do
    local id = ids[at] or add.last
    if exists(id) then return repeated_add(add, template.spec, id) end
    local old = header.has_aliases == 1 and get('<Key.ALIAS>' .. id)
    if old then return '<Reply.Existing>' .. name(old) end
  end
  local reply = add.on_taken ~= <OnTaken.Refuse> and (repeated(add.token) or machine.merged_before(add))
  if reply then return reply end
  for at = 1, #add.after do
    if not task_by(add.after[at]) then return '<Reply.NotFound>' end
  end
  local holder = has_name(template.spec) and machine.name_holder(template.spec)
  if holder then return machine.replace(add, template, holder) end
  local all = machine.accounts_of(template)
  for at = 1, is_limited and #all or 0 do
    local each = all[at]
    if each.bounds and each.waiting + #ids > each.bounds.waiting then return '<Reply.Limited>' .. blob(each.name) end
  end
end

local function create(task, id, body)
  task.id, task.order = id, stamp()
  put_body(task, body)
  watch_deadline(task)
  local entry = task.spec.has_own_id and own_id_entry(id, task.spec.tenant)
  if entry then insert(entry) end
  return task
end

function machine.add_tasks(add, is_limited)
  local spec = spec_of(add.spec)
  if not spec then return '<Encoded.DAMAGED_REPLY>' end
  local task = new_task(spec, add.deadline)
  local reply = check(add, task, is_limited)
  if reply then return reply end
  for at = 1, #add.ids do
    task = create(at == 1 and task or new_task(spec, add.deadline), add.ids[at], add.bodies[at])
    if has_name(spec) then
      machine.supersede(spec)
      machine.take_names(task, add.held)
    end
    if add.after[1] then machine.follow(task, add.after, add.due) else activate(task, add.due, <State.Delayed>) end
  end
  spec = add.last_spec ~= '' and spec_of(add.last_spec)
  if spec then machine.follow(create(new_task(spec, add.last_deadline), add.last, add.last_body), add.ids, add.last_due) end
  return '<Reply.Done>'
end

commands[<Command.Add>] = function(command) return machine.add_tasks(machine.read_add(command, <Offset.BEHIND_TAG>), true) end
