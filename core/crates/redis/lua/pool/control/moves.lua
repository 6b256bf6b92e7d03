-- The twin of the model's machine/control/moves.rs.

function machine.regroup(subject)
  local tenant, behind = read('<Layout.NAME>', subject)
  local group, from = group_of(tenant), sub(subject, behind)
  for _ = 1, <PAGE_ENTRIES> do
    local next = range('<State.Ready>', '1', from ~= '' and from)[1]
    if not next then return end
    local class = parse_class(next, <Offset.BEHIND_TAG>)
    local prefix = '<State.Ready>' .. class.key .. name(tenant)
    local entry = class.group ~= group and range(prefix, '1', sub(from, 1, #prefix) == prefix and from)[1]
    local task = entry and task_by(sub(entry, #prefix + <Offset.BEHIND_U64>))
    if task and task.state == <State.Ready> and task.group ~= group then make_ready(task, task.at) end
    from = entry and entry .. '<Key.FIRST>' or '<State.Ready>' .. class.key .. '<Key.LAST>'
  end
  set_timer(now, '<Timer.Regroup>' .. name(tenant) .. from)
end

commands[<Command.Assign>] = function(command)
  local tenant, group = read('<Arguments.Assign>', command, <Offset.BEHIND_TAG>)
  local stored = group ~= '<Task.DEFAULT_GROUP>' and group
  if get('<Key.ASSIGNMENT>' .. tenant) ~= stored then
    put('<Key.ASSIGNMENT>' .. tenant, stored)
    machine.regroup(name(tenant))
  end
  return '<Reply.Done>'
end

commands[<Command.Pass>] = function(command)
  local id, fence, worker = read('<Claim>' .. '<Layout.WORKER>', command, <Offset.BEHIND_TAG>)
  local task = claimed(id, fence, <State.Running>)
  if not task then return '<Reply.Fenced>' end
  local _, draining, _, group = record('<Session>', get('<Key.SESSION>' .. worker))
  local is_active = draining == 0 and group == task.group
  local may_move = task.cancelled == 0 and task.group == group_of(task.spec.tenant)
  if not (is_active and machine.serves(worker, task.spec) and may_move) then return '<Reply.Conflict>' end
  put_part(task, '<Part.DECLINED>', (get(parts_of(task) .. '<Part.DECLINED>') or '') .. task.worker)
  machine.undo_start(task)
  local has_own_queue = task.spec.routing >= <Routing.Keyed> or upgrade(<OPTIONAL_UPGRADE_DELAY_MS>)
  set_state(task, <State.Ready>, rank_of(task), has_own_queue and worker)
  if not has_own_queue then include(notices, '<Notice.Wake>' .. worker) end
  return '<Reply.Done>'
end
