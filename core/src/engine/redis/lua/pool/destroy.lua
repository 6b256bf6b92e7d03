-- Deletes a pool of any format, whatever its keys hold.
--
-- KEYS: all its keys, the records first. Returns whether there was a pool.

local history = redis.pcall('HGET', KEYS[1], '#')
if type(history) == 'string' and #history >= 24 then
  local generation = struct.unpack('>I8', history, 9)
--TOMBSTONE
end
local deleted = 0
for from = 1, #KEYS, 2000 do deleted = deleted + redis.call('UNLINK', unpack(KEYS, from, math.min(from + 1999, #KEYS))) end
return math.min(1, deleted)
