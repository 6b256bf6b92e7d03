-- Removes a map and its history.
--
-- KEYS: the hash, the log. ARGV, after those of every write: id, and for a retry the generation that was meant.
-- Returns the message, the generation and the status, like write.lua.

local hash, log = KEYS[1], KEYS[2]
local now = struct.unpack('>I8', ARGV[3], 41)
local declaration = hash .. '+'
local meta = redis.pcall('HGET', hash, '')

-- The twin of `outlast_map` in the store's machine/policy.rs.
local function remove_policy()
  local record, at = redis.pcall('HGET', declaration, ''), 1
  if type(meta) == 'string' and #meta > 40 then
--#include head.lua
    record, at = string.sub(meta, 41), select(2, check_head(meta, 40))
  end
  redis.call('UNLINK', declaration)
  local when_behind = type(record) == 'string' and at and select(4, struct.unpack('>I8I8I8I8', record, at)) or 0
  if when_behind == 0 then return end
  redis.call('HSET', declaration, '', struct.pack('>I8I8I8I8I8I8I8I8I8', 0, 0, 0, when_behind, 0, 0, 0, 0, 0))
  redis.call('PEXPIRE', declaration, <Policy.RISING_AFTER_DESTROY_MS>)
end

if type(meta) ~= 'string' or #meta < 16 then
  remove_policy()
  -- Without a readable head there is no position to announce.
  if redis.call('UNLINK', hash) == 1 then redis.call('UNLINK', log) end
  return { '', 0, 0, 0 }
end
local generation, revision = struct.unpack('>I8I8', meta)
if ARGV[5] and tonumber(ARGV[5]) ~= generation then return { '', generation, revision, 0 } end
remove_policy()
--#include map/end_incarnation.lua
local message = end_incarnation(ARGV[4], <TOMBSTONE_MS>)
if not message then return { '', generation, revision, 0 } end
return { message, generation, revision + 1, revision + 1 }
