-- The fast path of a sync: it ends plain tasks that have succeeded, and claims the next ones.

-- See archive.lua. `records` has the bodies behind the heads, and the tasks have ended at the last stamps.
local function plan_archive(archive, records, count)
  local limit, bytes, workflow_bytes = read('<Archive>', archive)
  local shelf_limit = floor(limit / 2)
  if max(bytes, workflow_bytes) > shelf_limit then return end
  local oldest
  local dropped = 0
  for index = 1, count do
    local body = records[count + index] or ''
    local size = <ARCHIVED_TASK_BYTES> + #body
    local ended = header.stamp - count + index
    if size <= shelf_limit then
      set(pack('<Layout.ARCHIVED_KEY>', '<Key.ARCHIVED>', ended), pack('<Archived>', 0, size, #body, body))
      insert(pack('<Layout.ARCHIVE_ENTRY>', '<Key.ARCHIVED>', 0, ended, size))
      bytes = bytes + size
    end
    for _ = 1, <PAGE_ENTRIES> do
      if bytes <= shelf_limit then break end
      oldest = oldest or stored_range('<Key.ARCHIVED><Encoded.FALSE>', count + <SPARE_ARCHIVE_ENTRIES>)
      dropped = dropped + 1
      if not oldest[dropped] then return end
      local _, _, old_stamp, old_size = read('<Layout.ARCHIVE_ENTRY>', oldest[dropped])
      removes[#removes + 1] = oldest[dropped]
      deletes[#deletes + 1] = pack('<Layout.ARCHIVED_KEY>', '<Key.ARCHIVED>', old_stamp)
      bytes = max(0, bytes - old_size)
    end
    if bytes > shelf_limit then return end
  end
  set('<Key.ARCHIVE>', pack('<Archive>', limit, bytes, workflow_bytes))
  return true
end

local function plan_ends(command, at, count, worker, archive)
  local ids, keys, starts = {}, {}, {}
  for index = 1, count do
    local id, _, ending, _, _, lingers, size, behind = read('<Layout.END_BEFORE_VALUE>', command, at)
    -- Only success, with a result that is kept or discarded; and no shadow.
    if ending < <Ending.Done> or ending > <Ending.Discard> or lingers == 1 or byte(id) == <Task.SHADOW_MARK> then return end
    ids[index], keys[index], starts[index], at = id, '<Key.HEAD>' .. id, at + <Size.U16> + #id, behind + size
  end
  local has_archive = archive and read('<Archive>', archive) > 0
  for index = 1, has_archive and count or 0 do keys[count + index] = '<Key.BODY>' .. ids[index] end
  local heads, prefix = call('HMGET', RECORDS, unpack(keys)), '<State.Running>' .. worker
  for index = 1, count do
    local id, head = ids[index], heads[index]
    local claim, ending, _, failures, _, result = read('<Layout.END_BEHIND_ID>', command, starts[index])
    local state, _, order, since, fence, holder, deadline, size, runs, _, behind = read('<Layout.HEAD_START>', head)
    local rest = sub(head, behind)
    local plain = rest
    if byte(rest, <Offset.HEAD_END_HAS_PARTS>) == 1 then
      -- A log stays when its task ends. Checkpoints have to be collected.
      if stored_range(pack('<Layout.PART_KEY>', '<Key.PARTS>', order, #id, id, '<Part.TRANSIENT>'), '1')[1] then return end
      plain = with_parts(rest, '<Encoded.FALSE>')
    end
    local shape = shapes[plain] or new_shape(plain)
    if not shape or state ~= <State.Running> or fence ~= claim or holder ~= worker or deadline + shape.discards > 0 then return end
    if ending == <Ending.Discard> then
      rest = sub(rest, 1, <Size.HEAD_END_BEFORE_DISCARDS>) .. '<Encoded.TRUE>' .. sub(rest, <Offset.HEAD_END_KEY_LIMIT>)
    end
    if ending == <Ending.Done> and #result > 0 then set('<Key.BODY>' .. id, result) else deletes[#deletes + 1] = '<Key.BODY>' .. id end
    local time = stamp()
    set(keys[index], pack('<Layout.HEAD_START><Layout.RAW>', <State.Done>, time, order, since, fence, worker, 0, size, runs,
      failures, rest))
    insert(pack('<Layout.STATE_ENTRY>', <State.Done>, time, id))
    removes[#removes + 1], changes[index] = pack('<Layout.ENTRY>', prefix, fence, id),
      pack('<Layout.TAG_AND_NAME>', <Notice.Changed>, #id, id)
    shape.ended = shape.ended + 1
  end
  header.done = header.done + count
  return not has_archive or plan_archive(archive, heads, count)
end

-- The ready queues that the worker serves, in the order of their classes. With many, a sync could run out of effort.
local function served_queues(worker, group)
  local prefix = pack('<Layout.GROUP_TURNS_PREFIX>', '<Key.TURNS>', #group + 1, '<Key.GROUP_QUEUES>', group)
  -- In a nearly empty pool, one read shows the turns of all queue prefixes.
  local entries = stored_range('<Key.TURNS>', '2')
  if not entries[1] then return entries end
  if entries[2] or sub(entries[1], 1, #prefix) ~= prefix then
    if stored_range('<Key.TURNS><Encoded.WORKER_QUEUES_LENGTH><Key.WORKER_QUEUES>' .. worker, '1')[1] then return end
    entries = stored_range(prefix, '<TOO_MANY_FAST_QUEUES>')
    if entries[<TOO_MANY_FAST_QUEUES>] then return end
    if not entries[1] then return entries end
  end
  local queues, keys = {}, {}
  local all, classes = {}, 0
  for at = 1, #entries do
    local entry = entries[at]
    local mode, kind, version, turn, behind = read('<Layout.CLASS_END_AND_TURN>', entry, #group + <Offset.GROUP_IN_TURN_ENTRY>)
    local class, tenant = sub(entry, <Offset.BEHIND_TAG>, behind - <Offset.BEHIND_U64>), sub(entry, behind)
    if at == 1 or class ~= all[at - 1].class then classes = classes + 1 end
    if mode ~= <Mode.PLAIN> or classes > <FEW_CLASSES> then return end
    local key = pack('<Layout.QUEUE_KEY>', '<State.Ready>', class, #tenant, tenant)
    all[at] = { key = key, class = class, tenant = tenant, version = version, turn = turn, entry = entry, size = 0, taken = 0,
      page = false }
    keys[2 * at - 1], keys[2 * at] = '<Key.SERVED>' .. worker .. kind, key
  end
  local records = call('HMGET', RECORDS, unpack(keys))
  for at = 1, #all do
    local queue, served = all[at], records[2 * at - 1]
    local _, lowest, highest = read('<Served>', served or '<Empty.Served>')
    if served and lowest <= queue.version and queue.version <= highest then
      local size, turn, _, held = read('<Queue>', records[2 * at])
      if size == 0 or held == 1 or turn ~= queue.turn then return end
      queues[#queues + 1], queue.size = queue, size
    end
  end
  return queues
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

-- Chooses the tasks to claim. Returns their ids and fences, and whether the worker must sync again for more.
local function choose_tasks(queues, capacity)
  local ids, fences, count = {}, {}, 0
  local queue = capacity > 0 and next_queue(queues, capacity)
  while queue and count < <TASKS_PER_SYNC> do
    count, queue.taken, queue.size = count + 1, queue.taken + 1, queue.size - 1
    local entry = queue.page[queue.taken]
    ids[count], fences[count], removes[#removes + 1] = sub(entry, #queue.key + <Offset.BEHIND_U64>), stamp(), entry
    for at = 1, #queues do
      local each = queues[at]
      if each.size > 0 and each.tenant == queue.tenant then each.turn = stamp() end
    end
    queue = count < capacity and next_queue(queues, capacity)
  end
  for at = 1, #queues do
    local each = queues[at]
    local entry = each.size > 0 and pack('<Layout.TURN_ENTRY>', '<Key.TURNS>', each.class, each.turn, each.tenant)
    if entry ~= each.entry then
      removes[#removes + 1] = each.entry
      if entry then
        set(each.key, pack('<Queue>', each.size, each.turn, 0, 0))
        insert(entry)
      else
        deletes[#deletes + 1] = each.key
      end
    end
    if entry and ready[#ready] ~= each.class then ready[#ready + 1] = each.class end
  end
  return ids, fences, queue
end

-- Returns the reply, with capacity for its first part.
local function plan_starts(ids, fences, worker)
  local out, keys, prefix, bytes = { '' }, {}, '<State.Running>' .. worker, 0
  if not ids[1] then return out end
  for at = 1, #ids do keys[at] = '<Key.HEAD>' .. ids[at] end
  -- The bodies of several tasks may be too large for one reply, which only their heads show.
  if #ids == 1 then keys[2] = '<Key.BODY>' .. ids[1] end
  local heads = call('HMGET', RECORDS, unpack(keys))
  for at = 1, #ids do
    local id, head, fence = ids[at], heads[at], fences[at]
    local state, _, order, since, _, _, deadline, size, runs, failures, behind = read('<Layout.HEAD_START>', head)
    local rest = sub(head, behind)
    local shape = shapes[rest] or new_shape(rest)
    if not shape or state ~= <State.Ready> or deadline > 0 or bytes + size >= <MAX_CLAIMED_BYTES> then return end
    head = pack('<Layout.HEAD_START><Layout.RAW>', <State.Running>, now, order, since, fence, worker, 0, size,
      min(runs + 1, <U32_MAX>), failures, rest)
    set(keys[at], head)
    insert(pack('<Layout.ENTRY>', prefix, fence, id))
    heads[at], keys[at], bytes, shape.claimed = head, '<Key.BODY>' .. id, bytes + size, shape.claimed + 1
  end
  local bodies = #ids == 1 and { heads[2] } or call('HMGET', RECORDS, unpack(keys))
  for at = 1, #ids do
    local id, head, body = ids[at], heads[at], bodies[at] or ''
    out[2 * at], out[2 * at + 1] = pack('<Layout.CLAIMED_BEFORE_BODY>', #id, id, #head, head, #body), body
  end
  return out
end

function plan()
  local command = ARGV[3]
  local worker, serial, confirmed, _, _, recovers, free, suspects, _, running, weight, _, ends, at =
    read('<Sync>', command, <Offset.BEHIND_TAG>)
  local stored = not ARGV[4] and recovers == 0
    and call('HMGET', RECORDS, '<Key.HEADER>', '<Key.EXTENSION>', '<History.KEY>', '<History.COPY>', '<Key.SESSION>' .. worker,
      '<Key.ARCHIVE>')
  if not stored or not load_header(unpack(stored)) or header.due <= now then return end
  local last, draining, last_suspects, group, idle = read('<Session>', stored[5])
  if last < confirmed or serial <= last or draining == 1 or stored_range('<Key.SIGNALS>' .. worker, '1')[1] then return end
  local queues = served_queues(worker, group)
  if not queues or (ends > 0 and not plan_ends(command, at, ends, worker, stored[6])) then return end
  local ids, fences, more = choose_tasks(queues, free)
  local out = plan_starts(ids, fences, worker)
  if not out then return end

  if idle ~= '' then removes[#removes + 1], idle = idle, '' end
  if #ids < free and not more then
    local load = floor((running + #ids) * <LOAD_SCALE> / max(weight, 1))
    idle, last_suspects = pack('<Layout.IDLE_ENTRY>', '<Key.IDLE>', #group, group, load, stamp(), worker), suspects
    insert(idle)
  end
  set('<Key.SESSION>' .. worker, pack('<Session>', serial, 0, last_suspects, #group, group, #idle, idle))
  if header.timekeeper == '<Encoded.NO_WORKER>' then header.timekeeper = worker end
  out[1] = '<Reply.Synced>' .. pack('<Synced>', header.stamp, 0, header.due, header.members, header.routed, header.done, header.dead,
    header.timekeeper == worker and 1 or 0, 0, more and 1 or 0, #ids)
  -- No signals, overdue tasks, schedules or tasks that were given up.
  out[#out + 1] = '<Empty.SYNCED_END>'
  return { concat(out) }
end
