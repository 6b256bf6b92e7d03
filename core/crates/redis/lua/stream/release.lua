-- Appends the delayed events that are due, at most 500, and no more once they have a megabyte.

local needs_policy = true
--#include stream/begin.lua
--#include stream/store.lua
if not meta then return 0 end
catch_up()
-- See `release_time` in the model's policy.rs.
local release_time = now
local first_due = policy and policy.max_age > 0 and max_age > 0 and redis.call('ZRANGE', KEYS[3], 0, 0, 'WITHSCORES')[2]
if first_due then
  release_time = math.min(now, math.max(tonumber(first_due) + math.floor(max_age / <Policy.RELEASES_PER_MAX_AGE>), now - max_age - 1))
end
local due, size = {}, 0
repeat
  local page = redis.call('ZRANGEBYSCORE', KEYS[3], '-inf', release_time, 'LIMIT', #due, 5)
  for _, member in ipairs(page) do due[#due + 1], size = member, size + #member end
until #page < 5 or #due >= 500 or size >= 1048576
if #due > 0 then
  -- An event that is in the log and still waits would come again: a user that may not do all of this does nothing.
  local all = { { 'XTRIM', log, 'MINID', '0' }, { 'RPUSH', marks, '' }, { 'HSET', info, '', '' }, { 'ZREM', KEYS[3], '' } }
  for _, command in ipairs(all) do
    if not redis.acl_check_cmd(unpack(command)) then
      return redis.error_reply('NOPERM this user may not run ' .. command[1])
    end
  end
  local packed, bytes = {}, 0
  for index, member in ipairs(due) do
    local length = #member >= 2 and struct.unpack('>I2', member) or 0 -- readers pass over a damaged event
    local id, event = string.sub(member, 3, 2 + length), string.sub(member, 3 + length)
    for _, window_of in ipairs({ KEYS[4], KEYS[5] }) do
      if id ~= '' and redis.call('HEXISTS', window_of, id) == 1 then
        redis.call('HSET', window_of, id, last + index)
        break
      end
    end
    packed[index] = struct.pack('>I4', #event) .. event
    bytes = bytes + #event
  end
  -- Trimming relies on times that do not fall.
  if release_time < now then
    local _, last_at = entry_at(last)
    release_time = math.min(now, math.max(release_time, last_at or 0))
  end
  -- They are in the log before they are taken from where they waited: nothing is lost if this is stopped.
  local failed = append(#due, bytes, table.concat(packed), release_time)
  if failed then return failed end
  redis.call('ZREM', KEYS[3], unpack(due))
end
local next_due = redis.call('ZRANGE', KEYS[3], 0, 0, 'WITHSCORES')[2]
if next_due then redis.pcall('PUBLISH', ARGV[1], 'z' .. struct.pack('>I8', tonumber(next_due))) end
return #due
