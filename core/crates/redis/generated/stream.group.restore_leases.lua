-- @generated from core/crates/redis/lua by `make generate`; do not edit.
--@prelude.lua:3
local server_run = table.remove(ARGV)
if server_run == 'packed' then
  local read = struct.unpack
  local arguments = table.remove(ARGV)
  local keys = table.remove(ARGV)
  for list, words in pairs({ [KEYS] = keys, [ARGV] = arguments }) do
    local count, at = #list, 1
    while at <= #words do
      count = count + 1
      list[count], at = read('>I4c0', words, at)
    end
  end
  server_run = table.remove(ARGV)
end

do
  local count = #ARGV
  local fence, signed_epoch = ARGV[count - 1], ARGV[count]
  ARGV[count], ARGV[count - 1] = nil, nil
  if fence ~= '' then
    local stored = redis.pcall('HGET', fence, '')
    if stored or signed_epoch ~= '0' then
      local lowest, epoch = tonumber(stored) or 0, tonumber(signed_epoch)
      if math.abs(epoch) < lowest then return redis.error_reply('PONOSLATE the client has sent a later write') end
      if -epoch > lowest then
        redis.pcall('HSET', fence, '', -epoch)
        redis.pcall('PEXPIRE', fence, '86400000')
      end
    end
  end
end
--@stream/group/restore_leases.lua:6
local now, restored = tonumber(ARGV[1]), 0
--@stream/group/heartbeat.lua:4
local function beat(leases, consumer)
  local highest = tonumber(redis.call('ZRANGE', leases, -1, -1, 'WITHSCORES')[2] or 0)
  redis.call('ZADD', leases, math.max(now, highest + 1), consumer)
end
--@stream/group/restore_leases.lua:8
for at = 2, #ARGV do
  if redis.call('HEXISTS', KEYS[1], 'm' .. ARGV[at]) == 1 and not redis.call('ZSCORE', KEYS[2], ARGV[at]) then
    beat(KEYS[2], ARGV[at])
    restored = restored + 1
  end
end
return restored
