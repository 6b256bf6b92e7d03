-- Deletes groups of a destroyed stream, but none that was created again since.
--
-- KEYS: info, then the two keys of each group.

local meta = redis.call('HGET', KEYS[1], '')
local incarnation = meta and #meta >= 72 and string.format('%d', (struct.unpack('>I8', meta, 65)))
for at = 2, #KEYS, 2 do
  if not incarnation or redis.pcall('HGET', KEYS[at], 'g') ~= incarnation then redis.call('UNLINK', KEYS[at], KEYS[at + 1]) end
end
return 1
