-- @generated from core/crates/redis/lua by `make generate`; do not edit.
--@pool/forms/library.lua:3
local function define()
  local KEYS, ARGV
local RECORDS, ACCOUNTS, LIMITS, ROUTES, INDEX, HEARTBEATS, now, this_run, header, fetched, record_sets, index_adds, record_deletes, index_removes, account_sets, account_deletes, messages, shapes, plain_accounts, plain_tallies, account_keys, read_account_keys, is_taken, is_notified, touched, freed, routes, effort, synced, cached, changed, edits, pages, edited, accounts, limit_rows, extension, classes, queues, specs, tasks, saved, deferred, reserved, notices, changes, tallies, first_idle, by_number, covers, retentions, shelf_sizes, resized_shelves, done_shapes, archive
--@pool/prelude.lua:8
local call, pack, read, sub, byte = redis.call, struct.pack, struct.unpack, string.sub, string.byte
local unpack, pcall, concat, min, max, floor = unpack, pcall, table.concat, math.min, math.max, math.floor









local function stamp()
  local next = header.stamp + 1
  if next < now * 1000 then next = now * 1000 end
  header.stamp = next
  return next
end


local function stored_range(prefix, limit, from)
  return call('ZRANGEBYLEX', INDEX, '[' .. (from or prefix), '(' .. prefix .. '\255\255\255\255\255\255\255\255\255', 'LIMIT', '0', limit)
end


