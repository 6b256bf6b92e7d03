-- The twin of the model's machine/worker/claim.rs. The candidates are a list of classes, with the set `is_foreign`.

local function single_classes(worker, group)
  local found = {}
  for _, queue_prefix in ipairs({ '<Key.WORKER_QUEUES>' .. worker, '<Key.GROUP_QUEUES>' .. group }) do
    local prefix = '<Key.TURNS>' .. name(queue_prefix)
    local entry = range(prefix, '1', extension.epoch > 0 and prefix .. '<Mode.FIRST_UNMERGED>')[1]
    while entry do
      if #found == <FEW_CLASSES> and extension.epoch == 0 and extension.old_write + <MERGE_DELAY_MS> <= now then
        machine.merge()
        return single_classes(worker, group)
      end
      local class = parse_class(entry, <Offset.BEHIND_TAG>)
      report(found, class)
      entry = range(prefix, '1', class.turns .. '<Key.LAST>')[1]
    end
  end
  return found
end

local function candidates_of(worker, profile, session, capacity, has_rivals)
  local candidates, is_own = { is_foreign = {} }, {}
  for _, class in ipairs(single_classes(worker, session.group)) do
    if machine.serves(worker, class) then report(candidates, class) end
  end
  if extension.epoch > 0 and (capacity.tasks > 0 or machine.seat(worker)) then
    local merged = machine.merged_classes(worker, session.group, profile)
    synced.more = synced.more or not merged
    for _, class in ipairs(merged or {}) do report(candidates, class) end
  end
  for _, class in ipairs(candidates) do
    if not class.worker then include(touched, class.key) end
    is_own[class] = true
  end
  for at = 1, has_rivals and #touched or 0 do
    local class = class_by(touched[at])
    if not is_own[class] and machine.idle_workers(class, 1)[1] then
      report(candidates, class)
      candidates.is_foreign[class] = true
    end
  end
  return candidates
end

-- Drops the candidates that have nothing to start. Returns the tenant whose turn it is, if the worker itself has a candidate left.
local function next_tenant(candidates, capacity)
  local kept, has_own, lowest, chosen = 0, false, nil, nil
  for at = 1, #candidates do
    local class, turn, tenant = candidates[at], nil, nil
    local mode, is_foreign = class.mode == <Mode.MERGED> and 0 or class.mode, candidates.is_foreign[class]
    if is_foreign or (mode == <Mode.RESIDENT> and capacity.residents) or (capacity.tasks > 0 and mode <= capacity.suspects) then
      turn, tenant = machine.front(class)
    end
    candidates[at] = nil
    if turn then
      kept, has_own = kept + 1, has_own or not is_foreign
      candidates[kept] = class
      if not lowest or turn < lowest then lowest, chosen = turn, tenant end
    end
  end
  return has_own and chosen
end

-- The place of the candidate with a tenant's next task; and that task's rank, id and class.
local function best(candidates, tenant, ahead)
  local location, lowest, task, source
  local of_tenant = account('<Key.TENANT_LIMIT>' .. tenant)
  for at = 1, #candidates do
    local class, rank, id = candidates[at], nil, nil
    if class.mode == <Mode.MERGED> then
      rank, id, class = machine.next_task(class, tenant)
    elseif queue(class, tenant).size > 0 and not (of_tenant.holds and machine.held_until(of_tenant, class.kind)) then
      rank, id = first(queue(class, tenant).key, ahead)
    end
    if rank and (not lowest or rank < lowest) then location, lowest, task, source = at, rank, id, class end
  end
  return location, lowest, task, source
end

local function drop_empty_turns(candidates, tenant)
  for _, class in ipairs(candidates) do
    local _, found, entry = first(class.turns)
    if found == tenant and class.mode ~= <Mode.MERGED> then
      remove(entry, class.turns)
      local each = queue(class, tenant)
      each.size, each.is_changed = 0, true
    end
  end
end

local function give_way(class, kind, tenant, limits)
  local others = {}
  for _, key in ipairs(touched) do
    if key ~= class.key then include(others, key) end
  end
  touched = others
  machine.wake_for(class)
  for _, limit in ipairs({ '<Key.TENANT_LIMIT>' .. tenant, '<Key.KIND_LIMIT>' .. kind }) do
    reserved[limit] = reserved[limit] or limits[limit]
  end
end

local function start(task, worker)
  if task.deadline > 0 and task.deadline <= now and not machine.ask_to_compensate(task, '<Task.EXPIRED>') then
    return finish(task, <State.Dead>, <Cause.Expired>)
  end
  if header.passes > 0 and route(task) ~= task.worker then return make_ready(task, task.at) end
  local time = task.for_key > 0 and blocked(account(key_limit_of(task)))
  if time then
    set_state(task, <State.Held>, task.at)
    return wait_for_limit(key_limit_of(task), time)
  end
  machine.count_start(task)
  task.fence = stamp()
  set_state(task, <State.Running>, now, worker)
  report(synced.claimed, task)
  return task.size
end

local function use_turns(candidates, at, class, tenant)
  local of_kind = candidates[at].mode == <Mode.MERGED> and account('<Key.KIND_LIMIT>' .. class.kind)
  if of_kind and (of_kind.bounds or of_kind.holds) then machine.use_turn(class, tenant) end
  for _, each in ipairs(candidates) do
    machine.use_turn(each, tenant)
    if each.mode == <Mode.MERGED> then machine.resume_next(each) end
  end
end

function machine.claim(worker, profile, session, capacity)
  local limits = release_freed()
  local candidates, bytes, last, streak = candidates_of(worker, profile, session, capacity, #limits > 0), 0, nil, 0
  while true do
    local tenant = next_tenant(candidates, capacity)
    if not tenant then return end
    if #synced.claimed >= <TASKS_PER_SYNC> or bytes >= <MAX_CLAIMED_BYTES> or effort <= 0 then
      synced.more = true
      return
    end
    effort = effort - #candidates
    -- A tenant that has several turns in a row is probably alone, so all tasks that fit are read at once.
    last, streak = tenant, tenant == last and streak + 1 or 0
    local at, rank, id, class = best(candidates, tenant, streak > 0 and min(<TASKS_PER_SYNC>, capacity.tasks + 1) or 2)
    if not class then
      drop_empty_turns(candidates, tenant)
    elseif candidates.is_foreign[candidates[at]] then
      give_way(table.remove(candidates, at), class.kind, tenant, limits)
    else
      local each = queue(class, tenant)
      local task = listed_task(each.key, pack('<Layout.ENTRY>', each.key, rank, id), id)
      local size = task and start(task, worker)
      if not task then shrink_queue(each, rank, id) end
      if size then
        bytes = bytes + size
        if class.mode ~= <Mode.RESIDENT> then
          capacity.suspects, capacity.tasks = capacity.suspects - class.mode, class.mode == <SUSPECTS> and 0 or capacity.tasks - 1
        end
        use_turns(candidates, at, class, tenant)
      end
    end
  end
end
