-- The twin of the model's machine/control/budgets.rs and metering/budget.rs. A meter has the fields of its window.

local function end_of_slot(period)
  local length = max(1, math.ceil(period / <BUDGET_SLOTS>))
  return now - now % length + length + period + max(floor(length / 2), <MIN_BUDGET_MARGIN_MS>)
end

-- Leaves out the slots and tickets whose time is over.
local function read_window(stored, latest)
  local slots, tickets, deleted_at, _, count, at = {}, {}, read('<Window>', stored)
  for _ = 1, count do
    local ends, units, spends, behind = read('<Slot>', stored, at)
    if ends > now then report(slots, { ends = min(ends, latest), units = units, spends = spends }) end
    at = behind
  end
  count, at = read('<Layout.U32>', stored, at)
  for _ = 1, count do
    local part, kind, fence, shares_calls, cost, asks_at, behind = read('<Ticket>', stored, at)
    if asks_at + <TICKET_GRACE_MS> > now then
      report(tickets, { part = part, kind = kind, fence = fence, shares_calls = shares_calls, cost = cost, asks_at = asks_at })
    end
    at = behind
  end
  return slots, tickets, deleted_at
end

local function load_meter(budget, tenant, rate, period)
  local key = '<Key.WINDOW>' .. name(budget) .. (tenant and '<Encoded.TRUE>' .. tenant or '<Encoded.FALSE>')
  local slots, tickets, deleted_at = fields(pcall(read_window, get(key), end_of_slot(period)))
  return {
    key = key, budget = budget, tenant = tenant, rate = rate, period = period, slots = slots or {}, tickets = tickets or {},
    deleted_at = deleted_at or 0,
  }
end

local function meters_of(budget, tenant, rate, tenant_rate, period)
  local meters = {}
  if tenant_rate < <NEVER> then report(meters, load_meter(budget, tenant, tenant_rate, period)) end
  if rate < <NEVER> then report(meters, load_meter(budget, nil, rate, period)) end
  return meters
end

