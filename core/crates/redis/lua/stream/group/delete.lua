-- Deletes a group together with its progress, which would otherwise hold back the trimming of the stream.
--
-- KEYS: info, the group, its consumers. ARGV: channel, name. Returns whether it was there.

local meta = redis.pcall('HGET', KEYS[1], '')
if type(meta) == 'table' then return meta end -- something else has this name; nothing was done
--#include stream/head.lua
local refusal = meta and check_stream(meta)
if refusal then return redis.error_reply(refusal) end
redis.call('UNLINK', KEYS[2], KEYS[3])
local was = redis.call('HDEL', KEYS[1], ARGV[2])
redis.call('PUBLISH', ARGV[1], 'g' .. ARGV[2])
return was
