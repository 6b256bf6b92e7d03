-- Gives members of a group the counts that the server has lost. Without one, a consumer can neither renew its lease nor be
-- taken for dead.
--
-- KEYS: the group, its consumers. ARGV: the engine's time, then consumers. Returns how many had no count.

local now, restored = tonumber(ARGV[1]), 0
--#include stream/group/heartbeat.lua
for at = 2, #ARGV do
  if redis.call('HEXISTS', KEYS[1], 'm' .. ARGV[at]) == 1 and not redis.call('ZSCORE', KEYS[2], ARGV[at]) then
    beat(KEYS[2], ARGV[at])
    restored = restored + 1
  end
end
return restored
