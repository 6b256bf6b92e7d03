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
--@pool/fence.lua:6
local board = KEYS[1]
local format = redis.call('HGET', board, 'f')
if format then return format end
local assignments = redis.call('HGET', board, 't') or ''
local fenced = struct.pack('>I8', 4503599627370496) .. string.sub(assignments, 9)
redis.call('HSET', board, 'f', '3', 'v', '1', 't', fenced)
if redis.call('HGET', KEYS[2], 'v') then redis.call('HSET', KEYS[2], 'v', '1') end
for _, worker in ipairs(redis.call('ZRANGE', KEYS[3], 0, -1)) do redis.call('HDEL', board, 'm' .. worker) end
redis.call('UNLINK', KEYS[3])
return '3'
