-- Removes the map with the head `meta`, and tells its copies as of a clear by the write `id`. Returns that message, unless the map
-- was empty. The empty log stays as long as the tombstone, so that the next generation is higher even if the clock is set back.
local function end_incarnation(id, tombstone_ms)
  local generation, revision = struct.unpack('>I8I8', meta)
  local empty = redis.call('HLEN', hash) == 1 + redis.call('HEXISTS', hash, '\255\0\0\0\0run')
  redis.call('UNLINK', hash)
--#include tombstone.lua
--#include empty_log.lua
  redis.call('PEXPIRE', log, tombstone_ms)
  if empty then return nil end
  local record = struct.pack('>I4c16BI2', 20, id, 1, 1) .. 'C'
  local message = struct.pack('>I8I8I8I4', generation, now, revision + 1, 1) .. record
  redis.pcall('PUBLISH', ARGV[1], message)
  return message
end