local function save_meter(meter)
  local encoded, expiry = { '' }, 0
  for _, slot in ipairs(meter.slots) do
    report(encoded, pack('<Slot>', slot.ends, slot.units, slot.spends))
    expiry = slot.ends
  end
  report(encoded, pack('<Layout.U32>', #meter.tickets))
  for _, ticket in ipairs(meter.tickets) do
    report(encoded, pack('<Ticket>', ticket.part, #ticket.kind, ticket.kind, ticket.fence, ticket.shares_calls, ticket.cost, ticket.asks_at))
    expiry = max(expiry, ticket.asks_at + <TICKET_GRACE_MS>)
  end
  if expiry > meter.deleted_at then set_timer(expiry, '<Timer.Name>' .. meter.key) end
  encoded[1] = pack('<Window>', max(expiry, meter.deleted_at), 0, '', #meter.slots)
  put(meter.key, expiry > 0 and concat(encoded))
end

local function sum(items, field, count)
  local total = 0
  for at = 1, count or #items do total = total + items[at][field] end
  return total
end

local function due_of(meter, ahead, cost)
  local excess, due = sum(meter.slots, 'units') + cost + sum(meter.tickets, 'cost', ahead) - meter.rate, now
  for _, slot in ipairs(meter.slots) do
    if excess <= 0 then return due end
    excess, due = excess - slot.units, slot.ends
  end
  return excess > 0 and max(due, now + <TICKET_GRACE_MS> / 2) or due
end

-- How many tickets are ahead of the spender of this one.
local function place_of(meter, own)
  for at, ticket in ipairs(meter.tickets) do
    local is_same_line = ticket.part == own.part and ticket.kind == own.kind and ticket.shares_calls == own.shares_calls
    if is_same_line and ticket.fence == own.fence then return at - 1 end
  end
  return #meter.tickets
end

local function add_units(meter, units, spends)
  local ends, slot = end_of_slot(meter.period), meter.slots[#meter.slots]
  if not slot or slot.ends ~= ends then
    slot = { ends = ends, units = 0, spends = 0 }
    report(meter.slots, slot)
  end
  slot.units, slot.spends = min(slot.units + units, <MAX_UNITS>), min(slot.spends + spends, <U32_MAX>)
end

local function pace_of(meter)
  local lines = 0
  for _, ticket in ipairs(meter.tickets) do
    if ticket.fence == 0 then lines = lines + 1 end
  end
  local share_of_rate = sum(meter.slots, 'units') / max(1, sum(meter.slots, 'spends')) / max(1, meter.rate)
  return floor(min(share_of_rate * (meter.period * <PACE_PERCENT> * 10) * max(1, lines), <MAX_PACE_MICROS>))
end

local function asks_at(meter, due)
  local renewal = max(<MIN_RENEWAL_MS>, min(floor(meter.period / <BUDGET_SLOTS>), <MAX_RENEWAL_MS>))
  return min(due, max(due_of(meter, 0, math.ceil(meter.rate / <IDLE_SHARE_OF_RATE>)), now + renewal))
end

local function due_hold(meter, ticket, due)
  local limit = meter.tenant and '<Key.TENANT_LIMIT>' .. meter.tenant or '<Key.KIND_LIMIT>' .. ticket.kind
  local kind, budget, next = meter.tenant and ticket.kind or '', meter.budget, asks_at(meter, due)
  local expires = next + max(<MIN_PACED_MS>, min(floor(meter.period / <PACED_SHARE_OF_PERIOD>), <MAX_PACED_MS>))
  local interval = ticket.shares_calls == 0 and pace_of(meter) or 0
  return pack('<DueHold>', ticket.part, #limit, limit, #kind, kind, #budget, budget, stamp(), next * 1000, interval, expires, due)
end

local function spent(slot, holds)
  return '<Reply.Spent>' .. pack('<Spent>', slot, 0, 0, 0, #holds) .. concat(holds)
end

commands[<Command.Budget>] = function(command)
  local budget, rates = read('<Arguments.Budget>', command, <Offset.BEHIND_TAG>)
  if #rates > 0 then put_listed('<Key.BUDGET>' .. budget, rates, UNREAD) else delete_listed('<Key.BUDGET>' .. budget, UNREAD) end
  return '<Reply.Done>'
end

local function refuse_spend(meter, ticket, due)
  ticket.asks_at = asks_at(meter, due)
  local place = place_of(meter, ticket)
  if place < <MAX_BUDGET_TICKETS> then meter.tickets[place + 1] = ticket end
  local held = due_hold(meter, ticket, ticket.fence == 0 and due or due_of(meter, #meter.tickets, 0))
  save_meter(meter)
  return '<Reply.Spent>' .. pack('<Spent>', 0, due, ticket.asks_at, meter.tenant and 1 or 0, 1) .. held
end

commands[<Command.Spend>] = function(command)
  local token, budget, tenant, cost, part, kind, fence, shares_calls = read('<Arguments.Spend>', command, <Offset.BEHIND_TAG>)
  local slot = record('<Layout.U64>', get('<Key.TOKEN>' .. token))
  if slot then return spent(slot, {}) end
  local rate, tenant_rate, period = record('<Rates>', get('<Key.BUDGET>' .. budget))
  if not rate then return '<Reply.NotFound>' end
  if cost > min(rate, tenant_rate) then return '<Reply.Limited>' .. blob('') end
  local meters = meters_of(budget, tenant, rate, tenant_rate, period)
  local ticket = { part = part, kind = kind, fence = fence, shares_calls = shares_calls, cost = cost }
  for _, meter in ipairs(meters) do
    local due = due_of(meter, place_of(meter, ticket), cost)
    if due > now then return refuse_spend(meter, ticket, due) end
  end
  for _, meter in ipairs(meters) do
    local place = place_of(meter, ticket)
    if place < #meter.tickets then table.remove(meter.tickets, place + 1) end
    add_units(meter, cost, 1)
    save_meter(meter)
  end
  note_value(token, number(end_of_slot(period)))
  return spent(end_of_slot(period), {})
end

local function correct_slot(meter, ends, estimate, cost)
  for _, slot in ipairs(meter.slots) do
    if slot.ends == ends then
      slot.units = min(max(0, slot.units - estimate) + cost, <MAX_UNITS>)
      return
    end
  end
  if cost > estimate then add_units(meter, cost - estimate, 0) end
end

commands[<Command.Settle>] = function(command)
  local token, budget, tenant, ends, estimate, cost = read('<Arguments.Settle>', command, <Offset.BEHIND_TAG>)
  local holds, rate, tenant_rate, period = {}, record('<Rates>', get('<Key.BUDGET>' .. budget))
  if not rate or repeated(token) then return spent(0, holds) end
  for _, meter in ipairs(meters_of(budget, tenant, rate, tenant_rate, period)) do
    correct_slot(meter, ends, estimate, cost)
    for at, ticket in ipairs(meter.tickets) do
      local due = ticket.fence == 0 and due_of(meter, at - 1, ticket.cost)
      if due and due < ticket.asks_at then
        ticket.asks_at = asks_at(meter, due)
        report(holds, due_hold(meter, ticket, due))
      end
    end
    save_meter(meter)
  end
  note_value(token, '')
  return spent(0, holds)
end
