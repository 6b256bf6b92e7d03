-- The twin of the model's machine/states.rs.

local function rank_of(task)
  return max(task.order, task.since * 1000 + task.order % 1000) + (<MAX_PRIORITY> - task.spec.priority) * <PRIORITY_AGEING_MICROS>
end

local function has_line(task) return task.spec.routing == <Routing.Ordered> or task.spec.routing == <Routing.Keyed> end
local function turn_of(each) return pack('<Layout.ENTRY>', each.class.turns, each.turn, each.tenant) end
local function group_of(tenant) return get('<Key.ASSIGNMENT>' .. tenant) or '<Task.DEFAULT_GROUP>' end

local function touch(class)
  if extension.epoch == 0 or class.mode ~= <Mode.PLAIN> then include(touched, class.key) end
end

local function grow_queue(each, rank, id)
  if extension.epoch > 0 then machine.before_queueing(each, rank, id) end
  if each.size == 0 then
    each.turn, each.used, each.held = stamp(), 0, 0
    insert(turn_of(each), each.class.turns, true)
  end
  each.size, each.is_changed = each.size + 1, true
  if each.held == 0 then touch(each.class) end
end

local function shrink_queue(each, rank, id)
  if each.size > 0 then
    each.size, each.is_changed = each.size - 1, true
    if each.size == 0 then remove(turn_of(each), each.class.turns) end
  end
  if extension.epoch > 0 then machine.after_unqueueing(each, rank, id) end
end

local function set_state(task, state, at, worker)
  local before = task.state
  local ready = before == <State.Ready> and queue_of(task)
  if before ~= <State.New> then remove(entry_of(task, ready)) end
  if ENDED[before] then machine.unshelve(task) end
  if ready then
    shrink_queue(ready, task.at, task.id)
  elseif before == <State.Dead> then
    header.dead = max(0, header.dead - 1)
  elseif ENDED[before] then
    header.done = max(0, header.done - 1)
    machine.unarchive(task.at, task.id)
  end
  machine.count(task, before, state)
  task.state, task.at, task.worker = state, at, worker or '<Encoded.NO_WORKER>'
  if state == <State.New> then
    tasks[task.id], saved[task.id] = false, nil
    return put('<Key.HEAD>' .. task.id, false)
  elseif state == <State.Ready> then
    task.group = group_of(task.spec.tenant)
    ready = queue_of(task)
    grow_queue(ready, at, task.id)
    if task.spec.priority > 0 then insert(pack('<Layout.PRIORITY_ENTRY>', '<Key.PRIORITIES>', task.spec.priority, task.spec.kind)) end
  elseif state == <State.Dead> then
    header.dead = header.dead + 1
  elseif ENDED[state] then
    header.done = header.done + 1
  elseif (TIMED[state] or state == <State.Open>) and at < header.due then
    header.due = at
  end
  insert(entry_of(task, ready))
  save(task)
end

local function route_row(key)
  if routes[key] == nil then routes[key] = call('HGET', ROUTES, key) end
  return routes[key]
end

-- See `owner` in the model's routes.rs.
local function owner(task)
  local spec = task.spec
  local ranges, version = route_row('<Key.KIND_ROUTES>' .. name(group_of(spec.tenant)) .. spec.kind), spec.version
  for at = <Offset.BEHIND_U32>, ranges and #ranges or 0, <Size.ROUTE_RANGE> do
    local lowest, highest, table = read('<Layout.ROUTE_RANGE>', ranges, at)
    if lowest <= version and version <= highest then
      table = route_row('<Key.ROUTE_TABLE>' .. table)
      local location = read('<Layout.U16>', table, <Offset.BEHIND_U16> + <Size.WORKER> * read('<Layout.U16>', table) + <Size.U16> * spec.slot)
      return (read('<Layout.WORKER>', table, <Offset.BEHIND_U16> + <Size.WORKER> * location))
    end
  end
end

local function route(task) return task.spec.routing >= <Routing.Keyed> and fields(pcall(owner, task)) or '<Encoded.NO_WORKER>' end

local function make_ready(task, rank) set_state(task, <State.Ready>, rank, route(task)) end

local function take_key(task)
  if not has_line(task) then return 0 end
  local key = line_of(task.spec)
  local holders, last = record('<Line>', get(key))
  local rank = max(rank_of(task), (last or 0) + 1)
  put(key, pack('<Line>', (holders or 0) + 1, rank) .. (is_shadow(task) and sub(get(key) or '', <Offset.LINE_LAST>) or name(task.id)))
  task.holds_key = 1
  return rank
