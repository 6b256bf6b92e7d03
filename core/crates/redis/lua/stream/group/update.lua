-- Changes parts of a group if their versions are those that the caller knows.
--
-- KEYS: info, the group, its consumers. ARGV: channel, name, first generation of the incarnation, up to which event all is
-- settled, what to tell the others ('1' for a change, a notice of taken events, or ''),
-- a consumer that goes and the count that it must have, the generation and number up
-- to which events are taken, or '', the number of parts, then each: its field and the version it must have; then the new
-- values, '' for none. Returns 1; -1 if the group is gone; 2 if the consumer that should be dead has sent a heartbeat; 3 if
-- the events to be taken are of a history that was lost; else 0, the fields of the group and its consumers.

--#include stream/group/generation.lua
local goes, takes, parts = ARGV[6], ARGV[8], tonumber(ARGV[9])
if ARGV[7] ~= '' then
  local count = redis.call('ZSCORE', leases, goes)
  if count and tonumber(count) ~= tonumber(ARGV[7]) then return { 2 } end
end
if takes ~= '' then
  local generation, last = struct.unpack('>I8I8', meta)
  local of, number = struct.unpack('>I8I8', takes)
  if (of > 0 and of ~= generation) or number > last then return { 3 } end
end
for index = 1, parts do
  local stored = redis.call('HGET', group, ARGV[8 + 2 * index])
  local version = stored and string.sub(stored, 1, 8) or ''
  if version ~= ARGV[9 + 2 * index] then
    return { 0, redis.call('HGETALL', group), redis.call('ZRANGE', leases, 0, -1, 'WITHSCORES') }
  end
end

--#include stream/group/change.lua
local function commit()
  for index = 1, parts do
    local field, value = ARGV[8 + 2 * index], ARGV[9 + 2 * parts + index]
    if value == '' then
      redis.call('HDEL', group, field)
    else
      redis.call('HSET', group, field, value)
    end
  end
  if goes ~= '' then redis.call('ZREM', leases, goes) end
  redis.call('HSET', info, ARGV[2], ARGV[4])
  if ARGV[5] == '1' then
    tell_change(leases, ARGV[1], ARGV[2])
  elseif ARGV[5] ~= '' then
    redis.pcall('PUBLISH', ARGV[1], 'g' .. ARGV[5])
  end
end
