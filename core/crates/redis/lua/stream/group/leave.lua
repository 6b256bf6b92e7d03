-- Undoes a join that nobody waits for any more: the consumer holds nothing yet.
--
-- KEYS: the group, its consumers. ARGV: the consumer.

redis.call('HDEL', KEYS[1], 'm' .. ARGV[1])
return redis.call('ZREM', KEYS[2], ARGV[1])
