-- Removes a map and its history.
--
-- KEYS: the hash, the log. ARGV, after those of every write: id, and for a retry the generation that was meant.
-- Returns the message, the generation and the status, like write.lua.

local hash, log = KEYS[1], KEYS[2]
local now = struct.unpack('>I8', ARGV[3], 41)
redis.call('UNLINK', hash .. '+')
local meta = redis.pcall('HGET', hash, '')
if type(meta) ~= 'string' or #meta < 16 then
  -- Without a readable head there is no position to announce.
  if redis.call('UNLINK', hash) == 1 then redis.call('UNLINK', log) end
  return { '', 0, 0, 0 }
end
local generation, revision = struct.unpack('>I8I8', meta)
if ARGV[5] and tonumber(ARGV[5]) ~= generation then return { '', generation, revision, 0 } end
--#include map/end_incarnation.lua
local message = end_incarnation(ARGV[4], <TOMBSTONE_MS>)
if not message then return { '', generation, revision, 0 } end
return { message, generation, revision + 1, revision + 1 }
