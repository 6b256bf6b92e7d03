-- The twin of `count` in the model's machine/control/limits.rs, and of the model's tally.rs. A call collects its changes, and adds them to
-- the stored counts at its end, with one read for all.

local function add_stored(each, stored)
  local waiting, running, next = 0, 0, 0
  if stored and #stored >= <Size.ACCOUNT> then waiting, running, next = read('<Account>', stored) end
  return max(0, each.waiting + waiting), max(0, each.running + running), next
end

-- By kind, the changes of the fields of its `Tally`. Most calls change only the first six.
--#state tallies = {}

local function changed_tally(key, changes, stored)
  if not stored or #stored < <Size.TALLY> then
    insert(key)
    stored = '<Empty.Tally>'
  end
  local count = #changes
  local layout = sub('<Tally>', 1, 1 + <Size.U64_LAYOUT> * count)
  for field = 1, count do
    local value = changes[field] + read('<Layout.U64>', stored, 1 + <Size.U64> * (field - 1))
    changes[field] = value > 0 and value or 0
  end
  return pack(layout, unpack(changes)) .. sub(stored, <Size.U64> * count + 1, <Size.TALLY>)
end

local function encode_account(waiting, running, next)
  return waiting + running + next > 0 and pack('<Account>', waiting, running, next)
end

