-- Makes a consumer a member of a group; creates the group, and the stream, if they are not there.
--
-- KEYS, after those of every publish: the group, its consumers. ARGV, after those of every publish: the group's name, its
-- settings, the consumer, where a new group begins ('first', 'end', 'last' or 'behind') and a number for that, the number
-- of partitions, a version for what is written. Returns 0 and the settings if the group has others; else 1, the first generation
-- of the stream's incarnation, the fields of the group, its consumers with their counts, how many clients were told, and
-- whether the group was lost.
-- A field of the group is 'o' (settings), 'g' (the first generation of the incarnation), or a part: 'l' and a partition, 'm' and a consumer; a
-- part begins with its version.

local needs_policy = true
--#include stream/begin.lua
--#include stream/store.lua
local group, leases, name, settings, consumer = KEYS[8], KEYS[9], ARGV[4], ARGV[5], ARGV[6]
catch_up()
if not meta then
  create()
  write_meta()
end
local version, incarnation_of_group, settled = ARGV[10], redis.call('HGET', group, 'g'), nil
if incarnation_of_group ~= string.format('%d', incarnation) then
  redis.call('UNLINK', group, leases)
  local first = redis.call('XLEN', log) > 0 and cut or last + 1
  local number, after = tonumber(ARGV[8]), last
  if ARGV[7] == 'first' then after = first - 1 end
  if ARGV[7] == 'last' then after = math.max(first - 1, last - number) end
  if ARGV[7] == 'behind' then after = math.min(math.max(number, first - 1), last) end
  -- If only the group's key was lost, the stream still knows up to where it had settled everything.
  settled = not incarnation_of_group and tonumber(redis.call('HGET', info, name) or '')
  if settled then after = math.min(settled, last) end
  local partition = version .. struct.pack('>I8I8I4', after, 0, 0)
  for index = 0, tonumber(ARGV[9]) - 1 do redis.call('HSET', group, 'l' .. index, partition) end
  redis.call('HSET', group, 'o', settings, 'g', string.format('%d', incarnation))
  redis.call('HSET', info, name, string.format('%d', after))
end
local theirs = redis.call('HGET', group, 'o')
if theirs ~= settings then return { 0, theirs } end
redis.call('HSET', group, 'm' .. consumer, version .. struct.pack('>I2', 0))
--#include stream/group/heartbeat.lua
--#include stream/group/change.lua
beat(leases, consumer)
local told = tell_change(leases, ARGV[1], name)
local fields, consumers = redis.call('HGETALL', group), redis.call('ZRANGE', leases, 0, -1, 'WITHSCORES')
return { 1, incarnation, fields, consumers, told, settled and 1 or 0 }
