-- The twin of model/pool/machine/claim.rs. A candidate is a class with the flag `is_foreign`.

local function candidates_of(worker, session, has_rivals)
  local candidates, is_own = {}, {}
  for _, lane in ipairs({ 'w' .. worker, 'g' .. session.group }) do
    local prefix = 't' .. name(lane)
    local entry = range(prefix, '1')[1]
    while entry do
      local class = parse_class(entry, 2)
      if machine.serves(worker, class) then
        if not class.worker then include(touched, class.key) end
        candidates[#candidates + 1], is_own[class.key] = class, true
      end
      entry = range(prefix, '1', class.turns .. '\255')[1]
    end
  end
  for at = 1, has_rivals and #touched or 0 do
    local class = parse_class(touched[at], 1)
    class.is_foreign = true
    if not is_own[class.key] and machine.idle_workers(class, 1)[1] then report(candidates, class) end
  end
  return candidates
end

local function queue_in(class, tenant)
  local each = class.queues[tenant]
  if not each then
    each = queue(class.key, tenant)
    class.queues[tenant] = each
  end
  return each
end

-- Drops the candidates that have nothing to start. Returns the tenant whose turn it is, if the worker itself has a candidate left.
local function next_tenant(candidates, room)
  local kept, has_own, lowest, chosen = 0, false, nil, nil
  for at = 1, #candidates do
    local class, turn, tenant = candidates[at], nil, nil
    local mode = class.mode
    if class.is_foreign or (mode == RESIDENTS and room.residents) or (room.tasks > 0 and mode <= room.suspects) then
      turn, tenant = front(class)
    end
    candidates[at] = nil
    if turn then
      kept, has_own = kept + 1, has_own or not class.is_foreign
      candidates[kept] = class
      if not lowest or turn < lowest then lowest, chosen = turn, tenant end
    end
  end
  return has_own and chosen
end

local function best(candidates, tenant, ahead)
  local place, lowest, task, listed
  for at = 1, #candidates do
    local each = queue_in(candidates[at], tenant)
    local rank, id, entry = first(each.key, ahead)
    if rank and (not lowest or rank < lowest) then place, lowest, task, listed = at, rank, id, entry end
  end
  return place, task, listed
end

local function drop_empty_turns(candidates, tenant)
  for _, class in ipairs(candidates) do
    local _, found, entry = first(class.turns)
    if found == tenant then
      remove(entry, class.turns)
      local each = queue_in(class, tenant)
      each.size, each.is_changed = 0, true
    end
  end
end

local function give_way(class, tenant, limits)
  local others = {}
  for _, key in ipairs(touched) do
    if key ~= class.key then include(others, key) end
  end
  touched = others
  machine.wake_for(class)
  for _, limit in ipairs({ 't' .. tenant, 'k' .. class.kind }) do reserved[limit] = reserved[limit] or limits[limit] end
end

local function start(task, worker)
  if task.deadline > 0 and task.deadline <= now then return finish(task, DEAD, EXPIRED) end
  if header.passes > 0 and route(task) ~= task.worker then return make_ready(task, task.at) end
  local time = task.for_key == 1 and blocked(account('y' .. task.spec.key))
  if time then
    set_state(task, HELD, task.at)
    return retry_at('y' .. task.spec.key, time)
  end
  task.fence, task.starts = stamp(), min(task.starts + 1, 4294967295)
  set_state(task, RUNNING, now, worker)
  report(synced.claimed, task)
  return task.size
end

local function use_turn(candidates, tenant)
  local bounds = account('t' .. tenant).bounds
  for at = 1, #candidates do
    local each = queue_in(candidates[at], tenant)
    if each.size > 0 and each.held == 0 then
      each.used, each.is_changed = each.used + 1, true
      if each.used >= (bounds and bounds.share or 1) then
        remove(turn_of(each), each.turns)
        each.turn, each.used = stamp(), 0
        insert(turn_of(each), each.turns, true)
      end
    end
  end
end

function machine.claim(worker, session, room)
  local limits = release_freed()
  local candidates, bytes, last, streak = candidates_of(worker, session, #limits > 0), 0, nil, 0
  while true do
    local tenant = next_tenant(candidates, room)
    if not tenant then return end
    if #synced.claimed >= CLAIMS or bytes >= 1048576 or effort <= 0 then
      synced.more = true
      return
    end
    effort = effort - #candidates
    -- A tenant that has several turns in a row is probably alone, so all tasks that fit are read at once.
    last, streak = tenant, tenant == last and streak + 1 or 0
    local at, id, entry = best(candidates, tenant, streak > 0 and min(CLAIMS, room.tasks + 1) or 2)
    local class = candidates[at or 0]
    if not class then
      drop_empty_turns(candidates, tenant)
    elseif class.is_foreign then
      give_way(table.remove(candidates, at), tenant, limits)
    else
      local each = queue_in(class, tenant)
      local task = listed_task(each.key, entry, id)
      local size = task and start(task, worker)
      if not task then shrink_queue(each) end
      if size then
        bytes = bytes + size
        if class.mode ~= RESIDENTS then
          room.suspects, room.tasks = room.suspects - class.mode, class.mode == SUSPECTS and 0 or room.tasks - 1
        end
        use_turn(candidates, tenant)
      end
    end
  end
end
