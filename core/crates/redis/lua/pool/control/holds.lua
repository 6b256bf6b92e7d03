-- The twin of the model's machine/control/holds.rs. An account has `holds` only if there are any.

local function read_hold(bytes, at)
  local kind, budget, decided, next, interval, expires, due, behind = read('<TimedHold>', bytes, at)
  return { kind = kind, budget = budget, stamp = decided, next = next, interval = interval, expires = expires, due = due }, behind
end

local function read_holds(row)
  local holds, count, at = {}, read('<Layout.U32>', row)
  for index = 1, count do holds[index], at = read_hold(row, at) end
  return holds[1] and holds
end

function machine.decode_holds(row) return fields(pcall(read_holds, row)) end

local function save_holds(each, holds)
  local key, encoded = '<Key.TIMED_HOLDS>' .. each.name, { pack('<Layout.U32>', #holds) }
  each.holds = holds[1] and holds
  if not each.holds then
    call('HDEL', LIMITS, key)
    return remove(key, UNREAD)
  end
  for _, held in ipairs(holds) do
    local kind, budget = held.kind, held.budget
    report(encoded, pack('<TimedHold>', #kind, kind, #budget, budget, held.stamp, held.next, held.interval, held.expires, held.due))
  end
  call('HSET', LIMITS, key, concat(encoded))
  insert(key, UNREAD)
end

function machine.held_until(each, kind)
  local latest = now
  for _, held in ipairs(each.holds) do
    if held.kind == kind then latest = max(latest, min(math.ceil(held.next / 1000), held.expires)) end
  end
  return latest > now and latest
end

local function hold_older_workers(each, time)
  if not each.bounds then set_limit(each.name, '<Encoded.PLACEHOLDER_LIMIT>') end
  if byte(each.limit, -1) ~= <GRANT_MARK> then each.next = max(each.next, time + each.bounds.tolerance) end
end

commands[<Command.Hold>] = function(command)
  local limit, behind = read('<Layout.BLOB>', command, <Offset.BEHIND_TAG>)
  local new, each = read_hold(command, behind), account(limit)
  local holds, place = each.holds or {}, 1
  while holds[place] and (holds[place].kind ~= new.kind or holds[place].budget ~= new.budget) do place = place + 1 end
  local old = holds[place]
  if old and ((new.budget == '' and old.expires >= new.expires) or old.stamp > new.stamp) then return '<Reply.Done>' end
  holds[place] = new
  save_holds(each, holds)
  if new.budget == '' then hold_older_workers(each, new.next) end
  set_timer(new.expires, '<Timer.Limit>' .. limit)
  include(freed, limit)
  return '<Reply.Done>'
end

function machine.end_holds(each, time)
  local kept, is_of_handler = {}, false
  for _, held in ipairs(each.holds) do
    if held.expires > time then report(kept, held) else is_of_handler = is_of_handler or held.budget == '' end
  end
  if #kept == #each.holds then return end
  save_holds(each, kept)
  if not is_of_handler then return end
  if each.limit == '<Encoded.PLACEHOLDER_LIMIT>' then set_limit(each.name, '') end
  if each.next then cap_next_start(each) end
end

function machine.pace_start(each, task)
  machine.end_holds(each, now)
  local has_changed = false
  for _, held in ipairs(each.holds or {}) do
    if held.interval > 0 and (held.kind == '' or held.kind == task.spec.kind) then
      held.next, has_changed = max(held.next, now * 1000 - <PACE_SLACK_MICROS>) + held.interval, true
    end
  end
  if has_changed then save_holds(each, each.holds) end
end
