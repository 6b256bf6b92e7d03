-- A lone task is claimed for an idle worker in the call that adds it: see the model's worker/offer.rs.
-- What is stored is that of the add and of the worker's next sync, but the task never enters its queue.

-- A worker that was killed would hold the task for a whole lease.
local function is_listening(channel)
  -- A refused command would be logged by the server for each task.
  local is_known, is_allowed = pcall(redis.acl_check_cmd, 'PUBSUB', 'NUMSUB', channel)
  return is_known and is_allowed and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0
end

local function is_alive(worker)
  local beat = tonumber(call('ZSCORE', HEARTBEATS, worker))
  return beat and math.abs(now - beat) <= <MAX_SILENCE_MS>
end

-- Plans the push to a worker that has nothing else to claim, if its offer is open. Returns whether it has.
local function plan_push(session, id, body, shape)
  if session.offer == '' or header.due <= now or shape.crashes == 0 or #body > <MAX_PUSHED_BODY_BYTES> then return false end
  local worker, channel = session.worker, channel_of(session.worker)
  local offered_in, capacity, running, weight, pushes = read('<Offer>', session.offer)
  local _, generation = read('<Layout.HISTORY_START>', header.history)
  local is_open = this_run > 0 and offered_in == generation and pushes < <MAX_UNCONFIRMED_PUSHES>
  if not is_open or has_signals(worker) or not is_alive(worker) or not is_listening(channel) then return false end

  local order = stamp()
  -- The turn of its queue.
  stamp()
  header.woken = stamp()
  local fence = stamp()
  local head = pack('<Layout.HEAD_START><Layout.RAW>', <State.Running>, now, order, floor(order / 1000), fence, worker, 0, #body, 1, 0,
    shape.rest)
  set('<Key.HEAD>' .. id, head)
  insert(pack('<Layout.ENTRY>', '<State.Running>' .. worker, fence, id))
  shape.claimed = 1

  session.number, session.offer = session.number + 1, new_offer(header.history, capacity - 1, running + 1, weight, pushes + 1)
  save_session(session, capacity > 1 and idle_entry(session, running + 1, weight) or '')
  publish(channel, pack('<Layout.PUSHED_START>', <Notice.Pushed>, worker, session.number, capacity) .. encode_synced(worker, false, 1)
    .. pack('<Layout.CLAIMED_BEFORE_BODY>', #id, id, #head, head, #body) .. body .. '<Empty.SYNCED_END>')
  return true
end
