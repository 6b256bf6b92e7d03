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
--@pool/mend.lua:6
local records, routes, index, heartbeats = KEYS[1], KEYS[4], KEYS[5], KEYS[6]
local header, session = unpack(redis.call('HMGET', records, 'H', 'w' .. ARGV[2]))
local lost = { 0, 0, 0 }

if not header or not session or #header < 35 then return lost end
local format, migrating, between, members, routed, behind = struct.unpack('>BBc17I8I8', header)
if (format ~= 3 and format ~= 4) or migrating ~= 0 then return lost end
for at = 3, #ARGV do
  if redis.call('HGET', records, 'w' .. ARGV[at]) and redis.call('ZADD', heartbeats, 'NX', ARGV[1], ARGV[at]) == 1 then
    lost[1] = 1
  end
end

if string.byte(session, 9) == 0 and members == routed and redis.call('EXISTS', routes) == 0 then lost[2] = 1 end

if lost[1] + lost[2] > 0 then
  local start = struct.pack('>BBc17I8I8', format, migrating, between, members, 0)
  redis.call('HSET', records, 'H', start .. string.sub(header, behind))
end
if not redis.call('ZSCORE', index, 'M' .. ARGV[2]) then lost[3] = 1 end
return lost
