-- The middle part of every write: what was changed goes to the log, before anything else, so that an error leaves
-- nothing half done. `records` has its first place free, for the head of the message.

local count = revision - first + 1
records[1] = struct.pack('>I8I8I8I4', generation, now, first, count)
local message = table.concat(records)
mean = mean == 0 and #message or math.ceil(mean * 0.95 + #message * 0.05)
local incarnation = generation
--#include overlap.lua
if overlaps then redis.call('UNLINK', log) end -- as when XADD refuses
--#include map/append.lua
-- The server trims only whole blocks of some kilobytes, so small changes need not ask each time.
if revision % 16 < count or #message > 512 then
  local length = math.max(16, math.min(log_length, math.floor(log_bytes / mean)))
  redis.call('XTRIM', log, 'MAXLEN', '~', string.format('%d', length))
end
