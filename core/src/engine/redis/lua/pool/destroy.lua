-- Deletes a pool of any format, whatever its keys hold.
--
-- KEYS: all its keys. Returns whether there was a pool.

local deleted = 0
for from = 1, #KEYS, 2000 do deleted = deleted + redis.call('UNLINK', unpack(KEYS, from, math.min(from + 1999, #KEYS))) end
return math.min(1, deleted)
