-- Tells the other consumers of a group that it has changed. A message can be lost: the changes are also counted, beside the
-- consumers' own counts and always below them, and each consumer compares that number once a second. Returns how many clients
-- have got the message.

local function tell_change(leases, channel, name)
  redis.pcall('ZADD', leases, 1 + (redis.call('ZSCORE', leases, '') or 0), '')
  local told = redis.pcall('PUBLISH', channel, 'g' .. name)
  return type(told) == 'number' and told or 0
end
