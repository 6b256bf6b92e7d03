-- Raises the count of a node on a server that is full, and refuses a plain ZADD. It needs no memory: the node is there already.
--
-- KEYS: the counts of the nodes. ARGV: the new count, and the node.
return redis.call('ZADD', KEYS[1], 'XX', 'GT', 'CH', ARGV[1], ARGV[2])
