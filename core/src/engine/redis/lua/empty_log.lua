-- Empties the log of a destroyed object. A key of another type is deleted.
if type(redis.pcall('XTRIM', log, 'MAXLEN', 0)) == 'number' then
  redis.call('PEXPIRE', log, 3600000)
else
  redis.call('UNLINK', log)
end
