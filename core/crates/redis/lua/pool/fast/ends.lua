-- The fast path of the ends in a sync: plain tasks that have succeeded.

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
      remove(oldest[dropped])
      delete(pack('<Layout.ARCHIVED_KEY>', '<Key.ARCHIVED>', old_stamp))
      bytes = max(0, bytes - old_size)
    end
    if bytes > shelf_limit then return end
  end
  set('<Key.ARCHIVE>', pack('<Archive>', limit, bytes, workflow_bytes))
  return true
end

-- The ids of the tasks that end, and where the rest of each end begins; nothing unless all have succeeded.
local function read_ends(command, at, count)
  local ids, starts = {}, {}
  for index = 1, count do
    local id, _, ending, _, _, lingers, size, behind = read('<Layout.END_BEFORE_VALUE>', command, at)
    -- Only success, with a result that is kept or discarded; and no shadow.
    if ending < <Ending.Done> or ending > <Ending.Discard> or lingers == 1 or byte(id) == <Task.SHADOW_MARK> then return end
    ids[index], starts[index], at = id, at + <Size.U16> + #id, behind + size
  end
  return ids, starts
end

-- Counts the ends before anything is planned: a limit that they free is the usual reason to leave the fast path.
local function count_ends(heads, count)
  for index = 1, count do
    local rest = sub(heads[index], <Offset.HEAD_END>)
    if byte(rest, <Offset.HEAD_END_HAS_PARTS>) == 1 then rest = with_parts(rest, '<Encoded.FALSE>') end
    local shape = shapes[rest] or new_shape(rest)
    if not shape or shape.discards > 0 then return false end
    if shape.ended == 0 then ask_for_limits(shape.kind, shape.tenant) end
    shape.ended = shape.ended + 1
  end
  return load_limits() and count_shapes()
end

local function plan_ends(command, at, count, worker, archive)
  local ids, starts = read_ends(command, at, count)
  if not ids then return end
  local has_archive, keys = archive and read('<Archive>', archive) > 0, {}
  for index = 1, count do keys[index] = '<Key.HEAD>' .. ids[index] end
  for index = 1, has_archive and count or 0 do keys[count + index] = '<Key.BODY>' .. ids[index] end
  local heads, prefix, notices = fetch(keys), '<State.Running>' .. worker, {}
  if not count_ends(heads, count) then return end
  for index = 1, count do
    local id, head = ids[index], heads[index]
    local claim, ending, _, failures, _, result = read('<Layout.END_BEHIND_ID>', command, starts[index])
    local state, _, order, since, fence, holder, deadline, size, runs, _, behind = read('<Layout.HEAD_START>', head)
    local rest = sub(head, behind)
    if state ~= <State.Running> or fence ~= claim or holder ~= worker or deadline > 0 then return end
    -- A log stays when its task ends. Checkpoints have to be collected.
    local has_parts = byte(rest, <Offset.HEAD_END_HAS_PARTS>) == 1
    if has_parts and stored_range(pack('<Layout.PART_KEY>', '<Key.PARTS>', order, #id, id, '<Part.TRANSIENT>'), '1')[1] then return end
    if ending == <Ending.Discard> then
      rest = sub(rest, 1, <Size.HEAD_END_BEFORE_DISCARDS>) .. '<Encoded.TRUE>' .. sub(rest, <Offset.HEAD_END_KEY_LIMIT>)
    end
    if ending == <Ending.Done> and #result > 0 then set('<Key.BODY>' .. id, result) else delete('<Key.BODY>' .. id) end
    local time = stamp()
    set(keys[index], pack('<Layout.HEAD_START><Layout.RAW>', <State.Done>, time, order, since, fence, worker, 0, size, runs,
      failures, rest))
    insert(pack('<Layout.STATE_ENTRY>', <State.Done>, time, id))
    remove(pack('<Layout.ENTRY>', prefix, fence, id))
    notices[index] = pack('<Layout.TAG_AND_NAME>', <Notice.Changed>, #id, id)
  end
  publish(ARGV[1] .. '<CALLERS_CHANNEL_SUFFIX>', concat(notices))
  header.done = header.done + count
  return not has_archive or plan_archive(archive, heads, count)
end
