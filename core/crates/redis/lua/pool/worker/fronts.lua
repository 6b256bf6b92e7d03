-- The twin of the model's machine/worker/fronts.rs.

-- The merged classes of this call by their numbers, and by class those that cover it.
--#state by_number, covers = {}, {}

function machine.merged_class(queue_prefix, serial)
  by_number[serial] = by_number[serial] or class_by(pack('<Layout.MERGED_CLASS>', #queue_prefix, queue_prefix, <Mode.MERGED>, 0, serial))
  return by_number[serial]
end

function machine.forget_covers() covers = {} end

local function covering(class)
  local found = covers[class]
  if found then return found end
  found = {}
  covers[class] = found
  if class.mode ~= <Mode.PLAIN> then return found end
  if class.worker then
    local own = machine.seat(class.worker)
    found[1] = own and machine.merged_class(class.queue_prefix, own)
    return found
  end
  local shares = get(machine.shares_key(class.group, class.kind)) or ''
  for at = <Offset.BEHIND_U32>, #shares - <Size.SHARE> + 1, <Size.SHARE> do
    local serial, lowest, highest = read('<Share>', shares, at)
    if lowest <= class.version and class.version <= highest then report(found, machine.merged_class(class.queue_prefix, serial)) end
  end
  return found
end

function machine.seat(worker) return record('<Seat>', get(merged_key(<MergedKey.DIRECTORY>, '<MergedKey.SEAT>') .. worker)) end

function machine.shares_key(group, kind)
  return pack('<Layout.SHARES_KEY>', merged_key(<MergedKey.DIRECTORY>, '<MergedKey.SHARES>'), #group, group, kind)
end

local function fronts_key(merged, tenant) return pack('<Layout.FRONTS_PREFIX>', merged.prefix, '<MergedKey.FRONTS>', #tenant, tenant) end

-- The entry of a front, and its prefix.
local function front_entry(merged, class, tenant, rank, id)
  local prefix = fronts_key(merged, tenant)
  return pack('<Layout.FRONT_ENTRY>', prefix, rank, class.key, id), prefix
end

local function insert_front(merged, class, tenant, rank, id, resumed)
  insert(front_entry(merged, class, tenant, rank, id))
  local each = queue(merged, tenant)
  if each.size > 0 then
    local limit = '<Key.TENANT_LIMIT>' .. tenant
    if each.held == 1 and account(limit).holds then include(freed, limit) end
    return
  end
  each.size, each.held, each.is_changed = 1, 0, true
  each.turn, each.used = resumed and resumed.turn or stamp(), resumed and resumed.used or 0
  insert(turn_of(each), merged.turns, not resumed)
  insert(each.key, UNREAD)
end
machine.insert_front = insert_front

-- The rank and the id of the first task of a ready queue. Most queues of a large pool are empty, and their size says so.
local function head_of(each)
  if each.size > 0 then return first(each.key) end
end

function machine.before_queueing(each, rank, id)
  local class, tenant = each.class, each.tenant
  for _, merged in ipairs(covering(class)) do
    include(touched, merged.key)
    local lowest, before = head_of(each)
    if not lowest or rank < lowest then
      if lowest then remove(front_entry(merged, class, tenant, lowest, before)) end
      insert_front(merged, class, tenant, rank, id)
    end
  end
end

function machine.after_unqueueing(each, rank, id)
  local class, tenant = each.class, each.tenant
  for _, merged in ipairs(covering(class)) do
    remove(front_entry(merged, class, tenant, rank, id))
    local lowest, next = head_of(each)
    if lowest then insert_front(merged, class, tenant, lowest, next) end
  end
end

function machine.resume_queue(merged, class)
  local suspended = merged.prefix .. '<MergedKey.SUSPENDED>' .. class.key
  local turn, tenant, entry = first(suspended)
  if not turn then return end
  local time = blocked(account('<Key.KIND_LIMIT>' .. class.kind))
  if time then return hold('<Key.KIND_LIMIT>' .. class.kind, time, turn, merged.key .. class.key) end
  remove(entry, suspended)
  local each = queue(class, tenant)
  local rank, id = head_of(each)
  if rank then insert_front(merged, class, tenant, rank, id, each) end
  if first(suspended) then insert(merged.resuming .. number(stamp()) .. class.key, merged.resuming, true) end
end

local function suspend(merged, class, tenant)
  local suspended = merged.prefix .. '<MergedKey.SUSPENDED>' .. class.key
  local is_first = not first(suspended)
  insert(suspended .. number(queue(class, tenant).turn or 0) .. tenant, suspended)
  if is_first then machine.resume_queue(merged, class) end
end

function machine.move_suspended(class, tenant, from, to)
  for _, merged in ipairs(covering(class)) do
    local suspended = merged.prefix .. '<MergedKey.SUSPENDED>' .. class.key
    local entry = suspended .. number(from) .. tenant
    if range(entry, 1)[1] == entry then
      remove(entry, suspended)
      insert(suspended .. number(to) .. tenant, suspended)
    end
  end
end

-- The entry of the first front whose kind is not held for its tenant. Without one: nil, and when the first of the others may start.
function machine.first_unheld_front(merged, tenant, of_tenant)
  local fronts, earliest = fronts_key(merged, tenant), nil
  for _, entry in ipairs(range(fronts, <PAGE_ENTRIES>)) do
    local time = machine.held_until(of_tenant, parse_class(entry, #fronts + <Offset.BEHIND_U64>).kind)
    if not time then return entry end
    earliest = min(earliest or time, time)
  end
  return nil, earliest
end

-- The rank, the id and the class of a tenant's next task in a merged class.
function machine.next_task(merged, tenant)
  if queue(merged, tenant).size == 0 then return end
  local fronts, of_tenant = fronts_key(merged, tenant), account('<Key.TENANT_LIMIT>' .. tenant)
  while true do
    local entry
    if of_tenant.holds then entry = machine.first_unheld_front(merged, tenant, of_tenant) else entry = select(3, first(fronts)) end
    if not entry then return end
    local rank, class_at = read('<Layout.U64>', entry, #fronts + 1)
    local class, behind = parse_class(entry, class_at)
    class.account = class.account or account('<Key.KIND_LIMIT>' .. class.kind)
    if not blocked(class.account) then return rank, sub(entry, behind), class end
    effort = effort - <EFFORT_PER_HELD_QUEUE>
    remove(entry, fronts)
    suspend(merged, class, tenant)
  end
end

function machine.resume_next(merged)
  local _, class, entry = first(merged.resuming)
  if not class then return false end
  effort = effort - <EFFORT_PER_HELD_QUEUE>
  remove(entry, merged.resuming)
  machine.resume_queue(merged, class_by(class))
  return true
end
