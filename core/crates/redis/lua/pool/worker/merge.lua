-- The twin of the model's machine/worker/merge.rs.

local function seat_key(worker) return merged_key(<MergedKey.DIRECTORY>, '<MergedKey.SEAT>') .. worker end
local function profile_key(profile) return merged_key(<MergedKey.DIRECTORY>, '<MergedKey.PROFILE>') .. number(profile) end

function machine.wake_all()
  header.woken = stamp()
  include(notices, '<Notice.Members>')
end

function machine.merge()
  extension.epoch = stamp()
  machine.forget_covers()
  machine.wake_all()
end

function machine.unmerge()
  set_timer(now, '<Timer.Garbage><Key.MERGED>' .. number(extension.epoch))
  extension.epoch = 0
end

local function next_number()
  extension.merged = extension.merged + 1
  return extension.merged
end

-- Replaces the shares of each kind of a worker by what `change` makes of them and of its versions.
local function edit_shares(worker, change)
  local member = get('<Key.MEMBERS>' .. worker) or ''
  local group = record('<Member>', member)
  pcall(machine.each_kind, member, function(kind, served)
    local key = machine.shares_key(group, kind)
    local shares = change(sub(get(key) or '', <Offset.BEHIND_U32>), sub(served, -<Size.SERVED_VERSIONS>))
    put_listed(key, pack('<Layout.U32>', #shares / <Size.SHARE>) .. shares, UNREAD)
  end)
end

local function share(worker, profile)
  local serial = next_number()
  put_listed(profile_key(profile), pack('<Layout.U32>', serial), UNREAD)
  edit_shares(worker, function(shares, versions)
    effort = effort - 1
    return shares .. pack('<Layout.U32>', serial) .. versions
  end)
  return serial
end

local function state_of(serial)
  local workers, is_filled, cursor = record('<Merged>', get(merged_key(serial, '<MergedKey.STATE>')))
  return { workers = workers or 0, is_filled = is_filled == 1, cursor = cursor or '' }
end

local function save_state(serial, state)
  put_listed(merged_key(serial, '<MergedKey.STATE>'),
    pack('<Merged>', state.workers, state.is_filled and 1 or 0, #state.cursor, state.cursor), UNREAD)
end

local function take_seat(worker, profile)
  local own = next_number()
  local shared = record('<Layout.U32>', get(profile_key(profile))) or share(worker, profile)
  for _, serial in ipairs({ own, shared }) do
    local state = state_of(serial)
    state.workers = state.workers + 1
    save_state(serial, state)
  end
  machine.forget_covers()
  return own, shared, profile
end

local function leave_merged(serial)
  local state = state_of(serial)
  state.workers = state.workers - 1
  if state.workers > 0 then return save_state(serial, state) end
  delete_listed(merged_key(serial, '<MergedKey.STATE>'), UNREAD)
  set_timer(now, '<Timer.Garbage>' .. merged_key(serial, ''))
  return true
end

function machine.leave_seat(worker)
  local own, shared, profile = machine.seat(worker)
  if not own then return end
  delete_listed(seat_key(worker), UNREAD)
  machine.forget_covers()
  leave_merged(own)
  if not leave_merged(shared) then return end
  delete_listed(profile_key(profile), UNREAD)
  edit_shares(worker, function(shares)
    local others = {}
    for at = 1, #shares - <Size.SHARE> + 1, <Size.SHARE> do
      if read('<Share>', shares, at) ~= shared then report(others, sub(shares, at, at + <Size.SHARE> - 1)) end
    end
    return concat(others)
  end)
end

local function fill_from(entry, into, worker)
  effort = effort - <EFFORT_PER_FILLED_QUEUE>
  local class, behind = parse_class(entry, <Offset.BEHIND_TAG>)
  if not machine.serves(worker, class) then return sub(entry, 1, behind - 1) end
  local tenant, rank, rest = read('<Layout.TENANT_AND_RANK>', entry, behind)
  machine.insert_front(into, class, tenant, rank, sub(entry, rest))
  return sub(entry, 1, rest - <Offset.BEHIND_U64>)
end

local function fill(into, worker)
  local state, prefix = state_of(into.version), '<State.Ready>' .. name(into.queue_prefix) .. '<Mode.PLAIN>'
  while not state.is_filled and effort > 0 do
    effort = effort - <EFFORT_PER_FILL_PAGE>
    local entries, passed = range(prefix, <FILL_PAGE_ENTRIES>, state.cursor ~= '' and state.cursor), ''
    state.is_filled = #entries < <FILL_PAGE_ENTRIES>
    for _, entry in ipairs(entries) do
      if passed == '' or sub(entry, 1, #passed) ~= passed then passed = fill_from(entry, into, worker) end
    end
    state.cursor = passed .. '<Key.LAST>'
  end
  save_state(into.version, state)
  return state.is_filled
end

function machine.merged_classes(worker, group, given_profile)
  local own, shared, profile, is_filled = machine.seat(worker)
  if not own then own, shared, profile = take_seat(worker, given_profile) end
  local both = { machine.merged_class('<Key.WORKER_QUEUES>' .. worker, own), machine.merged_class('<Key.GROUP_QUEUES>' .. group, shared) }
  if is_filled == 1 then return both end
  is_filled = fill(both[1], worker) and fill(both[2], worker)
  put_listed(seat_key(worker), pack('<Seat>', own, shared, profile, is_filled and 1 or 0), UNREAD)
  return is_filled and both
end
