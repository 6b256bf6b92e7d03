-- The twin of the model's machine/retention.rs. A state is its letter here.

local FINAL = { '<State.Cancelled>', '<State.Dead>', '<State.Done>' }

--#state retentions = {}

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

-- Reads the heads of the tasks of some entries, and with `archived` their records in the archive. `from` is the place of their stamps.
local function prefetch_ended(entries, count, from, archived)
  local keys = {}
  for at = 1, count do keys[at] = '<Key.HEAD>' .. sub(entries[at], from + <Size.U64>) end
  for at = 1, archived and count or 0 do keys[count + at] = '<Key.ARCHIVED>' .. sub(entries[at], from, from + <Size.U64> - 1) end
  prefetch(keys)
end

local function shelf_of(task)
  local spec, group = task.spec, task.group
  return pack('<Layout.SHELF_KEY>', '<Key.SHELF>', task.state == <State.Dead> and 1 or 0, spec.has_own_id and 1 or 0, #group, group,
    #spec.kind, spec.kind, #spec.tenant, spec.tenant)
end

-- By the key of a shelf; and the keys of those that have changed.
--#state shelf_sizes, resized_shelves = {}, {}

local function size_of(shelf)
  if not shelf_sizes[shelf] then
    local stored = get(shelf)
    shelf_sizes[shelf] = stored and #stored >= <Size.U64> and read('<Layout.U64>', stored) or 0
  end
  return shelf_sizes[shelf]
end

local function save_shelves()
  for shelf in pairs(resized_shelves) do put(shelf, shelf_sizes[shelf] > 0 and number(shelf_sizes[shelf])) end
end

local function resize_shelf(shelf, change)
  shelf_sizes[shelf] = max(0, size_of(shelf) + change)
  resized_shelves[shelf], deferred[save_shelves] = true, true
end

local function is_shelved(state, ended)
  local last = get('<Key.SHELVED>' .. state)
  return last and #last >= <Size.TAG_AND_U64> and ended <= read('<Layout.U64>', last, <Offset.BEHIND_TAG>)
end

local function take_from_shelf(shelf, entry)
  remove(entry, shelf)
  resize_shelf(shelf, -1)
end

function machine.unshelve(task)
  if not is_shelved(string.char(task.state), task.at) then return end
  local shelf = shelf_of(task)
  take_from_shelf(shelf, pack('<Layout.ENTRY>', shelf, task.at, task.id))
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

-- Most tasks that a sweep meets are done, and have only a head and a body. It decodes one head for all that end with the same bytes.
--#state done_shapes

local function new_done_shape(id, head)
  local task = decode_task(id, pcall(read, '<Head>', head))
  local spec = task and task.spec
  return task and task.has_parts + task.has_followers + spec.hold + #spec.alias == 0
    and { spec = spec, shelf = shelf_of(task), retention = retention_of(task) }
end

-- The shape of such a task, and the stamp of its end.
local function done_shape(id)
  local head = tasks[id] == nil and get('<Key.HEAD>' .. id)
  if not head or byte(head) ~= <State.Done> then return end
  local rest = sub(head, <Offset.HEAD_END>)
  if done_shapes[rest] == nil then done_shapes[rest] = new_done_shape(id, head) end
  if done_shapes[rest] then return done_shapes[rest], (read('<Layout.U64>', head, <Offset.BEHIND_TAG>)) end
end

-- `machine.remove_task` for such a task.
local function remove_done(id, shape, ended)
  local spec, entry = shape.spec, pack('<Layout.STATE_ENTRY>', <State.Done>, ended, id)
  remove(entry, '<State.Done>')
  if is_shelved('<State.Done>', ended) then take_from_shelf(shape.shelf, shape.shelf .. sub(entry, <Offset.BEHIND_TAG>)) end
  header.done = max(0, header.done - 1)
  machine.unarchive(ended, id)
  machine.tally(spec.kind, <Tally.done>, -1)
  put('<Key.HEAD>' .. id, false)
  put('<Key.BODY>' .. id, false)
  local by_own_id = spec.has_own_id and own_id_entry(id, spec.tenant)
  if by_own_id then remove(by_own_id) end
end

local function is_young(entry, from, age) return floor(read('<Layout.U64>', entry, from) / 1000) + age > now end

-- Deletes up to `most` such tasks from a shelf that is too long. Returns their number.
local function trim_done(shelf, shape, most)
  local surplus, from = min(size_of(shelf) - shape.retention['<State.Done>'].count, most), #shelf + 1
  if surplus <= 1 then return 0 end
  local entries = range(shelf, surplus)
  local count = #entries
  while shape.spec.has_own_id and count > 0 and is_young(entries[count], from, shape.retention.ids) do count = count - 1 end
  prefetch_ended(entries, count, from, true)
  for at = 1, count do
    local time, behind = read('<Layout.U64>', entries[at], from)
    local id = sub(entries[at], behind)
    local own, ended = done_shape(id)
    if ended ~= time or own.shelf ~= shelf then return at - 1 end
    remove_done(id, own, ended)
  end
  return count
end

local function trim_shelf(shelf, state, retention)
  local surplus = size_of(shelf) - retention[state].count
  if surplus <= 0 and (state == '<State.Dead>' or header.done <= retention.ceiling) then return false end
  local time, id, entry = first(shelf, 2)
  if not time then return false end
  local task = task_by(id)
  if not task or not ENDED[task.state] or task.at ~= time then
    take_from_shelf(shelf, entry)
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
    prefetch_ended(entries, #entries, <Offset.BEHIND_TAG>)
    if entries[1] then put('<Key.SHELVED>' .. state, entries[#entries] .. '<Key.FIRST>') end
    for _, entry in ipairs(entries) do
      local shape = state == '<State.Done>' and done_shape(sub(entry, <Offset.BEHIND_TAG_AND_U64>))
      local task = not shape and ended_task(state, entry)
      local shelf = shape and shape.shelf or task and shelf_of(task)
      if shelf then
        insert(shelf .. sub(entry, <Offset.BEHIND_TAG>), shelf)
        resize_shelf(shelf, 1)
        if not shelves[shelf] then
          shelves[shelf] = true
          report(shelves, { key = shelf, state = state, shape = shape, retention = shape and shape.retention or retention_of(task) })
        end
      end
    end
  end
  local deletions = 2 * <TASKS_PER_SWEEP>
  for _, shelf in ipairs(shelves) do
    if shelf.shape then deletions = deletions - trim_done(shelf.key, shelf.shape, deletions) end
    while deletions > 0 and trim_shelf(shelf.key, shelf.state, shelf.retention) do deletions = deletions - 1 end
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
    local count = #entries
    while is_young(entries[count], <Offset.BEHIND_TAG>, cursor.age) do count = count - 1 end
    prefetch_ended(entries, count, <Offset.BEHIND_TAG>, state == '<State.Done>')
  end
  for _, entry in ipairs(entries) do
    local ended = ended_at(entry)
    if ended + cursor.age > now then return ended + cursor.age end
    if cursors.left == 0 then return 0 end
    cursors.left = cursors.left - 1
    local id = sub(entry, <Offset.BEHIND_TAG_AND_U64>)
    local shape, time
    if state == '<State.Done>' then shape, time = done_shape(id) end
    local task = not shape and ended_task(state, entry)
    local retention = shape and shape.retention or task and retention_of(task)
    if retention and ended + retention[state].age > now then
      cursor.from = entry .. '<Key.FIRST>'
      add_cursor(cursors, state, retention[state].age)
    elseif shape then
      remove_done(id, shape, time)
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
  done_shapes = {}
  local is_counted = sweep_by_count(own)
  local expiry = sweep_by_age(own)
  forget_tokens(<PAGE_ENTRIES>)
  return '<Reply.Swept>' .. pack('<Swept>', is_counted and min(expiry, first('<Key.TOKEN>') or <NEVER>) or 0, max(0, dead - header.dead))
end
