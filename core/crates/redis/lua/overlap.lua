-- A call that the server stopped halfway has left its entry in `log`, with numbers that the head has not given out.
-- An entry's id is `incarnation` and its last number, so XADD refuses a single number that is taken. It does not refuse `count`
-- numbers from `first` on that only begin with a taken one.
local overlaps = count > 1 and redis.pcall('XRANGE', log, string.format('%d-%d', incarnation, first), '+', 'COUNT', 1)[1]
