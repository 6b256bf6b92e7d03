-- What the log really holds. The head knows the trimmed bytes only up to the last mark, and does not know if the log was lost.
--
-- KEYS: info, log. Returns the generation, the numbers of the first and the last event, and their bytes; or nothing if there is no
-- readable entry.

local meta = redis.call('HGET', KEYS[1], '')
if not meta or #meta < 72 then return {} end
local generation, last, total, cut, _, _, _, _, incarnation = struct.unpack('>I8I8I8I8I8I8I8I8I8', meta)
local found = redis.call('XRANGE', KEYS[2], string.format('%d-%d', incarnation, cut), '+', 'COUNT', 1)[1]
if not found or #found[2][1] ~= 37 then return {} end
local _, first, _, before = struct.unpack('>I8I8I8I8', found[2][1], 2)
local events, at = found[2][2], 1
while first < cut and at + 3 <= #events do
  local length = struct.unpack('>I4', events, at)
  first, before, at = first + 1, before + length, at + 4 + length
end
if first < cut or first > last or before > total then return {} end
return { generation, first, last, total - before }
