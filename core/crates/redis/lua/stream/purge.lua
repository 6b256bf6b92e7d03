-- Trims all events. Numbers go on, and groups and delayed events stay.
--
-- KEYS: as those of a publish. ARGV: channel, the engine's time. Returns how many events there were.

local info, log, marks, removed = KEYS[1], KEYS[2], KEYS[6], KEYS[7]
local meta = redis.call('HGET', info, '')
if not meta then return 0 end
--#include stream/head.lua
local refusal = check_stream(meta)
if refusal then return redis.error_reply(refusal) end
local _, last, total, cut, _, _, _, _, incarnation = struct.unpack('>I8I8I8I8I8I8I8I8I8', meta)
--#include empty_log.lua
redis.call('PERSIST', log)
redis.call('UNLINK', marks, removed)
redis.call('RPUSH', marks, struct.pack('>I8I8I8', last + 1, total, tonumber(ARGV[2])))
redis.call('HSET', info, '', string.sub(meta, 1, 24) .. struct.pack('>I8I8', last + 1, total) .. string.sub(meta, 41))
-- The notice of a removed event has clients of every release drop the events that they cache.
redis.pcall('PUBLISH', ARGV[1], 'x' .. struct.pack('>I8I8', incarnation, last))
return last + 1 - cut