local function flush_counts()
  local unread, sets, drops, count = {}, {}, {}, 0
  local function write(key, value)
    if value then sets[count + 1], sets[count + 2], count = key, value, count + 2 else report(drops, key) end
  end
  for key, each in pairs(accounts) do
    if each.next then
      local value = encode_account(max(0, each.waiting), max(0, each.running), each.next)
      if value ~= each.stored then write(key, value) end
    elseif each.waiting ~= 0 or each.running ~= 0 then
      unread[#unread + 1] = key
    end
  end
  for kind in pairs(tallies) do unread[#unread + 1] = '<Key.TALLY>' .. kind end
  for from = 0, #unread - 1, <MAX_UNPACKED_VALUES> do
    local values = call('HMGET', ACCOUNTS, unpack(unread, from + 1, min(from + <MAX_UNPACKED_VALUES>, #unread)))
    for at = 1, #values do
      local key = unread[from + at]
      if accounts[key] then
        write(key, encode_account(add_stored(accounts[key], values[at])))
      else
        write(key, changed_tally(key, tallies[sub(key, <Offset.BEHIND_TAG>)], values[at]))
      end
    end
  end
  call_with('HSET', ACCOUNTS, sets)
  call_with('HDEL', ACCOUNTS, drops)
end

-- From here on an account has its whole counts, and `next`. A damaged limit pauses its tasks.
function machine.set_bounds(each, stored)
  if not each.next then
    deferred[flush_counts] = true
    each.stored = call('HGET', ACCOUNTS, each.name)
    each.waiting, each.running, each.next = add_stored(each, each.stored)
  end
  each.limit, each.bounds = stored, nil
  if not stored then return end
  local running, waiting, interval, tolerance, share, paused = record('<Bounds>', stored)
  each.bounds = {
    running = running or <NEVER>, waiting = waiting or <NEVER>, interval = interval or 0, tolerance = tolerance or 0,
    share = share or 0, paused = (paused or 1) == 1,
  }
end

-- The accounts that count a task.
function machine.accounts_of(task)
  local spec = task.spec
  spec.accounts = spec.accounts or { account('<Key.TENANT_LIMIT>' .. spec.tenant), account('<Key.KIND_LIMIT>' .. spec.kind) }
  if task.for_key + task.for_pool == 0 then return spec.accounts end
  local all = { unpack(spec.accounts) }
  if task.for_key > 0 then report(all, account(key_limit_of(task))) end
  if task.for_pool == 1 then report(all, account('<Key.POOL>')) end
  return all
end

local function tally(kind, field, change)
  local changes = tallies[kind]
  if not changes then
    changes = { 0, 0, 0, 0, 0, 0 }
    tallies[kind], deferred[flush_counts] = changes, true
  end
  for missing = #changes + 1, field do changes[missing] = 0 end
  changes[field] = changes[field] + change
end
machine.tally = tally

-- The fields of a tally that count the tasks in a state (the first for all others), and those that count entries into it.
local IN_STATE = { [<State.Running>] = <Tally.running>, [<State.Open>] = <Tally.running>, [<State.Done>] = <Tally.done>,
  [<State.Delayed>] = <Tally.delayed>, [<State.Retrying>] = <Tally.retrying>, [<State.Parked>] = <Tally.parked>,
  [<State.Dead>] = <Tally.dead>,
  [<State.Cancelled>] = <Tally.cancelled> }
local INTO_STATE = { [<State.Running>] = <Tally.started_total>, [<State.Done>] = <Tally.done_total>, [<State.Dead>] = <Tally.dead_total> }

local function count_state(task, state, change)
  local spec = task.spec
  if state ~= <State.Waiting> then return tally(spec.kind, IN_STATE[state] or <Tally.queued>, change) end
  local each = account('<Key.SUSPENDED>' .. name(spec.kind) .. name(task.group) .. pack('<Layout.U32>', spec.version))
  each.waiting = each.waiting + change
  insert(each.name)
end

function machine.count(task, from, to)
  if from == <State.Ready> and to == <State.Ready> then return end
  deferred[flush_counts] = true
  if not is_shadow(task) then
    local kind = task.spec.kind
    if from == <State.New> then tally(kind, <Tally.enqueued_total>, 1) else count_state(task, from, -1) end
    if to ~= <State.New> then count_state(task, to, 1) end
    if INTO_STATE[to] then tally(kind, INTO_STATE[to], 1) end
  end
  local waiting, running = (WAITS[to] or 0) - (WAITS[from] or 0), (RUNS[to] or 0) - (RUNS[from] or 0)
  if waiting == 0 and running == 0 then return end
  local all = machine.accounts_of(task)
  for at = 1, #all do
    local each = all[at]
    local bounds = each.bounds
    if bounds then
      if running < 0 and each.running >= bounds.running then include(freed, each.name) end
      if waiting > 0 and each.waiting == bounds.waiting then machine.note_overdraft(each.name) end
      if each.waiting + waiting <= 0 and byte(each.limit, -1) == <GRANT_MARK> then
        machine.note_empty_queue(each.name, running < 0 or bounds.interval > 1)
      end
    end
    each.waiting, each.running = each.waiting + waiting, each.running + running
  end
end

-- The accounts of a task that have a rate; nothing if there is none.
local function rates_of(task)
  local all, rates = machine.accounts_of(task), nil
  for at = 1, #all do
    local bounds = all[at].bounds
    if bounds and bounds.interval > 0 then
      rates = rates or {}
      rates[#rates + 1] = all[at]
    end
  end
  return rates
end

local function resumes_workflow(task)
  local has_run = task.starts > 0 and task.fence > task.order
  return has_run and task.has_parts == 1 and get(parts_of(task) .. '<Part.COMPENSATES>') == '<Task.WORKFLOW>'
end

local function first_rank(task) return task.order + (<MAX_PRIORITY> - task.spec.priority) * <PRIORITY_AGEING_MICROS> end

function machine.rank_of_waking(task) return rates_of(task) and resumes_workflow(task) and first_rank(task) end

function machine.count_start(task)
  local rates = rates_of(task)
  for at = 1, rates and not (task.at == first_rank(task) and resumes_workflow(task)) and #rates or 0 do
    local each = rates[at]
    each.next = max(each.next, now * 1000) + each.bounds.interval
  end
  local tenant, kind = unpack(machine.accounts_of(task))
  if tenant.holds then machine.pace_start(tenant, task) end
  if kind.holds then machine.pace_start(kind, task) end
  task.starts = min(task.starts + 1, <U32_MAX>)
end

function machine.undo_start(task)
  task.starts = max(0, task.starts - 1)
  machine.uncount_start(task)
end

function machine.uncount_start(task)
  local rates = rates_of(task)
  for at = 1, rates and not resumes_workflow(task) and #rates or 0 do
    local each = rates[at]
    local earlier = max(0, each.next - each.bounds.interval)
    if earlier <= task.at * 1000 + each.bounds.tolerance then
      each.next = earlier
      include(freed, each.name)
    end
  end
end
