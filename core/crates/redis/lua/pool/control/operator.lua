-- The twin of the model's machine/control/operator.rs.

commands[<Command.Pause>] = function(command)
  local limit, paused = read('<Arguments.Pause>', command, <Offset.BEHIND_TAG>)
  if sub(limit, 1, 1) == '<Key.SCHEDULES>' then return machine.pause_schedule(limit, paused == 1) end
  if paused == 1 then call('HSET', LIMITS, '<Key.PAUSE>' .. limit, '') else call('HDEL', LIMITS, '<Key.PAUSE>' .. limit) end
  account(limit).paused = paused == 1
  if paused == 0 and account(limit).holds then machine.end_holds(account(limit), <NEVER>) end
  include(freed, limit)
  return '<Reply.Done>'
end

commands[<Command.RunNow>] = function(command)
  local task = task_by((read('<Arguments.RunNow>', command, <Offset.BEHIND_TAG>)))
  if not task then return '<Reply.NotFound>' end
  if not TIMED[task.state] then return '<Reply.Conflict>' end
  enter(task)
  return '<Reply.Done>'
end

commands[<Command.Delete>] = function(command)
  local id, state = read('<Arguments.Delete>', command, <Offset.BEHIND_TAG>)
  local task = task_by(id)
  if not task then return '<Reply.NotFound>' end
  local is_uncancelled_run = state == <State.Running> and task.cancelled == 0
  if task.state ~= state or (is_uncancelled_run and not machine.cancel_signal(task)) or is_shadow(task) then return '<Reply.Conflict>' end
  if state == <State.Running> then machine.cast_shadow(task) end
  if is_uncancelled_run then machine.signal(task) end
  if not ENDED[state] then finish(task, <State.Cancelled>, <Cause.Failed>) end
  return machine.remove_task(task) and '<Reply.Done>' or '<Reply.Existing>' .. name(id)
end

commands[<Command.Report>] = function(command)
  local worker, member, notes = read('<Report>', command, <Offset.BEHIND_TAG>)
  if not get('<Key.SESSION>' .. worker) then return '<Reply.Fenced>' end
  if member ~= '' then put('<Key.MEMBERS>' .. worker, member) end
  if notes ~= '' then put('<Key.NOTES>', notes) end
  return '<Reply.Done>'
end
