-- The twin of the model's machine/durable/checkpoints.rs. A checkpoint is a table that also has its value.

local function new_checkpoint(kind, state, order, began, ended, due, failures, cause, child, error, among, value)
  return kind and {
    kind = kind, state = state, order = order, began = began, ended = ended, due = due, failures = failures, cause = cause,
    child = child, error = error, among = among, value = value,
  }
end

function machine.new_signal(due, value)
  return new_checkpoint(<CheckpointKind.Signal>, <CheckpointState.Done>, 0, now, 0, due, 0, <Cause.Failed>, '', '', '', value)
end

function machine.encode_checkpoint(each)
  return pack('<Checkpoint>', each.kind, each.state, each.order, each.began, each.ended, each.due, each.failures, each.cause,
    #each.child, each.child, #each.error, each.error, #each.among, each.among)
end

function machine.stored_reply(each) return '<Reply.Stored>' .. machine.encode_checkpoint(each) .. blob(each.value) end

function machine.checkpoint(task, title)
  if task.has_parts == 0 then return end
  local parts = parts_of(task)
  prefetch({ parts .. '<Part.CHECKPOINT>' .. title, parts .. '<Part.STEP>' .. title, parts .. '<Part.SUMMARY>',
    parts .. '<Part.STEP_FAILURE>' })
  local found, value = new_checkpoint(record('<Checkpoint>', get(parts .. '<Part.CHECKPOINT>' .. title))),
    get(parts .. '<Part.STEP>' .. title)
  found = found or value and new_checkpoint(<CheckpointKind.Once>, <CheckpointState.Done>, 0, 0, 0, 0, 0, <Cause.Failed>, '', '', '')
  if found then found.value = found.state == <CheckpointState.Done> and value or '' end
  return found
end

function machine.summary(task)
  local count, bytes, updates, keeps = record('<Summary>', task.has_parts == 1 and get(parts_of(task) .. '<Part.SUMMARY>'))
  return { count = count or 0, bytes = bytes or 0, updates = updates or 0, keeps = keeps or 0 }
end

local function put_summary(task, summary)
  put_part(task, '<Part.SUMMARY>', pack('<Summary>', summary.count, summary.bytes, summary.updates, summary.keeps))
end

function machine.put_checkpoint(task, title, new)
  local before, summary = machine.checkpoint(task, title), machine.summary(task)
  if before and before.order > 0 then
    new.order, new.began = before.order, before.began
    summary.bytes = max(0, summary.bytes - #before.value)
  else
    new.order = stamp()
    summary.count = summary.count + 1
  end
  new.ended = new.state == <CheckpointState.Pending> and 0 or now
  summary.bytes = summary.bytes + #new.value
  summary.keeps = new.keeps or summary.keeps
  put_summary(task, summary)
  put_part(task, '<Part.CHECKPOINT>' .. title, machine.encode_checkpoint(new))
  if new.state == <CheckpointState.Done> then put_part(task, '<Part.STEP>' .. title, new.value) end
end

function machine.put_recorded(task, title, new)
  if new.replaces == 0 and new.state ~= <CheckpointState.Pending> then task.crashes = 0 end
  machine.put_checkpoint(task, title, new)
  save(task)
end

-- The running task, the name and the checkpoint of a `Record`, and the position behind it.
function machine.read_record(command)
  local parts = { read('<Record>', command, <Offset.BEHIND_TAG>) }
  local new = new_checkpoint(unpack(parts, <Record.new>, <Record.replaces> - 1))
  new.replaces, new.keeps = parts[<Record.replaces>], parts[<Record.keeps>]
  return claimed(parts[<Claim.id>], parts[<Claim.fence>], <State.Running>), parts[<Record.name>], new, parts[#parts]
end

local function may_become(old, new)
  return old.kind == new.kind and old.state == <CheckpointState.Pending>
    and (new.state ~= <CheckpointState.Pending> or new.failures > old.failures)
end

function machine.clear_step_failure(task, succeeded)
  local key = parts_of(task) .. '<Part.STEP_FAILURE>'
  local retried_step = record('<StepFailure>', task.has_parts == 1 and get(key))
  if retried_step and (retried_step == '' or not succeeded or succeeded == retried_step) then
    delete_listed(key)
    remove('<Key.FAILING>' .. task.id)
  end
end

commands[<Command.Record>] = function(command)
  local task, title, new = machine.read_record(command)
  if not task then return '<Reply.Fenced>' end
  local old = machine.checkpoint(task, title)
  if old and not (may_become(old, new) or (new.replaces == 1 and old.kind == new.kind)) then return machine.stored_reply(old) end
  if new.state == <CheckpointState.Pending> and not upgrade(<UPGRADE_DELAY_MS>) then return '<Reply.OldRelease>' end
  if new.kind == <CheckpointKind.Once> and new.state == <CheckpointState.Done> and new.replaces == 0 then
    machine.clear_step_failure(task, title)
  end
  machine.put_recorded(task, title, new)
  return '<Reply.Done>'
end

commands[<Command.Guarded>] = function(command)
  local id, fence, part, prefix, updates, inner = read('<Arguments.Guarded>', command, <Offset.BEHIND_TAG>)
  local task = claimed(id, fence, <State.Running>)
  if not task then return '<Reply.Fenced>' end
  local parts = parts_of(task)
  prefetch({ parts .. part, parts .. '<Part.SUMMARY>' })
  local last_write = get(parts .. part)
  local has_last_write = last_write and sub(last_write, 1, #prefix) == prefix
  if not has_last_write or machine.summary(task).updates < updates then return '<Reply.Fenced>' end
  return commands[byte(inner)](inner)
end

function machine.add_update(task, title)
  local summary = machine.summary(task)
  summary.updates = summary.updates + 1
  put_part(task, '<Part.UPDATES>' .. number(summary.updates), title)
  put_summary(task, summary)
  save(task)
end

function machine.announce(task, title)
  machine.add_update(task, title)
  if task.state == <State.Waiting> then
    enter(task)
  elseif task.state == <State.Running> then
    machine.signal(task, '<Task.UPDATES>')
  end
end

function machine.send_signal(token, id, title, value)
  local reply, task = repeated(token), task_by(id)
  if reply or not task then return reply or '<Reply.NotFound>' end
  if ENDED[task.state] or task.spec.routing == <Routing.Resident> then return '<Reply.Conflict>' end
  local old, summary = machine.checkpoint(task, title), machine.summary(task)
  local new = machine.new_signal(old and old.due or 0, value)
  if old and (not may_become(old, new) or old.due <= now) then return machine.stored_reply(old) end
  if summary.count + (old and 0 or 1) > <MAX_CHECKPOINTS> or summary.bytes + #value > <MAX_BYTES> then
    return '<Reply.Limited>' .. blob('')
  end
  if not upgrade(<UPGRADE_DELAY_MS>) then return '<Reply.OldRelease>' end
  reply = note(token, task)
  machine.put_checkpoint(task, title, new)
  machine.announce(task, title)
  return reply
end

commands[<Command.Signal>] = function(command) return machine.send_signal(read('<Signal>', command, <Offset.BEHIND_TAG>)) end

function machine.suspend_run(task, at, seen)
  local summary, count, updates = machine.summary(task), record('<Seen>', seen)
  local has_seen_all = updates == summary.updates and count <= summary.count
  local is_due = at <= now or (task.deadline > 0 and task.deadline <= now)
  task.crashes = 0
  if not has_seen_all or is_due or not upgrade(<UPGRADE_DELAY_MS>) then return machine.requeue(task, 0) end
  set_state(task, <State.Waiting>, min(at, <NEVER>))
  if task.spec.at_once > 1 and get(parts_of(task) .. '<Part.SHARES_KEY>') then release_key(task) end
end

-- Appends the late signals to a list of names and values. Returns false if the handler has to run once more to see them.
local function add_late_signals(signals, task, seen)
  local updates = machine.summary(task).updates
  if seen > updates then return false end
  for update = seen + 1, updates do
    local title = get(parts_of(task) .. '<Part.UPDATES>' .. number(update))
    if not title or title == '<Task.CANCEL_SIGNAL>' then return false end
    local signal = machine.checkpoint(task, title)
    if signal and signal.kind == <CheckpointKind.Signal> and signal.state == <CheckpointState.Done> then
      signals[#signals + 1] = { title, signal.value }
    end
  end
  return true
end

-- The twin of `renumber` in the model's durable/mailbox.rs.
local function renumber(signals)
  local counts = {}
  for _, signal in ipairs(signals) do
    local prefix = string.match(signal[1], '^(.* %(message )%d+%)$')
    if prefix then
      counts[prefix] = (counts[prefix] or 0) + 1
      signal[1] = prefix .. counts[prefix] .. ')'
    end
  end
end

function machine.begin_again(task, restart)
  local updates, body, count, at = record('<Restart>', restart)
  if not updates then return machine.requeue(task, 0) end
  local signals = {}
  for position = 1, count do
    local title, value, behind = read('<Layout.NAME_AND_BLOB>', restart, at)
    signals[position], at = { title, value }, behind
  end
  if not add_late_signals(signals, task, updates) then return machine.requeue(task, 0) end
  if #signals > count then renumber(signals) end
  machine.clear_step_failure(task)
  local lasting = {}
  for _, part in ipairs({ '<Part.COMPENSATES>', '<Part.DEAD_LETTER>', '<Part.PUBLISHED>' }) do
    lasting[part] = get(parts_of(task) .. part) or nil
  end
  collect(parts_of(task))
  task.order, task.has_parts, task.crashes = stamp(), 0, 0
  put_body(task, body)
  for part, value in pairs(lasting) do put_part(task, part, value) end
  for _, signal in ipairs(signals) do machine.put_checkpoint(task, signal[1], machine.new_signal(0, signal[2])) end
  machine.requeue(task, 0)
end

function machine.forget(task, title)
  local old = machine.checkpoint(task, title)
  if not old then return end
  for _, part in ipairs({ '<Part.CHILD>', '<Part.CHECKPOINT>', '<Part.STEP>' }) do delete_part(parts_of(task) .. part .. title) end
  if old.order > 0 then
    local summary = machine.summary(task)
    summary.count, summary.bytes = max(0, summary.count - 1), max(0, summary.bytes - #old.value)
    put_summary(task, summary)
  end
end
