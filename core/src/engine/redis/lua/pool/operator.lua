-- The twin of model/pool/machine/operator.rs.

commands[23] = function(command)
  local limit, paused = read('>I4c0B', command, 2)
  if sub(limit, 1, 1) == 'S' then return machine.pause_schedule(limit, paused == 1) end
  if paused == 1 then call('HSET', LIMITS, '!' .. limit, '') else call('HDEL', LIMITS, '!' .. limit) end
  account(limit).paused = paused == 1
  include(freed, limit)
  return OK
end

commands[24] = function(command)
  local task = task_by((read('>I2c0', command, 2)))
  if not task then return NOT_FOUND end
  if not TIMED[task.state] then return CONFLICT end
  enter(task)
  return OK
end

commands[25] = function(command)
  local id, state = read('>I2c0B', command, 2)
  local task = task_by(id)
  if not task then return NOT_FOUND end
  if task.state ~= state or (state == RUNNING and task.cancelled == 0) or is_shadow(task) then return CONFLICT end
  if state == RUNNING then machine.cast_shadow(task) end
  if not ENDED[state] then finish(task, CANCELLED, FAILED) end
  return machine.remove_task(task) and OK or '\1' .. name(id)
end

commands[33] = function(command)
  local worker, member, notes = read('<Report>', command, 2)
  if not get('w' .. worker) then return FENCED end
  if member ~= '' then put('M' .. worker, member) end
  if notes ~= '' then put('Y', notes) end
  return OK
end
