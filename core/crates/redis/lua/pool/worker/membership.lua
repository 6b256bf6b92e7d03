-- The twin of the model's machine/worker/membership.rs.

local function session_of(worker)
  local stored = get('<Key.SESSION>' .. worker)
  local last, draining, suspects, group, idle, behind = record('<Session>', stored)
  return last and { number = last, draining = draining, suspects = suspects, group = group, idle = idle, offer = sub(stored, behind) }
end

-- The first page of the idle workers of each group, until a session changes.
--#state first_idle = {}

local function save_session(worker, session)
  if next(first_idle) then first_idle = {} end
  local group, idle = session.group, session.idle
  put('<Key.SESSION>' .. worker,
    pack('<Session><Layout.RAW>', session.number, session.draining, session.suspects, #group, group, #idle, idle, session.offer))
end

local function set_busy(worker, session)
  if session.idle ~= '' then remove(session.idle) end
  session.idle = ''
  save_session(worker, session)
end

local function change_members(worker)
  header.members = stamp()
  if header.timekeeper == worker then header.timekeeper = '<Encoded.NO_WORKER>' end
  include(notices, '<Notice.Members>')
end

-- Calls `visit` with each kind of a member and its record.
function machine.each_kind(member, visit)
  local _, _, count, at = read('<Member>', member)
  for _ = 1, count do
    local kind, _, _, behind = read('<Served>', member, at)
    visit(kind, sub(member, at, behind - 1))
    at = behind
  end
end

function machine.serves(worker, class)
  if class.mode == <Mode.MERGED> then
    local own, shared = machine.seat(worker)
    return class.version == own or class.version == shared
  end
  local _, lowest, highest = record('<Served>', get('<Key.SERVED>' .. worker .. class.kind))
  return lowest and lowest <= class.version and class.version <= highest
end

local function can_start(worker, class)
  local session = get('<Key.SESSION>' .. worker) and machine.serves(worker, class) and session_of(worker)
  if not session then return false end
  if class.mode == <Mode.RESIDENT> then return session.draining == 0 end
  return session.idle ~= '' and (class.mode == <Mode.MERGED> or class.mode <= session.suspects)
end

function machine.idle_workers(class, most)
  if class.worker then return can_start(class.worker, class) and { class.worker } or {} end
  local prefix, found, from = '<Key.IDLE>' .. name(class.group), {}, nil
  first_idle[prefix] = first_idle[prefix] or range(prefix, '<IDLE_PAGE_ENTRIES>')
  repeat
    local entries = from and range(prefix, '<IDLE_PAGE_ENTRIES>', from) or first_idle[prefix]
    for at = 1, #entries do
      local worker = sub(entries[at], -<Size.WORKER>)
      if #found < most and can_start(worker, class) then report(found, worker) end
    end
    from = #found < most and entries[<IDLE_PAGE_ENTRIES>] and entries[<IDLE_PAGE_ENTRIES>] .. '<Key.FIRST>'
  until not from
  return found
end

function machine.wake_for(class)
  local worker, standby = unpack(machine.idle_workers(class, 2))
  if not worker then return end
  if class.mode ~= <Mode.RESIDENT> then set_busy(worker, session_of(worker)) end
  header.woken = stamp()
  include(notices, '<Notice.Wake>' .. worker)
  if standby then include(notices, '<Notice.Standby>' .. standby) end
end

function machine.reclaim(worker, crashed)
  local prefix, signals = '<State.Running>' .. worker, range('<Key.SIGNALS>' .. worker, <PAGE_ENTRIES>)
  for _, entry in ipairs(signals) do remove(entry) end
  local claims = range(prefix, <PAGE_ENTRIES>)
  for _, entry in ipairs(claims) do
    local task = listed_task(prefix, entry, sub(entry, #prefix + <Offset.BEHIND_U64>))
    if task and crashed then machine.crash(task) elseif task then machine.requeue(task, 0) end
  end
  if max(#claims, #signals) == <PAGE_ENTRIES> then
    set_timer(now, '<Timer.Worker>' .. worker .. (crashed and '<Encoded.TRUE>' or '<Encoded.FALSE>'))
  elseif crashed then
    put('<Key.LOCATION>' .. worker, false)
  end
end

commands[<Command.Join>] = function(command)
  local worker, member = sub(command, <Offset.BEHIND_TAG>, <Size.TAG_AND_U64>), sub(command, <Offset.BEHIND_TAG_AND_U64>)
  if session_of(worker) then return '<Reply.Done>' end
  save_session(worker, { number = 0, draining = 0, suspects = 0, group = read('<Layout.NAME>', member), idle = '', offer = '' })
  put_listed('<Key.MEMBERS>' .. worker, member)
  machine.each_kind(member, function(kind, served) put('<Key.SERVED>' .. worker .. kind, served) end)
  call('ZADD', HEARTBEATS, ARGV[2], worker)
  change_members(worker)
  return '<Reply.Done>'
end

commands[<Command.Drain>] = function(command)
  local worker = sub(command, <Offset.BEHIND_TAG>, <Size.TAG_AND_U64>)
  local session = session_of(worker)
  if session and session.draining == 0 then
    session.draining = 1
    set_busy(worker, session)
    change_members(worker)
  end
  return '<Reply.Done>'
end

commands[<Command.Leave>] = function(command)
  local worker, seen, crashed, location = read('<Leave>', command, <Offset.BEHIND_TAG>)
  local beat = call('ZSCORE', HEARTBEATS, worker)
  if not beat then return '<Reply.Done>' end
  if seen ~= <NEVER> and seen ~= tonumber(beat) then return '<Reply.Conflict>' end
  call('ZREM', HEARTBEATS, worker)
  local session = session_of(worker)
  if session and session.idle ~= '' then remove(session.idle) end
  pcall(machine.each_kind, get('<Key.MEMBERS>' .. worker) or '', function(kind) put('<Key.SERVED>' .. worker .. kind, false) end)
  if extension.epoch > 0 then machine.leave_seat(worker) end
  put('<Key.SESSION>' .. worker, false)
  delete_listed('<Key.MEMBERS>' .. worker)
  change_members(worker)
  if crashed == 1 and location ~= '' then put('<Key.LOCATION>' .. worker, location) end
  if crashed == 1 then set_timer(now, '<Timer.Worker>' .. worker .. '<Encoded.TRUE>') else machine.reclaim(worker, false) end
  return '<Reply.Done>'
end

commands[<Command.Route>] = function(command)
  local members, count, at = read('<Arguments.Route>', command, <Offset.BEHIND_TAG>)
  if members ~= header.members then return '<Reply.Conflict>' end
  if members == header.routed then return '<Reply.Done>' end
  local rows = {}
  for index = 1, 2 * count do rows[index], at = read('<Layout.BLOB>', command, at) end
  call('UNLINK', ROUTES)
  call_with('HSET', ROUTES, rows)
  routes, header.routed, header.passes = {}, members, header.cursor == '' and 1 or 2
  machine.reroute()
  include(notices, '<Notice.Members>')
  return '<Reply.Done>'
end

local function end_runs(command, at, count)
  local ends, keys = {}, {}
  for index = 1, count do
    local each = { read('<End>', command, at) }
    ends[index], keys[index], at = each, '<Key.HEAD>' .. each[<End.claim>], each[#each]
  end
  for index = 1, count > 0 and machine.has_archive() and count or 0 do keys[count + index] = '<Key.BODY>' .. ends[index][<End.claim>] end
  prefetch(keys)
  for index = 1, count do
    local fence, lingers = ends[index][<Claim.fence>], ends[index][<End.lingers>]
    if machine.end_run(<State.Running>, unpack(ends[index])) == '<Reply.Fenced>' and lingers == 0 then
      machine.end_run(<State.Running>, string.format('<Task.SHADOW_MARK>%.0f', fence), fence)
    end
  end
end

local function recover(worker, seen)
  local prefix = '<State.Running>' .. worker
  for _, entry in ipairs(range(prefix, <TASKS_PER_SYNC>, prefix .. number(seen + 1))) do
    report(synced.claimed, listed_task(prefix, entry, sub(entry, #prefix + <Offset.BEHIND_U64>)))
  end
  synced.more = true
end

local function read_signals(worker, signalled)
  local signals = range('<Key.SIGNALS>' .. worker, <SIGNALS_PER_SYNC>)
  for _, entry in ipairs(signals) do
    local time, rest = read('<Layout.U64>', entry, <Offset.BEHIND_TAG_AND_U64>)
    if time <= signalled then
      remove(entry)
    else
      synced.signalled = time
      report(synced.signals, name(sub(entry, rest)))
    end
  end
  synced.more = synced.more or #signals == <SIGNALS_PER_SYNC>
end

local function encode_synced(tag, keeps_time, draining)
  local reply, keys = synced, {}
  local out = { tag .. pack('<Synced>', header.stamp, reply.signalled, header.due, header.members, header.routed,
    header.done, header.dead, keeps_time and 1 or 0, draining, reply.more and 1 or 0, #reply.claimed) }
  for at, task in ipairs(reply.claimed) do keys[at] = '<Key.BODY>' .. task.id end
  prefetch(keys)
  for at, task in ipairs(reply.claimed) do
    local head, body = encode_task(task), get(keys[at]) or ''
    out[2 * at], out[2 * at + 1] = pack('<Layout.CLAIMED_BEFORE_BODY>', #task.id, task.id, #head, head, #body), body
  end
  for _, list in ipairs({ reply.signals, reply.overdue, reply.schedules, reply.given_up }) do
    report(out, pack('<Layout.U32>', #list) .. concat(list))
  end
  synced = new_reply()
  return concat(out)
end

commands[<Command.Sync>] = function(command)
  local worker, serial, confirmed, seen, signalled, recovers, free, suspects, residents, running, weight, profile, ends, at =
    read('<Sync>', command, <Offset.BEHIND_TAG>)
  local session = session_of(worker)
  if not session or session.number < confirmed then return '<Reply.Fenced>' end
  local crossed = crossed_pushes(session.offer, session.number, serial, recovers)
  serial, free, running = serial + crossed, max(0, free - crossed), running + crossed
  if serial <= session.number then return '<Reply.Conflict>' end
  session.number, session.offer = serial, ''
  set_busy(worker, session)
  end_runs(command, at, ends)
  if session.draining == 0 then
    if header.timekeeper == '<Encoded.NO_WORKER>' or header.due + <MAX_TIMER_DELAY_MS> <= now then header.timekeeper = worker end
    if header.due <= now then machine.run_timers() end
  end
  local capacity = { tasks = free, suspects = suspects, residents = residents == 1 }
  if session.draining + recovers > 0 then capacity = { tasks = 0, suspects = 0 } end
  if recovers == 1 then recover(worker, seen) end
  machine.claim(worker, profile, session, capacity)
  if capacity.tasks > 0 and not synced.more then
    running = running + free - capacity.tasks
    if takes_pushes(command) then session.offer = new_offer(next_history(get('<History.KEY>')), capacity.tasks, running, weight, 0) end
    local load = floor(running * <LOAD_SCALE> / max(weight, 1))
    session.idle, session.suspects =
      '<Key.IDLE>' .. name(session.group) .. pack('<Layout.IDLE_LOAD_AND_STAMP>', load, stamp()) .. worker, capacity.suspects
    insert(session.idle)
    save_session(worker, session)
  end
  local may_unmerge = extension.epoch > 0 and floor(extension.epoch / 1000) + <MIN_MERGED_MS> <= now
  if may_unmerge and #synced.claimed == 0 and not range('<State.Ready>', '1')[1] then machine.unmerge() end
  read_signals(worker, signalled)
  return encode_synced(synced_tag(crossed, worker, serial, free), header.timekeeper == worker, session.draining)
end
