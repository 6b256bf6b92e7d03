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
--@probe.lua:6
assert(struct.pack)
if not pcall(function() return assert(redis.acl_check_cmd) end) then return nil end
local lacking, at, place = {}, 1, 0
while at <= #ARGV do
  local words = tonumber(ARGV[at])
  place = place + 1
  local known, allowed = pcall(redis.acl_check_cmd, unpack(ARGV, at + 1, at + words))
  if not known then
    lacking[#lacking + 1] = -place
  elseif not allowed then
    lacking[#lacking + 1] = place
  end
  at = at + words + 1
end
return lacking
