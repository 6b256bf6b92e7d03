-- The twin of the model's machine/durable/children.rs.

local function take_outcome(checkpoint, child)
  if child.state == <State.Done> then
    checkpoint.state, checkpoint.value = <CheckpointState.Done>, get('<Key.BODY>' .. child.id) or ''
  else
    checkpoint.state, checkpoint.value = child.state == <State.Dead> and <CheckpointState.Failed> or <CheckpointState.Cancelled>, ''
    checkpoint.failures, checkpoint.cause, checkpoint.error = child.failures, child.cause, get(parts_of(child) .. '<Part.ERROR>') or ''
  end
end

local function attach(parent, title, child, checkpoint, is_own)
  checkpoint.value = ''
  if ENDED[child.state] then return take_outcome(checkpoint, child) end
  insert('<Key.FOLLOWERS>' .. name(child.id) .. pack('<Layout.FOLLOWER>', 0, <NEVER>, parent.order) .. name(parent.id) .. title)
  child.has_followers = 1
  save(child)
  if is_own then put_part(parent, '<Part.CHILD>' .. title, number(child.order) .. child.id) end
end

local function call_child(command, is_detached)
  local parent, title, new, at = machine.read_record(command)
  if not parent then return '<Reply.Fenced>' end
  local old = machine.checkpoint(parent, title)
  if old then return machine.stored_reply(old) end
  if not upgrade(<UPGRADE_DELAY_MS>) then return '<Reply.OldRelease>' end
  local reply = machine.add_tasks(machine.read_add(command, at), true)
  if byte(reply) > <Reply.Existing> then return reply end
  if reply ~= '<Reply.Done>' then new.child = sub(reply, <Offset.ID_IN_REPLY>) end
  if new.child == parent.id then return '<Reply.Conflict>' end
  local child = task_by(new.child)
  if not child then return '<Reply.NotFound>' end
  attach(parent, title, child, new, reply == '<Reply.Done>' and not is_detached)
  machine.put_recorded(parent, title, new)
  return machine.stored_reply(machine.checkpoint(parent, title))
end

commands[<Command.Call>] = function(command) return call_child(command, false) end
commands[<Command.CallDetached>] = function(command) return call_child(command, true) end

local function is_finished(parent) return parent.state == <State.Done> or parent.state == <State.Cancelled> end
local function has_checkpoints(task) return not is_finished(task) or machine.summary(task).keeps == 1 end

commands[<Command.Reattach>] = function(command)
  local id, fence, title, is_own = read('<Arguments.Reattach>', command, <Offset.BEHIND_TAG>)
  local parent = task_by(id)
  if not parent then return '<Reply.NotFound>' end
  if parent.fence ~= fence or parent.state == <State.Running> or not has_checkpoints(parent) then return '<Reply.Conflict>' end
  local checkpoint = machine.checkpoint(parent, title)
  local child = checkpoint and task_by(checkpoint.child)
  if not child then return '<Reply.NotFound>' end
  if checkpoint.state == <CheckpointState.Done> then return '<Reply.Done>' end
  if checkpoint.state ~= <CheckpointState.Pending> then checkpoint.began = checkpoint.began + 1 end
  checkpoint.state, checkpoint.failures, checkpoint.cause = <CheckpointState.Pending>, 0, <Cause.Failed>
  checkpoint.error, checkpoint.among = '', ''
  put_part(parent, '<Part.CHECKPOINT>' .. title, machine.encode_checkpoint(checkpoint))
  attach(parent, title, child, checkpoint, is_own == 1)
  machine.put_checkpoint(parent, title, checkpoint)
  if checkpoint.state == <CheckpointState.Pending> then machine.add_update(parent, title) else machine.announce(parent, title) end
  return '<Reply.Done>'
end

local function waiting_parent(child, order, link)
  local id, at = read('<Layout.NAME>', link)
  local parent, title = task_by(id), sub(link, at)
  if not parent or parent.order ~= order or not has_checkpoints(parent) then return end
  local checkpoint = machine.checkpoint(parent, title)
  if not checkpoint or checkpoint.state ~= <CheckpointState.Pending> or checkpoint.child ~= child.id then return end
  return parent, title, checkpoint
end

function machine.tell_parent(child, order, link)
  local parent, title, checkpoint = waiting_parent(child, order, link)
  if not parent then return end
  delete_listed(parts_of(parent) .. '<Part.CHILD>' .. title)
  take_outcome(checkpoint, child)
  if parent.state == <State.Done> then checkpoint.value = '' end
  machine.put_checkpoint(parent, title, checkpoint)
  machine.announce(parent, title)
end

function machine.cancel_orphan(subject)
  local child = task_by(sub(subject, <Offset.BEHIND_U64>))
  if not child or ENDED[child.state] then return end
  local prefix = '<Key.FOLLOWERS>' .. name(child.id) .. '<Encoded.FALSE>' .. number(<NEVER>)
  local links = range(prefix, <PAGE_ENTRIES>)
  if not links[1] and child.order ~= read('<Layout.U64>', subject) then return end
  subject = number(child.order) .. child.id
  for _, entry in ipairs(links) do
    local order, behind = read('<Layout.U64>', entry, #prefix + 1)
    local parent, title = waiting_parent(child, order, sub(entry, behind))
    if parent and not is_finished(parent) then return put_part(parent, '<Part.CHILD>' .. title, subject) end
    if not parent or #links == <PAGE_ENTRIES> then remove(entry) end
  end
  if #links == <PAGE_ENTRIES> then set_timer(now, '<Timer.Orphan>' .. subject) else machine.cancel(child.id) end
end
