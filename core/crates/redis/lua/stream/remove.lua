-- Takes an event out: its number goes to those that were removed, which readers leave out.
--
-- KEYS: info, log, removed. ARGV: channel, first generation of the incarnation, number. Returns whether it was there.

local meta = redis.call('HGET', KEYS[1], '')
--#include stream/head.lua
local refusal = meta and check_stream(meta)
if refusal then return redis.error_reply(refusal) end
local generation, number = tonumber(ARGV[2]), tonumber(ARGV[3])
if not meta or struct.unpack('>I8', meta, 65) ~= generation then return 0 end
redis.call('ZREMRANGEBYSCORE', KEYS[3], '-inf', struct.unpack('>I8', meta, 25) - 1)
local id = string.format('%d-%d', generation, number)
local found = redis.call('XRANGE', KEYS[2], id, '+', 'COUNT', 1)[1]
if not found then return 0 end
-- An entry without a readable head stands for the event of its id.
local head = found[2][1]
local first = #head == 37 and struct.unpack('>I8', head, 10) or tonumber(string.match(found[1], '%d+$'))
if first > number or redis.call('ZADD', KEYS[3], 'NX', number, ARGV[3]) == 0 then return 0 end
redis.pcall('PUBLISH', ARGV[1], 'x' .. struct.pack('>I8I8', generation, number))
return 1
