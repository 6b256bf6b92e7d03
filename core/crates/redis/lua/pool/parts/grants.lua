-- The twin of the model's machine/parts/grants.rs, and of `create_directory`.

commands[<Command.Grant>] = function(command)
  local limit, expected, waiting, running, latest, ledger, row, next = read('<Arguments.Grant>', command, <Offset.BEHIND_TAG>)
  local each = account(limit)
  machine.set_bounds(each, each.limit)
  local fits = each.waiting <= waiting and each.running <= running and each.next <= latest
  if not fits or (get('<Key.LEDGER>' .. limit) or '') ~= expected then return '<Reply.Conflict>' end
  put('<Key.LEDGER>' .. limit, ledger ~= '' and ledger)
  if row == '' then put('<Key.DEMAND>' .. limit, false) end
  if next > 0 then each.next = next end
  return commands[<Command.Limit>]('<Command.Limit>' .. blob(limit) .. blob(row))
end

local function pace(limit)
  local row = account(limit).limit
  if not row or byte(row, -1) ~= <GRANT_MARK> or #row < <PACE_FIELD_BYTES> then return end
  local period, phase, is_yielding, is_contended = read('<Pace>', row, #row - <PACE_FIELD_BYTES> + 1)
  return period, phase, is_yielding == 1, is_contended == 1
end

local function demand(limit)
  local is_blocked, has_timer, doublings = record('<Demand>', get('<Key.DEMAND>' .. limit))
  return is_blocked == 1, has_timer == 1, min(doublings or 0, <MAX_ASK_DOUBLINGS>)
end

local function save_demand(limit, is_blocked, has_timer, doublings)
  local key = '<Key.DEMAND>' .. limit
  local value = (is_blocked or has_timer) and pack('<Demand>', is_blocked and 1 or 0, has_timer and 1 or 0, doublings)
  if value ~= (get(key) or false) then put(key, value) end
end

function machine.note_demand(limit, is_blocked, is_freed)
  local period, _, is_yielding = pace(limit)
  if not period then return end
  local _, has_timer, doublings = demand(limit)
  is_blocked = is_blocked and not account(limit).paused
  if (is_blocked and period > 0 and not has_timer) or (is_freed and is_yielding) then
    has_timer = true
    set_timer(now, '<Timer.Balance>' .. limit)
  end
  save_demand(limit, is_blocked, has_timer, doublings)
end

function machine.note_empty_queue(limit, has_spare)
  local period, _, _, is_contended = pace(limit)
  if not period then return end
  if not demand(limit) then save_demand(limit, false, false) end
  if is_contended and has_spare then set_timer(now, '<Timer.Balance>' .. limit) end
end

function machine.note_overdraft(limit)
  if pace(limit) then set_timer(now + <OVERDRAFT_PERIOD_MS> - now % <OVERDRAFT_PERIOD_MS>, '<Timer.Balance>' .. limit) end
end

function machine.ask_for_balance(limit)
  local period, phase, is_yielding, is_contended = pace(limit)
  local is_blocked, _, doublings = demand(limit)
  local has_timer = is_blocked and (period or 0) > 0
  local each = account(limit)
  local is_overdrawn = each.bounds and each.waiting > each.bounds.waiting
  if is_overdrawn then machine.note_overdraft(limit) end
  if has_timer or is_yielding or is_contended or is_overdrawn then report(synced.schedules, blob('<Key.DEMAND>' .. limit)) end
  if has_timer then
    period, phase = period * 2 ^ doublings, phase * 2 ^ doublings
    set_timer(now + period - (now + phase) % period, '<Timer.Balance>' .. limit)
  end
  save_demand(limit, is_blocked, has_timer, has_timer and min(doublings + 1, <MAX_ASK_DOUBLINGS>) or 0)
end

-- The script flushes nothing for a directory, so this writes at once.
commands[<Command.CreateDirectory>] = function(command)
  if header.format ~= 0 then return '<Reply.Conflict>' end
  header.format = <DIRECTORY_FORMAT>
  local stored = pack('<Header>', <DIRECTORY_FORMAT>, 0, 0, 0, 0, 0, 0, 0, 0, 0, '<Encoded.NO_WORKER>', 0, 0, '')
  local directory = read('<Arguments.CreateDirectory>', command, <Offset.BEHIND_TAG>)
  call('HSET', RECORDS, '<Key.HEADER>', stored, '<Key.SETTINGS>', directory)
  return '<Reply.Done>'
end
