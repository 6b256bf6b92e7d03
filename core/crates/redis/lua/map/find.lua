-- What the map is now.
--
-- KEYS: the hash of entries, the log. ARGV: channel, codec ('' for any), and these numbers in one string: log length, log bytes, largest value,
-- the generation and revision of the last change that the caller knows, the engine's time (model/clock.rs).
-- The hash has a field with an empty name for the map itself: generation, revision, id of the last change,
-- mean size of a log entry, number of segments, codec. An entry is revision, deadline, shape, value.
-- A long list has 128 added to its shape, and behind it the number of its segments and of their bytes; each segment is
-- a field of its own, named with a byte that no key begins with, its number and the key.

local hash, log = KEYS[1], KEYS[2]
local log_length, log_bytes, max_value, known, heard, now = struct.unpack('>I8I8I8I8I8I8', ARGV[3])
-- The field with the server's run at the last write.
local RUN = '\255\0\0\0\0run'
local own_fields = redis.pcall('HMGET', hash, '', RUN)
if own_fields.err then return own_fields end -- something else has this name; nothing was done
local meta, run = own_fields[1], own_fields[2]
local generation, revision, last, mean, segments = 0, 0, '\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0', 0, 0
-- The end of the head is written back as it is: it may have another name of the codec, or extension fields.
local head_end = meta and string.sub(meta, 41) or ARGV[2]
-- Absent for a map that has no settings, as most have not.
local policy
if not meta or head_end ~= ARGV[2] or log_length ~= <Policy.DEFAULT_LOG_LEN> then
  local refusal, policy_at
--#include head.lua
  if meta then refusal, policy_at = check_head(meta, 40, ARGV[2]) end
  if refusal then return redis.error_reply(refusal) end
  local last_write = meta and struct.unpack('>I8', meta, 9) or 0
--#include map/end_incarnation.lua
  local function expire(tombstone_ms)
    end_incarnation(last, tombstone_ms)
    run = false
  end
--#include policy.lua
  if log_length ~= <Policy.DEFAULT_LOG_LEN> then policy.max_len = log_length end
  if policy.max_len > 0 then log_length = policy.max_len end
end
if meta then generation, revision, last, mean, segments = struct.unpack('>I8I8c16I4I4', meta) end
