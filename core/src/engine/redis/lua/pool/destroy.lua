-- Deletes a pool, whatever its keys hold.
--
-- KEYS: with what the names of slots begin, the counts of changes, then all other keys. Returns whether there was a pool.

local slots, deleted = redis.pcall('HKEYS', KEYS[2]), 0
if slots.err and string.sub(slots.err, 1, 9) ~= 'WRONGTYPE' then return slots end
for _, slot in ipairs(slots) do deleted = deleted + redis.call('UNLINK', KEYS[1] .. slot) end
return math.min(1, deleted + redis.call('UNLINK', unpack(KEYS, 2)))
