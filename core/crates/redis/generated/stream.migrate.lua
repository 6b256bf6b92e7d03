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
--@stream/migrate.lua:11
local info, log, copy = KEYS[1], KEYS[2], KEYS[3]

local ENTRIES, BYTES = 1000, 2 * 1024 * 1024

local ABANDONED = 86400000

local head = redis.call('HGET', info, '') or ''
--@stream/outdated.lua:2
local is_outdated = #head > 64 and #head <= 128 and string.byte(head) == 0 and string.byte(head, 65) ~= 0
--@stream/migrate.lua:19
if not is_outdated then return 1 end

if redis.call('HEXISTS', info, '\1') == 1 then return redis.error_reply('PONOSDAMAGED') end
local codec = string.sub(head, 65)
if codec == 'str' then codec = 'text' end

if codec ~= ARGV[2] then return redis.error_reply('PONOSCODEC ' .. codec) end

if (redis.pcall('PUBSUB', 'NUMSUB', ARGV[1])[2] or 0) > 0 then return redis.error_reply('PONOSINUSE') end
local generation, last, _, cut = struct.unpack('>I8I8I8I8', head)

local from = '-'
if redis.call('EXISTS', copy) == 1 then
  local about = redis.call('XINFO', 'STREAM', copy)
  for index = 1, #about, 2 do
    if about[index] == 'last-generated-id' then from = '(' .. about[index + 1] end
  end
  local of, number = string.match(from, '(%d+)-(%d+)')
  if tonumber(of) ~= generation or tonumber(number) > last then
    redis.call('UNLINK', copy)
    from = '-'
  end
end

local entries, bytes = 0, 0
repeat
  if entries >= ENTRIES or bytes >= BYTES then
    redis.call('PEXPIRE', copy, ABANDONED)
    return 0
  end
  local page = redis.call('XRANGE', log, from, '+', 'COUNT', 10)
  for _, entry in ipairs(page) do
    local batch = entry[2][2]
    redis.call('XADD', copy, entry[1], string.sub(batch, 1, 37), string.sub(batch, 38))
    from, entries, bytes = '(' .. entry[1], entries + 1, bytes + #batch
  end
until #page == 0


local named = { [''] = true }
for index = 3, #ARGV do named[ARGV[index]] = true end
for _, name in ipairs(redis.call('HKEYS', info)) do
  if not named[name] and string.byte(name) >= 32 then
    redis.call('PEXPIRE', copy, ABANDONED)
    return 0
  end
end

local function move(old, new)
  if redis.call('EXISTS', old) == 0 then return end
  redis.call('UNLINK', new)
  redis.call('RENAME', old, new)
end

redis.call('XTRIM', copy, 'MINID', string.format('%d-%d', generation, cut))
redis.call('PERSIST', copy)
move(copy, log)
for at = 4, #KEYS, 4 do
  move(KEYS[at], KEYS[at + 2])
  move(KEYS[at + 1], KEYS[at + 3])
end

head = string.sub(head, 1, 64) .. struct.pack('>I8I8I8', generation, 0, 0) .. codec
redis.call('HSET', info, '\1', struct.pack('>I8I8', generation, 1), '', head)
return 1