end

local function advance_line(key)
  while true do
    local _, id, entry = first(key, 2)
    if not id then return end
    local task = listed_task(key, entry, id)
    if task then
      local holders = record('<Line>', get(key))
      if holders and holders >= task.spec.at_once then return end
      make_ready(task, take_key(task))
    end
  end
end

local function release_key(task)
  if task.holds_key == 0 then return end
  task.holds_key = 0
  if task.state ~= <State.New> then save(task) end
  local key = line_of(task.spec)
  local holders = record('<Line>', get(key))
  put(key, (holders or 0) > 1 and pack('<Layout.U32>', holders - 1) .. sub(get(key), <Offset.LINE_RANK>))
  advance_line(key)
end

local function enter(task)
  local state = task.state
  local kept = state == <State.Running> and rank_of(task)
  if kept or state == <State.Waiting> then kept = machine.rank_of_waking(task) or kept end
  task.since = state == <State.New> and floor(task.order / 1000) or TIMED[state] and min(task.at, now) or now
  if not has_line(task) then return make_ready(task, kept or rank_of(task)) end
  local key = line_of(task.spec)
  local holders = record('<Line>', get(key)) or 0
  if task.holds_key == 1 and holders <= task.spec.at_once then
    make_ready(task, kept or rank_of(task))
  elseif holders == 0 then
    make_ready(task, take_key(task))
  else
    set_state(task, <State.InLine>, 0)
    if task.holds_key == 1 then release_key(task) else advance_line(key) end
  end
end

local function delete_part(key)
  local letter, _, _, behind = record('<Layout.PARTS_PREFIX>', header.format == <FORMAT> and key)
  local part = letter == '<Key.PARTS>' and sub(key, behind, behind + #'<Part.CHILD>' - 1)
  if part == '<Part.SHARED_INPUT>' then
    machine.release_result(key)
  elseif part == '<Part.CHILD>' and get(key) then
    set_timer(now, '<Timer.Orphan>' .. get(key))
  end
  delete_listed(key)
end

local function collect(prefix)
  local parts = range(prefix, <PAGE_ENTRIES>)
  for _, part in ipairs(parts) do delete_part(part) end
  if #parts == <PAGE_ENTRIES> then set_timer(now, '<Timer.Garbage>' .. prefix) end
end

local function finish(task, state, cause, body)
  if task.deadline > 0 then remove('<Key.TIMERS>' .. number(task.deadline) .. '<Timer.Deadline>' .. task.id, '<Key.TIMERS>') end
  task.cause = cause
  set_state(task, state, stamp(), state == <State.Done> and task.worker)
  if state == <State.Done> and task.holds_key == 1 and task.has_followers == 1 then machine.settle(task, false) end
  release_key(task)
  if task.spec.routing == <Routing.Resident> then delete_listed(resident_of(task.spec)) end
  if task.has_parts == 1 then machine.clear_step_failure(task) end
  if state == <State.Dead> then
    report(synced.given_up, name(task.id))
    machine.note_death()
  else
    machine.archive(task, body or '')
  end
  if state ~= <State.Dead> and task.has_parts == 1 then
    local _, _, _, keeps = record('<Summary>', get(parts_of(task) .. '<Part.SUMMARY>'))
    collect(parts_of(task) .. (keeps == 1 and '<Part.CHILD>' or '<Part.TRANSIENT>'))
  end
  if task.has_followers == 1 then set_timer(now, '<Timer.Followers>' .. task.id) end
  changes[#changes + 1] = pack('<Layout.TAG_AND_NAME>', <Notice.Changed>, #task.id, task.id)
end

local function activate(task, due, waiting)
  local is_new = waiting == <State.Delayed> and task.starts == 0
  if task.deadline > 0 and task.deadline <= (is_new and now or max(due, now)) then
    if machine.ask_to_compensate(task, '<Task.EXPIRED>') then enter(task) else finish(task, <State.Dead>, <Cause.Expired>) end
  elseif due <= now then
    enter(task)
  else
    set_state(task, waiting, due)
    if is_new or task.spec.at_once > 1 then release_key(task) end
  end
end

local function give_up(task, cause)
  if task.spec.parks ~= 1 then return finish(task, <State.Dead>, cause) end
  task.cause = cause
  set_state(task, <State.Parked>, stamp())
  if task.spec.at_once > 1 then release_key(task) end
  report(synced.given_up, name(task.id))
end

--#export rank_of turn_of group_of touch shrink_queue set_state route make_ready take_key release_key enter delete_part
--#export collect finish activate give_up
