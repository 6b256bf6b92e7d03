-- Workers on the fast path: who is idle, wake-ups, and the reply to a sync.

-- The workers whose sessions this call has changed, and the notices that it has sent.
--#state is_taken, is_notified = {}, {}

local function decode_session(worker, stored)
  local last, draining, suspects, group, idle, behind = read('<Session>', stored)
  return { worker = worker, number = last, draining = draining, suspects = suspects, group = group, idle = idle, offer = sub(stored, behind) }
end

-- Stores a session with another entry among the idle workers, or with '' for none.
local function save_session(session, idle)
  local group = session.group
  if session.idle ~= '' then remove(session.idle) end
  if idle ~= '' then insert(idle) end
  is_taken[session.worker] = true
  set('<Key.SESSION>' .. session.worker,
    pack('<Session><Layout.RAW>', session.number, session.draining, session.suspects, #group, group, #idle, idle, session.offer))
end

local function idle_entry(session, running, weight)
  local load = floor(running * <LOAD_SCALE> / max(weight, 1))
  return pack('<Layout.IDLE_ENTRY>', '<Key.IDLE>', #session.group, session.group, load, stamp(), session.worker)
end

local function serves(served, version)
  if not served then return false end
  local _, lowest, highest = read('<Served>', served)
  return lowest <= version and version <= highest
end

-- The sessions of the first two idle workers that serve a class: see `idle_workers` in worker/membership.lua.
local function idle_sessions(class)
  local queue_prefix, _, kind, version = read('<Layout.CLASS>', class)
  local prefix, found, from = pack('<Layout.IDLE_PREFIX>', '<Key.IDLE>', #queue_prefix - 1, sub(queue_prefix, <Offset.BEHIND_TAG>)), nil, nil
  repeat
    local entries = stored_range(prefix, '2', from)
    if not entries[1] then break end
    local one, other = sub(entries[1], -<Size.WORKER>), sub(entries[#entries], -<Size.WORKER>)
    local records = fetch({ '<Key.SERVED>' .. one .. kind, '<Key.SESSION>' .. one, '<Key.SERVED>' .. other .. kind, '<Key.SESSION>' .. other })
    for at = 1, #entries do
      local worker = at == 1 and one or other
      local session = not is_taken[worker] and serves(records[2 * at - 1], version) and decode_session(worker, records[2 * at])
      if session and session.idle ~= '' then
        if found then return found, session end
        found = session
      end
    end
    from = entries[2] and entries[2] .. '<Key.FIRST>'
  until not from
  return found
end

local function notify(tag, worker)
  local notice = tag .. worker
  if not is_notified[notice] then publish(channel_of(worker), notice) end
  is_notified[notice] = true
end

-- See `wake_for` in worker/membership.lua.
local function wake(session, standby)
  if not session then return end
  save_session(session, '')
  header.woken = stamp()
  notify('<Notice.Wake>', session.worker)
  if standby then notify('<Notice.Standby>', standby.worker) end
end

local function has_signals(worker) return stored_range('<Key.SIGNALS>' .. worker, '1')[1] end

local function has_own_turns(worker) return stored_range('<Key.TURNS><Encoded.WORKER_QUEUES_LENGTH><Key.WORKER_QUEUES>' .. worker, '1')[1] end

local function turns_of_group(group) return pack('<Layout.GROUP_TURNS_PREFIX>', '<Key.TURNS>', #group + 1, '<Key.GROUP_QUEUES>', group) end

-- The fields of `Synced`, up to its claimed tasks. The worker becomes the timekeeper if there is none.
local function encode_synced(worker, more, claimed)
  if header.timekeeper == '<Encoded.NO_WORKER>' then header.timekeeper = worker end
  return pack('<Synced>', header.stamp, 0, header.due, header.members, header.routed, header.done, header.dead,
    header.timekeeper == worker and 1 or 0, 0, more and 1 or 0, claimed)
end
