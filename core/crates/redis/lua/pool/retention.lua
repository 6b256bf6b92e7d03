-- The twin of the model's machine/retention.rs. A state is its letter here.

local FINAL = { '<State.Cancelled>', '<State.Dead>', '<State.Done>' }

local retentions = {}

-- A retention, with what is kept by state.
local function decode_retention(stored)
  if not stored or retentions[stored] then return retentions[stored] end
  local done_count, done_age, dead_count, dead_age, ids, ceiling = record('<Retention>', stored)
  local done = { count = done_count, age = done_age }
  local dead = { count = dead_count, age = dead_age }
  retentions[stored] = ids and { ['<State.Done>'] = done, ['<State.Cancelled>'] = done, ['<State.Dead>'] = dead, ids = ids,
    ceiling = ceiling }
  return retentions[stored]
end

function machine.stored_retention(task)
  return decode_retention(get('<Key.OTHER_RETENTION>' .. name(task.group) .. task.spec.kind))
    or decode_retention(get('<Key.OTHER_RETENTION>'))
end

local function retention_of(task)
  return machine.stored_retention(task) or decode_retention(string.rep(number(<NEVER>), <Size.RETENTION> / <Size.U64>))
end

local function counter_of(state) return state == '<State.Dead>' and 'dead' or 'done' end

local function ended_task(state, entry)
  local task = listed_task(state, entry, sub(entry, <Offset.BEHIND_TAG_AND_U64>))
  if not task then header[counter_of(state)] = max(0, header[counter_of(state)] - 1) end
  return task
end

local function prefetch_heads(entries, count)
  local keys = {}
  for at = 1, count do keys[at] = '<Key.HEAD>' .. sub(entries[at], <Offset.BEHIND_TAG_AND_U64>) end
  prefetch(keys)
end

