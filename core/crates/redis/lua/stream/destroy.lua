-- Ends the incarnation of a stream. The empty log stays for an hour, so that the next generation is higher even if the clock
-- is set back.
--
-- KEYS: info, log, then all others. ARGV: channel. Returns whether there was one.

local log = KEYS[2]
local was = redis.call('EXISTS', KEYS[1])
local meta = redis.pcall('HGET', KEYS[1], '')
if type(meta) == 'string' and #meta >= 16 and string.sub(meta, 1, 2) == '\0\0' then
  -- The log keeps its newest id, also when it is empty: no later incarnation has a generation that this one had.
  local generation, last = struct.unpack('>I8I8', meta)
  redis.pcall('XADD', log, string.format('%d-%d', generation, last + 1), 'e', '')
  local tombstone_ms = <TOMBSTONE_MS>
--#include tombstone.lua
end
redis.call('UNLINK', KEYS[1], KEYS[1] .. '+')
for from = 3, #KEYS, 1000 do redis.call('UNLINK', unpack(KEYS, from, math.min(#KEYS, from + 999))) end
--#include empty_log.lua
if was == 1 then redis.pcall('PUBLISH', ARGV[1], 'd') end
return was
