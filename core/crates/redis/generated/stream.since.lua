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
--@stream/since.lua:5
local meta = redis.call('HGET', KEYS[1], '')
if not meta then return 1 end
local last, incarnation = struct.unpack('>I8', meta, 9), struct.unpack('>I8', meta, 65)
local function entry_at(number)
  local id = string.format('%d-%d', incarnation, number)
  local found = redis.call('XRANGE', KEYS[2], id, '+', 'COUNT', 1)[1]
  if not found then return nil end
  local _, first, at, _, count = struct.unpack('>I8I8I8I8I4', found[2][1], 2)
  return first, at, first + count
end

local wanted, low, high = tonumber(ARGV[1]), 1, last + 1
while low < high do
  local middle = math.floor((low + high) / 2)
  local first, at, behind = entry_at(middle)
  if not first then
    high = middle
  elseif at < wanted then
    low = behind
  else
    high = math.max(low, math.min(first, middle))
    if first <= low then break end
  end
end
return low
