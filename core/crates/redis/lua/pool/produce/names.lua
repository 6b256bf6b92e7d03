-- The twin of the model's machine/produce/names.rs.

-- See `bound_name` in the model's records.rs.
local function bound_name(spec)
  local suffix = '<Spec.KIND_SEPARATOR>' .. spec.kind
  return sub(spec.unique, -#suffix) == suffix and sub(spec.unique, 1, -#suffix - 1)
end

local function holder_of(spec)
  local held, id = record('<Holder>', get(unique_of(spec)))
  if not held then return end
  local task = held == 0 and task_by(id)
  local holds = task and (task.spec.hold == <Hold.Start> and is_fresh(task) or task.spec.hold == <Hold.End> and not ENDED[task.state])
  return (held > now or holds) and id
end

function machine.name_holder(spec)
  if spec.routing == <Routing.Resident> then
    local id = get(resident_of(spec))
    return id and task_by(id) and id
  end
  if spec.hold == <Hold.None> then return end
  local id = holder_of(spec)
  if id then return id end
  id = holder_of({ tenant = spec.tenant, unique = bound_name(spec) or spec.unique .. '<Spec.KIND_SEPARATOR>' .. spec.kind })
  local holder = id and task_by(id)
  return holder and holder.spec.kind == spec.kind and id
end

function machine.take_names(task, held)
  local spec = task.spec
  if spec.routing == <Routing.Resident> then
    put_listed(resident_of(spec), task.id)
  elseif spec.hold ~= <Hold.None> then
    put(unique_of(spec), pack('<Holder>', held, #task.id, task.id))
    if held > 0 then set_timer(held, '<Timer.Name>' .. unique_of(spec)) end
  end
end

function machine.is_superseded(task)
  return task.has_followers == 0 and machine.is_outdated(task)
end

function machine.supersede(spec)
  local _, id = record('<Holder>', bound_name(spec) and get(unique_of(spec)))
  local earlier = id and task_by(id)
  if earlier and is_between_runs(earlier) and earlier.has_followers == 0 then finish(earlier, <State.Cancelled>, <Cause.Failed>) end
end

function machine.is_outdated(task)
  if not bound_name(task.spec) then return false end
  local _, id = record('<Holder>', get(unique_of(task.spec)))
  if id then return id ~= task.id end
  return task.spec.hold ~= <Hold.Time>
end

local function remember_merged(id, task)
  local retention = machine.stored_retention(task)
  local held = min(now + (retention and retention.ids or <MERGED_ID_RETENTION_MS>), <NEVER>)
  put('<Key.MERGED_ID>' .. id, pack('<Holder>', held, #task.id, task.id))
  set_timer(held, '<Timer.Name><Key.MERGED_ID>' .. id)
end

function machine.merged_before(add)
  local _, id = record('<Holder>', add.ids[1] and get('<Key.MERGED_ID>' .. add.ids[1]))
  return id and '<Reply.Existing>' .. name(id)
end

local function take_options(task, template)
  local old, new = task.spec, template.spec
  local bytes = pack('<Spec>', #new.kind, new.kind, new.version, #new.tenant, new.tenant, new.priority, new.crashes, new.parks,
    new.batch, new.routing, #new.key, new.key, new.slot, new.at_once, old.hold, #old.unique, old.unique, #old.alias, old.alias)
  task.spec = spec_of(old.has_own_id and bytes .. '<Spec.OWN_ID>' or bytes)
  if task.deadline > 0 then remove('<Key.TIMERS>' .. number(task.deadline) .. '<Timer.Deadline>' .. task.id, '<Key.TIMERS>') end
  task.deadline = template.deadline
  watch_deadline(task)
end

function machine.replace(add, template, holder)
  local task, spec = task_by(holder), template.spec
  if not task or not is_fresh(task) or add.on_taken == <OnTaken.Refuse> or not add.bodies[1] then return '<Reply.Conflict>' end
  local changes_limit = spec.key ~= task.spec.key and task.for_key + template.for_key > 0
  local has_signals = task.has_parts == 1 and machine.summary(task).count > 0
  if spec.kind ~= task.spec.kind or changes_limit or has_signals then return '<Reply.Conflict>' end
  for _, id in ipairs(add.after) do
    if id == holder or (task.has_followers == 1 and task_by(id).state == <State.Blocked>) then return '<Reply.Conflict>' end
  end
  local reply, state = note(add.token, task), task.state
  if spec.has_own_id then remember_merged(add.ids[1], task) end
  local due = (state == <State.Blocked> or state == <State.Delayed> or state == <State.Retrying>) and task.at or task.since
  if add.on_taken == <OnTaken.Debounce> then due = min(add.due, floor(task.order / 1000) + add.span) end
  local keeps_key = spec.key == task.spec.key and spec.routing == task.spec.routing
  set_state(task, <State.Delayed>, due)
  if not keeps_key or add.after[1] then release_key(task) end
  put_body(task, add.bodies[1])
  take_options(task, template)
  if task.pending > 0 or task.has_parts == 1 then
    collect(parts_of(task))
    task.order, task.pending = task.order + 1, 0
  end
  machine.follow(task, add.after, due)
  return reply
end
