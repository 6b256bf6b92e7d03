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
--@stream/measure.lua:6
local meta = redis.call('HGET', KEYS[1], '')
if not meta or #meta < 72 then return {} end
local generation, last, total, cut, _, _, _, _, incarnation = struct.unpack('>I8I8I8I8I8I8I8I8I8', meta)
local found = redis.call('XRANGE', KEYS[2], string.format('%d-%d', incarnation, cut), '+', 'COUNT', 1)[1]
if not found or #found[2][1] ~= 37 then return {} end
local _, first, _, before = struct.unpack('>I8I8I8I8', found[2][1], 2)
local events, at = found[2][2], 1
while first < cut and at + 3 <= #events do
  local length = struct.unpack('>I4', events, at)
  first, before, at = first + 1, before + length, at + 4 + length
end
if first < cut or first > last or before > total then return {} end
return { generation, first, last, total - before }
