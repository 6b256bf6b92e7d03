-- The twin of the model's machine/timers.rs.

function machine.reroute()
  if header.passes == 0 then return end
  local entries = range('<Key.ROUTED>', <PAGE_ENTRIES>, header.cursor ~= '' and header.cursor)
  for _, entry in ipairs(entries) do
    local _, behind = parse_class(entry, <Offset.BEHIND_TAG>)
    local task = task_by(sub(entry, behind + <Size.NAME_LENGTH_AND_U64> + read('<Layout.U16>', entry, behind)))
    if task and task.state == <State.Ready> and route(task) ~= task.worker then make_ready(task, task.at) end
  end
  header.cursor = entries[<PAGE_ENTRIES>] and entries[<PAGE_ENTRIES>] .. '<Key.FIRST>' or ''
  if header.cursor == '' then header.passes = header.passes - 1 end
  if header.passes > 0 then set_timer(now, '<Timer.Reroute>') end
end

local function expire(id)
  local task = task_by(id)
  if not task or task.deadline == 0 or task.deadline > now then return end
  if task.state == <State.Parked> or ENDED[task.state] or machine.interrupt(task, '<Task.EXPIRED>') then return end
  if not RUNS[task.state] then finish(task, <State.Dead>, <Cause.Expired>) end
end

local function fire(timer, subject)
  if timer == '<Timer.Deadline>' then
    expire(subject)
  elseif timer == '<Timer.Balance>' then
    machine.ask_for_balance(subject)
  elseif timer == '<Timer.Archive>' then
    machine.trim_archive()
    return <PAGE_ENTRIES>
  elseif timer == '<Timer.DeadLetters>' then
    machine.follow_dead_letters()
    return <PAGE_ENTRIES>
  elseif timer == '<Timer.Followers>' then
    local task = task_by(subject)
    if task and ENDED[task.state] and not machine.settle(task, false) then return set_timer(now, timer .. subject) or <PAGE_ENTRIES> end
  elseif timer == '<Timer.Limit>' then
    include(freed, subject)
  elseif timer == '<Timer.Name>' then
    local held = record('<Holder>', get(subject))
    if held and held > 0 and held <= now then put(subject, false) end
  elseif timer == '<Timer.Orphan>' then
    machine.cancel_orphan(subject)
  elseif timer == '<Timer.Schedule>' then
    machine.remind(subject)
  elseif timer == '<Timer.Garbage>' then
    return collect(subject) or <PAGE_ENTRIES>
  elseif timer == '<Timer.Regroup>' then
    return machine.regroup(subject) or <PAGE_ENTRIES>
  elseif timer == '<Timer.Reroute>' then
    return machine.reroute() or <PAGE_ENTRIES>
  elseif timer == '<Timer.Worker>' then
    return machine.reclaim(sub(subject, 1, <Size.WORKER>), byte(subject, <Offset.BEHIND_U64>) == 1) or <PAGE_ENTRIES>
  end
  return 1
end

function machine.run_timers()
  local left = <PAGE_ENTRIES>
  while left > 0 do
    local at, rest, entry = first('<Key.TIMERS>')
    if not at or at > now then break end
    remove(entry, '<Key.TIMERS>')
    left = left - fire(sub(rest, 1, 1), sub(rest, <Offset.BEHIND_TAG>))
  end
  local states = { '<State.Delayed>', '<State.Retrying>', '<State.Open>', header.format == <FORMAT> and '<State.Waiting>' or nil }
  for _, prefix in ipairs(states) do
    for _ = 1, <PAGE_ENTRIES> do
      local at, id, entry = first(prefix)
      if not at or at > now then break end
      local task = listed_task(prefix, entry, id)
      if task and prefix == '<State.Open>' then
        set_state(task, <State.Open>, now + <CHORE_TIMEOUT_MS>)
        report(synced.overdue, name(id))
      elseif task then
        enter(task)
      end
    end
  end
  header.due = min(first('<Key.TIMERS>') or <NEVER>, <NEVER>)
  for _, prefix in ipairs(states) do header.due = min(header.due, first(prefix) or <NEVER>) end
end
