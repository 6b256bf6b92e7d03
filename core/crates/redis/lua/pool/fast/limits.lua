-- Limits and counts on the fast path. It reads only the limits of the call's own kinds and tenants, and that of the pool.

-- By their keys, the accounts and the stored tallies. The keys that were asked for are in a list, of which the first ones are read.
--#state plain_accounts, plain_tallies = {}, {}
--#state account_keys, read_account_keys = { '<Key.POOL>', nil, nil, nil }, 0

-- Has the next `load_limits` read what counts the tasks of a kind and tenant.
local function ask_for_limits(kind, tenant)
  local kind_key, tenant_key = '<Key.KIND_LIMIT>' .. kind, '<Key.TENANT_LIMIT>' .. tenant
  local count = #account_keys
  if plain_accounts[kind_key] == nil then
    plain_accounts[kind_key] = false
    account_keys[count + 1], account_keys[count + 2], count = kind_key, '<Key.TALLY>' .. kind, count + 2
  end
  if plain_accounts[tenant_key] == nil then plain_accounts[tenant_key], account_keys[count + 1] = false, tenant_key end
  return kind_key, tenant_key
end

local function decode_bounds(row, is_paused)
  if not row then return { running = <NEVER>, waiting = <NEVER>, interval = 0, tolerance = 0, share = 1, is_paused = true } end
  local running, waiting, interval, tolerance, share, paused = read('<Bounds>', row)
  return {
    running = running, waiting = waiting, interval = interval, tolerance = tolerance, share = share, is_paused = is_paused or paused == 1,
    is_stored = true,
  }
end

-- Returns false if one of the limits has a hold, or is the grant of a part: each use of that may have to be reported.
local function load_limits()
  local first, last = read_account_keys + 1, #account_keys
  if first > last then return true end
  read_account_keys = last
  local row_keys, count = { nil, nil, nil, nil, nil, nil, nil, nil, nil }, 0
  for at = first, last do
    local key = account_keys[at]
    if byte(key) ~= <Key.TALLY> then
      row_keys[count + 1], row_keys[count + 2], row_keys[count + 3] = key, '<Key.PAUSE>' .. key, '<Key.TIMED_HOLDS>' .. key
      count = count + 3
    end
  end
  local rows, stored, row_at = call('HMGET', LIMITS, unpack(row_keys)), call('HMGET', ACCOUNTS, unpack(account_keys, first, last)), 1
  for at = first, last do
    local key, value = account_keys[at], stored[at - first + 1]
    if byte(key) == <Key.TALLY> then
      plain_tallies[key] = value
    else
      local row, is_paused, waiting, running, next = rows[row_at], rows[row_at + 1], 0, 0, 0
      if rows[row_at + 2] or (row and byte(row, -1) == <GRANT_MARK>) then return false end
      if value then waiting, running, next = read('<Account>', value) end
      plain_accounts[key] = { waiting = waiting, running = running, next = next, bounds = (row or is_paused) and decode_bounds(row, is_paused) }
      row_at = row_at + 3
    end
  end
  return true
end

-- How many tasks may start before a limit blocks: see `blocked` in control/limits.lua.
local function allowed_starts(account)
  local bounds = account.bounds
  if not bounds then return <NEVER> end
  local slack = now * 1000 + bounds.tolerance - max(account.next, now * 1000)
  if bounds.is_paused or slack < 0 then return 0 end
  return min(bounds.running - account.running, bounds.interval > 0 and floor(slack / bounds.interval) + 1 or <NEVER>)
end

local function is_pool_blocked() return allowed_starts(plain_accounts['<Key.POOL>']) <= 0 end

-- Returns false if a limit refuses the new tasks, or the ends free it.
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
  local queued, running, done, all_added, all_started, all_done, rest = read('<Layout.PLAIN_TALLY>', stored or '<Empty.Tally>')
  plain_tallies[key] = pack('<Layout.PLAIN_TALLY>', max(0, queued + added - claimed), max(0, running - ended) + claimed,
    done + ended, all_added + added, all_started + claimed, all_done + ended, rest)
  account_keys[key] = true
end

-- Counts the tasks that were added, claimed or ended since the last time. Returns false if a limit has something to decide.
local function count_shapes()
  for _, shape in pairs(shapes) do
    local added, claimed, ended = shape.added, shape.claimed, shape.ended
    if added + claimed + ended > 0 then
      local fits = count_in('<Key.KIND_LIMIT>' .. shape.kind, added, claimed, ended)
        and count_in('<Key.TENANT_LIMIT>' .. shape.tenant, added, claimed, ended)
        and (shape.for_pool == 0 or count_in('<Key.POOL>', added, claimed, ended))
      if not fits then return false end
      count_in_tally('<Key.TALLY>' .. shape.kind, added, claimed, ended)
      shape.added, shape.claimed, shape.ended = 0, 0, 0
    end
  end
  return true
end

-- Plans the writes of the accounts and tallies that have changed. Those are also keys of `account_keys`.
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
      account_sets[count + 2] = account and pack('<Account>', account.waiting, account.running, account.next) or plain_tallies[key]
    end
  end
end
