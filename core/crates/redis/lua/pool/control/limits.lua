-- The twin of the model's machine/control/limits.rs.

local function blocked_without_holds(each)
  if each.paused then return <NEVER> end
  local bounds = each.bounds
  if not bounds then return end
  if bounds.paused or each.running >= bounds.running then return <NEVER> end
  if each.next - bounds.tolerance > now * 1000 then return math.ceil((each.next - bounds.tolerance) / 1000) end
  return reserved[each.name] and now + <LIMIT_RESERVATION_MS>
end

local function blocked(each)
  local time, held = blocked_without_holds(each), each.holds and machine.held_until(each, '')
  return held and max(held, time or 0) or time
end

local function retry_at(limit, time)
  if time < <NEVER> then set_timer(time, '<Timer.Limit>' .. limit) end
end

local function release_class(limit, subject)
  local class, behind = parse_class(subject, 1)
  if class.mode == <Mode.MERGED> and not get(merged_key(class.version, '<MergedKey.STATE>')) then return end
  if sub(limit, 1, 1) == '<Key.TENANT_LIMIT>' then
    local each = queue(class, sub(limit, <Offset.BEHIND_TAG>))
    if each.size == 0 or each.held == 0 then return end
    insert(turn_of(each), class.turns)
    each.held, each.is_changed = 0, true
  elseif behind <= #subject then
    machine.resume_queue(class, (parse_class(subject, behind)))
  end
  touch(class)
end

local function release(limit)
  if account(limit).holds then machine.end_holds(account(limit), now) end
  local is_key = sub(limit, 1, 1) == '<Key.KEY_LIMIT>'
  local prefix = (is_key and '<State.Held>' or '<Key.HOLDS>') .. name(limit)
  local each, most = account(limit), <MAX_RELEASED_ENTRIES>
  if is_key and each.bounds then most = max(2, min(each.bounds.interval > 0 and 0 or each.bounds.running - each.running, most)) end
  local entries, time = range(prefix, most), blocked(each)
  if byte(each.limit or '', -1) == <GRANT_MARK> then machine.note_demand(limit, time and #entries > 0, true) end
  if time then return retry_at(limit, #entries == 0 and <NEVER> or time) end
  for _, entry in ipairs(entries) do
    local subject = sub(entry, #prefix + <Offset.BEHIND_U64>)
    if is_key then
      local task = listed_task(prefix, entry, subject)
      if task then make_ready(task, task.at) end
    else
      remove(entry)
      release_class(limit, subject)
    end
  end
  if #entries == most then retry_at(limit, now) end
end

local function release_freed()
  local limits = freed
  if #limits > 0 then freed = {} end
  for at = 1, #limits do release(limits[at]) end
  return limits
end

local function wait_for_limit(limit, time)
  if byte(account(limit).limit or '', -1) == <GRANT_MARK> then machine.note_demand(limit, true, false) end
  retry_at(limit, time)
end

local function hold(limit, time, turn, subject)
  insert('<Key.HOLDS>' .. name(limit) .. number(turn) .. subject)
  wait_for_limit(limit, time)
end

local function cap_next_start(each)
  local rate = each.bounds
  each.next = min(each.next, rate and rate.interval > 0 and now * 1000 + rate.interval + rate.tolerance or 0)
end

local function set_limit(limit, bounds)
  local each = account(limit)
  if (each.limit or false) == (#bounds > 0 and bounds) then return '<Reply.Done>' end
  if string.find(limit, '<Key.SEPARATOR>', 1, true) and not upgrade(<UPGRADE_DELAY_MS>) then return '<Reply.Conflict>' end
  if #bounds > 0 then call('HSET', LIMITS, limit, bounds) else call('HDEL', LIMITS, limit) end
  machine.set_bounds(each, #bounds > 0 and bounds)
  cap_next_start(each)
  include(freed, limit)
  return '<Reply.Done>'
end

commands[<Command.Limit>] = function(command)
  local limit, bounds = read('<Arguments.Limit>', command, <Offset.BEHIND_TAG>)
  return set_limit(limit, bounds)
end

--#export blocked wait_for_limit release_freed hold cap_next_start set_limit
