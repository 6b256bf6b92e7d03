-- Returns -1 if a group is gone. KEYS: info, the group, its consumers. ARGV[3]: the first generation of its incarnation.

local info, group, leases = KEYS[1], KEYS[2], KEYS[3]
local meta = redis.call('HGET', info, '')
if meta and (#meta <= 88 or string.find(meta, '\255', 89, true)) then
--#include stream/head.lua
  local refusal = check_stream(meta)
  if refusal then return redis.error_reply(refusal) end
end
-- A group ends with the incarnation of its stream, also if its own keys are still there.
if not meta or struct.unpack('>I8', meta, 65) ~= tonumber(ARGV[3]) then return { -1 } end
if redis.call('HGET', group, 'g') ~= ARGV[3] then return { -1 } end
