-- The end of the fast path: if there is a plan, it is written and the script returns.

-- Updates the tallies, and the accounts of kinds and tenants.
local function count_tasks()
  local names, moves = { nil, nil, nil }, {}
  for _, shape in pairs(shapes) do
    for side = 1, shape.added + shape.claimed + shape.ended > 0 and 3 or 0 do
      local name = side == 1 and '<Key.TALLY>' .. shape.kind or side == 2 and '<Key.KIND_LIMIT>' .. shape.kind
        or '<Key.TENANT_LIMIT>' .. shape.tenant
      local move = moves[name]
      if not move then names[#names + 1] = name end
      moves[name] = move and {
        added = move.added + shape.added, claimed = move.claimed + shape.claimed, ended = move.ended + shape.ended,
      } or shape
    end
  end
  local stored = names[1] and call('HMGET', ACCOUNTS, unpack(names))
  local kept, dropped = { nil, nil, nil, nil, nil, nil }, {}
  for at = 1, #names do
    local name, value = names[at], stored[at]
    local move = moves[name]
    local added, claimed, ended = move.added, move.claimed, move.ended
    if byte(name) == <Key.TALLY> then
      if not value or #value < <Size.TALLY> then
        value = '<Empty.Tally>'
        call('ZADD', INDEX, '0', name)
      end
      local queued, running, done, all_added, all_started, all_done, rest = read('<Layout.PLAIN_TALLY>', value)
      value = pack('<Layout.PLAIN_TALLY>', max(0, queued + added - claimed), max(0, running - ended) + claimed,
        done + ended, all_added + added, all_started + claimed, all_done + ended, rest)
    else
      local waiting, running, next = read('<Account>', value and #value >= <Size.ACCOUNT> and value or '<Empty.Account>')
      waiting, running = max(0, waiting + added - claimed), max(0, running - ended) + claimed
      value = waiting + running + next > 0 and pack('<Account>', waiting, running, next)
    end
    if value then kept[#kept + 1], kept[#kept + 2] = name, value else dropped[#dropped + 1] = name end
  end
  if kept[1] then call('HSET', ACCOUNTS, unpack(kept)) end
  if dropped[1] then call('HDEL', ACCOUNTS, unpack(dropped)) end
end

-- What `wake` needs of a worker's session, if the worker is idle and serves this kind.
local function idle_session(served, session, version)
  local _, lowest, highest = read('<Served>', served or '<Empty.Served>')
  if not served or version < lowest or highest < version then return end
  local last, draining, suspects, group, idle = read('<Session>', session)
  if idle ~= '' then return pack('<Session>', last, draining, suspects, #group, group, 0, ''), idle end
end

-- See `wake_for` in membership.lua. `notified` keeps a worker from getting a notice twice.
local function wake(class, notified)
  local queue_prefix, _, kind, version = read('<Layout.CLASS>', class)
  local prefix, found, from = pack('<Layout.IDLE_PREFIX>', '<Key.IDLE>', #queue_prefix - 1, sub(queue_prefix, <Offset.BEHIND_TAG>)), 0, nil
  repeat
    local entries = stored_range(prefix, '2', from)
    if not entries[1] then return end
    local workers = { sub(entries[1], -<Size.WORKER>), sub(entries[#entries], -<Size.WORKER>) }
    local records = call('HMGET', RECORDS, '<Key.SERVED>' .. workers[1] .. kind, '<Key.SESSION>' .. workers[1],
      '<Key.SERVED>' .. workers[2] .. kind, '<Key.SESSION>' .. workers[2])
    for at = 1, #entries do
      local worker = workers[at]
      local is_read, busy, idle = pcall(idle_session, records[2 * at - 1], records[2 * at], version)
      if is_read and busy then
        found = found + 1
        if found == 1 then
          call('ZREM', INDEX, idle)
          set('<Key.SESSION>' .. worker, busy)
          header.woken = stamp()
        end
        local notice = pack('<Layout.TAG_AND_WORKER>', found == 1 and <Notice.Wake> or <Notice.Standby>, worker)
        if not notified[notice] then
          notified[notice] = true
          redis.pcall('PUBLISH', ARGV[1] .. string.format('-%08x%08x', read('<Layout.WORKER_HALVES>', worker)), notice)
        end
        if found == 2 then return end
      end
    end
    from = entries[2] and entries[2] .. '<Key.FIRST>'
  until not from
end

local is_read, replies = pcall(plan)
if is_read and replies then
  local history = next_history(header.history)
  if removes[1] then call('ZREM', INDEX, unpack(removes)) end
  if adds[1] then call('ZADD', INDEX, unpack(adds)) end
  count_tasks()
  local notified = {}
  for at = 1, #ready do wake(ready[at], notified) end
  set('<Key.HEADER>', pack('<Header>', header.format, 0, header.has_aliases, header.stamp, header.due, header.members, header.routed,
    header.woken, header.done, header.dead, header.timekeeper, header.passes, #header.cursor, header.cursor))
  set('<History.KEY>', history)
  set('<History.COPY>', history)
  replies[#replies + 1] = history
  call('HSET', RECORDS, unpack(sets))
  if deletes[1] then call('HDEL', RECORDS, unpack(deletes)) end
  if changes[1] then redis.pcall('PUBLISH', ARGV[1] .. '<CALLERS_CHANNEL_SUFFIX>', concat(changes)) end
  return replies
end
