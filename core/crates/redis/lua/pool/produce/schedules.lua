-- The twin of the model's machine/produce/schedules.rs.

local function schedule_of(key)
  local version, revision, due, timer, missed, last, plan, timing, template, behind = record('<Schedule>', get(key))
  return version and {
    version = version, revision = revision, due = due, timer = timer, missed = missed, last = last, plan = plan, timing = timing,
    template = template, paused = sub(get(key), behind, behind),
  }
end

local function save_schedule(key, each, timer)
  remove('<Key.TIMERS>' .. number(each.timer) .. '<Timer.Schedule>' .. key, '<Key.TIMERS>')
  if timer < <NEVER> then set_timer(timer, '<Timer.Schedule>' .. key) end
  local encoded = pack('<Schedule>', each.version, each.revision, each.due, timer, each.missed, #each.last, each.last,
    #each.plan, each.plan, #each.timing, each.timing, #each.template, each.template)
  put_listed(key, encoded .. each.paused)
end

function machine.pause_schedule(key, paused)
  local each = schedule_of(key)
  if not each then return '<Reply.NotFound>' end
  each.paused, each.revision = paused and '<Encoded.TRUE>' or '', stamp()
  save_schedule(key, each, each.due)
  return '<Reply.Done>'
end

function machine.remind(key)
  local each = schedule_of(key)
  if each then save_schedule(key, each, now + <CHORE_TIMEOUT_MS>) end
  report(synced.schedules, blob(key))
end

commands[<Command.Declare>] = function(command)
  local key, version, due, plan, timing, template = read('<Declare>', command, <Offset.BEHIND_TAG>)
  local each = schedule_of(key) or { version = 0, timer = 0, missed = 0, last = '', paused = '' }
  if version < each.version then return '<Reply.Conflict>' end
  if version == each.version and timing == each.timing and template == each.template then return '<Reply.Done>' end
  if timing ~= each.timing then each.due, each.plan = due, plan end
  each.version, each.timing, each.template, each.revision = version, timing, template, stamp()
  save_schedule(key, each, each.due)
  return '<Reply.Done>'
end

commands[<Command.Tick>] = function(command)
  local key, revision, due, plan, missed, cancels, count, at = read('<Tick>', command, <Offset.BEHIND_TAG>)
  local each = schedule_of(key)
  if not each or each.revision ~= revision then return '<Reply.Conflict>' end
  if cancels == 1 then machine.cancel(each.last) end
  each.missed = each.missed + missed
  for _ = 1, count do
    local add
    add, at = machine.read_add(command, at)
    local reply = machine.add_tasks(add, false)
    if reply == '<Reply.Done>' and add.ids[1] then
      each.last = add.ids[1]
    elseif byte(reply) == <Reply.Existing> then
      each.last = sub(reply, <Offset.ID_IN_REPLY>)
    else
      each.missed = each.missed + 1
    end
  end
  each.revision, each.due, each.plan = stamp(), due, plan
  save_schedule(key, each, due)
  return '<Reply.Done>'
end

commands[<Command.Unschedule>] = function(command)
  local key = read('<Arguments.Unschedule>', command, <Offset.BEHIND_TAG>)
  if not get(key) then return '<Reply.NotFound>' end
  local each = schedule_of(key)
  delete_listed(key)
  if each then
    remove('<Key.TIMERS>' .. number(each.timer) .. '<Timer.Schedule>' .. key, '<Key.TIMERS>')
    local last = task_by(each.last)
    if last and is_fresh(last) then machine.cancel(each.last) end
  end
  return '<Reply.Done>'
end