local function own_id_entry(id, tenant)
  local dot = tenant ~= '' and string.find(id, '.', 1, true)
  return dot and pack('>c1I2c0c0', 'N', #id - dot, sub(id, dot + 1), tenant)
end

local function channel_of(worker) return ARGV[1] .. string.format('-%08x%08x', read('>I4I4', worker)) end

--@pool/history.lua:2
local function next_history(stored)
  if not stored or #stored < 24 then return pack('>I8I8I8', this_run, now, 1) end
  local run, generation, count = read('>I8I8I8', stored)
  if this_run == run or this_run == 0 then
    return pack('>I8I8I8c0', run, generation, count + 1, sub(stored, 25))
  end

  return pack('>I8I8I8c0', this_run, max(now, generation + 1), 1, sub(stored, 9, 120))
end
--@pool/worker/offer.lua:4
local function new_offer(history, capacity, running, weight, pushes)
  local _, generation = read('>I8I8I8', history)
  return pack('>I8I4I4I4I4', generation, capacity, running, weight, pushes)
end


local function takes_pushes(sync) return this_run > 0 and byte(sync, -1) == 1 end


local function crossed_pushes(offer, last, serial, recovers)
  if serial > last or recovers == 1 or offer == '' then return 0 end
  local _, _, _, _, pushes = read('>I8I4I4I4I4', offer)
  return last - serial < pushes and last - serial + 1 or 0
end


local function synced_tag(crossed, worker, serial, capacity)
  return crossed > 0 and pack('>Bc8I8I4', 14, worker, serial, capacity) or '\003'
end
--@pool/forms/library.lua:7
  local function begin_call(server_run)
RECORDS, ACCOUNTS, LIMITS, ROUTES, INDEX, HEARTBEATS = KEYS[1], KEYS[2], KEYS[3], KEYS[4], KEYS[5], KEYS[6] now, this_run = tonumber(ARGV[2]), tonumber(server_run) header = nil fetched = { nil, nil, nil, nil }
  end

  local try_fast_path
  do
--@pool/fast/plan.lua:21
local function set(key, value)
  local count = #record_sets
  record_sets[count + 1], record_sets[count + 2] = key, value
end

local function delete(key) record_deletes[#record_deletes + 1] = key end

local function insert(entry)
  local count = #index_adds
  index_adds[count + 1], index_adds[count + 2] = '0', entry
end

local function remove(entry) index_removes[#index_removes + 1] = entry end

local function publish(channel, message)
  messages = messages or { nil, nil }
  local count = #messages
  messages[count + 1], messages[count + 2] = channel, message
end


local function fetch(keys)
  local values, count = call('HMGET', RECORDS, unpack(keys)), #fetched
  fetched[count + 1], fetched[count + 2] = keys, values
  return values
end


local function header_keys()
  return { 'H', 'X', '#', '=', 'I', nil, nil, nil }
end
local ARCHIVE_KEY, OWN_KEYS = 5, 6


local function load_header(keys)
  local stored = fetch(keys)
  local _, epoch = read('>I8I8I4', stored[2] or '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000')
  if epoch > 0 or stored[3] ~= stored[4] then return false end
  local format, migrating, has_aliases, last, due, members, routed, woken, done, dead, timekeeper, passes, cursor = read('>BBBI8I8I8I8I8I8I8c8BI4c0', stored[1])
  header = {
    format = format, has_aliases = has_aliases, stamp = last, due = due, members = members, routed = routed, woken = woken, done = done,
    dead = dead, timekeeper = timekeeper, passes = passes, cursor = cursor, history = next_history(stored[3]),
  }
  return (format == 3 or format == 4) and migrating == 0 and stored
end


local function with_parts(rest, flag)
  return sub(rest, 1, 15) .. flag .. sub(rest, 17)
end


local function new_shape(rest)
  local counters, discards, key_limit, for_pool, _, _, kind, version, tenant, priority, crashes, _, _, routing, _, _, _, hold, _, alias =
    read('>c17BBBI2c0c4I2c0c4I2c0BI4BBBI2c0I4I4BI2c0I2c0', rest)
  if counters ~= '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000' or key_limit + routing + hold + #alias > 0 then return end
  shapes[rest] = {
    rest = rest, discards = discards, for_pool = for_pool, kind = kind, version = version, tenant = tenant, priority = priority,
    crashes = crashes, added = 0, claimed = 0, ended = 0,
  }
  return shapes[rest]
end


local function apply_plan(plan)
  local is_read, replies = pcall(plan)
  if not is_read or not replies then return end
  if index_removes[1] then call('ZREM', INDEX, unpack(index_removes)) end
  if index_adds[1] then call('ZADD', INDEX, unpack(index_adds)) end
  if account_sets then call('HSET', ACCOUNTS, unpack(account_sets)) end
  if account_deletes then call('HDEL', ACCOUNTS, unpack(account_deletes)) end
  set('H', pack('>BBBI8I8I8I8I8I8I8c8BI4c0', header.format, 0, header.has_aliases, header.stamp, header.due, header.members, header.routed,
    header.woken, header.done, header.dead, header.timekeeper, header.passes, #header.cursor, header.cursor))
  set('#', header.history)
  set('=', header.history)
  call('HSET', RECORDS, unpack(record_sets))
  if record_deletes[1] then call('HDEL', RECORDS, unpack(record_deletes)) end
  for at = 1, messages and #messages or 0, 2 do redis.pcall('PUBLISH', messages[at], messages[at + 1]) end
  replies[#replies + 1] = header.history
  return replies
end
--@pool/fast/log.lua:3
local function plan_log()
  if not load_header(header_keys()) then return end
  local replies, seen = {}, {}
  for location = 3, #ARGV do
    if byte(ARGV[location]) ~= 6 then return end
    local id, claim, part, text = read('>I2c0I8I4c0I4c0', ARGV[location], 2)
    if part ~= 'l' or seen[id] then return end
    local head = fetch({ 'j' .. id })[1]
    local state, _, order, _, fence, worker, _, _, _, _, behind = read('>BI8I8I8I8c8I8I4I4I4', head)
    local start, rest = sub(head, 1, behind - 1), sub(head, behind)
    if state ~= 117 or fence ~= claim or not new_shape(with_parts(rest, '\000')) then return end
    local key, line = pack('>c1I8I2c0c1', 'q', order, #id, id, part), pack('>I4c0', #text, text)
    local stored = fetch({ 'w' .. worker, key })
    local log = stored[2] or '\000\000\000\000'
    if not stored[1] or #log < 4 or #log - 4 + #line > 32768
      or string.find(log, line, 5, true) then
      return
    end
    set('j' .. id, start .. with_parts(rest, '\001'))
    set(key, log .. line)
    insert(key)
    replies[location - 2], seen[id] = '\000', true
  end
  return replies
end
--@pool/fast/limits.lua:8
local function ask_for_limits(kind, tenant)
  local kind_key, tenant_key = 'k' .. kind, 't' .. tenant
  local count = #account_keys
  if plain_accounts[kind_key] == nil then
    plain_accounts[kind_key] = false
    account_keys[count + 1], account_keys[count + 2], count = kind_key, 'T' .. kind, count + 2
  end
  if plain_accounts[tenant_key] == nil then plain_accounts[tenant_key], account_keys[count + 1] = false, tenant_key end
  return kind_key, tenant_key
end

local function decode_bounds(row, is_paused)
  if not row then return { running = 2251799813685248, waiting = 2251799813685248, interval = 0, tolerance = 0, share = 1, is_paused = true } end
  local running, waiting, interval, tolerance, share, paused = read('>I8I8I8I8I4B', row)
  return {
    running = running, waiting = waiting, interval = interval, tolerance = tolerance, share = share, is_paused = is_paused or paused == 1,
    is_stored = true,
  }
end


local function load_limits()
  local first, last = read_account_keys + 1, #account_keys
  if first > last then return true end
  read_account_keys = last
  local row_keys, count = { nil, nil, nil, nil, nil, nil, nil, nil, nil }, 0
  for at = first, last do
    local key = account_keys[at]
    if byte(key) ~= 84 then
      row_keys[count + 1], row_keys[count + 2], row_keys[count + 3] = key, '!' .. key, '~' .. key
      count = count + 3
    end
  end
  local rows, stored, row_at = call('HMGET', LIMITS, unpack(row_keys)), call('HMGET', ACCOUNTS, unpack(account_keys, first, last)), 1
  for at = first, last do
    local key, value = account_keys[at], stored[at - first + 1]
    if byte(key) == 84 then
      plain_tallies[key] = value
    else
      local row, is_paused, waiting, running, next = rows[row_at], rows[row_at + 1], 0, 0, 0
      if rows[row_at + 2] or (row and byte(row, -1) == 255) then return false end
      if value then waiting, running, next = read('>I8I8I8', value) end
      plain_accounts[key] = { waiting = waiting, running = running, next = next, bounds = (row or is_paused) and decode_bounds(row, is_paused) }
      row_at = row_at + 3
    end
  end
  return true
end


local function allowed_starts(account)
  local bounds = account.bounds
  if not bounds then return 2251799813685248 end
  local slack = now * 1000 + bounds.tolerance - max(account.next, now * 1000)
  if bounds.is_paused or slack < 0 then return 0 end
  return min(bounds.running - account.running, bounds.interval > 0 and floor(slack / bounds.interval) + 1 or 2251799813685248)
end

local function is_pool_blocked() return allowed_starts(plain_accounts['p']) <= 0 end


local function count_in(key, added, claimed, ended)
  local account = plain_accounts[key]
  local bounds = account.bounds
  if bounds then
    if (added > 0 and account.waiting + added > bounds.waiting) or (ended > 0 and account.running >= bounds.running) then return false end
    if claimed > 0 and bounds.interval > 0 then account.next = max(account.next, now * 1000) + claimed * bounds.interval end
  end
  account.waiting, account.running = max(0, account.waiting + added - claimed), max(0, account.running - ended) + claimed
  account_keys[key] = true
  return true
end

local function count_in_tally(key, added, claimed, ended)
  local stored = plain_tallies[key]
  if not stored then insert(key) end
  local queued, running, done, all_added, all_started, all_done, rest = read('>I8I8I8I8I8I8c64', stored or '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000')
  plain_tallies[key] = pack('>I8I8I8I8I8I8c64', max(0, queued + added - claimed), max(0, running - ended) + claimed,
    done + ended, all_added + added, all_started + claimed, all_done + ended, rest)
  account_keys[key] = true
end


local function count_shapes()
  for _, shape in pairs(shapes) do
    local added, claimed, ended = shape.added, shape.claimed, shape.ended
    if added + claimed + ended > 0 then
      local fits = count_in('k' .. shape.kind, added, claimed, ended)
        and count_in('t' .. shape.tenant, added, claimed, ended)
        and (shape.for_pool == 0 or count_in('p', added, claimed, ended))
      if not fits then return false end
      count_in_tally('T' .. shape.kind, added, claimed, ended)
      shape.added, shape.claimed, shape.ended = 0, 0, 0
    end
  end
  return true
end


local function plan_accounts()
  for at = 1, #account_keys do
    local key = account_keys[at]
    local account = plain_accounts[key]
    if account_keys[key] and account and account.waiting + account.running + account.next == 0 then
      account_deletes = account_deletes or { nil, nil }
      account_deletes[#account_deletes + 1] = key
    elseif account_keys[key] then
      account_sets = account_sets or { nil, nil, nil, nil, nil, nil }
      local count = #account_sets
      account_sets[count + 1] = key
      account_sets[count + 2] = account and pack('>I8I8I8', account.waiting, account.running, account.next) or plain_tallies[key]
    end
  end
end
--@pool/fast/workers.lua:6
local function decode_session(worker, stored)
  local last, draining, suspects, group, idle, behind = read('>I8BBI2c0I4c0', stored)
  return { worker = worker, number = last, draining = draining, suspects = suspects, group = group, idle = idle, offer = sub(stored, behind) }
end


local function save_session(session, idle)
  local group = session.group
  if session.idle ~= '' then remove(session.idle) end
  if idle ~= '' then insert(idle) end
  is_taken[session.worker] = true
  set('w' .. session.worker,
    pack('>I8BBI2c0I4c0c0', session.number, session.draining, session.suspects, #group, group, #idle, idle, session.offer))
end

local function idle_entry(session, running, weight)
  local load = floor(running * 1000 / max(weight, 1))
  return pack('>c1I2c0I8I8c8', 'i', #session.group, session.group, load, stamp(), session.worker)
end

local function serves(served, version)
  if not served then return false end
  local _, lowest, highest = read('>I2c0I4I4', served)
  return lowest <= version and version <= highest
end


local function idle_sessions(class)
  local queue_prefix, _, kind, version = read('>I2c0BI2c0I4', class)
  local prefix, found, from = pack('>c1I2c0', 'i', #queue_prefix - 1, sub(queue_prefix, 2)), nil, nil
  repeat
    local entries = stored_range(prefix, '2', from)
    if not entries[1] then break end
    local one, other = sub(entries[1], -8), sub(entries[#entries], -8)
    local records = fetch({ 'K' .. one .. kind, 'w' .. one, 'K' .. other .. kind, 'w' .. other })
    for at = 1, #entries do
      local worker = at == 1 and one or other
      local session = not is_taken[worker] and serves(records[2 * at - 1], version) and decode_session(worker, records[2 * at])
      if session and session.idle ~= '' then
        if found then return found, session end
        found = session
      end
    end
    from = entries[2] and entries[2] .. '\000'
  until not from
  return found
end

local function notify(tag, worker)
  local notice = tag .. worker
  if not is_notified[notice] then publish(channel_of(worker), notice) end
  is_notified[notice] = true
end


local function wake(session, standby)
  if not session then return end
  save_session(session, '')
  header.woken = stamp()
  notify('\001', session.worker)
  if standby then notify('\002', standby.worker) end
end

local function has_signals(worker) return stored_range('s' .. worker, '1')[1] end

local function has_own_turns(worker) return stored_range('t\000\009w' .. worker, '1')[1] end

local function turns_of_group(group) return pack('>c1I2c1c0', 't', #group + 1, 'g', group) end


local function encode_synced(worker, more, claimed)
  if header.timekeeper == '\000\000\000\000\000\000\000\000' then header.timekeeper = worker end
  return pack('>I8I8I8I8I8I8I8BBBI4', header.stamp, 0, header.due, header.members, header.routed, header.done, header.dead,
    header.timekeeper == worker and 1 or 0, 0, more and 1 or 0, claimed)
end
--@pool/fast/push.lua:5
local function is_listening(channel)

  local is_known, is_allowed = pcall(redis.acl_check_cmd, 'PUBSUB', 'NUMSUB', channel)
  return is_known and is_allowed and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0
end

local function is_alive(worker)
  local beat = tonumber(call('ZSCORE', HEARTBEATS, worker))
  return beat and math.abs(now - beat) <= 1250
end


local function plan_push(session, id, body, shape)
  if session.offer == '' or header.due <= now or shape.crashes == 0 or #body > 65536 then return false end
  local worker, channel = session.worker, channel_of(session.worker)
  local offered_in, capacity, running, weight, pushes = read('>I8I4I4I4I4', session.offer)
  local _, generation = read('>I8I8I8', header.history)
  local is_open = this_run > 0 and offered_in == generation and pushes < 64
  if not is_open or has_signals(worker) or not is_alive(worker) or not is_listening(channel) then return false end

  local order = stamp()

  stamp()
  header.woken = stamp()
  local fence = stamp()
  local head = pack('>BI8I8I8I8c8I8I4I4I4c0', 117, now, order, floor(order / 1000), fence, worker, 0, #body, 1, 0,
    shape.rest)
  set('j' .. id, head)
  insert(pack('>c0I8c0', 'u' .. worker, fence, id))
  shape.claimed = 1

  session.number, session.offer = session.number + 1, new_offer(header.history, capacity - 1, running + 1, weight, pushes + 1)
  save_session(session, capacity > 1 and idle_entry(session, running + 1, weight) or '')
  publish(channel, pack('>Bc8I8I4', 6, worker, session.number, capacity) .. encode_synced(worker, false, 1)
    .. pack('>I2c0I4c0I4', #id, id, #head, head, #body) .. body .. '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000')
  return true
end
--@pool/fast/add.lua:4
local function read_adds()
  local ids, bodies, specs, seen, count = {}, {}, {}, {}, 0
  for location = 3, #ARGV do
    local command = ARGV[location]
    local kind, parent, _, spec, due, deadline, on_taken, _, _, _, after, tasks, at = read('>BI2I8I4c0I8I8BI8I8I4c0I4I4', command)
    if kind ~= 2 or due > now or parent + deadline + on_taken + after > 0 or count + tasks > 1000 then return end
    for _ = 1, tasks do
      local id, body, behind = read('>I2c0I4c0', command, at)
      if seen[id] then return end
      count, at, seen[id] = count + 1, behind, true
      ids[count], bodies[count], specs[count] = id, body, spec
    end

    if #command ~= at + 26 - 1 then return end
  end
  return ids, bodies, specs
end

local function has_alias(ids)
  local keys = {}
  for at = 1, #ids do keys[at] = 'A' .. ids[at] end
  local values = fetch(keys)
  for at = 1, #ids do
    if values[at] then return true end
  end
end



local function load_groups(ids, specs)
  local keys, positions, groups, has_key = header_keys(), {}, {}, false
  for at = 1, #ids do keys[OWN_KEYS + at - 1] = 'j' .. ids[at] end
  for at = 1, #specs do
    if not positions[specs[at]] then
      local kind, _, tenant, _, routing = read('>I2c0c4I2c0c7B', specs[at])
      has_key = has_key or routing ~= 0
      keys[#keys + 1] = 'a' .. tenant
      positions[specs[at]] = #keys
      if not has_key then ask_for_limits(kind, tenant) end
    end
  end
  local stored = load_header(keys)
  if not stored or has_key or (header.has_aliases == 1 and has_alias(ids)) then return end
  for at = 1, #ids do
    if stored[OWN_KEYS + at - 1] then return end
  end
  for spec, position in pairs(positions) do groups[spec] = stored[position] or 'default' end
  return groups
end


local function shape_for(spec, group, queues)
  local pool = plain_accounts['p'].bounds
  local shape = new_shape(pack('>c0BI2c0I4c0', '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000', pool and pool.is_stored and 1 or 0, #group, group,
    #spec, spec))
  if not shape then return end
  local class = pack('>I2c1c0BI2c0c4', #group + 1, 'g', group, 0, #shape.kind, shape.kind, shape.version)
  local key = pack('>c1c0I2c0', 'r', class, #shape.tenant, shape.tenant)
  if not queues[key] then
    local size, turn, used, held = read('>I8I8I4B', call('HGET', RECORDS, key) or '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000')
    queues[key] = { key = key, class = class, kind = shape.kind, tenant = shape.tenant, size = size, turn = turn, used = used, held = held }
    queues[#queues + 1] = queues[key]
  end
  if shape.priority > 0 then insert(pack('>c1Bc0', 'P', shape.priority, shape.kind)) end
  shape.queue, shape.has_own_id = queues[key], byte(spec, -1) == 255
  return shape
end

local function may_start(kind, tenant)
  local kind_key, tenant_key = ask_for_limits(kind, tenant)
  return load_limits() and not is_pool_blocked() and allowed_starts(plain_accounts[kind_key]) > 0
    and allowed_starts(plain_accounts[tenant_key]) > 0
end


local function first_tenant(queue)
  local prefix = 't' .. queue.class
  local entry = stored_range(prefix, '1')[1]
  return entry and sub(entry, #prefix + 9) or queue.tenant
end

local function has_nothing_to_claim(session)
  return not stored_range('t', '1')[1] or not (stored_range(turns_of_group(session.group), '1')[1] or has_own_turns(session.worker))
end

local function plan_queueing(id, body, shape)
  local order, queue = stamp(), shape.queue
  local rank = order + (255 - shape.priority) * 30000000
  set('j' .. id, pack('>BI8I8I8I8c8I8I4I4I4c0', 114, rank, order, floor(order / 1000), 0,
    '\000\000\000\000\000\000\000\000', 0, #body, 0, 0, shape.rest))
  insert(pack('>c0I8c0', queue.key, rank, id))
  if queue.size == 0 then
    queue.turn, queue.used = stamp(), 0
    insert(pack('>c1c0I8c0', 't', queue.class, queue.turn, queue.tenant))
  end
  queue.size = queue.size + 1
end


local function plan_lone_task(id, body, shape)
  local queue, session, standby = shape.queue, nil, nil
  if queue.held == 0 then session, standby = idle_sessions(queue.class) end
  local is_alone = session and queue.size == 0 and has_nothing_to_claim(session)
  if session and not may_start(queue.kind, is_alone and queue.tenant or first_tenant(queue)) then return false end
  if is_alone and plan_push(session, id, body, shape) then return true end
  plan_queueing(id, body, shape)
  wake(session, standby)
  return true
end


local function plan_wakes(queues)
  local is_woken = {}
  for at = 1, #queues do
    local queue = queues[at]
    if queue.held == 0 and not is_woken[queue.class] then
      local session, standby = idle_sessions(queue.class)
      if session and not may_start(queue.kind, first_tenant(queue)) then return false end
      wake(session, standby)
      is_woken[queue.class] = true
    end
  end
  return true
end

local function plan_add()
  local ids, bodies, specs = read_adds()
  if not ids or not ids[1] then return end
  local groups = load_groups(ids, specs)
  if not groups or not load_limits() then return end
  local queues, by_spec, replies = {}, {}, {}
  for at = 1, #ids do
    local id, body, spec = ids[at], bodies[at], specs[at]
    local shape = by_spec[spec] or shape_for(spec, groups[spec], queues)
    by_spec[spec] = shape
    if not shape then return end
    local by_own_id = shape.has_own_id and own_id_entry(id, shape.tenant)
    if by_own_id then insert(by_own_id) end
    set('b' .. id, body)
    shape.added = shape.added + 1
    if ids[2] then plan_queueing(id, body, shape) elseif not plan_lone_task(id, body, shape) then return end
  end
  if (ids[2] and not plan_wakes(queues)) or not count_shapes() then return end
  for at = 1, #queues do
    local queue = queues[at]
    if queue.size > 0 then set(queue.key, pack('>I8I8I4B', queue.size, queue.turn, queue.used, queue.held)) end
  end
  plan_accounts()
  for at = 1, #ARGV - 2 do replies[at] = '\000' end
  return replies
end
--@pool/fast/ends.lua:4
local function plan_archive(archive, records, count)
  local limit, bytes, workflow_bytes = read('>I8I8I8', archive)
  local shelf_limit = floor(limit / 2)
  if max(bytes, workflow_bytes) > shelf_limit then return end
  local oldest
  local dropped = 0
  for index = 1, count do
    local body = records[count + index] or ''
    local size = 200 + #body
    local ended = header.stamp - count + index
    if size <= shelf_limit then
      set(pack('>c1I8', 'J', ended), pack('>BI8I4c0', 0, size, #body, body))
      insert(pack('>c1BI8I8', 'J', 0, ended, size))
      bytes = bytes + size
    end
    for _ = 1, 24 do
      if bytes <= shelf_limit then break end
      oldest = oldest or stored_range('J\000', count + 8)
      dropped = dropped + 1
      if not oldest[dropped] then return end
      local _, _, old_stamp, old_size = read('>c1BI8I8', oldest[dropped])
      remove(oldest[dropped])
      delete(pack('>c1I8', 'J', old_stamp))
      bytes = max(0, bytes - old_size)
    end
    if bytes > shelf_limit then return end
  end
  set('I', pack('>I8I8I8', limit, bytes, workflow_bytes))
  return true
end


local function read_ends(command, at, count)
  local ids, starts = {}, {}
  for index = 1, count do
    local id, _, ending, _, _, lingers, size, behind = read('>I2c0I8BI8I4BI4', command, at)

    if ending < 2 or ending > 3 or lingers == 1 or byte(id) == 126 then return end
    ids[index], starts[index], at = id, at + 2 + #id, behind + size
  end
  return ids, starts
end


local function count_ends(heads, count)
  for index = 1, count do
    local rest = sub(heads[index], 62)
    if byte(rest, 16) == 1 then rest = with_parts(rest, '\000') end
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
  local has_archive, keys = archive and read('>I8I8I8', archive) > 0, {}
  for index = 1, count do keys[index] = 'j' .. ids[index] end
  for index = 1, has_archive and count or 0 do keys[count + index] = 'b' .. ids[index] end
  local heads, prefix, notices = fetch(keys), 'u' .. worker, {}
  if not count_ends(heads, count) then return end
  for index = 1, count do
    local id, head = ids[index], heads[index]
    local claim, ending, _, failures, _, result = read('>I8BI8I4BI4c0', command, starts[index])
    local state, _, order, since, fence, holder, deadline, size, runs, _, behind = read('>BI8I8I8I8c8I8I4I4I4', head)
    local rest = sub(head, behind)
    if state ~= 117 or fence ~= claim or holder ~= worker or deadline > 0 then return end

    local has_parts = byte(rest, 16) == 1
    if has_parts and stored_range(pack('>c1I8I2c0c1', 'q', order, #id, id, 't'), '1')[1] then return end
    if ending == 3 then
      rest = sub(rest, 1, 17) .. '\001' .. sub(rest, 19)
    end
    if ending == 2 and #result > 0 then set('b' .. id, result) else delete('b' .. id) end
    local time = stamp()
    set(keys[index], pack('>BI8I8I8I8c8I8I4I4I4c0', 111, time, order, since, fence, worker, 0, size, runs,
      failures, rest))
    insert(pack('>BI8c0', 111, time, id))
    remove(pack('>c0I8c0', prefix, fence, id))
    notices[index] = pack('>BI2c0', 5, #id, id)
  end
  publish(ARGV[1] .. 'e', concat(notices))
  header.done = header.done + count
  return not has_archive or plan_archive(archive, heads, count)
end
--@pool/fast/sync.lua:4
local function turns_for(worker, group)

  local entries = stored_range('t', '2')
  if not entries[1] then return entries end
  local prefix = turns_of_group(group)
  if not entries[2] and sub(entries[1], 1, #prefix) == prefix then return entries end
  if has_own_turns(worker) then return end
  entries = stored_range(prefix, '17')
  return not entries[17] and entries
end


local function served_queues(worker, group)
  local entries = turns_for(worker, group)
  if not entries or not entries[1] then return entries end
  local queues, keys = {}, {}
  local all, classes = {}, 0
  for at = 1, #entries do
    local entry = entries[at]
    local mode, kind, version, turn, behind = read('>BI2c0I4I8', entry, #group + 5)
    local class, tenant = sub(entry, 2, behind - 9), sub(entry, behind)
    if at == 1 or class ~= all[at - 1].class then classes = classes + 1 end
    if mode ~= 0 or classes > 4 then return end
    local key = pack('>c1c0I2c0', 'r', class, #tenant, tenant)
    all[at] = { key = key, class = class, kind = kind, tenant = tenant, version = version, turn = turn, entry = entry, size = 0, taken = 0,
      page = false }
    keys[2 * at - 1], keys[2 * at] = 'K' .. worker .. kind, key
  end
  local records = fetch(keys)
  for at = 1, #all do
    local queue = all[at]
    if serves(records[2 * at - 1], queue.version) then
      local size, turn, used, held = read('>I8I8I4B', records[2 * at])
      if size == 0 or held == 1 or turn ~= queue.turn then return end
      queues[#queues + 1], queue.size, queue.used = queue, size, used
      queue.kind_key, queue.tenant_key = ask_for_limits(queue.kind, queue.tenant)
    end
  end
  return queues
end


local function allowances(queues)
  local allowed = {}
  if not queues[1] then return allowed end
  if not load_limits() or is_pool_blocked() then return end
  for at = 1, #queues do
    local kind_key, tenant_key = queues[at].kind_key, queues[at].tenant_key
    allowed[kind_key], allowed[tenant_key] = allowed_starts(plain_accounts[kind_key]), allowed_starts(plain_accounts[tenant_key])
    if allowed[kind_key] <= 0 or allowed[tenant_key] <= 0 then return end

    local may_have_held_queue = plain_accounts[tenant_key].bounds and queues[1].class ~= queues[#queues].class
    if may_have_held_queue and stored_range('h' .. pack('>I2c0', #tenant_key, tenant_key), '1')[1] then return end
  end
  return allowed
end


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

      queue.page = queue.page or stored_range(queue.key, queue.size == 1 and '1' or min(capacity, 24 + 1))
      local rank = read('>I8', queue.page[queue.taken + 1], #queue.key + 1)
      if not best or rank < lowest then best, lowest = queue, rank end
    end
  end
  return best
end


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


local function choose_tasks(queues, capacity, allowed)
  local ids, fences, count = {}, {}, 0
  local queue = capacity > 0 and next_queue(queues, capacity)
  while queue and count < 24 do
    count, queue.taken, queue.size = count + 1, queue.taken + 1, queue.size - 1
    local entry = queue.page[queue.taken]
    ids[count], fences[count] = sub(entry, #queue.key + 9), stamp()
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
      insert(pack('>c1c0I8c0', 't', each.class, each.turn, each.tenant))
      set(each.key, pack('>I8I8I4B', each.size, each.turn, each.used, 0))
    end
  end
end


local function plan_starts(ids, fences, worker)
  local out, keys, prefix, bytes = { '' }, {}, 'u' .. worker, 0
  if not ids[1] then return out end
  for at = 1, #ids do keys[at] = 'j' .. ids[at] end

  if #ids == 1 then keys[2] = 'b' .. ids[1] end
  local stored, heads, body_keys = fetch(keys), {}, {}
  for at = 1, #ids do
    local id, head, fence = ids[at], stored[at], fences[at]
    local state, _, order, since, _, _, deadline, size, runs, failures, behind = read('>BI8I8I8I8c8I8I4I4I4', head)
    local rest = sub(head, behind)
    local shape = shapes[rest] or new_shape(rest)
    if not shape or state ~= 114 or deadline > 0 or bytes + size >= 1048576 then return end
    head = pack('>BI8I8I8I8c8I8I4I4I4c0', 117, now, order, since, fence, worker, 0, size,
      min(runs + 1, 4294967295), failures, rest)
    set(keys[at], head)
    insert(pack('>c0I8c0', prefix, fence, id))
    heads[at], body_keys[at], bytes, shape.claimed = head, 'b' .. id, bytes + size, shape.claimed + 1
  end
  local bodies = #ids == 1 and { stored[2] } or call('HMGET', RECORDS, unpack(body_keys))
  for at = 1, #ids do
    local id, head, body = ids[at], heads[at], bodies[at] or ''
    out[2 * at], out[2 * at + 1] = pack('>I2c0I4c0I4', #id, id, #head, head, #body), body
  end
  return count_shapes() and out
end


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
    read('>c8I8I8I8I8BI4BBI4I4I8I4', command, 2)
  if ARGV[4] or recovers == 1 then return end
  local keys = header_keys()
  keys[OWN_KEYS] = 'w' .. worker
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

  out[#out + 1] = '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000'
  pass_wakes_on(queues)
  return { concat(out) }
end
--@pool/forms/library.lua:21
    local planners = { [2] = plan_add, [3] = plan_sync, [6] = plan_log }
    function try_fast_path()
      local plan = planners[byte(ARGV[3])]
      if not plan then return end
record_sets = { nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil } index_adds = { nil, nil, nil, nil, nil, nil, nil, nil } record_deletes, index_removes = {}, { nil, nil, nil, nil } account_sets, account_deletes, messages = nil, nil, nil shapes = {} plain_accounts, plain_tallies = {}, {} account_keys, read_account_keys = { 'p', nil, nil, nil }, 0 is_taken, is_notified = {}, {}
      return apply_plan(plan)
    end
  end

--@pool/modules.lua:3
local exports, LAZY_INDEX = {nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil,nil}, ' 10=\17 11=\17 12=\5 13=\5 14=\5 15=\5 17=\16 18=\18 19=\18 2=\1 20=\18 21=\20 23=\19 24=\19 25=\19 26=\15 27=\15 28=\16 3=\5 30=\11 31=\11 32=\12 33=\19 34=\12 35=\12 36=\2 37=\24 38=\21 39=\23 4=\2 40=\25 41=\25 42=\11 43=\26 44=\28 45=\28 46=\28 47=\27 5=\2 6=\2 7=\2 8=\2 9=\17 accounts_of=\3 add_tasks=\1 add_update=\11 after_unqueueing=\7 announce=\11 append_log=\10 archive=\21 ask_for_balance=\25 ask_to_compensate=\22 before_queueing=\7 begin_again=\11 body_for_archive=\21 cancel=\2 cancel_orphan=\12 cancel_signal=\22 cast_shadow=\2 checkpoint=\11 claim=\6 clear_step_failure=\11 count=\3 count_start=\3 crash=\2 decode_holds=\27 each_kind=\5 encode_checkpoint=\11 end_compensated=\22 end_holds=\27 end_run=\2 enter_with_all_retries=\2 first_unheld_front=\7 follow=\14 follow_dead_letters=\23 forget=\11 forget_covers=\7 front=\4 has_archive=\21 has_stopped=\17 held_until=\27 idle_workers=\5 insert_front=\7 interrupt=\22 is_outdated=\13 is_superseded=\13 leave_seat=\8 limit_archive=\21 merge=\8 merged_before=\13 merged_class=\7 merged_classes=\8 move_suspended=\7 name_holder=\13 new_signal=\11 next_task=\7 note_death=\23 note_demand=\25 note_empty_queue=\25 note_overdraft=\25 pace_start=\27 pause_schedule=\18 put_checkpoint=\11 put_recorded=\11 rank_of_waking=\3 read_add=\1 read_names=\1 read_record=\11 reclaim=\5 record_failure=\10 regroup=\16 rejoin_batch=\14 release_result=\14 remind=\18 remove_task=\15 replace=\13 requeue=\2 reroute=\9 resume_next=\7 resume_queue=\7 return_turn=\4 run_timers=\9 seat=\7 send_signal=\11 serves=\5 set_bounds=\3 settle=\14 shares_key=\7 signal=\2 stored_reply=\11 stored_retention=\15 succeed=\2 summary=\11 supersede=\13 suspend_run=\11 take_names=\13 tally=\3 tell_parent=\12 trim_archive=\21 unarchive=\21 uncount_start=\3 undo_start=\3 unmerge=\8 unshelve=\15 use_turn=\4 wake_all=\8 wake_for=\5'







local machine, commands = {}, {}


do -- luacheck: ignore 211
--@pool/store.lua:6
local function call_with(command, key, values)
  for from = 1, #values, 2000 do
    call(command, key, unpack(values, from, min(from + 2000 - 1, #values)))
  end
end




local function get(key)
  local value = cached[key]
  if value == nil then
    value = call('HGET', RECORDS, key)
    cached[key] = value
  end
  return value
end

local function put(key, value) cached[key], changed[key] = value, true end

local function prefetch(keys)
  local missing = {}
  for at = 1, min(#keys, 2000) do
    if cached[keys[at]] == nil then missing[#missing + 1] = keys[at] end
  end
  if #missing < 2 then return end
  local values = call('HMGET', RECORDS, unpack(missing))
  for at = 1, #missing do cached[missing[at]] = values[at] end
end

local function cache_fetched()
  for list = 1, #fetched, 2 do
    local keys, values = fetched[list], fetched[list + 1]
    for at = 1, #keys do cached[keys[at]] = values[at] end
  end
end

local function flush_records()
  local sets, drops, count = {}, {}, 0
  for key in pairs(changed) do
    local value = cached[key]
    if value then
      sets[count + 1], sets[count + 2], count = key, value, count + 2
    else
      drops[#drops + 1] = key
    end
  end
  call_with('HSET', RECORDS, sets)
  call_with('HDEL', RECORDS, drops)
end





local ANY = 1

local UNREAD = ''

local function flush_index(only)
  local adds, drops, count = {}, {}, 0
  for letter, entries in pairs(edits) do
    if letter == (only or letter) then
      for entry, is_added in pairs(entries) do
        if is_added then
          adds[count + 1], adds[count + 2], count = '0', entry, count + 2
        else
          drops[#drops + 1] = entry
        end
      end
      edits[letter], edited[letter] = nil, nil
    end
  end
  call_with('ZREM', INDEX, drops)
  call_with('ZADD', INDEX, adds)
end


local function edit(entry, is_added, prefix)
  local letter = byte(entry)
  local entries, known = edits[letter], pages[letter]
  if not entries then
    entries = {}
    edits[letter], edited[letter] = entries, {}
  end
  entries[entry], edited[letter][prefix or ANY] = is_added, true
  if known and prefix then return known[prefix], known end
  pages[letter] = nil
end


local function location(page, entry, offset)
  local number = read('>I8', entry, offset)
  for at = #page, page.at - 1, -1 do
    local other = at >= page.at and read('>I8', page[at], offset)
    if other == number then return page[at] == entry end
    if not other or other < number then
      if at < #page or page.is_complete then table.insert(page, at + 1, entry) end
      return true
    end
  end
end


local function insert(entry, prefix, is_last)
  local page, known = edit(entry, true, prefix)
  if not page then return end
  if page.is_complete and (is_last or page.at > #page) then
    page[#page + 1] = entry
  elseif not is_last and (#page - page.at > 32 or not location(page, entry, #prefix + 1)) then
    known[prefix] = nil
  end
end

local function remove(entry, prefix)
  local page, known = edit(entry, false, prefix)
  if not page then return end
  if page[page.at] == entry then
    page.at = page.at + 1
  elseif #page - page.at > 32 then
    known[prefix] = nil
  else
    for at = page.at + 1, #page do
      if page[at] == entry then return table.remove(page, at) end
    end
  end
end

local function range(prefix, limit, from)
  if edits[byte(prefix)] then flush_index(byte(prefix)) end
  return stored_range(prefix, limit, from)
end



local function first(prefix, tasks)
  local letter = byte(prefix)
  local page = pages[letter] and pages[letter][prefix]
  if not page or (page.at > #page and not page.is_complete) then

    local limit, prefixes = tasks or page and min(4 * #page + 4, 24) or 2, edited[letter]
    if prefixes and (prefixes[prefix] or prefixes[ANY]) then flush_index(letter) end

    page = stored_range(prefix, limit == 2 and '2' or limit)
    page.at, page.is_complete = 1, #page < limit
    pages[letter] = pages[letter] or {}
    pages[letter][prefix] = page
    if tasks and #page > 1 then
      local keys = {}
      for at = 1, #page do keys[at] = 'j' .. sub(page[at], #prefix + 9) end
      prefetch(keys)
    end
  end
  local entry = page[page.at]
  if not entry then return end
  local number, rest = read('>I8', entry, #prefix + 1)
  return number, sub(entry, rest), entry
end

local function put_listed(key, value, prefix)
  put(key, value)
  insert(key, prefix)
end

local function delete_listed(key, prefix)
  put(key, false)
  remove(key, prefix)
end

exports[1] = call_with exports[2] = get exports[3] = put exports[4] = prefetch exports[5] = flush_records exports[6] = UNREAD exports[7] = flush_index exports[8] = insert exports[9] = remove exports[10] = range exports[11] = first exports[12] = put_listed
exports[13] = delete_listed exports[14] = cache_fetched
--@pool/modules.lua:14
end
do local get = exports[2] local put = exports[3] local flush_records = exports[5] local flush_index = exports[7] local insert = exports[8] local remove = exports[9] local first = exports[11] local put_listed = exports[12] local delete_listed = exports[13] -- luacheck: ignore 211
--@pool/records.lua:4
local WAITS = { [98] = 1, [100] = 1, [121] = 1, [108] = 1, [107] = 1,
  [114] = 1, [112] = 1 }
local TIMED = { [100] = true, [121] = true, [119] = true }
local RUNS, ENDED = { [117] = 1, [97] = 1 },
  { [111] = true, [99] = true, [120] = true }

local function number(value) return pack('>I8', value) end
local function name(text) return pack('>I2c0', #text, text) end
local function blob(bytes) return pack('>I4c0', #bytes, bytes) end


local function fields(is_read, ...)
  if is_read then return ... end
end

local function record(format, value)
  if value then return fields(pcall(read, format, value)) end
end

local function set_timer(at, subject)
  insert('z' .. number(at) .. subject, 'z')
  if at < header.due then header.due = at end
end


local function include(list, item)
  if not list[item] then list[item], list[#list + 1] = true, item end
end






local function rows_of(limit)
  local all = limit_rows.all
  if all then return all[limit], all['!' .. limit], all['~' .. limit] end
  limit_rows.lookups = limit_rows.lookups + 1

  if limit_rows.lookups == 8 then limit_rows.count = tonumber(redis.pcall('HLEN', LIMITS)) end
  if limit_rows.count and limit_rows.count <= 16 * limit_rows.lookups then
    local rows = call('HGETALL', LIMITS)
    limit_rows.all = {}
    for at = 1, #rows, 2 do limit_rows.all[rows[at]] = rows[at + 1] end
  end
  return unpack(call('HMGET', LIMITS, limit, '!' .. limit, '~' .. limit))
end


local function account(limit)
  local found = accounts[limit]
  if found then return found end
  local bounds, paused, holds = rows_of(limit)
  found = { name = limit, waiting = 0, running = 0, paused = paused }
  if holds then found.holds = machine.decode_holds(holds) end
  if bounds then machine.set_bounds(found, bounds) end
  accounts[limit] = found
  return found
end




local function upgrade(quiet)
  if extension.old_write + quiet <= now then header.format = 4 end
  return header.format == 4
end

local function merged_key(serial, letter) return pack('>c1I8I4c0', 'm', extension.epoch, serial, letter) end



local function class_by(key)
  local class = classes[key]
  if class then return class end
  local queue_prefix, mode, kind, version = read('>I2c0BI2c0I4', key)
  local owner, is_routed = sub(queue_prefix, 2), byte(queue_prefix) == 119
  class = {
    key = key, turns = 't' .. key, queue_prefix = queue_prefix, mode = mode, kind = kind, version = version, queues = {},
    worker = is_routed and owner, group = not is_routed and owner,
  }
  if mode == 255 then
    class.prefix = merged_key(version, '')
    class.turns, class.resuming = class.prefix .. 't', class.prefix .. 'o'
  end
  classes[key] = class
  return class
end


local function parse_class(bytes, from)
  local kind_at = from + 3 + read('>I2', bytes, from)
  local behind = kind_at + 6 + read('>I2', bytes, kind_at)
  return class_by(sub(bytes, from, behind - 1)), behind
end


local function queue(class, tenant)
  local found = class.queues[tenant]
  if found then return found end
  local key = class.prefix and class.prefix .. 'q' .. tenant
    or pack('>c1c0I2c0', 'r', class.key, #tenant, tenant)
  local size, turn, used, held = record('>I8I8I4B', get(key))
  found = { key = key, class = class, tenant = tenant, size = size or 0, turn = turn, used = used, held = held, is_changed = false }
  class.queues[tenant], queues[#queues + 1] = found, found
  return found
end



local function spec_of(bytes)
  local spec = specs[bytes]
  if spec then return spec end
  local kind, version, tenant, priority, crashes, parks, batch, routing, key, slot, at_once, hold, unique, alias =
    record('>I2c0I4I2c0BI4BBBI2c0I4I4BI2c0I2c0', bytes)
  if not kind or routing > 3 or hold > 3 or batch > 2 then return end
  spec = {
    bytes = bytes, kind = kind, version = version, tenant = tenant, priority = priority, crashes = crashes, parks = parks,
    batch = batch, routing = routing, key = key, slot = slot, at_once = at_once, hold = hold, unique = unique, alias = alias,
    has_own_id = byte(bytes, -1) == 255,
  }
  specs[bytes] = spec
  return spec
end




local function decode_task(id, is_read, state, at, order, since, fence, worker, deadline, size, starts, failures, crashes,
                           pending, failed, cause, cancelled, holds_key, has_parts, has_followers, discards, for_key, for_pool, group, spec)
  local is_known = is_read and (WAITS[state] or RUNS[state] or ENDED[state] or state == 119)
  spec = is_known and cause <= 3 and for_key <= 2 and spec_of(spec)
  return spec and {
    id = id, state = state, at = at, order = order, since = since, fence = fence, worker = worker, deadline = deadline, size = size,
    starts = starts, failures = failures, crashes = crashes, pending = pending, failed = failed, cause = cause,
    cancelled = cancelled, holds_key = holds_key, has_parts = has_parts, has_followers = has_followers, discards = discards,
    for_key = for_key, for_pool = for_pool, group = group, spec = spec,
  } or false
end

local function task_by(id)
  local task = tasks[id]
  if task == nil then
    local head = get('j' .. id)
    task = head and decode_task(id, pcall(read, '>BI8I8I8I8c8I8I4I4I4I4I4I4BBBBBBBBI2c0I4c0', head))
    tasks[id] = task
  end
  return task
end

local function save(task) tasks[task.id], saved[task.id], task.head = task, task, nil end

local function encode_task(task)
  local group, spec = task.group, task.spec.bytes
  task.head = task.head or pack('>BI8I8I8I8c8I8I4I4I4I4I4I4BBBBBBBBI2c0I4c0', task.state, task.at, task.order, task.since, task.fence, task.worker, task.deadline,
    task.size, task.starts, task.failures, task.crashes, task.pending, task.failed, task.cause, task.cancelled, task.holds_key,
    task.has_parts, task.has_followers, task.discards, task.for_key, task.for_pool, #group, group, #spec, spec)
  return task.head
end

local function suspicion(task)
  if task.spec.routing == 3 then return 200 end
  if task.crashes == 0 then return 0 end
  local left = task.spec.crashes - task.crashes
  return left <= 1 and 16 or left == 2 and 4 or left == 3 and 1
    or 0
end


local function queue_of(task)
  local spec = task.spec
  local queue_prefix = (spec.routing >= 2 or task.worker ~= '\000\000\000\000\000\000\000\000') and 'w' .. task.worker
    or 'g' .. task.group
  return queue(class_by(pack('>I2c0BI2c0I4', #queue_prefix, queue_prefix, suspicion(task), #spec.kind, spec.kind, spec.version)), spec.tenant)
end

local function line_of(spec) return 'l' .. name(spec.tenant) .. name(spec.key) end
local function unique_of(spec) return 'n' .. name(spec.tenant) .. spec.unique end
local function resident_of(spec) return 'R' .. name(spec.key) .. spec.tenant end
local function key_limit_of(task)
  return 'y' .. task.spec.key .. (task.for_key == 2 and '\255' .. task.spec.tenant or '')
end
local function parts_of(task) return 'q' .. number(task.order) .. name(task.id) end


local function entry_of(task, ready)
  local state, at, prefix = task.state, task.at, nil
  if state == 114 then
    prefix = ready.key
  elseif state == 117 then
    prefix, at = 'u' .. task.worker, task.fence
  elseif state == 108 then
    prefix, at = line_of(task.spec), task.order
  elseif state == 107 then
    prefix = 'k' .. name(key_limit_of(task))
  else
    prefix, at = string.char(state), state == 98 and task.order or at
  end
  return pack('>c0I8c0', prefix, at, task.id), prefix
end

local function put_part(task, part, value)
  task.has_parts = 1
  put_listed(parts_of(task) .. part, value)
end

local function put_body(task, body)
  task.size = #body
  put('b' .. task.id, body)
end

local function exists(id) return tasks[id] or get('j' .. id) end

local function watch_deadline(task)
  if task.deadline > 0 then set_timer(task.deadline, 'E' .. task.id) end
end

local function is_shadow(task) return byte(task.id) == 126 end
local function is_fresh(task) return task.starts == 0 and WAITS[task.state] end
local function is_between_runs(task) return task.state == 121 or (task.state == 100 and task.starts > 0) end




local function flush()
  for id, task in pairs(saved) do put('j' .. id, encode_task(task)) end
  for _, each in ipairs(queues) do

    if each.is_changed and not changed[each.key] then
      put(each.key, each.size > 0 and pack('>I8I8I4B', each.size, each.turn, each.used, each.held))
    end
  end
  for encode in pairs(deferred) do encode() end
  flush_records()
  flush_index()
end




local function new_reply()
  return { signalled = 0, claimed = {}, signals = {}, overdue = {}, schedules = {}, given_up = {} }
end

local function report(list, item) list[#list + 1] = item end


local function listed_task(prefix, entry, id)
  local task = task_by(id)
  if task and task.state == byte(prefix) then return task end
  remove(entry, prefix)
  report(synced.given_up, name(id))
end


local function claimed(id, fence, state)
  local task = task_by(id)
  return task and task.state == state and task.fence == fence and (state == 97 or get('w' .. task.worker)) and task
end

local function repeated(token)
  local id = get('O' .. token)
  return id and '\001' .. name(id)
end

local function forget_tokens(most)
  for _ = 1, most do
    local at, _, entry = first('O')
    if not at or at > now then return end
    delete_listed(entry, 'O')
  end
end

local function note_value(token, value)
  forget_tokens(2)
  put_listed('O' .. token, value, 'O')
end

local function note(token, task)
  note_value(token, task.id)
  return '\001' .. name(task.id)
end

exports[15] = WAITS exports[16] = TIMED exports[17] = RUNS exports[18] = ENDED exports[19] = number exports[20] = name exports[21] = blob exports[22] = fields exports[23] = record exports[24] = set_timer exports[25] = include exports[26] = account exports[27] = upgrade
exports[28] = merged_key exports[29] = class_by exports[30] = parse_class exports[31] = queue exports[32] = spec_of exports[33] = decode_task exports[34] = task_by exports[35] = save exports[36] = encode_task exports[37] = queue_of
exports[38] = line_of exports[39] = unique_of exports[40] = resident_of exports[41] = key_limit_of exports[42] = parts_of exports[43] = entry_of exports[44] = put_part exports[45] = put_body exports[46] = exists exports[47] = watch_deadline exports[48] = is_shadow
exports[49] = is_fresh exports[50] = is_between_runs exports[51] = flush exports[52] = new_reply exports[53] = report exports[54] = listed_task exports[55] = claimed exports[56] = repeated
exports[57] = forget_tokens exports[58] = note exports[59] = note_value
--@pool/modules.lua:15
end
do local get = exports[2] local put = exports[3] local insert = exports[8] local remove = exports[9] local range = exports[10] local first = exports[11] local delete_listed = exports[13] local TIMED = exports[16] local ENDED = exports[18] local number = exports[19] local name = exports[20] local fields = exports[22] local record = exports[23] local set_timer = exports[24] local include = exports[25] local save = exports[35] local queue_of = exports[37] local line_of = exports[38] local resident_of = exports[40] local parts_of = exports[42] local entry_of = exports[43] local is_shadow = exports[48] local report = exports[53] local listed_task = exports[54] -- luacheck: ignore 211
--@pool/states.lua:3
local function rank_of(task)
  return max(task.order, task.since * 1000 + task.order % 1000) + (255 - task.spec.priority) * 30000000
end

local function has_line(task) return task.spec.routing == 1 or task.spec.routing == 2 end
local function turn_of(each) return pack('>c0I8c0', each.class.turns, each.turn, each.tenant) end
local function group_of(tenant) return get('a' .. tenant) or 'default' end

local function touch(class)
  if extension.epoch == 0 or class.mode ~= 0 then include(touched, class.key) end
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
  local ready = before == 114 and queue_of(task)
  if before ~= 110 then remove(entry_of(task, ready)) end
  if ENDED[before] then machine.unshelve(task) end
  if ready then
    shrink_queue(ready, task.at, task.id)
  elseif before == 120 then
    header.dead = max(0, header.dead - 1)
  elseif ENDED[before] then
    header.done = max(0, header.done - 1)
    machine.unarchive(task.at, task.id)
  end
  machine.count(task, before, state)
  task.state, task.at, task.worker = state, at, worker or '\000\000\000\000\000\000\000\000'
  if state == 110 then
    tasks[task.id], saved[task.id] = false, nil
    return put('j' .. task.id, false)
  elseif state == 114 then
    task.group = group_of(task.spec.tenant)
    ready = queue_of(task)
    grow_queue(ready, at, task.id)
    if task.spec.priority > 0 then insert(pack('>c1Bc0', 'P', task.spec.priority, task.spec.kind)) end
  elseif state == 120 then
    header.dead = header.dead + 1
  elseif ENDED[state] then
    header.done = header.done + 1
  elseif (TIMED[state] or state == 97) and at < header.due then
    header.due = at
  end
  insert(entry_of(task, ready))
  save(task)
end

local function route_row(key)
  if routes[key] == nil then routes[key] = call('HGET', ROUTES, key) end
  return routes[key]
end


local function owner(task)
  local spec = task.spec
  local ranges, version = route_row('k' .. name(group_of(spec.tenant)) .. spec.kind), spec.version
  for at = 5, ranges and #ranges or 0, 16 do
    local lowest, highest, table = read('>I4I4c8', ranges, at)
    if lowest <= version and version <= highest then
      table = route_row('t' .. table)
      local location = read('>I2', table, 3 + 8 * read('>I2', table) + 2 * spec.slot)
      return (read('c8', table, 3 + 8 * location))
    end
  end
end

local function route(task) return task.spec.routing >= 2 and fields(pcall(owner, task)) or '\000\000\000\000\000\000\000\000' end

local function make_ready(task, rank) set_state(task, 114, rank, route(task)) end

local function take_key(task)
  if not has_line(task) then return 0 end
  local key = line_of(task.spec)
  local holders, last = record('>I4I8', get(key))
  local rank = max(rank_of(task), (last or 0) + 1)
  put(key, pack('>I4I8', (holders or 0) + 1, rank) .. (is_shadow(task) and sub(get(key) or '', 13) or name(task.id)))
  task.holds_key = 1
  return rank
end

local function advance_line(key)
  while true do
    local _, id, entry = first(key, 2)
    if not id then return end
    local task = listed_task(key, entry, id)
    if task then
      local holders = record('>I4I8', get(key))
      if holders and holders >= task.spec.at_once then return end
      make_ready(task, take_key(task))
    end
  end
end

local function release_key(task)
  if task.holds_key == 0 then return end
  task.holds_key = 0
  if task.state ~= 110 then save(task) end
  local key = line_of(task.spec)
  local holders = record('>I4I8', get(key))
  put(key, (holders or 0) > 1 and pack('>I4', holders - 1) .. sub(get(key), 5))
  advance_line(key)
end

local function enter(task)
  local state = task.state
  local kept = state == 117 and rank_of(task)
  if kept or state == 119 then kept = machine.rank_of_waking(task) or kept end
  task.since = state == 110 and floor(task.order / 1000) or TIMED[state] and min(task.at, now) or now
  if not has_line(task) then return make_ready(task, kept or rank_of(task)) end
  local key = line_of(task.spec)
  local holders = record('>I4I8', get(key)) or 0
  if task.holds_key == 1 and holders <= task.spec.at_once then
    make_ready(task, kept or rank_of(task))
  elseif holders == 0 then
    make_ready(task, take_key(task))
  else
    set_state(task, 108, 0)
    if task.holds_key == 1 then release_key(task) else advance_line(key) end
  end
end

local function delete_part(key)
  local letter, _, _, behind = record('>c1I8I2c0', header.format == 4 and key)
  local part = letter == 'q' and sub(key, behind, behind + #'tp' - 1)
  if part == 'tj' then
    machine.release_result(key)
  elseif part == 'tp' and get(key) then
    set_timer(now, 'O' .. get(key))
  end
  delete_listed(key)
end

local function collect(prefix)
  local parts = range(prefix, 24)
  for _, part in ipairs(parts) do delete_part(part) end
  if #parts == 24 then set_timer(now, 'G' .. prefix) end
end

local function finish(task, state, cause, body)
  if task.deadline > 0 then remove('z' .. number(task.deadline) .. 'E' .. task.id, 'z') end
  task.cause = cause
  set_state(task, state, stamp(), state == 111 and task.worker)
  if state == 111 and task.holds_key == 1 and task.has_followers == 1 then machine.settle(task, false) end
  release_key(task)
  if task.spec.routing == 3 then delete_listed(resident_of(task.spec)) end
  if task.has_parts == 1 then machine.clear_step_failure(task) end
  if state == 120 then
    report(synced.given_up, name(task.id))
    machine.note_death()
  else
    machine.archive(task, body or '')
  end
  if state ~= 120 and task.has_parts == 1 then
    local _, _, _, keeps = record('>I4I8I8B', get(parts_of(task) .. 'tq'))
    collect(parts_of(task) .. (keeps == 1 and 'tp' or 't'))
  end
  if task.has_followers == 1 then set_timer(now, 'F' .. task.id) end
  changes[#changes + 1] = pack('>BI2c0', 5, #task.id, task.id)
end

local function activate(task, due, waiting)
  local is_new = waiting == 100 and task.starts == 0
  if task.deadline > 0 and task.deadline <= (is_new and now or max(due, now)) then
    if machine.ask_to_compensate(task, 'expired') then enter(task) else finish(task, 120, 2) end
  elseif due <= now then
    enter(task)
  else
    set_state(task, waiting, due)
    if is_new or task.spec.at_once > 1 then release_key(task) end
  end
end

local function give_up(task, cause)
  if task.spec.parks ~= 1 then return finish(task, 120, cause) end
  task.cause = cause
  set_state(task, 112, stamp())
  if task.spec.at_once > 1 then release_key(task) end
  report(synced.given_up, name(task.id))
end

exports[60] = rank_of exports[61] = turn_of exports[62] = group_of exports[63] = touch exports[64] = shrink_queue exports[65] = set_state exports[66] = route exports[67] = make_ready exports[68] = take_key exports[69] = release_key exports[70] = enter exports[71] = delete_part
exports[72] = collect exports[73] = finish exports[74] = activate exports[75] = give_up
--@pool/modules.lua:16
end
do local get = exports[2] local insert = exports[8] local remove = exports[9] local range = exports[10] local number = exports[19] local name = exports[20] local set_timer = exports[24] local include = exports[25] local account = exports[26] local upgrade = exports[27] local merged_key = exports[28] local parse_class = exports[30] local queue = exports[31] local listed_task = exports[54] local turn_of = exports[61] local touch = exports[63] local make_ready = exports[67] -- luacheck: ignore 211
--@pool/control/limits.lua:3
local function blocked_without_holds(each)
  if each.paused then return 2251799813685248 end
  local bounds = each.bounds
  if not bounds then return end
  if bounds.paused or each.running >= bounds.running then return 2251799813685248 end
  if each.next - bounds.tolerance > now * 1000 then return math.ceil((each.next - bounds.tolerance) / 1000) end
  return reserved[each.name] and now + 25
end

local function blocked(each)
  local time, held = blocked_without_holds(each), each.holds and machine.held_until(each, '')
  return held and max(held, time or 0) or time
end

local function retry_at(limit, time)
  if time < 2251799813685248 then set_timer(time, 'L' .. limit) end
end

local function release_class(limit, subject)
  local class, behind = parse_class(subject, 1)
  if class.mode == 255 and not get(merged_key(class.version, 'v')) then return end
  if sub(limit, 1, 1) == 't' then
    local each = queue(class, sub(limit, 2))
    if each.size == 0 or each.held == 0 then return end
    insert(turn_of(each), class.turns)
    each.held, each.is_changed = 0, true
  elseif behind <= #subject then
    machine.resume_queue(class, (parse_class(subject, behind)))
  end
  touch(class)
end

local function release(limit)
  if account(limit).holds then machine.end_holds(account(limit), now) end
  local is_key = sub(limit, 1, 1) == 'y'
  local prefix = (is_key and 'k' or 'h') .. name(limit)
  local each, most = account(limit), 16
  if is_key and each.bounds then most = max(2, min(each.bounds.interval > 0 and 0 or each.bounds.running - each.running, most)) end
  local entries, time = range(prefix, most), blocked(each)
  if byte(each.limit or '', -1) == 255 then machine.note_demand(limit, time and #entries > 0, true) end
  if time then return retry_at(limit, #entries == 0 and 2251799813685248 or time) end
  for _, entry in ipairs(entries) do
    local subject = sub(entry, #prefix + 9)
    if is_key then
      local task = listed_task(prefix, entry, subject)
      if task then make_ready(task, task.at) end
    else
      remove(entry)
      release_class(limit, subject)
    end
  end
  if #entries == most then retry_at(limit, now) end
end

local function release_freed()
  local limits = freed
  if #limits > 0 then freed = {} end
  for at = 1, #limits do release(limits[at]) end
  return limits
end

local function wait_for_limit(limit, time)
  if byte(account(limit).limit or '', -1) == 255 then machine.note_demand(limit, true, false) end
  retry_at(limit, time)
end

local function hold(limit, time, turn, subject)
  insert('h' .. name(limit) .. number(turn) .. subject)
  wait_for_limit(limit, time)
end

local function cap_next_start(each)
  local rate = each.bounds
  each.next = min(each.next, rate and rate.interval > 0 and now * 1000 + rate.interval + rate.tolerance or 0)
end

local function set_limit(limit, bounds)
  local each = account(limit)
  if (each.limit or false) == (#bounds > 0 and bounds) then return '\000' end
  if string.find(limit, '\255', 1, true) and not upgrade(60000) then return '\006' end
  if #bounds > 0 then call('HSET', LIMITS, limit, bounds) else call('HDEL', LIMITS, limit) end
  machine.set_bounds(each, #bounds > 0 and bounds)
  cap_next_start(each)
  include(freed, limit)
  return '\000'
end

commands[16] = function(command)
  local limit, bounds = read('>I4c0I4c0', command, 2)
  return set_limit(limit, bounds)
end

exports[76] = blocked exports[77] = wait_for_limit exports[78] = release_freed exports[79] = hold exports[80] = cap_next_start exports[81] = set_limit
--@pool/modules.lua:17
end


exports[82] = call exports[83] = pack exports[84] = read exports[85] = sub exports[86] = byte exports[87] = unpack exports[88] = pcall exports[89] = concat exports[90] = min exports[91] = max exports[92] = floor
exports[93] = stamp exports[94] = own_id_entry exports[95] = machine exports[96] = commands
exports[97] = next_history exports[98] = new_offer exports[99] = takes_pushes exports[100] = crossed_pushes exports[101] = synced_tag

local lazy_modules = {
function() local get = exports[2] local prefetch = exports[4] local insert = exports[8] local name = exports[20] local blob = exports[21] local account = exports[26] local spec_of = exports[32] local task_by = exports[34] local put_body = exports[45] local exists = exports[46] local watch_deadline = exports[47] local claimed = exports[55] local repeated = exports[56] local group_of = exports[62] local activate = exports[74] local read = exports[84] local sub = exports[85] local stamp = exports[93] local own_id_entry = exports[94] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/produce/add.lua:4
function machine.read_names(bytes, at)
  local names, count = {}, nil
  count, at = read('>I4', bytes, at)
  for index = 1, count do names[index], at = read('>I2c0', bytes, at) end
  return names, at
end

function machine.read_add(bytes, from)
  local parent, fence, spec, due, deadline, on_taken, span, held, token, _, at = read('>I2c0I8I4c0I8I8BI8I8I4c0I4', bytes, from)
  local after, ids, bodies, count = nil, {}, {}, nil
  after, at = machine.read_names(bytes, at - 4)
  count, at = read('>I4', bytes, at)
  for index = 1, count do ids[index], bodies[index], at = read('>I2c0I4c0', bytes, at) end
  local last, last_spec, last_body, last_due, last_deadline, behind = read('>I2c0I4c0I4c0I8I8', bytes, at)
  return {
    parent = parent, fence = fence, spec = spec, due = due, deadline = deadline, on_taken = on_taken, span = span, held = held,
    token = token, after = after, ids = ids, bodies = bodies, last = last, last_spec = last_spec, last_body = last_body,
    last_due = last_due, last_deadline = last_deadline,
  }, behind
end

local function key_limit(spec)
  if spec.routing == 0 then return 0 end
  if header.format == 4 and account('y' .. spec.key .. '\255' .. spec.tenant).bounds then
    return 2
  end
  return account('y' .. spec.key).bounds and 1 or 0
end

local function new_task(spec, deadline)
  return {
    id = '', state = 110, at = 0, order = 0, since = 0, fence = 0, worker = '\000\000\000\000\000\000\000\000', deadline = deadline,
    size = 0, starts = 0, failures = 0,
    crashes = 0, pending = 0, failed = 0, cause = 0, cancelled = 0, holds_key = 0, has_parts = 0, has_followers = 0,
    discards = 0, for_key = key_limit(spec), for_pool = account('p').bounds and 1 or 0, group = group_of(spec.tenant), spec = spec,
  }
end

local function has_name(spec) return spec.routing == 3 or spec.hold ~= 0 end

local function repeated_add(add, spec, id)
  local task, final = task_by(id), add.ids[#add.ids]
  if not spec.has_own_id or not task then return '\001' .. name(id) end
  local old = task.spec
  local is_same = (old.batch == 0) == (spec.batch == 0)
    and (old.routing == 3) == (spec.routing == 3)
  if old.has_own_id and old.batch ~= 0 then
    is_same = is_same and sub(old.bytes, -9) == sub(spec.bytes, -9)
  else
    is_same = is_same and old.kind == spec.kind and (not final or exists(final))
  end
  return is_same and '\001' .. name(id) or '\006'
end

local function check(add, template, is_limited)
  if add.parent ~= '' and not claimed(add.parent, add.fence, 117) then return '\005' end
  local ids = add.ids
  if #ids > 1 then
    local keys = {}
    for at = 1, #ids do keys[at] = 'j' .. ids[at] end
    prefetch(keys)
  end
  for at = 1, add.last == '' and #ids or #ids + 1 do
    local id = ids[at] or add.last
    if exists(id) then return repeated_add(add, template.spec, id) end
    local old = header.has_aliases == 1 and get('A' .. id)
    if old then return '\001' .. name(old) end
  end
  local reply = add.on_taken ~= 0 and (repeated(add.token) or machine.merged_before(add))
  if reply then return reply end
  for at = 1, #add.after do
    if not task_by(add.after[at]) then return '\007' end
  end
  local holder = has_name(template.spec) and machine.name_holder(template.spec)
  if holder then return machine.replace(add, template, holder) end
  local all = machine.accounts_of(template)
  for at = 1, is_limited and #all or 0 do
    local each = all[at]
    if each.bounds and each.waiting + #ids > each.bounds.waiting then return '\008' .. blob(each.name) end
  end
end

local function create(task, id, body)
  task.id, task.order = id, stamp()
  put_body(task, body)
  watch_deadline(task)
  local entry = task.spec.has_own_id and own_id_entry(id, task.spec.tenant)
  if entry then insert(entry) end
  return task
end

function machine.add_tasks(add, is_limited)
  local spec = spec_of(add.spec)
  if not spec then return '\010\000' end
  local task = new_task(spec, add.deadline)
  local reply = check(add, task, is_limited)
  if reply then return reply end
  for at = 1, #add.ids do
    task = create(at == 1 and task or new_task(spec, add.deadline), add.ids[at], add.bodies[at])
    if has_name(spec) then
      machine.supersede(spec)
      machine.take_names(task, add.held)
    end
    if add.after[1] then machine.follow(task, add.after, add.due) else activate(task, add.due, 100) end
  end
  spec = add.last_spec ~= '' and spec_of(add.last_spec)
  if spec then machine.follow(create(new_task(spec, add.last_deadline), add.last, add.last_body), add.ids, add.last_due) end
  return '\000'
end

commands[2] = function(command) return machine.add_tasks(machine.read_add(command, 2), true) end
--@pool/modules.lua:25
end,
function() local get = exports[2] local put = exports[3] local insert = exports[8] local range = exports[10] local ENDED = exports[18] local number = exports[19] local name = exports[20] local include = exports[25] local task_by = exports[34] local save = exports[35] local parts_of = exports[42] local put_part = exports[44] local put_body = exports[45] local exists = exports[46] local watch_deadline = exports[47] local is_shadow = exports[48] local is_between_runs = exports[50] local report = exports[53] local claimed = exports[55] local repeated = exports[56] local note = exports[58] local set_state = exports[65] local take_key = exports[68] local release_key = exports[69] local enter = exports[70] local finish = exports[73] local activate = exports[74] local give_up = exports[75] local read = exports[84] local min = exports[90] local stamp = exports[93] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/ends.lua:3
function machine.succeed(task, result)
  local body = machine.body_for_archive(task)
  put('b' .. task.id, #result > 0 and (task.discards == 0 or task.has_followers == 1) and result)
  finish(task, 111, 0, body)
end

function machine.requeue(task, due, waiting)
  if is_shadow(task) then
    set_state(task, 110, 0)
    release_key(task)
  elseif task.cancelled == 1 or (due > now and task.spec.hold ~= 0 and machine.is_superseded(task)) then
    finish(task, 99, 0)
  elseif task.spec.routing == 3 and machine.has_stopped(task) then
    machine.succeed(task, '')
  elseif task.crashes > task.spec.crashes then
    give_up(task, 1)
  else
    activate(task, due, waiting or 121)
  end
end

function machine.crash(task)
  if not is_shadow(task) then machine.record_failure(task) end
  local is_resident = task.spec.routing == 3
  task.crashes = is_resident and now > task.at + 300000 and 1 or task.crashes + 1
  if not is_resident or (task.crashes == 1 and task.spec.crashes > 2) then return machine.requeue(task, 0) end
  local spare = math.max(task.spec.crashes - task.crashes, 0)
  local hash = 0
  for at = 1, #task.id do hash = (hash * hash + string.byte(task.id, at)) * 40503 % 65521 end
  local position = spare % 4 < 2 and math.floor(hash / 256) or hash % 256
  if spare % 2 == 1 then position = 255 - position end
  machine.requeue(task, now + math.floor(1000 * 2 ^ min(task.crashes, 6) * (16 + position) / 128))
end

function machine.cast_shadow(task)
  local copy = {}
  for field, value in pairs(task) do copy[field] = value end
  copy.id, copy.state, copy.has_parts, copy.has_followers = string.format('~%.0f', task.fence), 110, 0, 0
  take_key(copy)
  set_state(copy, 117, task.at, task.worker)
end

function machine.end_run(state, id, fence, ending, at, failures, lingers, value)
  local task = claimed(id, fence, state)
  if not task then return '\005' end
  if is_shadow(task) then return machine.requeue(task, 0) or '\000' end
  if lingers == 1 then machine.cast_shadow(task) end
  task.failures = failures
  if ending == 2 or ending == 3 then
    task.discards = ending == 3 and 1 or 0
    machine.succeed(task, value)
    return '\000'
  end
  local has_failed = #value > 0 and ending ~= 6 and ending ~= 7
  if has_failed then machine.record_failure(task, value) end
  if ending == 8 then
    machine.end_compensated(task)
  elseif ending == 6 and task.cancelled == 0 then
    machine.suspend_run(task, at, value)
  elseif ending == 7 and task.cancelled == 0 then
    machine.begin_again(task, value)
  elseif ending == 9 then
    machine.uncount_start(task)
    local since = task.since
    machine.requeue(task, 0, 100)
    if not ENDED[task.state] then
      task.since = since
      save(task)
    end
    machine.return_turn(task)
  elseif ending == 0 and not has_failed then
    machine.requeue(task, at, 100)
  elseif ending == 4 and task.cancelled == 0 then
    give_up(task, 0)
  elseif ending == 5 and task.cancelled == 0 then
    set_state(task, 97, at)
  else
    if ending == 1 then machine.undo_start(task) end
    machine.requeue(task, at)
  end
  return '\000'
end

function machine.signal(task, mark)
  header.woken = stamp()
  insert('s' .. task.worker .. number(header.woken) .. (mark or '') .. task.id)
  include(notices, '\001' .. task.worker)
end

function machine.cancel(id)
  local task = task_by(id)
  if not task then
    local is_there = exists(id)
    put('j' .. id, false)
    put('b' .. id, false)
    return is_there and '\000' or '\007'
  end
  if machine.interrupt(task, 'cancelled') then return '\000' end
  if task.state == 117 and not get('w' .. task.worker) then
    task.cancelled = 1
    machine.crash(task)
  elseif task.state == 117 then
    if task.cancelled == 0 then
      task.cancelled = 1
      save(task)
      machine.signal(task)
    end
    return '\001' .. name(id)
  elseif not ENDED[task.state] then
    finish(task, 99, 0)
  end
  return '\000'
end

commands[4] = function(command) return machine.end_run(117, read('>I2c0I8BI8I4BI4c0', command, 2)) end
commands[5] = function(command) return machine.end_run(97, read('>I2c0I8BI8I4BI4c0', command, 2)) end
commands[7] = function(command) return machine.cancel((read('>I2c0', command, 2))) end

commands[6] = function(command)
  local id, fence, part, value = read('>I2c0I8I4c0I4c0', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  if part == 'tc' and task.cancelled == 1 then return '\006' end
  if part == 'te' then
    insert('E' .. id)
    machine.tally(task.spec.kind, 12, 1)
  end
  put_part(task, part, part == 'l' and machine.append_log(get(parts_of(task) .. 'l'), value) or value)
  save(task)
  if part == 'g' then report(changes, '\005' .. name(id)) end
  return '\000'
end

function machine.enter_with_all_retries(task)
  task.failures, task.crashes, task.cause = 0, 0, 0
  enter(task)
end

local function can_undo_cancel(task, is_repair)
  local has_followed = task.pending > 0 or task.cause == 3
  if has_followed or task.spec.routing == 3 then return false end
  if is_repair then return machine.summary(task).keeps == 1 end
  return not range(parts_of(task) .. 't', 1)[1]
end

local function resume(command, from, fence)
  local token, id, body, names, at = read('>I4c0I2c0I4c0I4', command, from)
  local reply, task = repeated(token), task_by(id)
  if reply or not task then return reply or '\007' end
  if fence and fence ~= task.fence then return '\006' end
  if task.state == 99 and not can_undo_cancel(task, fence) then return '\006' end
  if task.state == 120 or task.state == 99 then
    local holder = machine.name_holder(task.spec)
    if (holder and holder ~= id) or machine.is_outdated(task) then return '\006' end
    if task.spec.hold ~= 3 then machine.take_names(task, 0) end
  elseif task.state ~= 112 and not is_between_runs(task) and not (task.state == 119 and #body + names > 0) then
    return '\006'
  end
  reply = note(token, task)
  task.cancelled = 0
  if ENDED[task.state] then machine.rejoin_batch(task) end
  for _ = 1, names do
    local title, behind = read('>I2c0', command, at)
    machine.forget(task, title)
    at = behind
  end
  if #body > 0 then put_body(task, body) end
  if task.deadline <= now then task.deadline = 0 end
  watch_deadline(task)
  machine.enter_with_all_retries(task)
  return reply
end

commands[8] = function(command) return resume(command, 2) end

commands[36] = function(command)
  local fence, behind = read('>I8', command, 2)
  return resume(command, behind, fence)
end
--@pool/modules.lua:26
end,
function() local call_with = exports[1] local get = exports[2] local insert = exports[8] local WAITS = exports[15] local RUNS = exports[17] local name = exports[20] local record = exports[23] local include = exports[25] local account = exports[26] local key_limit_of = exports[41] local parts_of = exports[42] local is_shadow = exports[48] local report = exports[53] local call = exports[82] local pack = exports[83] local read = exports[84] local sub = exports[85] local byte = exports[86] local unpack = exports[87] local min = exports[90] local max = exports[91] local machine = exports[95] -- luacheck: ignore 211
--@pool/counts.lua:4
local function add_stored(each, stored)
  local waiting, running, next = 0, 0, 0
  if stored and #stored >= 24 then waiting, running, next = read('>I8I8I8', stored) end
  return max(0, each.waiting + waiting), max(0, each.running + running), next
end




local function changed_tally(key, changes, stored)
  if not stored or #stored < 112 then
    insert(key)
    stored = '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000'
  end
  local count = #changes
  local layout = sub('>I8I8I8I8I8I8I8I8I8I8I8I8I8I8', 1, 1 + 2 * count)
  for field = 1, count do
    local value = changes[field] + read('>I8', stored, 1 + 8 * (field - 1))
    changes[field] = value > 0 and value or 0
  end
  return pack(layout, unpack(changes)) .. sub(stored, 8 * count + 1, 112)
end

local function encode_account(waiting, running, next)
  return waiting + running + next > 0 and pack('>I8I8I8', waiting, running, next)
end

local function flush_counts()
  local unread, sets, drops, count = {}, {}, {}, 0
  local function write(key, value)
    if value then sets[count + 1], sets[count + 2], count = key, value, count + 2 else report(drops, key) end
  end
  for key, each in pairs(accounts) do
    if each.next then
      local value = encode_account(max(0, each.waiting), max(0, each.running), each.next)
      if value ~= each.stored then write(key, value) end
    elseif each.waiting ~= 0 or each.running ~= 0 then
      unread[#unread + 1] = key
    end
  end
  for kind in pairs(tallies) do unread[#unread + 1] = 'T' .. kind end
  for from = 0, #unread - 1, 2000 do
    local values = call('HMGET', ACCOUNTS, unpack(unread, from + 1, min(from + 2000, #unread)))
    for at = 1, #values do
      local key = unread[from + at]
      if accounts[key] then
        write(key, encode_account(add_stored(accounts[key], values[at])))
      else
        write(key, changed_tally(key, tallies[sub(key, 2)], values[at]))
      end
    end
  end
  call_with('HSET', ACCOUNTS, sets)
  call_with('HDEL', ACCOUNTS, drops)
end


function machine.set_bounds(each, stored)
  if not each.next then
    deferred[flush_counts] = true
    each.stored = call('HGET', ACCOUNTS, each.name)
    each.waiting, each.running, each.next = add_stored(each, each.stored)
  end
  each.limit, each.bounds = stored, nil
  if not stored then return end
  local running, waiting, interval, tolerance, share, paused = record('>I8I8I8I8I4B', stored)
  each.bounds = {
    running = running or 2251799813685248, waiting = waiting or 2251799813685248, interval = interval or 0, tolerance = tolerance or 0,
    share = share or 0, paused = (paused or 1) == 1,
  }
end


function machine.accounts_of(task)
  local spec = task.spec
  spec.accounts = spec.accounts or { account('t' .. spec.tenant), account('k' .. spec.kind) }
  if task.for_key + task.for_pool == 0 then return spec.accounts end
  local all = { unpack(spec.accounts) }
  if task.for_key > 0 then report(all, account(key_limit_of(task))) end
  if task.for_pool == 1 then report(all, account('p')) end
  return all
end

local function tally(kind, field, change)
  local changes = tallies[kind]
  if not changes then
    changes = { 0, 0, 0, 0, 0, 0 }
    tallies[kind], deferred[flush_counts] = changes, true
  end
  for missing = #changes + 1, field do changes[missing] = 0 end
  changes[field] = changes[field] + change
end
machine.tally = tally


local IN_STATE = { [117] = 2, [97] = 2, [111] = 3,
  [100] = 7, [121] = 8, [112] = 9,
  [120] = 10,
  [99] = 11 }
local INTO_STATE = { [117] = 5, [111] = 6, [120] = 14 }

local function count_state(task, state, change)
  local spec = task.spec
  if state ~= 119 then return tally(spec.kind, IN_STATE[state] or 1, change) end
  local each = account('v' .. name(spec.kind) .. name(task.group) .. pack('>I4', spec.version))
  each.waiting = each.waiting + change
  insert(each.name)
end

function machine.count(task, from, to)
  if from == 114 and to == 114 then return end
  deferred[flush_counts] = true
  if not is_shadow(task) then
    local kind = task.spec.kind
    if from == 110 then tally(kind, 4, 1) else count_state(task, from, -1) end
    if to ~= 110 then count_state(task, to, 1) end
    if INTO_STATE[to] then tally(kind, INTO_STATE[to], 1) end
  end
  local waiting, running = (WAITS[to] or 0) - (WAITS[from] or 0), (RUNS[to] or 0) - (RUNS[from] or 0)
  if waiting == 0 and running == 0 then return end
  local all = machine.accounts_of(task)
  for at = 1, #all do
    local each = all[at]
    local bounds = each.bounds
    if bounds then
      if running < 0 and each.running >= bounds.running then include(freed, each.name) end
      if waiting > 0 and each.waiting == bounds.waiting then machine.note_overdraft(each.name) end
      if each.waiting + waiting <= 0 and byte(each.limit, -1) == 255 then
        machine.note_empty_queue(each.name, running < 0 or bounds.interval > 1)
      end
    end
    each.waiting, each.running = each.waiting + waiting, each.running + running
  end
end


local function rates_of(task)
  local all, rates = machine.accounts_of(task), nil
  for at = 1, #all do
    local bounds = all[at].bounds
    if bounds and bounds.interval > 0 then
      rates = rates or {}
      rates[#rates + 1] = all[at]
    end
  end
  return rates
end

local function resumes_workflow(task)
  local has_run = task.starts > 0 and task.fence > task.order
  return has_run and task.has_parts == 1 and get(parts_of(task) .. 'tc') == 'workflow'
end

local function first_rank(task) return task.order + (255 - task.spec.priority) * 30000000 end

function machine.rank_of_waking(task) return rates_of(task) and resumes_workflow(task) and first_rank(task) end

function machine.count_start(task)
  local rates = rates_of(task)
  for at = 1, rates and not (task.at == first_rank(task) and resumes_workflow(task)) and #rates or 0 do
    local each = rates[at]
    each.next = max(each.next, now * 1000) + each.bounds.interval
  end
  local tenant, kind = unpack(machine.accounts_of(task))
  if tenant.holds then machine.pace_start(tenant, task) end
  if kind.holds then machine.pace_start(kind, task) end
  task.starts = min(task.starts + 1, 4294967295)
end

function machine.undo_start(task)
  task.starts = max(0, task.starts - 1)
  machine.uncount_start(task)
end

function machine.uncount_start(task)
  local rates = rates_of(task)
  for at = 1, rates and not resumes_workflow(task) and #rates or 0 do
    local each = rates[at]
    local earlier = max(0, each.next - each.bounds.interval)
    if earlier <= task.at * 1000 + each.bounds.tolerance then
      each.next = earlier
      include(freed, each.name)
    end
  end
end
--@pool/modules.lua:27
end,
function() local UNREAD = exports[6] local insert = exports[8] local remove = exports[9] local first = exports[11] local account = exports[26] local queue = exports[31] local queue_of = exports[37] local turn_of = exports[61] local blocked = exports[76] local hold = exports[79] local byte = exports[86] local stamp = exports[93] local machine = exports[95] -- luacheck: ignore 211
--@pool/worker/turns.lua:3
local function blocking(class)
  if account('p').paused then return 'p', 2251799813685248 end
  if class.mode == 255 then return end
  class.account = class.account or account('k' .. class.kind)
  local time = blocked(class.account)
  return time and class.account.name, time
end

local function kinds_held_until(class, tenant, of_tenant)
  if class.mode ~= 255 then return machine.held_until(of_tenant, class.kind) end
  if machine.next_task(class, tenant) then return end
  return select(2, machine.first_unheld_front(class, tenant, of_tenant))
end

function machine.front(class)
  while true do
    local turn, tenant, entry = first(class.turns)
    if turn then
      local limit, time = blocking(class)
      local is_grant = limit and byte(account(limit).limit or '', -1) == 255
      if is_grant and blocked(account('t' .. tenant)) then limit = nil end
      if limit then return hold(limit, time, turn, class.key) end
      if effort <= 0 then return turn, tenant end
      local of_tenant = account('t' .. tenant)
      time = blocked(of_tenant) or of_tenant.holds and kinds_held_until(class, tenant, of_tenant)
      if not time and (class.mode ~= 255 or machine.next_task(class, tenant)) then return turn, tenant end
      effort = effort - 4
      remove(entry, class.turns)
      local each = queue(class, tenant)
      each.is_changed = true
      if time and each.size > 0 then
        each.held = 1
        hold('t' .. tenant, time, turn, class.key)
      else
        each.size = 0
        remove(each.key, UNREAD)
      end
    elseif class.mode ~= 255 or not machine.resume_next(class) then
      return
    elseif effort <= 0 then
      return 0, ''
    end
  end
end

function machine.use_turn(class, tenant)
  local each = queue(class, tenant)
  if each.size == 0 or each.held == 1 then return end
  local bounds = account('t' .. tenant).bounds
  each.used, each.is_changed = each.used + 1, true
  if each.used < (bounds and bounds.share or 1) then return end
  remove(turn_of(each), class.turns)
  each.turn, each.used = stamp(), 0
  insert(turn_of(each), class.turns, true)
end

function machine.return_turn(task)
  if task.state ~= 114 then return end
  local class = queue_of(task).class
  local each = queue(class, task.spec.tenant)
  if each.size == 0 or each.turn <= task.order then return end
  if each.held == 0 then remove(turn_of(each), class.turns) end
  if extension.epoch > 0 then machine.move_suspended(class, each.tenant, each.turn, task.order) end
  each.turn, each.is_changed = task.order, true
  if each.held == 0 then insert(turn_of(each), class.turns) end
end
--@pool/modules.lua:28
end,
function() local call_with = exports[1] local get = exports[2] local put = exports[3] local prefetch = exports[4] local insert = exports[8] local remove = exports[9] local range = exports[10] local put_listed = exports[12] local delete_listed = exports[13] local number = exports[19] local name = exports[20] local record = exports[23] local set_timer = exports[24] local include = exports[25] local encode_task = exports[36] local new_reply = exports[52] local report = exports[53] local listed_task = exports[54] local call = exports[82] local pack = exports[83] local read = exports[84] local sub = exports[85] local unpack = exports[87] local pcall = exports[88] local concat = exports[89] local max = exports[91] local floor = exports[92] local stamp = exports[93] local machine = exports[95] local commands = exports[96] local next_history = exports[97] local new_offer = exports[98] local takes_pushes = exports[99] local crossed_pushes = exports[100] local synced_tag = exports[101] -- luacheck: ignore 211
--@pool/worker/membership.lua:3
local function session_of(worker)
  local stored = get('w' .. worker)
  local last, draining, suspects, group, idle, behind = record('>I8BBI2c0I4c0', stored)
  return last and { number = last, draining = draining, suspects = suspects, group = group, idle = idle, offer = sub(stored, behind) }
end




local function save_session(worker, session)
  if next(first_idle) then first_idle = {} end
  local group, idle = session.group, session.idle
  put('w' .. worker,
    pack('>I8BBI2c0I4c0c0', session.number, session.draining, session.suspects, #group, group, #idle, idle, session.offer))
end

local function set_busy(worker, session)
  if session.idle ~= '' then remove(session.idle) end
  session.idle = ''
  save_session(worker, session)
end

local function change_members(worker)
  header.members = stamp()
  if header.timekeeper == worker then header.timekeeper = '\000\000\000\000\000\000\000\000' end
  include(notices, '\003')
end


function machine.each_kind(member, visit)
  local _, _, count, at = read('>I2c0I4I4', member)
  for _ = 1, count do
    local kind, _, _, behind = read('>I2c0I4I4', member, at)
    visit(kind, sub(member, at, behind - 1))
    at = behind
  end
end

function machine.serves(worker, class)
  if class.mode == 255 then
    local own, shared = machine.seat(worker)
    return class.version == own or class.version == shared
  end
  local _, lowest, highest = record('>I2c0I4I4', get('K' .. worker .. class.kind))
  return lowest and lowest <= class.version and class.version <= highest
end

local function can_start(worker, class)
  local session = get('w' .. worker) and machine.serves(worker, class) and session_of(worker)
  if not session then return false end
  if class.mode == 200 then return session.draining == 0 end
  return session.idle ~= '' and (class.mode == 255 or class.mode <= session.suspects)
end

function machine.idle_workers(class, most)
  if class.worker then return can_start(class.worker, class) and { class.worker } or {} end
  local prefix, found, from = 'i' .. name(class.group), {}, nil
  first_idle[prefix] = first_idle[prefix] or range(prefix, '8')
  repeat
    local entries = from and range(prefix, '8', from) or first_idle[prefix]
    for at = 1, #entries do
      local worker = sub(entries[at], -8)
      if #found < most and can_start(worker, class) then report(found, worker) end
    end
    from = #found < most and entries[8] and entries[8] .. '\000'
  until not from
  return found
end

function machine.wake_for(class)
  local worker, standby = unpack(machine.idle_workers(class, 2))
  if not worker then return end
  if class.mode ~= 200 then set_busy(worker, session_of(worker)) end
  header.woken = stamp()
  include(notices, '\001' .. worker)
  if standby then include(notices, '\002' .. standby) end
end

function machine.reclaim(worker, crashed)
  local prefix, signals = 'u' .. worker, range('s' .. worker, 24)
  for _, entry in ipairs(signals) do remove(entry) end
  local claims = range(prefix, 24)
  for _, entry in ipairs(claims) do
    local task = listed_task(prefix, entry, sub(entry, #prefix + 9))
    if task and crashed then machine.crash(task) elseif task then machine.requeue(task, 0) end
  end
  if max(#claims, #signals) == 24 then
    set_timer(now, 'W' .. worker .. (crashed and '\001' or '\000'))
  elseif crashed then
    put('W' .. worker, false)
  end
end

commands[12] = function(command)
  local worker, member = sub(command, 2, 9), sub(command, 10)
  if session_of(worker) then return '\000' end
  save_session(worker, { number = 0, draining = 0, suspects = 0, group = read('>I2c0', member), idle = '', offer = '' })
  put_listed('M' .. worker, member)
  machine.each_kind(member, function(kind, served) put('K' .. worker .. kind, served) end)
  call('ZADD', HEARTBEATS, ARGV[2], worker)
  change_members(worker)
  return '\000'
end

commands[13] = function(command)
  local worker = sub(command, 2, 9)
  local session = session_of(worker)
  if session and session.draining == 0 then
    session.draining = 1
    set_busy(worker, session)
    change_members(worker)
  end
  return '\000'
end

commands[14] = function(command)
  local worker, seen, crashed, location = read('>c8I8BI4c0', command, 2)
  local beat = call('ZSCORE', HEARTBEATS, worker)
  if not beat then return '\000' end
  if seen ~= 2251799813685248 and seen ~= tonumber(beat) then return '\006' end
  call('ZREM', HEARTBEATS, worker)
  local session = session_of(worker)
  if session and session.idle ~= '' then remove(session.idle) end
  pcall(machine.each_kind, get('M' .. worker) or '', function(kind) put('K' .. worker .. kind, false) end)
  if extension.epoch > 0 then machine.leave_seat(worker) end
  put('w' .. worker, false)
  delete_listed('M' .. worker)
  change_members(worker)
  if crashed == 1 and location ~= '' then put('W' .. worker, location) end
  if crashed == 1 then set_timer(now, 'W' .. worker .. '\001') else machine.reclaim(worker, false) end
  return '\000'
end

commands[15] = function(command)
  local members, count, at = read('>I8I4', command, 2)
  if members ~= header.members then return '\006' end
  if members == header.routed then return '\000' end
  local rows = {}
  for index = 1, 2 * count do rows[index], at = read('>I4c0', command, at) end
  call('UNLINK', ROUTES)
  call_with('HSET', ROUTES, rows)
  routes, header.routed, header.passes = {}, members, header.cursor == '' and 1 or 2
  machine.reroute()
  include(notices, '\003')
  return '\000'
end

local function end_runs(command, at, count)
  local ends, keys = {}, {}
  for index = 1, count do
    local each = { read('>I2c0I8BI8I4BI4c0', command, at) }
    ends[index], keys[index], at = each, 'j' .. each[1], each[#each]
  end
  for index = 1, count > 0 and machine.has_archive() and count or 0 do keys[count + index] = 'b' .. ends[index][1] end
  prefetch(keys)
  for index = 1, count do
    local fence, lingers = ends[index][2], ends[index][6]
    if machine.end_run(117, unpack(ends[index])) == '\005' and lingers == 0 then
      machine.end_run(117, string.format('~%.0f', fence), fence)
    end
  end
end

local function recover(worker, seen)
  local prefix = 'u' .. worker
  for _, entry in ipairs(range(prefix, 24, prefix .. number(seen + 1))) do
    report(synced.claimed, listed_task(prefix, entry, sub(entry, #prefix + 9)))
  end
  synced.more = true
end

local function read_signals(worker, signalled)
  local signals = range('s' .. worker, 96)
  for _, entry in ipairs(signals) do
    local time, rest = read('>I8', entry, 10)
    if time <= signalled then
      remove(entry)
    else
      synced.signalled = time
      report(synced.signals, name(sub(entry, rest)))
    end
  end
  synced.more = synced.more or #signals == 96
end

local function encode_synced(tag, keeps_time, draining)
  local reply, keys = synced, {}
  local out = { tag .. pack('>I8I8I8I8I8I8I8BBBI4', header.stamp, reply.signalled, header.due, header.members, header.routed,
    header.done, header.dead, keeps_time and 1 or 0, draining, reply.more and 1 or 0, #reply.claimed) }
  for at, task in ipairs(reply.claimed) do keys[at] = 'b' .. task.id end
  prefetch(keys)
  for at, task in ipairs(reply.claimed) do
    local head, body = encode_task(task), get(keys[at]) or ''
    out[2 * at], out[2 * at + 1] = pack('>I2c0I4c0I4', #task.id, task.id, #head, head, #body), body
  end
  for _, list in ipairs({ reply.signals, reply.overdue, reply.schedules, reply.given_up }) do
    report(out, pack('>I4', #list) .. concat(list))
  end
  synced = new_reply()
  return concat(out)
end

commands[3] = function(command)
  local worker, serial, confirmed, seen, signalled, recovers, free, suspects, residents, running, weight, profile, ends, at =
    read('>c8I8I8I8I8BI4BBI4I4I8I4', command, 2)
  local session = session_of(worker)
  if not session or session.number < confirmed then return '\005' end
  local crossed = crossed_pushes(session.offer, session.number, serial, recovers)
  serial, free, running = serial + crossed, max(0, free - crossed), running + crossed
  if serial <= session.number then return '\006' end
  session.number, session.offer = serial, ''
  set_busy(worker, session)
  end_runs(command, at, ends)
  if session.draining == 0 then
    if header.timekeeper == '\000\000\000\000\000\000\000\000' or header.due + 200 <= now then header.timekeeper = worker end
    if header.due <= now then machine.run_timers() end
  end
  local capacity = { tasks = free, suspects = suspects, residents = residents == 1 }
  if session.draining + recovers > 0 then capacity = { tasks = 0, suspects = 0 } end
  if recovers == 1 then recover(worker, seen) end
  machine.claim(worker, profile, session, capacity)
  if capacity.tasks > 0 and not synced.more then
    running = running + free - capacity.tasks
    if takes_pushes(command) then session.offer = new_offer(next_history(get('#')), capacity.tasks, running, weight, 0) end
    local load = floor(running * 1000 / max(weight, 1))
    session.idle, session.suspects =
      'i' .. name(session.group) .. pack('>I8I8', load, stamp()) .. worker, capacity.suspects
    insert(session.idle)
    save_session(worker, session)
  end
  local may_unmerge = extension.epoch > 0 and floor(extension.epoch / 1000) + 60000 <= now
  if may_unmerge and #synced.claimed == 0 and not range('r', '1')[1] then machine.unmerge() end
  read_signals(worker, signalled)
  return encode_synced(synced_tag(crossed, worker, serial, free), header.timekeeper == worker, session.draining)
end
--@pool/modules.lua:29
end,
function() local remove = exports[9] local range = exports[10] local first = exports[11] local name = exports[20] local include = exports[25] local account = exports[26] local class_by = exports[29] local parse_class = exports[30] local queue = exports[31] local key_limit_of = exports[41] local report = exports[53] local listed_task = exports[54] local shrink_queue = exports[64] local set_state = exports[65] local route = exports[66] local make_ready = exports[67] local finish = exports[73] local blocked = exports[76] local wait_for_limit = exports[77] local release_freed = exports[78] local pack = exports[83] local min = exports[90] local stamp = exports[93] local machine = exports[95] -- luacheck: ignore 211
--@pool/worker/claim.lua:3
local function single_classes(worker, group)
  local found = {}
  for _, queue_prefix in ipairs({ 'w' .. worker, 'g' .. group }) do
    local prefix = 't' .. name(queue_prefix)
    local entry = range(prefix, '1', extension.epoch > 0 and prefix .. '\001')[1]
    while entry do
      if #found == 4 and extension.epoch == 0 and extension.old_write + 10000 <= now then
        machine.merge()
        return single_classes(worker, group)
      end
      local class = parse_class(entry, 2)
      report(found, class)
      entry = range(prefix, '1', class.turns .. '\255\255\255\255\255\255\255\255\255')[1]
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


local function next_tenant(candidates, capacity)
  local kept, has_own, lowest, chosen = 0, false, nil, nil
  for at = 1, #candidates do
    local class, turn, tenant = candidates[at], nil, nil
    local mode, is_foreign = class.mode == 255 and 0 or class.mode, candidates.is_foreign[class]
    if is_foreign or (mode == 200 and capacity.residents) or (capacity.tasks > 0 and mode <= capacity.suspects) then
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


local function best(candidates, tenant, ahead)
  local location, lowest, task, source
  local of_tenant = account('t' .. tenant)
  for at = 1, #candidates do
    local class, rank, id = candidates[at], nil, nil
    if class.mode == 255 then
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
    if found == tenant and class.mode ~= 255 then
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
  for _, limit in ipairs({ 't' .. tenant, 'k' .. kind }) do
    reserved[limit] = reserved[limit] or limits[limit]
  end
end

local function start(task, worker)
  if task.deadline > 0 and task.deadline <= now and not machine.ask_to_compensate(task, 'expired') then
    return finish(task, 120, 2)
  end
  if header.passes > 0 and route(task) ~= task.worker then return make_ready(task, task.at) end
  local time = task.for_key > 0 and blocked(account(key_limit_of(task)))
  if time then
    set_state(task, 107, task.at)
    return wait_for_limit(key_limit_of(task), time)
  end
  machine.count_start(task)
  task.fence = stamp()
  set_state(task, 117, now, worker)
  report(synced.claimed, task)
  return task.size
end

local function use_turns(candidates, at, class, tenant)
  local of_kind = candidates[at].mode == 255 and account('k' .. class.kind)
  if of_kind and (of_kind.bounds or of_kind.holds) then machine.use_turn(class, tenant) end
  for _, each in ipairs(candidates) do
    machine.use_turn(each, tenant)
    if each.mode == 255 then machine.resume_next(each) end
  end
end

function machine.claim(worker, profile, session, capacity)
  local limits = release_freed()
  local candidates, bytes, last, streak = candidates_of(worker, profile, session, capacity, #limits > 0), 0, nil, 0
  while true do
    local tenant = next_tenant(candidates, capacity)
    if not tenant then return end
    if #synced.claimed >= 24 or bytes >= 1048576 or effort <= 0 then
      synced.more = true
      return
    end
    effort = effort - #candidates

    last, streak = tenant, tenant == last and streak + 1 or 0
    local at, rank, id, class = best(candidates, tenant, streak > 0 and min(24, capacity.tasks + 1) or 2)
    if not class then
      drop_empty_turns(candidates, tenant)
    elseif candidates.is_foreign[candidates[at]] then
      give_way(table.remove(candidates, at), class.kind, tenant, limits)
    else
      local each = queue(class, tenant)
      local task = listed_task(each.key, pack('>c0I8c0', each.key, rank, id), id)
      local size = task and start(task, worker)
      if not task then shrink_queue(each, rank, id) end
      if size then
        bytes = bytes + size
        if class.mode ~= 200 then
          capacity.suspects, capacity.tasks = capacity.suspects - class.mode, class.mode == 16 and 0 or capacity.tasks - 1
        end
        use_turns(candidates, at, class, tenant)
      end
    end
  end
end
--@pool/modules.lua:30
end,
function() local get = exports[2] local UNREAD = exports[6] local insert = exports[8] local remove = exports[9] local range = exports[10] local first = exports[11] local number = exports[19] local record = exports[23] local include = exports[25] local account = exports[26] local merged_key = exports[28] local class_by = exports[29] local parse_class = exports[30] local queue = exports[31] local report = exports[53] local turn_of = exports[61] local blocked = exports[76] local hold = exports[79] local pack = exports[83] local read = exports[84] local sub = exports[85] local min = exports[90] local stamp = exports[93] local machine = exports[95] -- luacheck: ignore 211
--@pool/worker/fronts.lua:6
function machine.merged_class(queue_prefix, serial)
  by_number[serial] = by_number[serial] or class_by(pack('>I2c0BI2I4', #queue_prefix, queue_prefix, 255, 0, serial))
  return by_number[serial]
end

function machine.forget_covers() covers = {} end

local function covering(class)
  local found = covers[class]
  if found then return found end
  found = {}
  covers[class] = found
  if class.mode ~= 0 then return found end
  if class.worker then
    local own = machine.seat(class.worker)
    found[1] = own and machine.merged_class(class.queue_prefix, own)
    return found
  end
  local shares = get(machine.shares_key(class.group, class.kind)) or ''
  for at = 5, #shares - 12 + 1, 12 do
    local serial, lowest, highest = read('>I4I4I4', shares, at)
    if lowest <= class.version and class.version <= highest then report(found, machine.merged_class(class.queue_prefix, serial)) end
  end
  return found
end

function machine.seat(worker) return record('>I4I4I8B', get(merged_key(0, 'w') .. worker)) end

function machine.shares_key(group, kind)
  return pack('>c0I2c0c0', merged_key(0, 'k'), #group, group, kind)
end

local function fronts_key(merged, tenant) return pack('>c0c1I2c0', merged.prefix, 'r', #tenant, tenant) end


local function front_entry(merged, class, tenant, rank, id)
  local prefix = fronts_key(merged, tenant)
  return pack('>c0I8c0c0', prefix, rank, class.key, id), prefix
end

local function insert_front(merged, class, tenant, rank, id, resumed)
  insert(front_entry(merged, class, tenant, rank, id))
  local each = queue(merged, tenant)
  if each.size > 0 then
    local limit = 't' .. tenant
    if each.held == 1 and account(limit).holds then include(freed, limit) end
    return
  end
  each.size, each.held, each.is_changed = 1, 0, true
  each.turn, each.used = resumed and resumed.turn or stamp(), resumed and resumed.used or 0
  insert(turn_of(each), merged.turns, not resumed)
  insert(each.key, UNREAD)
end
machine.insert_front = insert_front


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
  local suspended = merged.prefix .. 's' .. class.key
  local turn, tenant, entry = first(suspended)
  if not turn then return end
  local time = blocked(account('k' .. class.kind))
  if time then return hold('k' .. class.kind, time, turn, merged.key .. class.key) end
  remove(entry, suspended)
  local each = queue(class, tenant)
  local rank, id = head_of(each)
  if rank then insert_front(merged, class, tenant, rank, id, each) end
  if first(suspended) then insert(merged.resuming .. number(stamp()) .. class.key, merged.resuming, true) end
end

local function suspend(merged, class, tenant)
  local suspended = merged.prefix .. 's' .. class.key
  local is_first = not first(suspended)
  insert(suspended .. number(queue(class, tenant).turn or 0) .. tenant, suspended)
  if is_first then machine.resume_queue(merged, class) end
end

function machine.move_suspended(class, tenant, from, to)
  for _, merged in ipairs(covering(class)) do
    local suspended = merged.prefix .. 's' .. class.key
    local entry = suspended .. number(from) .. tenant
    if range(entry, 1)[1] == entry then
      remove(entry, suspended)
      insert(suspended .. number(to) .. tenant, suspended)
    end
  end
end


function machine.first_unheld_front(merged, tenant, of_tenant)
  local fronts, earliest = fronts_key(merged, tenant), nil
  for _, entry in ipairs(range(fronts, 24)) do
    local time = machine.held_until(of_tenant, parse_class(entry, #fronts + 9).kind)
    if not time then return entry end
    earliest = min(earliest or time, time)
  end
  return nil, earliest
end


function machine.next_task(merged, tenant)
  if queue(merged, tenant).size == 0 then return end
  local fronts, of_tenant = fronts_key(merged, tenant), account('t' .. tenant)
  while true do
    local entry
    if of_tenant.holds then entry = machine.first_unheld_front(merged, tenant, of_tenant) else entry = select(3, first(fronts)) end
    if not entry then return end
    local rank, class_at = read('>I8', entry, #fronts + 1)
    local class, behind = parse_class(entry, class_at)
    class.account = class.account or account('k' .. class.kind)
    if not blocked(class.account) then return rank, sub(entry, behind), class end
    effort = effort - 4
    remove(entry, fronts)
    suspend(merged, class, tenant)
  end
end

function machine.resume_next(merged)
  local _, class, entry = first(merged.resuming)
  if not class then return false end
  effort = effort - 4
  remove(entry, merged.resuming)
  machine.resume_queue(merged, class_by(class))
  return true
end
--@pool/modules.lua:31
end,
function() local get = exports[2] local UNREAD = exports[6] local range = exports[10] local put_listed = exports[12] local delete_listed = exports[13] local number = exports[19] local name = exports[20] local record = exports[23] local set_timer = exports[24] local include = exports[25] local merged_key = exports[28] local parse_class = exports[30] local report = exports[53] local pack = exports[83] local read = exports[84] local sub = exports[85] local pcall = exports[88] local concat = exports[89] local stamp = exports[93] local machine = exports[95] -- luacheck: ignore 211
--@pool/worker/merge.lua:3
local function seat_key(worker) return merged_key(0, 'w') .. worker end
local function profile_key(profile) return merged_key(0, 'p') .. number(profile) end

function machine.wake_all()
  header.woken = stamp()
  include(notices, '\003')
end

function machine.merge()
  extension.epoch = stamp()
  machine.forget_covers()
  machine.wake_all()
end

function machine.unmerge()
  set_timer(now, 'Gm' .. number(extension.epoch))
  extension.epoch = 0
end

local function next_number()
  extension.merged = extension.merged + 1
  return extension.merged
end


local function edit_shares(worker, change)
  local member = get('M' .. worker) or ''
  local group = record('>I2c0I4I4', member)
  pcall(machine.each_kind, member, function(kind, served)
    local key = machine.shares_key(group, kind)
    local shares = change(sub(get(key) or '', 5), sub(served, -8))
    put_listed(key, pack('>I4', #shares / 12) .. shares, UNREAD)
  end)
end

local function share(worker, profile)
  local serial = next_number()
  put_listed(profile_key(profile), pack('>I4', serial), UNREAD)
  edit_shares(worker, function(shares, versions)
    effort = effort - 1
    return shares .. pack('>I4', serial) .. versions
  end)
  return serial
end

local function state_of(serial)
  local workers, is_filled, cursor = record('>I4BI4c0', get(merged_key(serial, 'v')))
  return { workers = workers or 0, is_filled = is_filled == 1, cursor = cursor or '' }
end

local function save_state(serial, state)
  put_listed(merged_key(serial, 'v'),
    pack('>I4BI4c0', state.workers, state.is_filled and 1 or 0, #state.cursor, state.cursor), UNREAD)
end

local function take_seat(worker, profile)
  local own = next_number()
  local shared = record('>I4', get(profile_key(profile))) or share(worker, profile)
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
  delete_listed(merged_key(serial, 'v'), UNREAD)
  set_timer(now, 'G' .. merged_key(serial, ''))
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
    for at = 1, #shares - 12 + 1, 12 do
      if read('>I4I4I4', shares, at) ~= shared then report(others, sub(shares, at, at + 12 - 1)) end
    end
    return concat(others)
  end)
end

local function fill_from(entry, into, worker)
  effort = effort - 2
  local class, behind = parse_class(entry, 2)
  if not machine.serves(worker, class) then return sub(entry, 1, behind - 1) end
  local tenant, rank, rest = read('>I2c0I8', entry, behind)
  machine.insert_front(into, class, tenant, rank, sub(entry, rest))
  return sub(entry, 1, rest - 9)
end

local function fill(into, worker)
  local state, prefix = state_of(into.version), 'r' .. name(into.queue_prefix) .. '\000'
  while not state.is_filled and effort > 0 do
    effort = effort - 8
    local entries, passed = range(prefix, 32, state.cursor ~= '' and state.cursor), ''
    state.is_filled = #entries < 32
    for _, entry in ipairs(entries) do
      if passed == '' or sub(entry, 1, #passed) ~= passed then passed = fill_from(entry, into, worker) end
    end
    state.cursor = passed .. '\255\255\255\255\255\255\255\255\255'
  end
  save_state(into.version, state)
  return state.is_filled
end

function machine.merged_classes(worker, group, given_profile)
  local own, shared, profile, is_filled = machine.seat(worker)
  if not own then own, shared, profile = take_seat(worker, given_profile) end
  local both = { machine.merged_class('w' .. worker, own), machine.merged_class('g' .. group, shared) }
  if is_filled == 1 then return both end
  is_filled = fill(both[1], worker) and fill(both[2], worker)
  put_listed(seat_key(worker), pack('>I4I4I8B', own, shared, profile, is_filled and 1 or 0), UNREAD)
  return is_filled and both
end
--@pool/modules.lua:32
end,
function() local get = exports[2] local put = exports[3] local remove = exports[9] local range = exports[10] local first = exports[11] local RUNS = exports[17] local ENDED = exports[18] local name = exports[20] local record = exports[23] local set_timer = exports[24] local include = exports[25] local parse_class = exports[30] local task_by = exports[34] local report = exports[53] local listed_task = exports[54] local set_state = exports[65] local route = exports[66] local make_ready = exports[67] local enter = exports[70] local collect = exports[72] local finish = exports[73] local read = exports[84] local sub = exports[85] local byte = exports[86] local min = exports[90] local machine = exports[95] -- luacheck: ignore 211
--@pool/timers.lua:3
function machine.reroute()
  if header.passes == 0 then return end
  local entries = range('r\000\009w', 24, header.cursor ~= '' and header.cursor)
  for _, entry in ipairs(entries) do
    local _, behind = parse_class(entry, 2)
    local task = task_by(sub(entry, behind + 10 + read('>I2', entry, behind)))
    if task and task.state == 114 and route(task) ~= task.worker then make_ready(task, task.at) end
  end
  header.cursor = entries[24] and entries[24] .. '\000' or ''
  if header.cursor == '' then header.passes = header.passes - 1 end
  if header.passes > 0 then set_timer(now, 'R') end
end

local function expire(id)
  local task = task_by(id)
  if not task or task.deadline == 0 or task.deadline > now then return end
  if task.state == 112 or ENDED[task.state] or machine.interrupt(task, 'expired') then return end
  if not RUNS[task.state] then finish(task, 120, 2) end
end

local function fire(timer, subject)
  if timer == 'E' then
    expire(subject)
  elseif timer == 'B' then
    machine.ask_for_balance(subject)
  elseif timer == 'I' then
    machine.trim_archive()
    return 24
  elseif timer == 'D' then
    machine.follow_dead_letters()
    return 24
  elseif timer == 'F' then
    local task = task_by(subject)
    if task and ENDED[task.state] and not machine.settle(task, false) then return set_timer(now, timer .. subject) or 24 end
  elseif timer == 'L' then
    include(freed, subject)
  elseif timer == 'N' then
    local held = record('>I8I2c0', get(subject))
    if held and held > 0 and held <= now then put(subject, false) end
  elseif timer == 'O' then
    machine.cancel_orphan(subject)
  elseif timer == 'S' then
    machine.remind(subject)
  elseif timer == 'G' then
    return collect(subject) or 24
  elseif timer == 'A' then
    return machine.regroup(subject) or 24
  elseif timer == 'R' then
    return machine.reroute() or 24
  elseif timer == 'W' then
    return machine.reclaim(sub(subject, 1, 8), byte(subject, 9) == 1) or 24
  end
  return 1
end

function machine.run_timers()
  local left = 24
  while left > 0 do
    local at, rest, entry = first('z')
    if not at or at > now then break end
    remove(entry, 'z')
    left = left - fire(sub(rest, 1, 1), sub(rest, 2))
  end
  local states = { 'd', 'y', 'a', header.format == 4 and 'w' or nil }
  for _, prefix in ipairs(states) do
    for _ = 1, 24 do
      local at, id, entry = first(prefix)
      if not at or at > now then break end
      local task = listed_task(prefix, entry, id)
      if task and prefix == 'a' then
        set_state(task, 97, now + 1000)
        report(synced.overdue, name(id))
      elseif task then
        enter(task)
      end
    end
  end
  header.due = min(first('z') or 2251799813685248, 2251799813685248)
  for _, prefix in ipairs(states) do header.due = min(header.due, first(prefix) or 2251799813685248) end
end
--@pool/modules.lua:33
end,
function() local get = exports[2] local blob = exports[21] local fields = exports[22] local parts_of = exports[42] local put_part = exports[44] local pack = exports[83] local read = exports[84] local sub = exports[85] local pcall = exports[88] local min = exports[90] local machine = exports[95] -- luacheck: ignore 211
--@pool/inspect/attempts.lua:4
local function append_failure(stored, failure)
  local count, all, at = read('>I4', stored) + 1, stored .. failure, 5
  while count > 20 or #all - at + 1 - 33 * count > 32768 do
    count, at = count - 1, at + 33 + read('>I4', all, at + 29)
  end
  return pack('>I4', count) .. sub(all, at)
end

function machine.record_failure(task, error)
  local parts = parts_of(task)
  local before, stored = task.has_parts == 1 and get(parts .. 'e'), task.has_parts == 1 and get(parts .. 'f')
  local replaced = error and error ~= before and before or ''
  local failure = pack('>I4I8I8c8BI4c0', task.starts, task.fence, now, task.worker, error and 0 or 1, #replaced, replaced)
  put_part(task, 'f', stored and fields(pcall(append_failure, stored, failure)) or '\000\000\000\001' .. failure)
  local location = not error and get('W' .. task.worker)
  if error then put_part(task, 'e', error) end
  if location then
    put_part(task, pack('>c1B', 'h', task.starts % 20),
      pack('>I4', task.starts) .. location)
  end
  machine.tally(task.spec.kind, error and 12 or 13, 1)
end

function machine.append_log(stored, text)
  if not stored or #stored < 4 then stored = '\000\000\000\000' end
  local dropped, line, at = read('>I4', stored), blob(text), 5
  local all = string.find(stored, line, 5, true) and stored or stored .. line
  while #all - at + 1 > 32768 do
    dropped, at = min(dropped + 1, 4294967295), at + 4 + read('>I4', all, at)
  end
  return pack('>I4', dropped) .. sub(all, at)
end
--@pool/modules.lua:34
end,
function() local get = exports[2] local prefetch = exports[4] local remove = exports[9] local delete_listed = exports[13] local ENDED = exports[18] local number = exports[19] local blob = exports[21] local record = exports[23] local upgrade = exports[27] local task_by = exports[34] local save = exports[35] local parts_of = exports[42] local put_part = exports[44] local put_body = exports[45] local claimed = exports[55] local repeated = exports[56] local note = exports[58] local set_state = exports[65] local release_key = exports[69] local enter = exports[70] local delete_part = exports[71] local collect = exports[72] local pack = exports[83] local read = exports[84] local sub = exports[85] local byte = exports[86] local unpack = exports[87] local min = exports[90] local max = exports[91] local stamp = exports[93] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/durable/checkpoints.lua:3
local function new_checkpoint(kind, state, order, began, ended, due, failures, cause, child, error, among, value)
  return kind and {
    kind = kind, state = state, order = order, began = began, ended = ended, due = due, failures = failures, cause = cause,
    child = child, error = error, among = among, value = value,
  }
end

function machine.new_signal(due, value)
  return new_checkpoint(2, 1, 0, now, 0, due, 0, 0, '', '', '', value)
end

function machine.encode_checkpoint(each)
  return pack('>BBI8I8I8I8I4BI2c0I4c0I4c0', each.kind, each.state, each.order, each.began, each.ended, each.due, each.failures, each.cause,
    #each.child, each.child, #each.error, each.error, #each.among, each.among)
end

function machine.stored_reply(each) return '\012' .. machine.encode_checkpoint(each) .. blob(each.value) end

function machine.checkpoint(task, title)
  if task.has_parts == 0 then return end
  local parts = parts_of(task)
  prefetch({ parts .. 'tr' .. title, parts .. 'ts' .. title, parts .. 'tq',
    parts .. 'te' })
  local found, value = new_checkpoint(record('>BBI8I8I8I8I4BI2c0I4c0I4c0', get(parts .. 'tr' .. title))),
    get(parts .. 'ts' .. title)
  found = found or value and new_checkpoint(0, 1, 0, 0, 0, 0, 0, 0, '', '', '')
  if found then found.value = found.state == 1 and value or '' end
  return found
end

function machine.summary(task)
  local count, bytes, updates, keeps = record('>I4I8I8B', task.has_parts == 1 and get(parts_of(task) .. 'tq'))
  return { count = count or 0, bytes = bytes or 0, updates = updates or 0, keeps = keeps or 0 }
end

local function put_summary(task, summary)
  put_part(task, 'tq', pack('>I4I8I8B', summary.count, summary.bytes, summary.updates, summary.keeps))
end

function machine.put_checkpoint(task, title, new)
  local before, summary = machine.checkpoint(task, title), machine.summary(task)
  if before and before.order > 0 then
    new.order, new.began = before.order, before.began
    summary.bytes = max(0, summary.bytes - #before.value)
  else
    new.order = stamp()
    summary.count = summary.count + 1
  end
  new.ended = new.state == 0 and 0 or now
  summary.bytes = summary.bytes + #new.value
  summary.keeps = new.keeps or summary.keeps
  put_summary(task, summary)
  put_part(task, 'tr' .. title, machine.encode_checkpoint(new))
  if new.state == 1 then put_part(task, 'ts' .. title, new.value) end
end

function machine.put_recorded(task, title, new)
  if new.replaces == 0 and new.state ~= 0 then task.crashes = 0 end
  machine.put_checkpoint(task, title, new)
  save(task)
end


function machine.read_record(command)
  local parts = { read('>I2c0I8I2c0BBI8I8I8I8I4BI2c0I4c0I4c0I4c0BB', command, 2) }
  local new = new_checkpoint(unpack(parts, 4, 16 - 1))
  new.replaces, new.keeps = parts[16], parts[17]
  return claimed(parts[1], parts[2], 117), parts[3], new, parts[#parts]
end

local function may_become(old, new)
  return old.kind == new.kind and old.state == 0
    and (new.state ~= 0 or new.failures > old.failures)
end

function machine.clear_step_failure(task, succeeded)
  local key = parts_of(task) .. 'te'
  local retried_step = record('>I2c0I8I4c0', task.has_parts == 1 and get(key))
  if retried_step and (retried_step == '' or not succeeded or succeeded == retried_step) then
    delete_listed(key)
    remove('E' .. task.id)
  end
end

commands[30] = function(command)
  local task, title, new = machine.read_record(command)
  if not task then return '\005' end
  local old = machine.checkpoint(task, title)
  if old and not (may_become(old, new) or (new.replaces == 1 and old.kind == new.kind)) then return machine.stored_reply(old) end
  if new.state == 0 and not upgrade(60000) then return '\013' end
  if new.kind == 0 and new.state == 1 and new.replaces == 0 then
    machine.clear_step_failure(task, title)
  end
  machine.put_recorded(task, title, new)
  return '\000'
end

commands[42] = function(command)
  local id, fence, part, prefix, updates, inner = read('>I2c0I8I4c0I4c0I8I4c0', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  local parts = parts_of(task)
  prefetch({ parts .. part, parts .. 'tq' })
  local last_write = get(parts .. part)
  local has_last_write = last_write and sub(last_write, 1, #prefix) == prefix
  if not has_last_write or machine.summary(task).updates < updates then return '\005' end
  return commands[byte(inner)](inner)
end

function machine.add_update(task, title)
  local summary = machine.summary(task)
  summary.updates = summary.updates + 1
  put_part(task, 'tn' .. number(summary.updates), title)
  put_summary(task, summary)
  save(task)
end

function machine.announce(task, title)
  machine.add_update(task, title)
  if task.state == 119 then
    enter(task)
  elseif task.state == 117 then
    machine.signal(task, '+')
  end
end

function machine.send_signal(token, id, title, value)
  local reply, task = repeated(token), task_by(id)
  if reply or not task then return reply or '\007' end
  if ENDED[task.state] or task.spec.routing == 3 then return '\006' end
  local old, summary = machine.checkpoint(task, title), machine.summary(task)
  local new = machine.new_signal(old and old.due or 0, value)
  if old and (not may_become(old, new) or old.due <= now) then return machine.stored_reply(old) end
  if summary.count + (old and 0 or 1) > 10000 or summary.bytes + #value > 16777216 then
    return '\008' .. blob('')
  end
  if not upgrade(60000) then return '\013' end
  reply = note(token, task)
  machine.put_checkpoint(task, title, new)
  machine.announce(task, title)
  return reply
end

commands[31] = function(command) return machine.send_signal(read('>I4c0I2c0I2c0I4c0', command, 2)) end

function machine.suspend_run(task, at, seen)
  local summary, count, updates = machine.summary(task), record('>I4I8', seen)
  local has_seen_all = updates == summary.updates and count <= summary.count
  local is_due = at <= now or (task.deadline > 0 and task.deadline <= now)
  task.crashes = 0
  if not has_seen_all or is_due or not upgrade(60000) then return machine.requeue(task, 0) end
  set_state(task, 119, min(at, 2251799813685248))
  if task.spec.at_once > 1 and get(parts_of(task) .. 'tg') then release_key(task) end
end


local function add_late_signals(signals, task, seen)
  local updates = machine.summary(task).updates
  if seen > updates then return false end
  for update = seen + 1, updates do
    local title = get(parts_of(task) .. 'tn' .. number(update))
    if not title or title == '(cancel)' then return false end
    local signal = machine.checkpoint(task, title)
    if signal and signal.kind == 2 and signal.state == 1 then
      signals[#signals + 1] = { title, signal.value }
    end
  end
  return true
end


local function renumber(signals)
  local counts = {}
  for _, signal in ipairs(signals) do
    local prefix = string.match(signal[1], '^(.* %(message )%d+%)$')
    if prefix then
      counts[prefix] = (counts[prefix] or 0) + 1
      signal[1] = prefix .. counts[prefix] .. ')'
    end
  end
end

function machine.begin_again(task, restart)
  local updates, body, count, at = record('>I8I4c0I4', restart)
  if not updates then return machine.requeue(task, 0) end
  local signals = {}
  for position = 1, count do
    local title, value, behind = read('>I2c0I4c0', restart, at)
    signals[position], at = { title, value }, behind
  end
  if not add_late_signals(signals, task, updates) then return machine.requeue(task, 0) end
  if #signals > count then renumber(signals) end
  machine.clear_step_failure(task)
  local lasting = {}
  for _, part in ipairs({ 'tc', 'o', 'v' }) do
    lasting[part] = get(parts_of(task) .. part) or nil
  end
  collect(parts_of(task))
  task.order, task.has_parts, task.crashes = stamp(), 0, 0
  put_body(task, body)
  for part, value in pairs(lasting) do put_part(task, part, value) end
  for _, signal in ipairs(signals) do machine.put_checkpoint(task, signal[1], machine.new_signal(0, signal[2])) end
  machine.requeue(task, 0)
end

function machine.forget(task, title)
  local old = machine.checkpoint(task, title)
  if not old then return end
  for _, part in ipairs({ 'tp', 'tr', 'ts' }) do delete_part(parts_of(task) .. part .. title) end
  if old.order > 0 then
    local summary = machine.summary(task)
    summary.count, summary.bytes = max(0, summary.count - 1), max(0, summary.bytes - #old.value)
    put_summary(task, summary)
  end
end
--@pool/modules.lua:35
end,
function() local get = exports[2] local insert = exports[8] local remove = exports[9] local range = exports[10] local delete_listed = exports[13] local ENDED = exports[18] local number = exports[19] local name = exports[20] local set_timer = exports[24] local upgrade = exports[27] local task_by = exports[34] local save = exports[35] local parts_of = exports[42] local put_part = exports[44] local pack = exports[83] local read = exports[84] local sub = exports[85] local byte = exports[86] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/durable/children.lua:3
local function take_outcome(checkpoint, child)
  if child.state == 111 then
    checkpoint.state, checkpoint.value = 1, get('b' .. child.id) or ''
  else
    checkpoint.state, checkpoint.value = child.state == 120 and 2 or 3, ''
    checkpoint.failures, checkpoint.cause, checkpoint.error = child.failures, child.cause, get(parts_of(child) .. 'e') or ''
  end
end

local function attach(parent, title, child, checkpoint, is_own)
  checkpoint.value = ''
  if ENDED[child.state] then return take_outcome(checkpoint, child) end
  insert('f' .. name(child.id) .. pack('>BI8I8', 0, 2251799813685248, parent.order) .. name(parent.id) .. title)
  child.has_followers = 1
  save(child)
  if is_own then put_part(parent, 'tp' .. title, number(child.order) .. child.id) end
end

local function call_child(command, is_detached)
  local parent, title, new, at = machine.read_record(command)
  if not parent then return '\005' end
  local old = machine.checkpoint(parent, title)
  if old then return machine.stored_reply(old) end
  if not upgrade(60000) then return '\013' end
  local reply = machine.add_tasks(machine.read_add(command, at), true)
  if byte(reply) > 1 then return reply end
  if reply ~= '\000' then new.child = sub(reply, 4) end
  if new.child == parent.id then return '\006' end
  local child = task_by(new.child)
  if not child then return '\007' end
  attach(parent, title, child, new, reply == '\000' and not is_detached)
  machine.put_recorded(parent, title, new)
  return machine.stored_reply(machine.checkpoint(parent, title))
end

commands[32] = function(command) return call_child(command, false) end
commands[34] = function(command) return call_child(command, true) end

local function is_finished(parent) return parent.state == 111 or parent.state == 99 end
local function has_checkpoints(task) return not is_finished(task) or machine.summary(task).keeps == 1 end

commands[35] = function(command)
  local id, fence, title, is_own = read('>I2c0I8I2c0B', command, 2)
  local parent = task_by(id)
  if not parent then return '\007' end
  if parent.fence ~= fence or parent.state == 117 or not has_checkpoints(parent) then return '\006' end
  local checkpoint = machine.checkpoint(parent, title)
  local child = checkpoint and task_by(checkpoint.child)
  if not child then return '\007' end
  if checkpoint.state == 1 then return '\000' end
  if checkpoint.state ~= 0 then checkpoint.began = checkpoint.began + 1 end
  checkpoint.state, checkpoint.failures, checkpoint.cause = 0, 0, 0
  checkpoint.error, checkpoint.among = '', ''
  put_part(parent, 'tr' .. title, machine.encode_checkpoint(checkpoint))
  attach(parent, title, child, checkpoint, is_own == 1)
  machine.put_checkpoint(parent, title, checkpoint)
  if checkpoint.state == 0 then machine.add_update(parent, title) else machine.announce(parent, title) end
  return '\000'
end

local function waiting_parent(child, order, link)
  local id, at = read('>I2c0', link)
  local parent, title = task_by(id), sub(link, at)
  if not parent or parent.order ~= order or not has_checkpoints(parent) then return end
  local checkpoint = machine.checkpoint(parent, title)
  if not checkpoint or checkpoint.state ~= 0 or checkpoint.child ~= child.id then return end
  return parent, title, checkpoint
end

function machine.tell_parent(child, order, link)
  local parent, title, checkpoint = waiting_parent(child, order, link)
  if not parent then return end
  delete_listed(parts_of(parent) .. 'tp' .. title)
  take_outcome(checkpoint, child)
  if parent.state == 111 then checkpoint.value = '' end
  machine.put_checkpoint(parent, title, checkpoint)
  machine.announce(parent, title)
end

function machine.cancel_orphan(subject)
  local child = task_by(sub(subject, 9))
  if not child or ENDED[child.state] then return end
  local prefix = 'f' .. name(child.id) .. '\000' .. number(2251799813685248)
  local links = range(prefix, 24)
  if not links[1] and child.order ~= read('>I8', subject) then return end
  subject = number(child.order) .. child.id
  for _, entry in ipairs(links) do
    local order, behind = read('>I8', entry, #prefix + 1)
    local parent, title = waiting_parent(child, order, sub(entry, behind))
    if parent and not is_finished(parent) then return put_part(parent, 'tp' .. title, subject) end
    if not parent or #links == 24 then remove(entry) end
  end
  if #links == 24 then set_timer(now, 'O' .. subject) else machine.cancel(child.id) end
end
--@pool/modules.lua:36
end,
function() local get = exports[2] local put = exports[3] local remove = exports[9] local put_listed = exports[12] local ENDED = exports[18] local number = exports[19] local name = exports[20] local record = exports[23] local set_timer = exports[24] local spec_of = exports[32] local task_by = exports[34] local unique_of = exports[39] local resident_of = exports[40] local parts_of = exports[42] local put_body = exports[45] local watch_deadline = exports[47] local is_fresh = exports[49] local is_between_runs = exports[50] local note = exports[58] local set_state = exports[65] local release_key = exports[69] local collect = exports[72] local finish = exports[73] local pack = exports[83] local sub = exports[85] local min = exports[90] local floor = exports[92] local machine = exports[95] -- luacheck: ignore 211
--@pool/produce/names.lua:4
local function bound_name(spec)
  local suffix = '\000' .. spec.kind
  return sub(spec.unique, -#suffix) == suffix and sub(spec.unique, 1, -#suffix - 1)
end

local function holder_of(spec)
  local held, id = record('>I8I2c0', get(unique_of(spec)))
  if not held then return end
  local task = held == 0 and task_by(id)
  local holds = task and (task.spec.hold == 1 and is_fresh(task) or task.spec.hold == 2 and not ENDED[task.state])
  return (held > now or holds) and id
end

function machine.name_holder(spec)
  if spec.routing == 3 then
    local id = get(resident_of(spec))
    return id and task_by(id) and id
  end
  if spec.hold == 0 then return end
  local id = holder_of(spec)
  if id then return id end
  id = holder_of({ tenant = spec.tenant, unique = bound_name(spec) or spec.unique .. '\000' .. spec.kind })
  local holder = id and task_by(id)
  return holder and holder.spec.kind == spec.kind and id
end

function machine.take_names(task, held)
  local spec = task.spec
  if spec.routing == 3 then
    put_listed(resident_of(spec), task.id)
  elseif spec.hold ~= 0 then
    put(unique_of(spec), pack('>I8I2c0', held, #task.id, task.id))
    if held > 0 then set_timer(held, 'N' .. unique_of(spec)) end
  end
end

function machine.is_superseded(task)
  return task.has_followers == 0 and machine.is_outdated(task)
end

function machine.supersede(spec)
  local _, id = record('>I8I2c0', bound_name(spec) and get(unique_of(spec)))
  local earlier = id and task_by(id)
  if earlier and is_between_runs(earlier) and earlier.has_followers == 0 then finish(earlier, 99, 0) end
end

function machine.is_outdated(task)
  if not bound_name(task.spec) then return false end
  local _, id = record('>I8I2c0', get(unique_of(task.spec)))
  if id then return id ~= task.id end
  return task.spec.hold ~= 3
end

local function remember_merged(id, task)
  local retention = machine.stored_retention(task)
  local held = min(now + (retention and retention.ids or 600000), 2251799813685248)
  put('D' .. id, pack('>I8I2c0', held, #task.id, task.id))
  set_timer(held, 'ND' .. id)
end

function machine.merged_before(add)
  local _, id = record('>I8I2c0', add.ids[1] and get('D' .. add.ids[1]))
  return id and '\001' .. name(id)
end

local function take_options(task, template)
  local old, new = task.spec, template.spec
  local bytes = pack('>I2c0I4I2c0BI4BBBI2c0I4I4BI2c0I2c0', #new.kind, new.kind, new.version, #new.tenant, new.tenant, new.priority, new.crashes, new.parks,
    new.batch, new.routing, #new.key, new.key, new.slot, new.at_once, old.hold, #old.unique, old.unique, #old.alias, old.alias)
  task.spec = spec_of(old.has_own_id and bytes .. '\255' or bytes)
  if task.deadline > 0 then remove('z' .. number(task.deadline) .. 'E' .. task.id, 'z') end
  task.deadline = template.deadline
  watch_deadline(task)
end

function machine.replace(add, template, holder)
  local task, spec = task_by(holder), template.spec
  if not task or not is_fresh(task) or add.on_taken == 0 or not add.bodies[1] then return '\006' end
  local changes_limit = spec.key ~= task.spec.key and task.for_key + template.for_key > 0
  local has_signals = task.has_parts == 1 and machine.summary(task).count > 0
  if spec.kind ~= task.spec.kind or changes_limit or has_signals then return '\006' end
  for _, id in ipairs(add.after) do
    if id == holder or (task.has_followers == 1 and task_by(id).state == 98) then return '\006' end
  end
  local reply, state = note(add.token, task), task.state
  if spec.has_own_id then remember_merged(add.ids[1], task) end
  local due = (state == 98 or state == 100 or state == 121) and task.at or task.since
  if add.on_taken == 2 then due = min(add.due, floor(task.order / 1000) + add.span) end
  local keeps_key = spec.key == task.spec.key and spec.routing == task.spec.routing
  set_state(task, 100, due)
  if not keeps_key or add.after[1] then release_key(task) end
  put_body(task, add.bodies[1])
  take_options(task, template)
  if task.pending > 0 or task.has_parts == 1 then
    collect(parts_of(task))
    task.order, task.pending = task.order + 1, 0
  end
  machine.follow(task, add.after, due)
  return reply
end
--@pool/modules.lua:37
end,
function() local get = exports[2] local put = exports[3] local insert = exports[8] local remove = exports[9] local range = exports[10] local ENDED = exports[18] local number = exports[19] local name = exports[20] local record = exports[23] local upgrade = exports[27] local task_by = exports[34] local save = exports[35] local put_part = exports[44] local set_state = exports[65] local finish = exports[73] local activate = exports[74] local pack = exports[83] local read = exports[84] local sub = exports[85] local max = exports[91] local machine = exports[95] -- luacheck: ignore 211
--@pool/produce/followers.lua:3
local function unblock(task, due)
  if task.pending > 0 then set_state(task, 98, due) else activate(task, due, 100) end
end

local function link(before, task, position)
  insert('f' .. name(before.id)
    .. pack('>BI8I8', task.spec.batch == 1 and 0 or 1, position, task.order) .. task.id)
  task.pending, before.has_followers = task.pending + 1, 1
  save(before)
end

local function copy_result(before, task, position)
  local shared = 'B' .. number(before.at) .. name(before.id)
  local holders = header.format == 4 and record('>I8', get(shared .. '\000')) or 0
  if holders == 0 then
    local result = get('b' .. before.id) or ''
    if result == '' and before.discards == 1 then return end
    if #result < 16384 or task.spec.batch == 1 or not upgrade(86400000) then
      return put_part(task, 'ti' .. number(position), result)
    end
    put(shared, result)
  end
  put(shared .. '\000', number(holders + 1))
  put_part(task, 'tj' .. number(position), shared)
end

function machine.follow(task, after, due)
  for at = 1, #after do
    local before = task_by(after[at])
    local state = before and before.state
    if state == 111 then
      copy_result(before, task, at - 1)
    elseif ENDED[state] and task.spec.batch == 1 then
      task.failed = task.failed + 1
    elseif state == 99 then
      return finish(task, 99, 3)
    elseif state then
      link(before, task, at - 1)
    end
  end
  unblock(task, due)
end

function machine.settle(before, is_dropped)
  local state, all = before.state, 'f' .. name(before.id)
  local stays = state == 120 and not is_dropped
  local entries = range(stays and all .. '\000' or all, 24)
  for _, entry in ipairs(entries) do
    remove(entry)
    local position, order, rest = read('>I8I8', entry, #all + 2)
    local task = position ~= 2251799813685248 and task_by(sub(entry, rest))
    if position == 2251799813685248 then
      machine.tell_parent(before, order, sub(entry, rest))
    elseif task and task.state == 98 and task.order == order then
      if state == 111 or task.spec.batch == 1 then
        if state == 111 then copy_result(before, task, position) else task.failed = task.failed + 1 end
        task.pending = max(0, task.pending - 1)
        unblock(task, task.at)
      else
        finish(task, 99, 3)
      end
    end
  end
  if #entries < 24 and not stays then
    before.has_followers = 0
    save(before)
    if before.discards == 1 then put('b' .. before.id, false) end
  end
  return #entries < 24
end

function machine.rejoin_batch(member)
  local batch, position = string.match(member.id, '^(.*)%-(%d+)$')
  local last = batch and member.spec.batch == 2 and task_by(batch .. '-then')
  if not last or last.state ~= 98 or last.failed == 0
    or range('f' .. name(member.id) .. '\000', '1')[1] then
    return
  end
  last.failed = last.failed - 1
  link(member, last, tonumber(position))
  save(last)
end

function machine.release_result(key)
  local shared = get(key)
  if not shared then return end
  local holders = record('>I8', get(shared .. '\000')) or 0
  put(shared .. '\000', holders > 1 and number(holders - 1))
  if holders <= 1 then put(shared, false) end
end
--@pool/modules.lua:38
end,
function() local get = exports[2] local put = exports[3] local prefetch = exports[4] local insert = exports[8] local remove = exports[9] local range = exports[10] local first = exports[11] local ENDED = exports[18] local number = exports[19] local name = exports[20] local fields = exports[22] local record = exports[23] local decode_task = exports[33] local task_by = exports[34] local unique_of = exports[39] local parts_of = exports[42] local report = exports[53] local listed_task = exports[54] local forget_tokens = exports[57] local set_state = exports[65] local collect = exports[72] local pack = exports[83] local read = exports[84] local sub = exports[85] local byte = exports[86] local pcall = exports[88] local concat = exports[89] local min = exports[90] local max = exports[91] local floor = exports[92] local own_id_entry = exports[94] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/retention.lua:3
local FINAL = { 'c', 'x', 'o' }




local function decode_retention(stored)
  if not stored or retentions[stored] then return retentions[stored] end
  local done_count, done_age, dead_count, dead_age, ids, ceiling = record('>I8I8I8I8I8I8', stored)
  local done = { count = done_count, age = done_age }
  local dead = { count = dead_count, age = dead_age }
  retentions[stored] = ids and { ['o'] = done, ['c'] = done, ['x'] = dead, ids = ids,
    ceiling = ceiling }
  return retentions[stored]
end

function machine.stored_retention(task)
  return decode_retention(get('g' .. name(task.group) .. task.spec.kind))
    or decode_retention(get('g'))
end

local function retention_of(task)
  return machine.stored_retention(task) or decode_retention(string.rep(number(2251799813685248), 48 / 8))
end

local function counter_of(state) return state == 'x' and 'dead' or 'done' end

local function ended_task(state, entry)
  local task = listed_task(state, entry, sub(entry, 10))
  if not task then header[counter_of(state)] = max(0, header[counter_of(state)] - 1) end
  return task
end


local function prefetch_ended(entries, count, from, archived)
  local keys = {}
  for at = 1, count do keys[at] = 'j' .. sub(entries[at], from + 8) end
  for at = 1, archived and count or 0 do keys[count + at] = 'J' .. sub(entries[at], from, from + 8 - 1) end
  prefetch(keys)
end

local function shelf_of(task)
  local spec, group = task.spec, task.group
  return pack('>c1BBI2c0I2c0I2c0', 'e', task.state == 120 and 1 or 0, spec.has_own_id and 1 or 0, #group, group,
    #spec.kind, spec.kind, #spec.tenant, spec.tenant)
end




local function size_of(shelf)
  if not shelf_sizes[shelf] then
    local stored = get(shelf)
    shelf_sizes[shelf] = stored and #stored >= 8 and read('>I8', stored) or 0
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
  local last = get('F' .. state)
  return last and #last >= 9 and ended <= read('>I8', last, 2)
end

local function take_from_shelf(shelf, entry)
  remove(entry, shelf)
  resize_shelf(shelf, -1)
end

function machine.unshelve(task)
  if not is_shelved(string.char(task.state), task.at) then return end
  local shelf = shelf_of(task)
  take_from_shelf(shelf, pack('>c0I8c0', shelf, task.at, task.id))
end

function machine.remove_task(task)
  if task.has_followers == 1 and not machine.settle(task, true) then return false end
  set_state(task, 110, 0)
  put('b' .. task.id, false)
  if task.has_parts == 1 then collect(parts_of(task)) end
  local spec = task.spec
  local entry = spec.has_own_id and own_id_entry(task.id, spec.tenant)
  if entry then remove(entry) end
  if spec.hold ~= 0 and get(unique_of(spec)) == number(0) .. name(task.id) then put(unique_of(spec), false) end
  if spec.alias ~= '' and get('A' .. spec.alias) == task.id then put('A' .. spec.alias, false) end
  return true
end




local function new_done_shape(id, head)
  local task = decode_task(id, pcall(read, '>BI8I8I8I8c8I8I4I4I4I4I4I4BBBBBBBBI2c0I4c0', head))
  local spec = task and task.spec
  return task and task.has_parts + task.has_followers + spec.hold + #spec.alias == 0
    and { spec = spec, shelf = shelf_of(task), retention = retention_of(task) }
end


local function done_shape(id)
  local head = tasks[id] == nil and get('j' .. id)
  if not head or byte(head) ~= 111 then return end
  local rest = sub(head, 62)
  if done_shapes[rest] == nil then done_shapes[rest] = new_done_shape(id, head) end
  if done_shapes[rest] then return done_shapes[rest], (read('>I8', head, 2)) end
end


local function remove_done(id, shape, ended)
  local spec, entry = shape.spec, pack('>BI8c0', 111, ended, id)
  remove(entry, 'o')
  if is_shelved('o', ended) then take_from_shelf(shape.shelf, shape.shelf .. sub(entry, 2)) end
  header.done = max(0, header.done - 1)
  machine.unarchive(ended, id)
  machine.tally(spec.kind, 3, -1)
  put('j' .. id, false)
  put('b' .. id, false)
  local by_own_id = spec.has_own_id and own_id_entry(id, spec.tenant)
  if by_own_id then remove(by_own_id) end
end

local function is_young(entry, from, age) return floor(read('>I8', entry, from) / 1000) + age > now end


local function trim_done(shelf, shape, most)
  local surplus, from = min(size_of(shelf) - shape.retention['o'].count, most), #shelf + 1
  if surplus <= 1 then return 0 end
  local entries = range(shelf, surplus)
  local count = #entries
  while shape.spec.has_own_id and count > 0 and is_young(entries[count], from, shape.retention.ids) do count = count - 1 end
  prefetch_ended(entries, count, from, true)
  for at = 1, count do
    local time, behind = read('>I8', entries[at], from)
    local id = sub(entries[at], behind)
    local own, ended = done_shape(id)
    if ended ~= time or own.shelf ~= shelf then return at - 1 end
    remove_done(id, own, ended)
  end
  return count
end

local function trim_shelf(shelf, state, retention)
  local surplus = size_of(shelf) - retention[state].count
  if surplus <= 0 and (state == 'x' or header.done <= retention.ceiling) then return false end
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
  local left, shelves = 64, {}
  for _, state in ipairs(FINAL) do
    local entries = header[counter_of(state)] > own[state].count and left > 0 and range(state, left, get('F' .. state)) or {}
    left = left - #entries
    prefetch_ended(entries, #entries, 2)
    if entries[1] then put('F' .. state, entries[#entries] .. '\000') end
    for _, entry in ipairs(entries) do
      local shape = state == 'o' and done_shape(sub(entry, 10))
      local task = not shape and ended_task(state, entry)
      local shelf = shape and shape.shelf or task and shelf_of(task)
      if shelf then
        insert(shelf .. sub(entry, 2), shelf)
        resize_shelf(shelf, 1)
        if not shelves[shelf] then
          shelves[shelf] = true
          report(shelves, { key = shelf, state = state, shape = shape, retention = shape and shape.retention or retention_of(task) })
        end
      end
    end
  end
  local deletions = 2 * 64
  for _, shelf in ipairs(shelves) do
    if shelf.shape then deletions = deletions - trim_done(shelf.key, shelf.shape, deletions) end
    while deletions > 0 and trim_shelf(shelf.key, shelf.state, shelf.retention) do deletions = deletions - 1 end
  end
  return left > 0
end

local function decode_cursors(stored)
  local cursors, at = {}, 5
  for index = 1, read('>I4', stored) do
    local state, age, from, behind = read('>BI8I4c0', stored, at)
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

local function ended_at(entry) return floor(read('>I8', entry, 2) / 1000) end


local function advance_cursor(cursors, cursor)
  local state, from = cursor.state, cursor.from ~= '' and cursor.from
  local entries = range(state, '1', from)
  if entries[1] and ended_at(entries[1]) + cursor.age <= now then
    entries = range(state, cursors.left + 1, from)
    local count = #entries
    while is_young(entries[count], 2, cursor.age) do count = count - 1 end
    prefetch_ended(entries, count, 2, state == 'o')
  end
  for _, entry in ipairs(entries) do
    local ended = ended_at(entry)
    if ended + cursor.age > now then return ended + cursor.age end
    if cursors.left == 0 then return 0 end
    cursors.left = cursors.left - 1
    local id = sub(entry, 10)
    local shape, time
    if state == 'o' then shape, time = done_shape(id) end
    local task = not shape and ended_task(state, entry)
    local retention = shape and shape.retention or task and retention_of(task)
    if retention and ended + retention[state].age > now then
      cursor.from = entry .. '\000'
      add_cursor(cursors, state, retention[state].age)
    elseif shape then
      remove_done(id, shape, time)
    elseif task and not machine.remove_task(task) then
      return 0
    end
  end
  return 2251799813685248
end

local function sweep_by_age(own)
  local cursors = get('G') and fields(pcall(decode_cursors, get('G'))) or {}
  for _, state in ipairs(FINAL) do add_cursor(cursors, state, own[state].age) end
  cursors.left = 64
  local next, encoded = 2251799813685248, {}

  for at, cursor in ipairs(cursors) do
    next = min(next, advance_cursor(cursors, cursor))
    encoded[at] = pack('>BI8I4c0', byte(cursor.state), cursor.age, #cursor.from, cursor.from)
  end
  put('G', pack('>I4', #encoded) .. concat(encoded))
  return next
end

commands[26] = function(command)
  local members, count, at = read('>I8I4', command, 2)
  if members ~= header.members then return '\006' end
  for _ = 1, count do
    local key, value, behind = read('>I4c0I4c0', command, at)
    put(key, value)
    at = behind
  end
  put('G', false)
  return '\000'
end

commands[27] = function(command)
  if not machine.follow_dead_letters() then return '\011' .. pack('>I8I4', 0, 0) end
  local own, dead = decode_retention(sub(command, 2)), header.dead
  done_shapes = {}
  local is_counted = sweep_by_count(own)
  local expiry = sweep_by_age(own)
  forget_tokens(24)
  return '\011' .. pack('>I8I4', is_counted and min(expiry, first('O') or 2251799813685248) or 0, max(0, dead - header.dead))
end
--@pool/modules.lua:39
end,
function() local get = exports[2] local put = exports[3] local range = exports[10] local name = exports[20] local record = exports[23] local set_timer = exports[24] local include = exports[25] local upgrade = exports[27] local parse_class = exports[30] local task_by = exports[34] local parts_of = exports[42] local put_part = exports[44] local claimed = exports[55] local rank_of = exports[60] local group_of = exports[62] local set_state = exports[65] local make_ready = exports[67] local read = exports[84] local sub = exports[85] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/control/moves.lua:3
function machine.regroup(subject)
  local tenant, behind = read('>I2c0', subject)
  local group, from = group_of(tenant), sub(subject, behind)
  for _ = 1, 24 do
    local next = range('r', '1', from ~= '' and from)[1]
    if not next then return end
    local class = parse_class(next, 2)
    local prefix = 'r' .. class.key .. name(tenant)
    local entry = class.group ~= group and range(prefix, '1', sub(from, 1, #prefix) == prefix and from)[1]
    local task = entry and task_by(sub(entry, #prefix + 9))
    if task and task.state == 114 and task.group ~= group then make_ready(task, task.at) end
    from = entry and entry .. '\000' or 'r' .. class.key .. '\255\255\255\255\255\255\255\255\255'
  end
  set_timer(now, 'A' .. name(tenant) .. from)
end

commands[17] = function(command)
  local tenant, group = read('>I2c0I2c0', command, 2)
  local stored = group ~= 'default' and group
  if get('a' .. tenant) ~= stored then
    put('a' .. tenant, stored)
    machine.regroup(name(tenant))
  end
  return '\000'
end

commands[28] = function(command)
  local id, fence, worker = read('>I2c0I8' .. 'c8', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  local _, draining, _, group = record('>I8BBI2c0I4c0', get('w' .. worker))
  local is_active = draining == 0 and group == task.group
  local may_move = task.cancelled == 0 and task.group == group_of(task.spec.tenant)
  if not (is_active and machine.serves(worker, task.spec) and may_move) then return '\006' end
  put_part(task, 'td', (get(parts_of(task) .. 'td') or '') .. task.worker)
  machine.undo_start(task)
  local has_own_queue = task.spec.routing >= 2 or upgrade(86400000)
  set_state(task, 114, rank_of(task), has_own_queue and worker)
  if not has_own_queue then include(notices, '\001' .. worker) end
  return '\000'
end
--@pool/modules.lua:40
end,
function() local get = exports[2] local first = exports[11] local put_listed = exports[12] local delete_listed = exports[13] local number = exports[19] local blob = exports[21] local record = exports[23] local task_by = exports[34] local save = exports[35] local parts_of = exports[42] local put_part = exports[44] local claimed = exports[55] local repeated = exports[56] local note = exports[58] local finish = exports[73] local pack = exports[83] local read = exports[84] local concat = exports[89] local max = exports[91] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/residents.lua:3
local function inbox_of(task)
  local stored = get(parts_of(task) .. 'tx') or '\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000'
  local from, next, bytes, turns, stopping, signalled = record('>I8I8I8I8BB', stored)
  return from and { first = from, next = next, bytes = bytes, turns = turns, stopping = stopping, signalled = signalled }
end

local function encode_inbox(inbox)
  return pack('>I8I8I8I8BB', inbox.first, inbox.next, inbox.bytes, inbox.turns, inbox.stopping, inbox.signalled)
end

local function save_inbox(task, inbox)
  put_part(task, 'tx', encode_inbox(inbox))
  save(task)
end

local function message_of(task, at) return parts_of(task) .. 'tm' .. number(at) end

function machine.has_stopped(task)
  local inbox = task.spec.routing == 3 and inbox_of(task)
  return inbox and inbox.stopping == 1 and inbox.first == inbox.next
end

commands[9] = function(command)
  local token, resident, stop, message = read('>I4c0I4c0BI4c0', command, 2)
  local reply, id = repeated(token), get(resident)
  local task = id and task_by(id)
  if reply or not task then return reply or '\007' end
  local inbox = inbox_of(task)
  if not inbox then return '\010\000' end
  if stop == 1 then
    inbox.stopping = 1
  elseif inbox.stopping == 1 then
    return '\006'
  elseif inbox.next - inbox.first >= 10000 or inbox.bytes + #message > 16777216 then
    return '\008' .. blob('')
  else
    put_listed(message_of(task, inbox.next), message)
    inbox.next, inbox.bytes = inbox.next + 1, inbox.bytes + #message
  end
  reply = note(token, task)
  if task.state == 117 and inbox.signalled == 0 then
    inbox.signalled = 1
    machine.signal(task)
  end
  save_inbox(task, inbox)
  if task.state ~= 117 and machine.has_stopped(task) then
    if task.starts == 0 then finish(task, 99, 0) else machine.succeed(task, '') end
  end
  return reply
end

commands[10] = function(command)
  local id, fence, from, is_first = read('>I2c0I8I8B', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  local inbox, messages, bytes = inbox_of(task), {}, 0
  if not inbox then return '\010\000' end
  if inbox.signalled == 1 then
    inbox.signalled = 0
    save_inbox(task, inbox)
  end
  for at = max(from, inbox.first), inbox.next - 1 do
    if #messages >= 256 or bytes >= 1048576 then break end
    local message = get(message_of(task, at)) or ''
    messages[#messages + 1], bytes = blob(message), bytes + #message
  end
  local kept = is_first == 1 and get(parts_of(task) .. 'tk')
  kept = kept and '\000\000\000\001' .. blob(kept) or '\000\000\000\000'
  return pack('BB', 4, task.cancelled) .. encode_inbox(inbox)
    .. kept .. pack('>I4', #messages) .. concat(messages)
end

commands[11] = function(command)
  local id, fence, turn, messages, bytes, keeps, at = read('>I2c0I8I8I4I8I4', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  local inbox = inbox_of(task)
  if not inbox then return '\010\000' end
  if turn ~= inbox.turns or inbox.first + messages > inbox.next then return '\006' end
  for each = inbox.first, inbox.first + messages - 1 do delete_listed(message_of(task, each)) end
  inbox.first, inbox.turns, inbox.bytes = inbox.first + messages, inbox.turns + 1, max(0, inbox.bytes - bytes)
  if keeps > 0 then put_part(task, 'tk', (read('>I4c0', command, at))) end
  task.crashes = 0
  save_inbox(task, inbox)
  return '\000'
end
--@pool/modules.lua:41
end,
function() local get = exports[2] local remove = exports[9] local put_listed = exports[12] local delete_listed = exports[13] local number = exports[19] local blob = exports[21] local record = exports[23] local set_timer = exports[24] local task_by = exports[34] local is_fresh = exports[49] local report = exports[53] local pack = exports[83] local read = exports[84] local sub = exports[85] local byte = exports[86] local stamp = exports[93] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/produce/schedules.lua:3
local function schedule_of(key)
  local version, revision, due, timer, missed, last, plan, timing, template, behind = record('>I4I8I8I8I8I2c0I4c0I4c0I4c0', get(key))
  return version and {
    version = version, revision = revision, due = due, timer = timer, missed = missed, last = last, plan = plan, timing = timing,
    template = template, paused = sub(get(key), behind, behind),
  }
end

local function save_schedule(key, each, timer)
  remove('z' .. number(each.timer) .. 'S' .. key, 'z')
  if timer < 2251799813685248 then set_timer(timer, 'S' .. key) end
  local encoded = pack('>I4I8I8I8I8I2c0I4c0I4c0I4c0', each.version, each.revision, each.due, timer, each.missed, #each.last, each.last,
    #each.plan, each.plan, #each.timing, each.timing, #each.template, each.template)
  put_listed(key, encoded .. each.paused)
end

function machine.pause_schedule(key, paused)
  local each = schedule_of(key)
  if not each then return '\007' end
  each.paused, each.revision = paused and '\001' or '', stamp()
  save_schedule(key, each, each.due)
  return '\000'
end

function machine.remind(key)
  local each = schedule_of(key)
  if each then save_schedule(key, each, now + 1000) end
  report(synced.schedules, blob(key))
end

commands[18] = function(command)
  local key, version, due, plan, timing, template = read('>I4c0I4I8I4c0I4c0I4c0', command, 2)
  local each = schedule_of(key) or { version = 0, timer = 0, missed = 0, last = '', paused = '' }
  if version < each.version then return '\006' end
  if version == each.version and timing == each.timing and template == each.template then return '\000' end
  if timing ~= each.timing then each.due, each.plan = due, plan end
  each.version, each.timing, each.template, each.revision = version, timing, template, stamp()
  save_schedule(key, each, each.due)
  return '\000'
end

commands[19] = function(command)
  local key, revision, due, plan, missed, cancels, count, at = read('>I4c0I8I8I4c0I8BI4', command, 2)
  local each = schedule_of(key)
  if not each or each.revision ~= revision then return '\006' end
  if cancels == 1 then machine.cancel(each.last) end
  each.missed = each.missed + missed
  for _ = 1, count do
    local add
    add, at = machine.read_add(command, at)
    local reply = machine.add_tasks(add, false)
    if reply == '\000' and add.ids[1] then
      each.last = add.ids[1]
    elseif byte(reply) == 1 then
      each.last = sub(reply, 4)
    else
      each.missed = each.missed + 1
    end
  end
  each.revision, each.due, each.plan = stamp(), due, plan
  save_schedule(key, each, due)
  return '\000'
end

commands[20] = function(command)
  local key = read('>I4c0', command, 2)
  if not get(key) then return '\007' end
  local each = schedule_of(key)
  delete_listed(key)
  if each then
    remove('z' .. number(each.timer) .. 'S' .. key, 'z')
    local last = task_by(each.last)
    if last and is_fresh(last) then machine.cancel(each.last) end
  end
  return '\000'
end
--@pool/modules.lua:42
end,
function() local get = exports[2] local put = exports[3] local TIMED = exports[16] local ENDED = exports[18] local name = exports[20] local include = exports[25] local account = exports[26] local task_by = exports[34] local is_shadow = exports[48] local enter = exports[70] local finish = exports[73] local call = exports[82] local read = exports[84] local sub = exports[85] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/control/operator.lua:3
commands[23] = function(command)
  local limit, paused = read('>I4c0B', command, 2)
  if sub(limit, 1, 1) == 'S' then return machine.pause_schedule(limit, paused == 1) end
  if paused == 1 then call('HSET', LIMITS, '!' .. limit, '') else call('HDEL', LIMITS, '!' .. limit) end
  account(limit).paused = paused == 1
  if paused == 0 and account(limit).holds then machine.end_holds(account(limit), 2251799813685248) end
  include(freed, limit)
  return '\000'
end

commands[24] = function(command)
  local task = task_by((read('>I2c0', command, 2)))
  if not task then return '\007' end
  if not TIMED[task.state] then return '\006' end
  enter(task)
  return '\000'
end

commands[25] = function(command)
  local id, state = read('>I2c0B', command, 2)
  local task = task_by(id)
  if not task then return '\007' end
  local is_uncancelled_run = state == 117 and task.cancelled == 0
  if task.state ~= state or (is_uncancelled_run and not machine.cancel_signal(task)) or is_shadow(task) then return '\006' end
  if state == 117 then machine.cast_shadow(task) end
  if is_uncancelled_run then machine.signal(task) end
  if not ENDED[state] then finish(task, 99, 0) end
  return machine.remove_task(task) and '\000' or '\001' .. name(id)
end

commands[33] = function(command)
  local worker, member, notes = read('>c8I4c0I4c0', command, 2)
  if not get('w' .. worker) then return '\005' end
  if member ~= '' then put('M' .. worker, member) end
  if notes ~= '' then put('Y', notes) end
  return '\000'
end
--@pool/modules.lua:43
end,
function() local put = exports[3] local insert = exports[8] local ENDED = exports[18] local account = exports[26] local decode_task = exports[33] local exists = exports[46] local watch_deadline = exports[47] local set_state = exports[65] local take_key = exports[68] local enter = exports[70] local call = exports[82] local read = exports[84] local pcall = exports[88] local min = exports[90] local max = exports[91] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/import.lua:3
commands[21] = function(command)
  local id, head, at = read('>I2c0I4c0', command, 2)
  if header.migrating == 0 or exists(id) then return '\000' end
  local after, count
  after, at = machine.read_names(command, at)
  count, at = read('>I4', command, at)
  for _ = 1, count do
    local table, key, value
    table, key, value, at = read('>BI4c0I4c0', command, at)
    if table == 0 then put(key, value) else call('HSET', KEYS[table + 1], key, value) end
    if KEYS[table + 1] == LIMITS then machine.set_bounds(account(key), value) end
  end
  count, at = read('>I4', command, at)
  for _ = 1, count do
    local entry
    entry, at = read('>I4c0', command, at)
    insert(entry)
  end
  header.due = min(header.due, now)
  local task = decode_task(id, pcall(read, '>BI8I8I8I8c8I8I4I4I4I4I4I4BBBBBBBBI2c0I4c0', head))
  if not task then return '\000' end
  local state, holds_key = task.state, task.holds_key
  task.state, task.holds_key, header.stamp = 110, 0, max(header.stamp, task.order)
  if not ENDED[state] then watch_deadline(task) end
  if holds_key == 1 then take_key(task) end
  if state == 98 then
    machine.follow(task, after, task.at)
  elseif state == 114 then
    enter(task)
  else
    set_state(task, state, task.at, task.worker)
  end
  if state == 117 then call('ZADD', HEARTBEATS, '0', task.worker) end
  return '\000'
end
--@pool/modules.lua:44
end,
function() local get = exports[2] local put = exports[3] local insert = exports[8] local remove = exports[9] local first = exports[11] local ENDED = exports[18] local record = exports[23] local set_timer = exports[24] local task_by = exports[34] local parts_of = exports[42] local collect = exports[72] local pack = exports[83] local read = exports[84] local sub = exports[85] local max = exports[91] local floor = exports[92] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/archive.lua:3
local SHELF_PREFIXES = { [0] = 'J\000', [1] = 'J\001' }



local function save_archive() put('I', pack('>I8I8I8', archive.limit, archive[0], archive[1])) end

local function load_archive()
  if archive then return end
  local limit, bytes, workflow_bytes = record('>I8I8I8', get('I'))
  archive = { limit = limit or 0, [0] = bytes or 0, [1] = workflow_bytes or 0 }
end

local function archive_entry(ended, id, shelf, size)
  local entry = pack('>c1BI8I8', 'J', shelf, ended, size)
  return shelf == 1 and entry .. id or entry
end

local function archived_key(ended) return pack('>c1I8', 'J', ended) end

local function set_keeps(task, keeps)
  local summary = machine.summary(task)
  put(parts_of(task) .. 'tq', pack('>I4I8I8B', summary.count, summary.bytes, summary.updates, keeps))
end

local function drop_archived(shelf, entry)
  local _, _, ended, size, behind = read('>c1BI8I8', entry)
  remove(entry, SHELF_PREFIXES[shelf])
  put(archived_key(ended), false)
  archive[shelf] = max(0, archive[shelf] - size)
  local workflow = shelf == 1 and task_by(sub(entry, behind))
  if not workflow or not ENDED[workflow.state] or workflow.at ~= ended then return end
  set_keeps(workflow, 0)
  return workflow
end

function machine.trim_archive()
  load_archive()
  local limit = floor(archive.limit / 2)
  for shelf = 0, 1 do
    local deletions = shelf == 0 and 24 or 1
    while deletions > 0 and archive[shelf] > limit do
      deletions = deletions - 1
      local _, _, oldest = first(SHELF_PREFIXES[shelf])
      if not oldest then archive[shelf] = 0 end
      local workflow = oldest and drop_archived(shelf, oldest)
      if workflow then collect(parts_of(workflow) .. 't') end
    end
  end
  if max(archive[0], archive[1]) > limit then set_timer(now, 'I') end
  deferred[save_archive] = true
end

function machine.limit_archive(limit)
  load_archive()
  archive.limit = limit
  machine.trim_archive()
  return '\000'
end

function machine.has_archive()
  load_archive()
  return archive.limit > 0
end

function machine.body_for_archive(task) return machine.has_archive() and get('b' .. task.id) or '' end

function machine.archive(task, body)
  load_archive()
  local summary = task.has_parts == 1 and machine.summary(task)
  local is_workflow = summary and summary.count > 0 and summary.keeps == 0 and task.spec.routing ~= 3
  local size = 200 + #body
  if is_workflow then size = size + summary.bytes + 700 * summary.count end
  if size > floor(archive.limit / 2) or not (is_workflow or task.state == 111) then return end
  if is_workflow then
    set_keeps(task, 1)
    collect(parts_of(task) .. 'ti')
    collect(parts_of(task) .. 'tj')
  end
  local shelf = is_workflow and 1 or 0
  put(archived_key(task.at), pack('>BI8I4c0', shelf, size, #body, body))
  insert(archive_entry(task.at, task.id, shelf, size), SHELF_PREFIXES[shelf])
  archive[shelf] = archive[shelf] + size
  machine.trim_archive()
end

function machine.unarchive(ended, id)
  load_archive()
  if archive[0] + archive[1] == 0 then return end
  local shelf, size = record('>BI8I4c0', get(archived_key(ended)))
  if not SHELF_PREFIXES[shelf] then return end
  drop_archived(shelf, archive_entry(ended, id, shelf, size))
  deferred[save_archive] = true
end

commands[38] = function(command)
  return machine.limit_archive((read('>I8', command, 2)))
end
--@pool/modules.lua:45
end,
function() local get = exports[2] local remove = exports[9] local TIMED = exports[16] local ENDED = exports[18] local number = exports[19] local parts_of = exports[42] local finish = exports[73] local machine = exports[95] -- luacheck: ignore 211
--@pool/durable/compensation.lua:3
function machine.cancel_signal(task) return machine.checkpoint(task, '(cancel)') end

local function compensates(task) return task.has_parts == 1 and get(parts_of(task) .. 'tc') end

function machine.ask_to_compensate(task, cause)
  if not compensates(task) then return false end
  remove('z' .. number(task.deadline) .. 'E' .. task.id, 'z')
  task.deadline = 0
  machine.put_checkpoint(task, '(cancel)', machine.new_signal(0, cause))
  machine.add_update(task, '(cancel)')
  return true
end

function machine.interrupt(task, cause)
  local state = task.state
  if ENDED[state] or not compensates(task) then return false end
  if machine.cancel_signal(task) then return state ~= 112 end
  machine.ask_to_compensate(task, cause)
  if state == 117 then
    machine.signal(task, '+')
  elseif TIMED[state] or state == 112 or state == 97 then
    machine.enter_with_all_retries(task)
  end
  return true
end

function machine.end_compensated(task)
  local signal = machine.cancel_signal(task)
  if signal and signal.value == 'expired' then
    finish(task, 120, 2)
  else
    finish(task, 99, 0)
  end
end
--@pool/modules.lua:46
end,
function() local get = exports[2] local put = exports[3] local range = exports[10] local number = exports[19] local record = exports[23] local set_timer = exports[24] local task_by = exports[34] local save = exports[35] local encode_task = exports[36] local parts_of = exports[42] local put_part = exports[44] local pack = exports[83] local read = exports[84] local sub = exports[85] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/dead_letters.lua:3
commands[39] = function(command)
  local dead_kind, follower = read('>I2c0I2c0', command, 2)
  local key = 'U' .. dead_kind
  if follower == '' then
    put(key, false)
    return '\000'
  end
  local since = record('>I8I2c0', get(key)) or header.stamp
  put(key, pack('>I8I2c0', since, #follower, follower))
  if not get('V') then put('V', number(since)) end
  return '\000'
end

function machine.note_death()
  if get('V') then set_timer(now, 'D') end
end

local function follow_dead_letter(dead)
  local since, follower = record('>I8I2c0', get('U' .. dead.spec.kind))
  if not since or dead.at <= since or get(parts_of(dead) .. 'o') then return end
  local tenant = dead.spec.tenant
  local spec = pack('>I2c0I4I2c0BI4BBBI2c0I4I4BI2c0I2c0', #follower, follower, dead.spec.version, #tenant, tenant, dead.spec.priority, 5, 0,
    0, 0, 0, '', 0, 1, 0, 0, '', 0, '')
  local origin = pack('>BI2c0', 2, #dead.id, dead.id)
  local id = dead.id .. string.format('@dead-%.0f', dead.at)
  machine.add_tasks({
    parent = '', spec = spec .. origin, due = 0, deadline = 0, on_taken = 0, after = {}, ids = { id },
    bodies = { get('b' .. dead.id) or '' }, last = '', last_spec = '',
  }, false)
  local task = task_by(id)
  if not task then return end
  local head = encode_task(dead)
  local last_error = get(parts_of(dead) .. 'e') or ''
  put_part(task, 'o', pack('>I4c0I4c0', #head, head, #last_error, last_error))
  save(task)
end

function machine.follow_dead_letters()
  local cursor = record('>I8', get('V'))
  if not cursor then return true end
  local entries = range('x', 24, 'x' .. number(cursor + 1))
  for _, entry in ipairs(entries) do
    put('V', sub(entry, 2, 9))
    local dead = task_by(sub(entry, 10))
    if dead then follow_dead_letter(dead) end
  end
  if #entries == 24 then machine.note_death() end
  return #entries < 24
end
--@pool/modules.lua:47
end,
function() local get = exports[2] local put_listed = exports[12] local number = exports[19] local record = exports[23] local upgrade = exports[27] local task_by = exports[34] local parts_of = exports[42] local repeated = exports[56] local read = exports[84] local byte = exports[86] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/durable/mailbox.lua:3
commands[37] = function(command)
  local token, id, mailbox, value, starts, at = read('>I4c0I2c0I2c0I4c0I4', command, 2)
  local reply = repeated(token)
  if reply then return reply end
  if starts > 0 then
    if not upgrade(60000) then return '\013' end
    reply = machine.add_tasks(machine.read_add(command, at), true)
    if byte(reply) > 1 then return reply end
  end
  local task = task_by(id)
  if not task then return '\007' end
  local closed_by = record('>I8', get(parts_of(task) .. 'tf'))
  if task.state == 117 and closed_by == task.fence then return '\006' end
  if starts > 0 and (task.cancelled == 1 or machine.cancel_signal(task)) then return '\006' end
  local counter = parts_of(task) .. 'tb' .. mailbox
  local count = record('>I8', get(counter)) or 0
  repeat
    count = count + 1
    reply = machine.send_signal(token, id, mailbox .. string.format('\032(message\032%d)', count), value)
  until byte(reply) ~= 12
  if byte(reply) == 1 then put_listed(counter, number(count)) end
  return reply
end
--@pool/modules.lua:48
end,
function() local get = exports[2] local put = exports[3] local blob = exports[21] local record = exports[23] local set_timer = exports[24] local account = exports[26] local report = exports[53] local call = exports[82] local pack = exports[83] local read = exports[84] local byte = exports[86] local min = exports[90] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/parts/grants.lua:3
commands[41] = function(command)
  local limit, expected, waiting, running, latest, ledger, row, next = read('>I4c0I4c0I8I8I8I4c0I4c0I8', command, 2)
  local each = account(limit)
  machine.set_bounds(each, each.limit)
  local fits = each.waiting <= waiting and each.running <= running and each.next <= latest
  if not fits or (get('Q' .. limit) or '') ~= expected then return '\006' end
  put('Q' .. limit, ledger ~= '' and ledger)
  if row == '' then put('Z' .. limit, false) end
  if next > 0 then each.next = next end
  return commands[16]('\016' .. blob(limit) .. blob(row))
end

local function pace(limit)
  local row = account(limit).limit
  if not row or byte(row, -1) ~= 255 or #row < 11 then return end
  local period, phase, is_yielding, is_contended = read('>I4I4BB', row, #row - 11 + 1)
  return period, phase, is_yielding == 1, is_contended == 1
end

local function demand(limit)
  local is_blocked, has_timer, doublings = record('>BBB', get('Z' .. limit))
  return is_blocked == 1, has_timer == 1, min(doublings or 0, 3)
end

local function save_demand(limit, is_blocked, has_timer, doublings)
  local key = 'Z' .. limit
  local value = (is_blocked or has_timer) and pack('>BBB', is_blocked and 1 or 0, has_timer and 1 or 0, doublings)
  if value ~= (get(key) or false) then put(key, value) end
end

function machine.note_demand(limit, is_blocked, is_freed)
  local period, _, is_yielding = pace(limit)
  if not period then return end
  local _, has_timer, doublings = demand(limit)
  is_blocked = is_blocked and not account(limit).paused
  if (is_blocked and period > 0 and not has_timer) or (is_freed and is_yielding) then
    has_timer = true
    set_timer(now, 'B' .. limit)
  end
  save_demand(limit, is_blocked, has_timer, doublings)
end

function machine.note_empty_queue(limit, has_spare)
  local period, _, _, is_contended = pace(limit)
  if not period then return end
  if not demand(limit) then save_demand(limit, false, false) end
  if is_contended and has_spare then set_timer(now, 'B' .. limit) end
end

function machine.note_overdraft(limit)
  if pace(limit) then set_timer(now + 500 - now % 500, 'B' .. limit) end
end

function machine.ask_for_balance(limit)
  local period, phase, is_yielding, is_contended = pace(limit)
  local is_blocked, _, doublings = demand(limit)
  local has_timer = is_blocked and (period or 0) > 0
  local each = account(limit)
  local is_overdrawn = each.bounds and each.waiting > each.bounds.waiting
  if is_overdrawn then machine.note_overdraft(limit) end
  if has_timer or is_yielding or is_contended or is_overdrawn then report(synced.schedules, blob('Z' .. limit)) end
  if has_timer then
    period, phase = period * 2 ^ doublings, phase * 2 ^ doublings
    set_timer(now + period - (now + phase) % period, 'B' .. limit)
  end
  save_demand(limit, is_blocked, has_timer, has_timer and min(doublings + 1, 3) or 0)
end


commands[40] = function(command)
  if header.format ~= 0 then return '\006' end
  header.format = 128
  local stored = pack('>BBBI8I8I8I8I8I8I8c8BI4c0', 128, 0, 0, 0, 0, 0, 0, 0, 0, 0, '\000\000\000\000\000\000\000\000', 0, 0, '')
  local directory = read('>I4c0', command, 2)
  call('HSET', RECORDS, 'H', stored, 'C', directory)
  return '\000'
end
--@pool/modules.lua:49
end,
function() local get = exports[2] local prefetch = exports[4] local number = exports[19] local name = exports[20] local record = exports[23] local save = exports[35] local parts_of = exports[42] local put_part = exports[44] local report = exports[53] local claimed = exports[55] local collect = exports[72] local pack = exports[83] local read = exports[84] local commands = exports[96] -- luacheck: ignore 211
--@pool/durable/output.lua:3
commands[43] = function(command)
  local id, fence, generation, page_number, page, published = read('>I2c0I8I4I4I4c0I4c0', command, 2)
  local task = claimed(id, fence, 117)
  if not task then return '\005' end
  local parts, page_part = parts_of(task), 'p' .. number(generation) .. number(page_number)
  prefetch({ parts .. 'u', parts .. page_part })
  local stored = record('>I4', get(parts .. 'u'))
  if (stored and stored > generation) or get(parts .. page_part) then return '\000' end
  if stored ~= generation then
    if stored then collect(parts .. 'p' .. number(stored)) end
    put_part(task, 'u', pack('>I4', generation))
  end
  put_part(task, page_part, page)
  if #published > 0 then put_part(task, 'v', published) end
  save(task)
  report(changes, '\005' .. name(id))
  return '\000'
end
--@pool/modules.lua:50
end,
function() local UNREAD = exports[6] local insert = exports[8] local remove = exports[9] local fields = exports[22] local set_timer = exports[24] local include = exports[25] local account = exports[26] local report = exports[53] local cap_next_start = exports[80] local set_limit = exports[81] local call = exports[82] local pack = exports[83] local read = exports[84] local byte = exports[86] local pcall = exports[88] local concat = exports[89] local min = exports[90] local max = exports[91] local stamp = exports[93] local machine = exports[95] local commands = exports[96] -- luacheck: ignore 211
--@pool/control/holds.lua:3
local function read_hold(bytes, at)
  local kind, budget, decided, next, interval, expires, due, behind = read('>I2c0I2c0I8I8I8I8I8', bytes, at)
  return { kind = kind, budget = budget, stamp = decided, next = next, interval = interval, expires = expires, due = due }, behind
end

local function read_holds(row)
  local holds, count, at = {}, read('>I4', row)
  for index = 1, count do holds[index], at = read_hold(row, at) end
  return holds[1] and holds
end

function machine.decode_holds(row) return fields(pcall(read_holds, row)) end

local function save_holds(each, holds)
  local key, encoded = '~' .. each.name, { pack('>I4', #holds) }
  each.holds = holds[1] and holds
  if not each.holds then
    call('HDEL', LIMITS, key)
    return remove(key, UNREAD)
  end
  for _, held in ipairs(holds) do
    local kind, budget = held.kind, held.budget
    report(encoded, pack('>I2c0I2c0I8I8I8I8I8', #kind, kind, #budget, budget, held.stamp, held.next, held.interval, held.expires, held.due))
  end
  call('HSET', LIMITS, key, concat(encoded))
  insert(key, UNREAD)
end

function machine.held_until(each, kind)
  local latest = now
  for _, held in ipairs(each.holds) do
    if held.kind == kind then latest = max(latest, min(math.ceil(held.next / 1000), held.expires)) end
  end
  return latest > now and latest
end

local function hold_older_workers(each, time)
  if not each.bounds then set_limit(each.name, '\000\008\000\000\000\000\000\000\000\008\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\001\000\000\000\000\000\000') end
  if byte(each.limit, -1) ~= 255 then each.next = max(each.next, time + each.bounds.tolerance) end
end

commands[47] = function(command)
  local limit, behind = read('>I4c0', command, 2)
  local new, each = read_hold(command, behind), account(limit)
  local holds, place = each.holds or {}, 1
  while holds[place] and (holds[place].kind ~= new.kind or holds[place].budget ~= new.budget) do place = place + 1 end
  local old = holds[place]
  if old and ((new.budget == '' and old.expires >= new.expires) or old.stamp > new.stamp) then return '\000' end
  holds[place] = new
  save_holds(each, holds)
  if new.budget == '' then hold_older_workers(each, new.next) end
  set_timer(new.expires, 'L' .. limit)
  include(freed, limit)
  return '\000'
end

function machine.end_holds(each, time)
  local kept, is_of_handler = {}, false
  for _, held in ipairs(each.holds) do
    if held.expires > time then report(kept, held) else is_of_handler = is_of_handler or held.budget == '' end
  end
  if #kept == #each.holds then return end
  save_holds(each, kept)
  if not is_of_handler then return end
  if each.limit == '\000\008\000\000\000\000\000\000\000\008\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\000\001\000\000\000\000\000\000' then set_limit(each.name, '') end
  if each.next then cap_next_start(each) end
end

function machine.pace_start(each, task)
  machine.end_holds(each, now)
  local has_changed = false
  for _, held in ipairs(each.holds or {}) do
    if held.interval > 0 and (held.kind == '' or held.kind == task.spec.kind) then
      held.next, has_changed = max(held.next, now * 1000 - 50000) + held.interval, true
    end
  end
  if has_changed then save_holds(each, each.holds) end
end
--@pool/modules.lua:51
end,
function() local get = exports[2] local put = exports[3] local UNREAD = exports[6] local put_listed = exports[12] local delete_listed = exports[13] local number = exports[19] local name = exports[20] local blob = exports[21] local fields = exports[22] local record = exports[23] local set_timer = exports[24] local report = exports[53] local repeated = exports[56] local note_value = exports[59] local pack = exports[83] local read = exports[84] local pcall = exports[88] local concat = exports[89] local min = exports[90] local max = exports[91] local floor = exports[92] local stamp = exports[93] local commands = exports[96] -- luacheck: ignore 211
--@pool/control/budgets.lua:3
local function end_of_slot(period)
  local length = max(1, math.ceil(period / 60))
  return now - now % length + length + period + max(floor(length / 2), 50)
end


local function read_window(stored, latest)
  local slots, tickets, deleted_at, _, count, at = {}, {}, read('>I8I2c0I4', stored)
  for _ = 1, count do
    local ends, units, spends, behind = read('>I8I8I4', stored, at)
    if ends > now then report(slots, { ends = min(ends, latest), units = units, spends = spends }) end
    at = behind
  end
  count, at = read('>I4', stored, at)
  for _ = 1, count do
    local part, kind, fence, shares_calls, cost, asks_at, behind = read('>I4I2c0I8BI8I8', stored, at)
    if asks_at + 2000 > now then
      report(tickets, { part = part, kind = kind, fence = fence, shares_calls = shares_calls, cost = cost, asks_at = asks_at })
    end
    at = behind
  end
  return slots, tickets, deleted_at
end

local function load_meter(budget, tenant, rate, period)
  local key = 'L' .. name(budget) .. (tenant and '\001' .. tenant or '\000')
  local slots, tickets, deleted_at = fields(pcall(read_window, get(key), end_of_slot(period)))
  return {
    key = key, budget = budget, tenant = tenant, rate = rate, period = period, slots = slots or {}, tickets = tickets or {},
    deleted_at = deleted_at or 0,
  }
end

local function meters_of(budget, tenant, rate, tenant_rate, period)
  local meters = {}
  if tenant_rate < 2251799813685248 then report(meters, load_meter(budget, tenant, tenant_rate, period)) end
  if rate < 2251799813685248 then report(meters, load_meter(budget, nil, rate, period)) end
  return meters
end

local function save_meter(meter)
  local encoded, expiry = { '' }, 0
  for _, slot in ipairs(meter.slots) do
    report(encoded, pack('>I8I8I4', slot.ends, slot.units, slot.spends))
    expiry = slot.ends
  end
  report(encoded, pack('>I4', #meter.tickets))
  for _, ticket in ipairs(meter.tickets) do
    report(encoded, pack('>I4I2c0I8BI8I8', ticket.part, #ticket.kind, ticket.kind, ticket.fence, ticket.shares_calls, ticket.cost, ticket.asks_at))
    expiry = max(expiry, ticket.asks_at + 2000)
  end
  if expiry > meter.deleted_at then set_timer(expiry, 'N' .. meter.key) end
  encoded[1] = pack('>I8I2c0I4', max(expiry, meter.deleted_at), 0, '', #meter.slots)
  put(meter.key, expiry > 0 and concat(encoded))
end

local function sum(items, field, count)
  local total = 0
  for at = 1, count or #items do total = total + items[at][field] end
  return total
end

local function due_of(meter, ahead, cost)
  local excess, due = sum(meter.slots, 'units') + cost + sum(meter.tickets, 'cost', ahead) - meter.rate, now
  for _, slot in ipairs(meter.slots) do
    if excess <= 0 then return due end
    excess, due = excess - slot.units, slot.ends
  end
  return excess > 0 and max(due, now + 2000 / 2) or due
end


local function place_of(meter, own)
  for at, ticket in ipairs(meter.tickets) do
    local is_same_line = ticket.part == own.part and ticket.kind == own.kind and ticket.shares_calls == own.shares_calls
    if is_same_line and ticket.fence == own.fence then return at - 1 end
  end
  return #meter.tickets
end

local function add_units(meter, units, spends)
  local ends, slot = end_of_slot(meter.period), meter.slots[#meter.slots]
  if not slot or slot.ends ~= ends then
    slot = { ends = ends, units = 0, spends = 0 }
    report(meter.slots, slot)
  end
  slot.units, slot.spends = min(slot.units + units, 17592186044416), min(slot.spends + spends, 4294967295)
end

local function pace_of(meter)
  local lines = 0
  for _, ticket in ipairs(meter.tickets) do
    if ticket.fence == 0 then lines = lines + 1 end
  end
  local share_of_rate = sum(meter.slots, 'units') / max(1, sum(meter.slots, 'spends')) / max(1, meter.rate)
  return floor(min(share_of_rate * (meter.period * 90 * 10) * max(1, lines), 250000))
end

local function asks_at(meter, due)
  local renewal = max(1000, min(floor(meter.period / 60), 60000))
  return min(due, max(due_of(meter, 0, math.ceil(meter.rate / 10)), now + renewal))
end

local function due_hold(meter, ticket, due)
  local limit = meter.tenant and 't' .. meter.tenant or 'k' .. ticket.kind
  local kind, budget, next = meter.tenant and ticket.kind or '', meter.budget, asks_at(meter, due)
  local expires = next + max(2000, min(floor(meter.period / 10), 10000))
  local interval = ticket.shares_calls == 0 and pace_of(meter) or 0
  return pack('>I4I4c0I2c0I2c0I8I8I8I8I8', ticket.part, #limit, limit, #kind, kind, #budget, budget, stamp(), next * 1000, interval, expires, due)
end

local function spent(slot, holds)
  return '\015' .. pack('>I8I8I8BI4', slot, 0, 0, 0, #holds) .. concat(holds)
end

commands[44] = function(command)
  local budget, rates = read('>I2c0I4c0', command, 2)
  if #rates > 0 then put_listed('$' .. budget, rates, UNREAD) else delete_listed('$' .. budget, UNREAD) end
  return '\000'
end

local function refuse_spend(meter, ticket, due)
  ticket.asks_at = asks_at(meter, due)
  local place = place_of(meter, ticket)
  if place < 64 then meter.tickets[place + 1] = ticket end
  local held = due_hold(meter, ticket, ticket.fence == 0 and due or due_of(meter, #meter.tickets, 0))
  save_meter(meter)
  return '\015' .. pack('>I8I8I8BI4', 0, due, ticket.asks_at, meter.tenant and 1 or 0, 1) .. held
end

commands[45] = function(command)
  local token, budget, tenant, cost, part, kind, fence, shares_calls = read('>I4c0I2c0I2c0I8I4I2c0I8B', command, 2)
  local slot = record('>I8', get('O' .. token))
  if slot then return spent(slot, {}) end
  local rate, tenant_rate, period = record('>I8I8I8', get('$' .. budget))
  if not rate then return '\007' end
  if cost > min(rate, tenant_rate) then return '\008' .. blob('') end
  local meters = meters_of(budget, tenant, rate, tenant_rate, period)
  local ticket = { part = part, kind = kind, fence = fence, shares_calls = shares_calls, cost = cost }
  for _, meter in ipairs(meters) do
    local due = due_of(meter, place_of(meter, ticket), cost)
    if due > now then return refuse_spend(meter, ticket, due) end
  end
  for _, meter in ipairs(meters) do
    local place = place_of(meter, ticket)
    if place < #meter.tickets then table.remove(meter.tickets, place + 1) end
    add_units(meter, cost, 1)
    save_meter(meter)
  end
  note_value(token, number(end_of_slot(period)))
  return spent(end_of_slot(period), {})
end

local function correct_slot(meter, ends, estimate, cost)
  for _, slot in ipairs(meter.slots) do
    if slot.ends == ends then
      slot.units = min(max(0, slot.units - estimate) + cost, 17592186044416)
      return
    end
  end
  if cost > estimate then add_units(meter, cost - estimate, 0) end
end

commands[46] = function(command)
  local token, budget, tenant, ends, estimate, cost = read('>I4c0I2c0I2c0I8I8I8', command, 2)
  local holds, rate, tenant_rate, period = {}, record('>I8I8I8', get('$' .. budget))
  if not rate or repeated(token) then return spent(0, holds) end
  for _, meter in ipairs(meters_of(budget, tenant, rate, tenant_rate, period)) do
    correct_slot(meter, ends, estimate, cost)
    for at, ticket in ipairs(meter.tickets) do
      local due = ticket.fence == 0 and due_of(meter, at - 1, ticket.cost)
      if due and due < ticket.asks_at then
        ticket.asks_at = asks_at(meter, due)
        report(holds, due_hold(meter, ticket, due))
      end
    end
    save_meter(meter)
  end
  note_value(token, '')
  return spent(0, holds)
end
--@pool/modules.lua:52
end,
}



local loader = {
  __index = function(functions, key)
    local _, name_end = string.find(LAZY_INDEX, ' ' .. key .. '=', 1, true)
    lazy_modules[byte(LAZY_INDEX, name_end + 1)]()
    return rawget(functions, key)
  end,
}
setmetatable(machine, loader)
setmetatable(commands, loader)

do local get = exports[2] local put = exports[3] local prefetch = exports[4] local cache_fetched = exports[14] local number = exports[19] local record = exports[23] local class_by = exports[29] local flush = exports[51] local new_reply = exports[52] local report = exports[53] local release_freed = exports[78] local call = exports[82] local pack = exports[83] local sub = exports[85] local byte = exports[86] local concat = exports[89] local min = exports[90] local max = exports[91] local floor = exports[92] local stamp = exports[93] local machine = exports[95] local commands = exports[96] local next_history = exports[97] -- luacheck: ignore 211
--@pool/machine.lua:3
local function load_header(stored)
  local format, migrating, has_aliases, last, due, members, routed, woken, done, dead, timekeeper, passes, cursor =
    record('>BBBI8I8I8I8I8I8I8c8BI4c0', stored)
  header = {
    format = format or 0, migrating = migrating, has_aliases = has_aliases, stamp = last, due = due or 0, members = members,
    routed = routed, woken = woken, done = done, dead = dead, timekeeper = timekeeper, passes = passes, cursor = cursor,
  }
end

local function encode_header()
  return pack('>BBBI8I8I8I8I8I8I8c8BI4c0', header.format, header.migrating, header.has_aliases, header.stamp, header.due,
    header.members, header.routed, header.woken, header.done, header.dead, header.timekeeper, header.passes, #header.cursor,
    header.cursor)
end

commands[1] = function(command)
  if header.format == 0 then

    if call('EXISTS', RECORDS) == 0 then call('UNLINK', ACCOUNTS, ROUTES, INDEX, HEARTBEATS) end
    local migrating = byte(command, 2)
    load_header(pack('>BBBI8I8I8I8I8I8I8c8BI4c0', 3, migrating, migrating, 0, 2251799813685248, 0, 0, 0, 0, 0, '\000\000\000\000\000\000\000\000', 0, 0, ''))
    put('C', sub(command, 3))
    if migrating == 0 then machine.limit_archive(67108864) end
  end
  local slots, lease, codec = record('>I4I8I2c0', get('C'))
  return slots and '\002' .. pack('>BI4I8I2c0', header.migrating, slots, lease, #codec, codec) or '\010\000'
end

commands[29] = function()
  extension.old_write = max(1, min(floor(header.stamp / 1000), now))
  if extension.epoch > 0 then
    machine.unmerge()
    machine.wake_all()
  end
  return '\000'
end

commands[22] = function()
  header.migrating = 0
  return '\000'
end

local function publish()
  local channel, all = ARGV[1], {}
  for _, notice in ipairs(notices) do
    if byte(notice) <= 2 then
      redis.pcall('PUBLISH', channel_of(sub(notice, 2)), notice)
    else
      report(all, notice)
    end
  end
  if #all > 0 then redis.pcall('PUBLISH', channel, concat(all)) end
  if #changes > 0 then redis.pcall('PUBLISH', channel .. 'e', concat(changes)) end
end

local function is_readable() return header.format == 3 or header.format == 4 end

local function encode_extension() return pack('>I8I8I4', extension.old_write, extension.epoch, extension.merged) end

local function run_commands(stored_header, is_write)
  local replies, refusal = {}, nil
  if stored_header and not is_readable() then
    local format = byte(stored_header) or 0
    refusal = pack('BB', 10, format > 4 and format or 0)
  end
  if is_write and header.format == 3 and get('#') ~= get('=') then commands[29]() end
  for at = 3, #ARGV do
    local kind = byte(ARGV[at])
    local is_closed = kind ~= 1 and kind ~= 40
      and (header.format == 0 or (header.migrating == 1 and kind ~= 21 and kind ~= 22))
    replies[at - 2] = refusal or is_closed and '\009' or commands[kind](ARGV[at])
    if header.format == 128 then refusal = pack('BB', 10, 128) end
  end
  return replies
end

function machine.apply()
  synced = new_reply()
  cache_fetched()
  prefetch({ 'H', 'X', 'I', 'V', '#', '=' })
  local stored = get('H')
  load_header(stored)
  local old_write, epoch, merged = record('>I8I8I4', get('X'))
  extension.old_write, extension.epoch, extension.merged = old_write or 0, epoch or 0, merged or 0
  local extension_before, due = encode_extension(), header.due

  local is_write = ARGV[4] or byte(ARGV[3]) ~= 1
  local replies = run_commands(stored, is_write)
  if not is_readable() then return replies end
  release_freed()
  for _, key in ipairs(touched) do
    local class = class_by(key)
    if machine.idle_workers(class, 1)[1] and machine.front(class) then machine.wake_for(class) end
  end
  if header.due < due then report(notices, '\004' .. number(header.due)) end
  local encoded = encode_header()
  if encoded ~= sub(stored or '', 1, #encoded) then put('H', encoded) end
  if encode_extension() ~= extension_before then put('X', encode_extension()) end
  if is_write then
    local history = next_history(get('#'))
    report(replies, history)
    put('#', history)
    put('=', history)
  end
  flush()
  publish()
  return replies
end
--@pool/modules.lua:67
end
--@pool/forms/library.lua:31
  local function apply_by_machine()
touched, freed, routes = {}, {}, {} effort = 512 synced = nil cached, changed = {}, {} edits, pages = {}, {} edited = {} accounts = {} limit_rows = { lookups = 0 } extension = {} classes, queues = {}, {} specs = {} tasks, saved = {}, {} deferred = {} reserved, notices, changes = {}, {}, {} tallies = {} first_idle = {} by_number, covers = {}, {} retentions = {} shelf_sizes, resized_shelves = {}, {} done_shapes = nil archive = nil
    return machine.apply()
  end


  local function end_call()
    KEYS, ARGV = nil, nil
RECORDS, ACCOUNTS, LIMITS, ROUTES, INDEX, HEARTBEATS, now, this_run, header, fetched, record_sets, index_adds, record_deletes, index_removes, account_sets, account_deletes, messages, shapes, plain_accounts, plain_tallies, account_keys, read_account_keys, is_taken, is_notified, touched, freed, routes, effort, synced, cached, changed, edits, pages, edited, accounts, limit_rows, extension, classes, queues, specs, tasks, saved, deferred, reserved, notices, changes, tallies, first_idle, by_number, covers, retentions, shelf_sizes, resized_shelves, done_shapes, archive = nil -- luacheck: ignore 532
  end

  return function(keys, arguments)
    KEYS, ARGV = keys, arguments
--@prelude.lua:3
local server_run = table.remove(ARGV)
if server_run == 'packed' then
  local read = struct.unpack
  local arguments = table.remove(ARGV)
  local keys = table.remove(ARGV)
  for list, words in pairs({ [KEYS] = keys, [ARGV] = arguments }) do
    local count, at = #list, 1
    while at <= #words do
      count = count + 1
      list[count], at = read('>I4c0', words, at)
    end
  end
  server_run = table.remove(ARGV)
end

do
  local count = #ARGV
  local fence, signed_epoch = ARGV[count - 1], ARGV[count]
  ARGV[count], ARGV[count - 1] = nil, nil
  if fence ~= '' then
    local stored = redis.pcall('HGET', fence, '')
    if stored or signed_epoch ~= '0' then
      local lowest, epoch = tonumber(stored) or 0, tonumber(signed_epoch)
      if math.abs(epoch) < lowest then return redis.error_reply('PONOSLATE the client has sent a later write') end
      if -epoch > lowest then
        redis.pcall('HSET', fence, '', -epoch)
        redis.pcall('PEXPIRE', fence, '86400000')
      end
    end
  end
end
--@pool/forms/library.lua:45
    begin_call(server_run)
    local replies = try_fast_path() or apply_by_machine()
    end_call()
    return replies
  end
end

local apply


local function callback(keys, arguments)

  apply = apply or define()
  return arguments[1] and apply(keys, arguments) or 1
end


redis.register_function({ function_name = 'LIBRARY_grow', callback = callback })
redis.register_function({ function_name = 'LIBRARY_apply', callback = callback, flags = { 'allow-oom' } })
