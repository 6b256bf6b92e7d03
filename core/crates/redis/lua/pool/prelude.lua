-- The names that the whole script of pools shares.
--
-- KEYS: the tables of records, accounts, limits and routes, the index, the heartbeats.
-- ARGV: the channel of all workers, the time, then the encoded commands. One more byte behind a sync says whether its worker
-- takes pushes. The script returns the encoded replies, and then the pool's history if it has counted a write.

-- Each use of a global name costs a look-up.
local call, pack, read, sub, byte = redis.call, struct.pack, struct.unpack, string.sub, string.byte
local unpack, pcall, concat, min, max, floor = unpack, pcall, table.concat, math.min, math.max, math.floor
--#state RECORDS, ACCOUNTS, LIMITS, ROUTES, INDEX, HEARTBEATS = KEYS[1], KEYS[2], KEYS[3], KEYS[4], KEYS[5], KEYS[6]
--#state now, this_run = tonumber(ARGV[2]), tonumber(server_run)

-- The header of the pool. The fast path and the whole machine each load it before they use it.
--#state header

-- What the fast path has read of the records, for the whole machine: lists of keys, each followed by the list of their values.
--#state fetched = { nil, nil, nil, nil }

local function stamp()
  local next = header.stamp + 1
  if next < now * 1000 then next = now * 1000 end
  header.stamp = next
  return next
end

-- Entries as they are stored, without the edits of this call.
local function stored_range(prefix, limit, from)
  return call('ZRANGEBYLEX', INDEX, '[' .. (from or prefix), '(' .. prefix .. '<Key.LAST>', 'LIMIT', '0', limit)
end

-- See `own_id_entry` in the model's keys.rs.
local function own_id_entry(id, tenant)
  local dot = tenant ~= '' and string.find(id, '.', 1, true)
  return dot and pack('<Layout.OWN_ID_ENTRY>', '<Key.OWN_ID>', #id - dot, sub(id, dot + 1), tenant)
end

local function channel_of(worker) return ARGV[1] .. string.format('-%08x%08x', read('<Layout.WORKER_HALVES>', worker)) end

--#include pool/history.lua
--#include pool/worker/offer.lua
