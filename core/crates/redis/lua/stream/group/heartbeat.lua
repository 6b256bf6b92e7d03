-- Raises the count of a consumer above all others: whose count stands still is at the low end before long. The count is
-- also about the time, for callers that only ask how many live.

local function beat(leases, consumer)
  local highest = tonumber(redis.call('ZRANGE', leases, -1, -1, 'WITHSCORES')[2] or 0)
  redis.call('ZADD', leases, math.max(now, highest + 1), consumer)
end
