-- The fast path of a sync: it ends plain tasks, and claims the next ones.

-- The turns of the ready queues of a group; nothing if the worker has queues of its own. With many, a sync could run out of effort.
local function turns_for(worker, group)
  -- In a nearly empty pool, one read shows the turns of all queue prefixes.
  local entries = stored_range('<Key.TURNS>', '2')
  if not entries[1] then return entries end
  local prefix = turns_of_group(group)
  if not entries[2] and sub(entries[1], 1, #prefix) == prefix then return entries end
  if has_own_turns(worker) then return end
  entries = stored_range(prefix, '<TOO_MANY_FAST_QUEUES>')
  return not entries[<TOO_MANY_FAST_QUEUES>] and entries
end

-- The ready queues that the worker serves, in the order of their classes.
local function served_queues(worker, group)
  local entries = turns_for(worker, group)
  if not entries or not entries[1] then return entries end
  local queues, keys = {}, {}
  local all, classes = {}, 0
  for at = 1, #entries do
    local entry = entries[at]
    local mode, kind, version, turn, behind = read('<Layout.CLASS_END_AND_TURN>', entry, #group + <Offset.GROUP_IN_TURN_ENTRY>)
    local class, tenant = sub(entry, <Offset.BEHIND_TAG>, behind - <Offset.BEHIND_U64>), sub(entry, behind)
    if at == 1 or class ~= all[at - 1].class then classes = classes + 1 end
    if mode ~= <Mode.PLAIN> or classes > <FEW_CLASSES> then return end
    local key = pack('<Layout.QUEUE_KEY>', '<State.Ready>', class, #tenant, tenant)
    all[at] = { key = key, class = class, kind = kind, tenant = tenant, version = version, turn = turn, entry = entry, size = 0, taken = 0,
      page = false }
    keys[2 * at - 1], keys[2 * at] = '<Key.SERVED>' .. worker .. kind, key
  end
  local records = fetch(keys)
  for at = 1, #all do
    local queue = all[at]
    if serves(records[2 * at - 1], queue.version) then
      local size, turn, used, held = read('<Queue>', records[2 * at])
      if size == 0 or held == 1 or turn ~= queue.turn then return end
      queues[#queues + 1], queue.size, queue.used = queue, size, used
      queue.kind_key, queue.tenant_key = ask_for_limits(queue.kind, queue.tenant)
    end
  end
  return queues
end

-- By the key of each limit of these queues, how many starts it allows; nothing if one of them blocks.
local function allowances(queues)
  local allowed = {}
  if not queues[1] then return allowed end
  if not load_limits() or is_pool_blocked() then return end
  for at = 1, #queues do
    local kind_key, tenant_key = queues[at].kind_key, queues[at].tenant_key
    allowed[kind_key], allowed[tenant_key] = allowed_starts(plain_accounts[kind_key]), allowed_starts(plain_accounts[tenant_key])
    if allowed[kind_key] <= 0 or allowed[tenant_key] <= 0 then return end
    -- A queue that still waits for the timer of its tenant's limit has no turn, but competes with the tenant's other queues.
    local may_have_held_queue = plain_accounts[tenant_key].bounds and queues[1].class ~= queues[#queues].class
    if may_have_held_queue and stored_range('<Key.HOLDS>' .. pack('<Layout.NAME>', #tenant_key, tenant_key), '1')[1] then return end
  end
  return allowed
end

-- The queue with the next task: of the tenant whose turn it is, the one whose first task has the lowest rank.
local function next_queue(queues, capacity)
  local first
  for at = 1, #queues do
    local queue = queues[at]
    if queue.size > 0 and (not first or queue.turn < first.turn) then first = queue end
  end
  local best, lowest
  for at = 1, first and #queues or 0 do
    local queue = queues[at]
    if queue.size > 0 and queue.tenant == first.tenant then
      -- Redis takes longer to format a number than to read a short range.
      queue.page = queue.page or stored_range(queue.key, queue.size == 1 and '1' or min(capacity, <TASKS_PER_SYNC> + 1))
      local rank = read('<Layout.U64>', queue.page[queue.taken + 1], #queue.key + 1)
      if not best or rank < lowest then best, lowest = queue, rank end
    end
  end
  return best
end

-- Counts the start of a task of a queue: see `use_turn` in worker/turns.lua. Returns false if a limit now blocks other tasks.
local function use_turn(queue, queues, allowed)
  local kind_key, tenant_key = queue.kind_key, queue.tenant_key
  allowed[kind_key], allowed[tenant_key] = allowed[kind_key] - 1, allowed[tenant_key] - 1
  local bounds = plain_accounts[tenant_key].bounds
  for at = 1, #queues do
    local each = queues[at]
    if each.size > 0 and (allowed[each.kind_key] == 0 or allowed[each.tenant_key] == 0) then return false end
    if each.size > 0 and each.tenant_key == tenant_key then
      each.used, each.is_changed = each.used + 1, true
      if not bounds or each.used >= bounds.share then each.turn, each.used = stamp(), 0 end
    end
  end
  return true
end

-- Chooses the tasks to claim. Returns their ids and fences, and whether the worker must sync again for more.
local function choose_tasks(queues, capacity, allowed)
  local ids, fences, count = {}, {}, 0
  local queue = capacity > 0 and next_queue(queues, capacity)
  while queue and count < <TASKS_PER_SYNC> do
    count, queue.taken, queue.size = count + 1, queue.taken + 1, queue.size - 1
    local entry = queue.page[queue.taken]
    ids[count], fences[count] = sub(entry, #queue.key + <Offset.BEHIND_U64>), stamp()
    remove(entry)
    if not use_turn(queue, queues, allowed) then return end
    queue = count < capacity and next_queue(queues, capacity)
  end
  return ids, fences, queue
end

local function plan_queues(queues)
  for at = 1, #queues do
    local each = queues[at]
    if each.size == 0 then
      remove(each.entry)
      delete(each.key)
    elseif each.is_changed then
      remove(each.entry)
      insert(pack('<Layout.TURN_ENTRY>', '<Key.TURNS>', each.class, each.turn, each.tenant))
      set(each.key, pack('<Queue>', each.size, each.turn, each.used, 0))
    end
  end
end

-- Returns the reply, with capacity for its first part.
local function plan_starts(ids, fences, worker)
  local out, keys, prefix, bytes = { '' }, {}, '<State.Running>' .. worker, 0
  if not ids[1] then return out end
  for at = 1, #ids do keys[at] = '<Key.HEAD>' .. ids[at] end
  -- The bodies of several tasks may be too large for one reply, which only their heads show.
  if #ids == 1 then keys[2] = '<Key.BODY>' .. ids[1] end
  local stored, heads, body_keys = fetch(keys), {}, {}
  for at = 1, #ids do
    local id, head, fence = ids[at], stored[at], fences[at]
    local state, _, order, since, _, _, deadline, size, runs, failures, behind = read('<Layout.HEAD_START>', head)
    local rest = sub(head, behind)
    local shape = shapes[rest] or new_shape(rest)
    if not shape or state ~= <State.Ready> or deadline > 0 or bytes + size >= <MAX_CLAIMED_BYTES> then return end
    head = pack('<Layout.HEAD_START><Layout.RAW>', <State.Running>, now, order, since, fence, worker, 0, size,
      min(runs + 1, <U32_MAX>), failures, rest)
    set(keys[at], head)
    insert(pack('<Layout.ENTRY>', prefix, fence, id))
    heads[at], body_keys[at], bytes, shape.claimed = head, '<Key.BODY>' .. id, bytes + size, shape.claimed + 1
  end
  local bodies = #ids == 1 and { stored[2] } or call('HMGET', RECORDS, unpack(body_keys))
  for at = 1, #ids do
    local id, head, body = ids[at], heads[at], bodies[at] or ''
    out[2 * at], out[2 * at + 1] = pack('<Layout.CLAIMED_BEFORE_BODY>', #id, id, #head, head, #body), body
  end
  return count_shapes() and out
end

-- What this worker leaves is for the next idle one.
local function pass_wakes_on(queues)
  local woken_class
  for at = 1, #queues do
    local queue = queues[at]
    if queue.size > 0 and queue.class ~= woken_class then
      woken_class = queue.class
      wake(idle_sessions(woken_class))
    end
  end
end

local function plan_sync()
  local command = ARGV[3]
  local worker, serial, confirmed, _, _, recovers, free, suspects, _, running, weight, _, ends, at =
    read('<Sync>', command, <Offset.BEHIND_TAG>)
  if ARGV[4] or recovers == 1 then return end
  local keys = header_keys()
  keys[OWN_KEYS] = '<Key.SESSION>' .. worker
  local stored = load_header(keys)
  if not stored or header.due <= now then return end
  local session = decode_session(worker, stored[OWN_KEYS])
  local crossed = crossed_pushes(session.offer, session.number, serial, recovers)
  serial, free, running = serial + crossed, max(0, free - crossed), running + crossed
  if session.number < confirmed or serial <= session.number or session.draining == 1 then return end
  if (ends > 0 and not plan_ends(command, at, ends, worker, stored[ARCHIVE_KEY])) or has_signals(worker) then return end

  local queues = served_queues(worker, session.group)
  local allowed = queues and allowances(queues)
  if not allowed then return end
  local ids, fences, more = choose_tasks(queues, free, allowed)
  local out = ids and plan_starts(ids, fences, worker)
  if not out then return end
  plan_queues(queues)
  plan_accounts()

  local is_idle = #ids < free and not more
  session.number = serial
  session.offer = is_idle and takes_pushes(command) and new_offer(header.history, free - #ids, running + #ids, weight, 0) or ''
  if is_idle then session.suspects = suspects end
  save_session(session, is_idle and idle_entry(session, running + #ids, weight) or '')
  out[1] = synced_tag(crossed, worker, serial, free) .. encode_synced(worker, more, #ids)
  -- No signals, overdue tasks, schedules or tasks that were given up.
  out[#out + 1] = '<Empty.SYNCED_END>'
  pass_wakes_on(queues)
  return { concat(out) }
end
