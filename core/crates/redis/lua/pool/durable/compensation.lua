-- The twin of the model's machine/durable/compensation.rs.

function machine.cancel_signal(task) return machine.checkpoint(task, '<Task.CANCEL_SIGNAL>') end

local function compensates(task) return task.has_parts == 1 and get(parts_of(task) .. '<Part.COMPENSATES>') end

function machine.ask_to_compensate(task, cause)
  if not compensates(task) then return false end
  remove('<Key.TIMERS>' .. number(task.deadline) .. '<Timer.Deadline>' .. task.id, '<Key.TIMERS>')
  task.deadline = 0
  machine.put_checkpoint(task, '<Task.CANCEL_SIGNAL>', machine.new_signal(0, cause))
  machine.add_update(task, '<Task.CANCEL_SIGNAL>')
  return true
end

function machine.interrupt(task, cause)
  local state = task.state
  if ENDED[state] or not compensates(task) then return false end
  if machine.cancel_signal(task) then return state ~= <State.Parked> end
  machine.ask_to_compensate(task, cause)
  if state == <State.Running> then
    machine.signal(task, '<Task.UPDATES>')
  elseif TIMED[state] or state == <State.Parked> or state == <State.Open> then
    machine.enter_with_all_retries(task)
  end
  return true
end

function machine.end_compensated(task)
  local signal = machine.cancel_signal(task)
  if signal and signal.value == '<Task.EXPIRED>' then
    finish(task, <State.Dead>, <Cause.Expired>)
  else
    finish(task, <State.Cancelled>, <Cause.Failed>)
  end
end