local function shelf_of(task)
  local spec, group = task.spec, task.group
  return pack('<Layout.SHELF_KEY>', '<Key.SHELF>', task.state == <State.Dead> and 1 or 0, spec.has_own_id and 1 or 0, #group, group,
    #spec.kind, spec.kind, #spec.tenant, spec.tenant)
end

local function size_of(shelf)
  local stored = get(shelf)
  return stored and #stored >= <Size.U64> and read('<Layout.U64>', stored) or 0
end

local function resize_shelf(shelf, change)
  local size = size_of(shelf) + change
  put(shelf, size > 0 and number(size))
end

function machine.unshelve(task)
  local last = get('<Key.SHELVED>' .. string.char(task.state))
  if not last or #last < <Size.TAG_AND_U64> or task.at > read('<Layout.U64>', last, <Offset.BEHIND_TAG>) then return end
  local shelf = shelf_of(task)
  remove(pack('<Layout.ENTRY>', shelf, task.at, task.id), shelf)
  resize_shelf(shelf, -1)
end

function machine.remove_task(task)
  if task.has_followers == 1 and not machine.settle(task, true) then return false end
  set_state(task, <State.New>, 0)
  put('<Key.BODY>' .. task.id, false)
  if task.has_parts == 1 then collect(parts_of(task)) end
  local spec = task.spec
  local entry = spec.has_own_id and own_id_entry(task.id, spec.tenant)
  if entry then remove(entry) end
  if spec.hold ~= <Hold.None> and get(unique_of(spec)) == number(0) .. name(task.id) then put(unique_of(spec), false) end
  if spec.alias ~= '' and get('<Key.ALIAS>' .. spec.alias) == task.id then put('<Key.ALIAS>' .. spec.alias, false) end
  return true
end

local function trim_shelf(shelf, state, retention)
  local surplus = size_of(shelf) - retention[state].count
  if surplus <= 0 and (state == '<State.Dead>' or header.done <= retention.ceiling) then return false end
  local time, id, entry = first(shelf, max(1, min(surplus, <TASKS_PER_SWEEP>)))
  if not time then return false end
  local task = task_by(id)
  if not task or not ENDED[task.state] or task.at ~= time then
    remove(entry, shelf)
    resize_shelf(shelf, -1)
    return true
  end
  local is_protected = floor(time / 1000) + retention.ids > now and (task.spec.has_own_id or surplus <= 0)
  return not is_protected and machine.remove_task(task)
end

local function sweep_by_count(own)
  local left, shelves = <TASKS_PER_SWEEP>, {}
  for _, state in ipairs(FINAL) do
    local entries = header[counter_of(state)] > own[state].count and left > 0 and range(state, left, get('<Key.SHELVED>' .. state)) or {}
    left = left - #entries
    prefetch_heads(entries, #entries)
    if entries[1] then put('<Key.SHELVED>' .. state, entries[#entries] .. '<Key.FIRST>') end
    for _, entry in ipairs(entries) do
      local task = ended_task(state, entry)
      if task then
        local shelf = shelf_of(task)
        insert(shelf .. sub(entry, <Offset.BEHIND_TAG>), shelf)
        resize_shelf(shelf, 1)
        if not shelves[shelf] then report(shelves, { shelf, state, retention_of(task) }) end
        shelves[shelf] = true
      end
    end
  end
  local deletions = 2 * <TASKS_PER_SWEEP>
  for _, each in ipairs(shelves) do
    while deletions > 0 and trim_shelf(unpack(each)) do deletions = deletions - 1 end
  end
  return left > 0
end

local function decode_cursors(stored)
  local cursors, at = {}, <Offset.BEHIND_U32>
  for index = 1, read('<Layout.U32>', stored) do
    local state, age, from, behind = read('<AgeCursor>', stored, at)
    cursors[index], at = { state = string.char(state), age = age, from = from }, behind
  end
  return cursors
end

local function add_cursor(cursors, state, age)
  for _, cursor in ipairs(cursors) do
    if cursor.state == state and cursor.age == age then return end
  end
  report(cursors, { state = state, age = age, from = '' })
end

local function ended_at(entry) return floor(read('<Layout.U64>', entry, <Offset.BEHIND_TAG>) / 1000) end

-- `cursors.left` is how many tasks may still be checked.
local function advance_cursor(cursors, cursor)
  local state, from = cursor.state, cursor.from ~= '' and cursor.from
  local entries = range(state, '1', from)
  if entries[1] and ended_at(entries[1]) + cursor.age <= now then
    entries = range(state, cursors.left + 1, from)
    prefetch_heads(entries, #entries)
  end
  for _, entry in ipairs(entries) do
    local ended = ended_at(entry)
    if ended + cursor.age > now then return ended + cursor.age end
    if cursors.left == 0 then return 0 end
    cursors.left = cursors.left - 1
    local task = ended_task(state, entry)
    local kept = task and retention_of(task)[state].age
    if task and ended + kept > now then
      cursor.from = entry .. '<Key.FIRST>'
      add_cursor(cursors, state, kept)
    elseif task and not machine.remove_task(task) then
      return 0
    end
  end
  return <NEVER>
end

local function sweep_by_age(own)
  local cursors = get('<Key.AGE_CURSORS>') and fields(pcall(decode_cursors, get('<Key.AGE_CURSORS>'))) or {}
  for _, state in ipairs(FINAL) do add_cursor(cursors, state, own[state].age) end
  cursors.left = <TASKS_PER_SWEEP>
  local next, encoded = <NEVER>, {}
  -- The list may grow meanwhile.
  for at, cursor in ipairs(cursors) do
    next = min(next, advance_cursor(cursors, cursor))
    encoded[at] = pack('<AgeCursor>', byte(cursor.state), cursor.age, #cursor.from, cursor.from)
  end
  put('<Key.AGE_CURSORS>', pack('<Layout.U32>', #encoded) .. concat(encoded))
  return next
end

commands[<Command.Retain>] = function(command)
  local members, count, at = read('<Arguments.Retain>', command, <Offset.BEHIND_TAG>)
  if members ~= header.members then return '<Reply.Conflict>' end
  for _ = 1, count do
    local key, value, behind = read('<Layout.KEY_AND_VALUE>', command, at)
    put(key, value)
    at = behind
  end
  put('<Key.AGE_CURSORS>', false)
  return '<Reply.Done>'
end

commands[<Command.Sweep>] = function(command)
  if not machine.follow_dead_letters() then return '<Reply.Swept>' .. pack('<Swept>', 0, 0) end
  local own, dead = decode_retention(sub(command, <Offset.BEHIND_TAG>)), header.dead
  local is_counted = sweep_by_count(own)
  local expiry = sweep_by_age(own)
  forget_tokens(<PAGE_ENTRIES>)
  return '<Reply.Swept>' .. pack('<Swept>', is_counted and min(expiry, first('<Key.TOKEN>') or <NEVER>) or 0, max(0, dead - header.dead))
end
