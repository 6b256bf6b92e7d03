-- The twin of the model's machine/ends.rs.

function machine.succeed(task, result)
  local body = machine.body_for_archive(task)
  put('<Key.BODY>' .. task.id, #result > 0 and (task.discards == 0 or task.has_followers == 1) and result)
  finish(task, <State.Done>, <Cause.Failed>, body)
end

function machine.requeue(task, due, waiting)
  if is_shadow(task) then
    set_state(task, <State.New>, 0)
    release_key(task)
  elseif task.cancelled == 1 or (due > now and task.spec.hold ~= <Hold.None> and machine.is_superseded(task)) then
    finish(task, <State.Cancelled>, <Cause.Failed>)
  elseif task.spec.routing == <Routing.Resident> and machine.has_stopped(task) then
    machine.succeed(task, '')
  elseif task.crashes > task.spec.crashes then
    give_up(task, <Cause.Crashed>)
  else
    activate(task, due, waiting or <State.Retrying>)
  end
end

function machine.crash(task)
  if not is_shadow(task) then machine.record_failure(task) end
  local is_resident = task.spec.routing == <Routing.Resident>
  task.crashes = is_resident and now > task.at + <HEALTHY_RESIDENT_MS> and 1 or task.crashes + 1
  if not is_resident or (task.crashes == 1 and task.spec.crashes > 2) then return machine.requeue(task, 0) end
  local spare = math.max(task.spec.crashes - task.crashes, 0)
  local hash = 0
  for at = 1, #task.id do hash = (hash * hash + string.byte(task.id, at)) * 40503 % 65521 end
  local position = spare % 4 < 2 and math.floor(hash / 256) or hash % 256
  if spare % 2 == 1 then position = 255 - position end
  machine.requeue(task, now + math.floor(1000 * 2 ^ min(task.crashes, 6) * (16 + position) / 128))
end

function machine.cast_shadow(task)
  local copy = {}
  for field, value in pairs(task) do copy[field] = value end
  copy.id, copy.state, copy.has_parts, copy.has_followers = string.format('<Task.SHADOW_MARK>%.0f', task.fence), <State.New>, 0, 0
  take_key(copy)
  set_state(copy, <State.Running>, task.at, task.worker)
end

function machine.end_run(state, id, fence, ending, at, failures, lingers, value)
  local task = claimed(id, fence, state)
  if not task then return '<Reply.Fenced>' end
  if is_shadow(task) then return machine.requeue(task, 0) or '<Reply.Done>' end
  if lingers == 1 then machine.cast_shadow(task) end
  task.failures = failures
  if ending == <Ending.Done> or ending == <Ending.Discard> then
    task.discards = ending == <Ending.Discard> and 1 or 0
    machine.succeed(task, value)
    return '<Reply.Done>'
  end
  local has_failed = #value > 0 and ending ~= <Ending.Wait> and ending ~= <Ending.Again>
  if has_failed then machine.record_failure(task, value) end
  if ending == <Ending.Compensated> then
    machine.end_compensated(task)
  elseif ending == <Ending.Wait> and task.cancelled == 0 then
    machine.suspend_run(task, at, value)
  elseif ending == <Ending.Again> and task.cancelled == 0 then
    machine.begin_again(task, value)
  elseif ending == <Ending.Held> then
    machine.uncount_start(task)
    local since = task.since
    machine.requeue(task, 0, <State.Delayed>)
    if not ENDED[task.state] then
      task.since = since
      save(task)
    end
    machine.return_turn(task)
  elseif ending == <Ending.Requeue> and not has_failed then
    machine.requeue(task, at, <State.Delayed>)
  elseif ending == <Ending.GiveUp> and task.cancelled == 0 then
    give_up(task, <Cause.Failed>)
  elseif ending == <Ending.Open> and task.cancelled == 0 then
    set_state(task, <State.Open>, at)
  else
    if ending == <Ending.Unstarted> then machine.undo_start(task) end
    machine.requeue(task, at)
  end
  return '<Reply.Done>'
end

function machine.signal(task, mark)
  header.woken = stamp()
  insert('<Key.SIGNALS>' .. task.worker .. number(header.woken) .. (mark or '') .. task.id)
  include(notices, '<Notice.Wake>' .. task.worker)
end

function machine.cancel(id)
  local task = task_by(id)
  if not task then
    local is_there = exists(id)
    put('<Key.HEAD>' .. id, false)
    put('<Key.BODY>' .. id, false)
    return is_there and '<Reply.Done>' or '<Reply.NotFound>'
  end
  if machine.interrupt(task, '<Task.CANCELLED>') then return '<Reply.Done>' end
  if task.state == <State.Running> and not get('<Key.SESSION>' .. task.worker) then
    task.cancelled = 1
    machine.crash(task)
  elseif task.state == <State.Running> then
    if task.cancelled == 0 then
      task.cancelled = 1
      save(task)
      machine.signal(task)
    end
    return '<Reply.Existing>' .. name(id)
  elseif not ENDED[task.state] then
    finish(task, <State.Cancelled>, <Cause.Failed>)
  end
  return '<Reply.Done>'
end

commands[<Command.End>] = function(command) return machine.end_run(<State.Running>, read('<End>', command, <Offset.BEHIND_TAG>)) end
commands[<Command.Complete>] = function(command) return machine.end_run(<State.Open>, read('<End>', command, <Offset.BEHIND_TAG>)) end
commands[<Command.Cancel>] = function(command) return machine.cancel((read('<Arguments.Cancel>', command, <Offset.BEHIND_TAG>))) end

commands[<Command.Write>] = function(command)
  local id, fence, part, value = read('<Write>', command, <Offset.BEHIND_TAG>)
  local task = claimed(id, fence, <State.Running>)
  if not task then return '<Reply.Fenced>' end
  if part == '<Part.COMPENSATES>' and task.cancelled == 1 then return '<Reply.Conflict>' end
  if part == '<Part.STEP_FAILURE>' then
    insert('<Key.FAILING>' .. id)
    machine.tally(task.spec.kind, <Tally.failed_total>, 1)
  end
  put_part(task, part, part == '<Part.LOG>' and machine.append_log(get(parts_of(task) .. '<Part.LOG>'), value) or value)
  save(task)
  if part == '<Part.PROGRESS>' then report(changes, '<Notice.Changed>' .. name(id)) end
  return '<Reply.Done>'
end

function machine.enter_with_all_retries(task)
  task.failures, task.crashes, task.cause = 0, 0, <Cause.Failed>
  enter(task)
end

local function can_undo_cancel(task, is_repair)
  local has_followed = task.pending > 0 or task.cause == <Cause.Predecessor>
  if has_followed or task.spec.routing == <Routing.Resident> then return false end
  if is_repair then return machine.summary(task).keeps == 1 end
  return not range(parts_of(task) .. '<Part.TRANSIENT>', 1)[1]
end

local function resume(command, from, fence)
  local token, id, body, names, at = read('<Resume>', command, from)
  local reply, task = repeated(token), task_by(id)
  if reply or not task then return reply or '<Reply.NotFound>' end
  if fence and fence ~= task.fence then return '<Reply.Conflict>' end
  if task.state == <State.Cancelled> and not can_undo_cancel(task, fence) then return '<Reply.Conflict>' end
  if task.state == <State.Dead> or task.state == <State.Cancelled> then
    local holder = machine.name_holder(task.spec)
    if (holder and holder ~= id) or machine.is_outdated(task) then return '<Reply.Conflict>' end
    if task.spec.hold ~= <Hold.Time> then machine.take_names(task, 0) end
  elseif task.state ~= <State.Parked> and not is_between_runs(task) and not (task.state == <State.Waiting> and #body + names > 0) then
    return '<Reply.Conflict>'
  end
  reply = note(token, task)
  task.cancelled = 0
  if ENDED[task.state] then machine.rejoin_batch(task) end
  for _ = 1, names do
    local title, behind = read('<Layout.NAME>', command, at)
    machine.forget(task, title)
    at = behind
  end
  if #body > 0 then put_body(task, body) end
  if task.deadline <= now then task.deadline = 0 end
  watch_deadline(task)
  machine.enter_with_all_retries(task)
  return reply
end

commands[<Command.Resume>] = function(command) return resume(command, <Offset.BEHIND_TAG>) end

commands[<Command.Repair>] = function(command)
  local fence, behind = read('<Layout.U64>', command, <Offset.BEHIND_TAG>)
  return resume(command, behind, fence)
end
