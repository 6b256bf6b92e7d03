-- The twin of the model's machine/worker/turns.rs.

local function blocking(class)
  if account('<Key.POOL>').paused then return '<Key.POOL>', <NEVER> end
  if class.mode == <Mode.MERGED> then return end
  class.account = class.account or account('<Key.KIND_LIMIT>' .. class.kind)
  local time = blocked(class.account)
  return time and class.account.name, time
end

local function kinds_held_until(class, tenant, of_tenant)
  if class.mode ~= <Mode.MERGED> then return machine.held_until(of_tenant, class.kind) end
  if machine.next_task(class, tenant) then return end
  return select(2, machine.first_unheld_front(class, tenant, of_tenant))
end

function machine.front(class)
  while true do
    local turn, tenant, entry = first(class.turns)
    if turn then
      local limit, time = blocking(class)
      local is_grant = limit and byte(account(limit).limit or '', -1) == <GRANT_MARK>
      if is_grant and blocked(account('<Key.TENANT_LIMIT>' .. tenant)) then limit = nil end
      if limit then return hold(limit, time, turn, class.key) end
      if effort <= 0 then return turn, tenant end
      local of_tenant = account('<Key.TENANT_LIMIT>' .. tenant)
      time = blocked(of_tenant) or of_tenant.holds and kinds_held_until(class, tenant, of_tenant)
      if not time and (class.mode ~= <Mode.MERGED> or machine.next_task(class, tenant)) then return turn, tenant end
      effort = effort - <EFFORT_PER_HELD_QUEUE>
      remove(entry, class.turns)
      local each = queue(class, tenant)
      each.is_changed = true
      if time and each.size > 0 then
        each.held = 1
        hold('<Key.TENANT_LIMIT>' .. tenant, time, turn, class.key)
      else
        each.size = 0
        remove(each.key, UNREAD)
      end
    elseif class.mode ~= <Mode.MERGED> or not machine.resume_next(class) then
      return
    elseif effort <= 0 then
      return 0, ''
    end
  end
end

function machine.use_turn(class, tenant)
  local each = queue(class, tenant)
  if each.size == 0 or each.held == 1 then return end
  local bounds = account('<Key.TENANT_LIMIT>' .. tenant).bounds
  each.used, each.is_changed = each.used + 1, true
  if each.used < (bounds and bounds.share or 1) then return end
  remove(turn_of(each), class.turns)
  each.turn, each.used = stamp(), 0
  insert(turn_of(each), class.turns, true)
end

function machine.return_turn(task)
  if task.state ~= <State.Ready> then return end
  local class = queue_of(task).class
  local each = queue(class, task.spec.tenant)
  if each.size == 0 or each.turn <= task.order then return end
  if each.held == 0 then remove(turn_of(each), class.turns) end
  if extension.epoch > 0 then machine.move_suspended(class, each.tenant, each.turn, task.order) end
  each.turn, each.is_changed = task.order, true
  if each.held == 0 then insert(turn_of(each), class.turns) end
end
