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
--@map/find.lua:10
local hash, log = KEYS[1], KEYS[2]
local log_length, log_bytes, max_value, known, heard, now = struct.unpack('>I8I8I8I8I8I8', ARGV[3])

local RUN = '\255\0\0\0\0run'
local own_fields = redis.pcall('HMGET', hash, '', RUN)
if own_fields.err then return own_fields end
local meta, run = own_fields[1], own_fields[2]
local generation, revision, last, mean, segments = 0, 0, '\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0', 0, 0

local head_end = meta and string.sub(meta, 41) or ARGV[2]

local policy
if not meta or head_end ~= ARGV[2] or log_length ~= 10000 then
  local refusal, policy_at
--@head.lua:4
local function check_head(head, numbers, wanted)
  local at = string.find(head, '\255', numbers + 1, true) or #head + 1
  local codec, required = string.sub(head, numbers + 1, at - 1), nil
  local policy_at
  at = at + 1
  while at <= #head do
    if at + 4 > #head then return 'PONOSDAMAGED' end
    local tag, length = struct.unpack('>BI4', head, at)
    at = at + 5 + length
    if at > #head + 1 then return 'PONOSDAMAGED' end
    if tag == 128 then return 'PONOSFORMAT ' .. (string.match(string.sub(head, at - length, at - 1), '^%d+$') or '') end
    if tag == 32 and length >= 72 then policy_at = at - length - numbers end
    if tag >= 128 then required = required or tag end
  end
  if required then return 'PONOSFIELD ' .. required end
  if (string.byte(codec) or 0) == 0 then return 'PONOSDAMAGED' end
  if codec == 'str' then codec = 'text' end
  if wanted and wanted ~= '' and codec ~= (wanted == 'str' and 'text' or wanted) then return 'PONOSCODEC ' .. codec end
  return nil, policy_at
end
--@map/find.lua:25
  if meta then refusal, policy_at = check_head(meta, 40, ARGV[2]) end
  if refusal then return redis.error_reply(refusal) end
  local last_write = meta and struct.unpack('>I8', meta, 9) or 0
--@map/end_incarnation.lua:3
local function end_incarnation(id, tombstone_ms)
  local generation, revision = struct.unpack('>I8I8', meta)
  local empty = redis.call('HLEN', hash) == 1 + redis.call('HEXISTS', hash, '\255\0\0\0\0run')
  redis.call('UNLINK', hash)
--@tombstone.lua:2
redis.pcall('HSET', KEYS[1] .. '-', '', string.format('%d', generation))
redis.pcall('PEXPIRE', KEYS[1] .. '-', tombstone_ms)
--@empty_log.lua:3
local about = redis.pcall('XINFO', 'STREAM', log)
redis.call('UNLINK', log)
for index = 1, #about, 2 do
  if about[index] == 'last-generated-id' then
    redis.pcall('XADD', log, about[index + 1], 'e', '')
    redis.call('XTRIM', log, 'MAXLEN', 0)
    redis.call('PEXPIRE', log, 3600000)
  end
end
--@map/end_incarnation.lua:9
  redis.call('PEXPIRE', log, tombstone_ms)
  if empty then return nil end
  local record = struct.pack('>I4c16BI2', 20, id, 1, 1) .. 'C'
  local message = struct.pack('>I8I8I8I4', generation, now, revision + 1, 1) .. record
  redis.pcall('PUBLISH', ARGV[1], message)
  return message
end
--@map/find.lua:29
  local function expire(tombstone_ms)
    end_incarnation(last, tombstone_ms)
    run = false
  end
--@policy.lua:7
local POLICY_LAYOUT = '>I8I8I8I8I8I8I8I8I8'
local NO_POLICY = string.rep('\0', 72)
local declaration = KEYS[1] .. '+'
local declared = not meta and redis.call('HGET', declaration, '')

local function read_policy(bytes, at)
  policy = { declaration = declaration }
  policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding, policy.deadline,
    policy.last_write, policy.is_ttl_changed = struct.unpack(POLICY_LAYOUT, bytes, at)
end

read_policy(policy_at and head_end or declared or NO_POLICY, policy_at or 1)
local is_behind = policy.sliding == 1 and policy.last_write ~= last_write
if policy.deadline > 0 and policy.deadline <= now and not is_behind then
  expire(policy.is_ttl_changed == 1 and 3600000 or 10000)
  meta, head_end, policy_at = false, ARGV[2], nil
  read_policy(NO_POLICY, 1)
end
policy.is_behind = is_behind

function policy.encode()
  return struct.pack(POLICY_LAYOUT, policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding,
    policy.deadline, policy.last_write, policy.is_ttl_changed)
end


function policy.note_write(number, at)
  if policy.sliding == 1 then policy.last_write = number end
  if policy.ttl > 0 and policy.ttl < 1125899906842624 and (policy.sliding == 1 or policy.deadline == 0) then
    policy.deadline = math.max(policy.deadline, at + policy.ttl)
  end
  local record = policy.encode()
  if record == NO_POLICY then return end
  if not policy_at then
    local separator = string.find(head_end, '\255', 1, true) and '' or '\255'
    head_end = head_end .. separator .. struct.pack('>BI4', 32, #record)
    policy_at = #head_end + 1
    redis.call('UNLINK', declaration)
  end
  head_end = string.sub(head_end, 1, policy_at - 1) .. record .. string.sub(head_end, policy_at + #record)
end
--@map/find.lua:34
  if log_length ~= 10000 then policy.max_len = log_length end
  if policy.max_len > 0 then log_length = policy.max_len end
end
if meta then generation, revision, last, mean, segments = struct.unpack('>I8I8c16I4I4', meta) end
--@map/begin.lua:5
local may_be_lost = known > generation or (known == generation and heard > revision)
if meta then
  may_be_lost = may_be_lost or (run and run ~= server_run and server_run ~= '0')
elseif may_be_lost then

  may_be_lost = redis.call('EXISTS', log) == 0 or redis.pcall('XRANGE', log, '-', '+', 'COUNT', 1)[1]
end
if may_be_lost then
--@map/bridge.lua:3
local follows = generation
if not meta then generation, revision = known, heard end
local next = math.max(now, known + 1, generation + 1 + math.ceil(math.max(0, heard - revision) / 1000))
generation, revision = next, revision + (next - generation) * 1000
local message = struct.pack('>I8I8I8I4I4c16BI2', generation, follows, revision, 1, 19, last, 1, 0)
--@map/append.lua:2
local id = string.format('%d-%d', generation, revision)
local added = redis.pcall('XADD', log, id, 'd', message)
if type(added) == 'table' and added.err then
  if not string.find(added.err, 'equal or smaller', 1, true) then return added end
  redis.call('UNLINK', log)
  redis.call('XADD', log, id, 'd', message)
end
if not meta then redis.call('PERSIST', log) end
--@map/bridge.lua:9
if policy then policy.note_write(revision, (policy.is_behind or not meta) and now or 0) end
meta, run = struct.pack('>I8I8c16I4I4', generation, revision, last, mean, segments) .. head_end, server_run == '0' and run or server_run
redis.call('HSET', hash, '', meta, RUN, run)
redis.pcall('PUBLISH', ARGV[1], message)
--@map/begin.lua:14
end
if not meta then
--@generation.lua:3
local function new_generation()
  local older = known
  if redis.call('EXISTS', log) == 1 then

    local about = redis.pcall('XINFO', 'STREAM', log)
    for index = 1, #about, 2 do
      if about[index] == 'last-generated-id' then
        older = math.max(older, tonumber(string.match(about[index + 1], '^%d+')))
      end
    end
  end
  return math.max(now, older + 1)
end
--@map/begin.lua:17
  generation = new_generation()

  local has_ttl = policy.ttl > 0 and policy.ttl < 1125899906842624
  if has_ttl or policy.when_behind > 0 then revision = generation * 1000 end
end
local first = revision + 1
--@map/segments.lua:3
local function segment(key, number) return '\255' .. struct.pack('>I4', number) .. key end


local function segments_of(stored)
  if not stored or #stored < 21 or string.byte(stored, 17) < 128 then return 0 end
  return math.min(segments, (struct.unpack('>I4', stored, 18)))
end
--@map/state.lua:3
local before_segments = segments



local entries, cleared, records, effects = {}, false, { '' }, {}


local is_used = false

local function field(name)
  local stored = entries[name]
  if stored == nil and not cleared then stored = redis.call('HGET', hash, name) end
  return stored or nil
end


local function live(key)
  local stored = field(key)
  if not stored then return nil end
  if #stored < 17 then return 0, 0, 128 - 1, '' end
  local at, deadline, shape = struct.unpack('>I8I8B', stored)
  if deadline ~= 0 and deadline <= now then return nil end
  if shape < 128 then return at, deadline, shape, string.sub(stored, 18) end
  local parts = {}
  for number = 1, segments_of(stored) do parts[number] = field(segment(key, number)) end
  return at, deadline, shape - 128, table.concat(parts)
end

local function drop_segments(key)
  if segments == 0 then return end
  local count = segments_of(field(key))
  for number = 1, count do entries[segment(key, number)] = false end
  segments = segments - count
end

local function store(key, value, shape, deadline)
  drop_segments(key)
  entries[key] = struct.pack('>I8I8B', revision + 1, deadline, shape) .. value
end

local function effect(kind, key, rest)
  effects[#effects + 1] = struct.pack('>c1I4', kind, #key) .. key .. (rest or '')
end

local function put(key, value, shape, deadline)
  store(key, value, shape, deadline)
  effect('P', key, struct.pack('>I4I8B', #value, deadline, shape) .. value)
end

local function drop(key, kind)
  drop_segments(key)
  entries[key] = false
  effect(kind, key)
end


local function accept(id, matched)
  revision, last = revision + 1, id
  local body = table.concat(effects)
  is_used = is_used or string.sub(body, 1, 1) ~= 'E'
  records[#records + 1] = struct.pack('>I4c16BI2', #body + 19, id, matched and 1 or 0, #effects) .. body
  effects = {}
  return revision
end

local function savepoint()
  local copy = {}
  for key, stored in pairs(entries) do copy[key] = stored end
  return { copy, cleared, segments }
end

local function restore(before) entries, cleared, segments, effects = before[1], before[2], before[3], {} end
--@map/ops.lua:6
local function refusal(condition, argument, revision, value)
  if condition == '' then return 0 end
  if condition == 'A' then return revision and -1 or 0 end
  if not revision then return -2 end
  if condition == 'R' then return string.format('%d', revision) == argument and 0 or -3 end
  if condition == 'V' then return value == argument and 0 or -4 end
  return 0
end

local function deadline_of(ttl) return ttl == '' and 0 or now + tonumber(ttl) end

local ops = {}

function ops.S(at)
  local key, value, ttl = ARGV[at], ARGV[at + 1], ARGV[at + 2]
  local revision, _, _, current = nil, nil, nil, nil
  if ARGV[at + 3] ~= '' then revision, _, _, current = live(key) end
  local status = refusal(ARGV[at + 3], ARGV[at + 4], revision, current)
  if status == 0 then
    put(key, value, 0, deadline_of(ttl))
    status = 1
  end
  return status, at + 5
end

function ops.D(at)
  local key = ARGV[at]
  local revision, _, _, current = live(key)
  local status = refusal(ARGV[at + 1], ARGV[at + 2], revision, current)
  if status == 0 and revision then
    drop(key, 'D')
    status = 1
  end
  return status, at + 3
end

function ops.T(at)
  local key, deadline = ARGV[at], deadline_of(ARGV[at + 1])
  local revision, _, shape, value = live(key)
  if not revision then return 0, at + 2 end
  store(key, value, shape, deadline)
  effect('T', key, struct.pack('>I8', deadline))
  return 1, at + 2
end

function ops.X(at)
  local key = ARGV[at]
  local stored = field(key)
  local deadline = stored and #stored >= 17 and struct.unpack('>I8', stored, 9) or 0
  if deadline == 0 or deadline > now then return 0, at + 1 end
  drop(key, 'E')
  return 1, at + 1
end

local function size()
  local count = cleared and 0 or redis.call('HLEN', hash) - (meta and 1 or 0) - (run and 1 or 0) - before_segments
  for key, stored in pairs(entries) do
    if string.byte(key) ~= 255 then
      local held = not cleared and redis.call('HEXISTS', hash, key) == 1
      if stored and not held then count = count + 1 end
      if not stored and held then count = count - 1 end
    end
  end
  return count
end

function ops.C(at)
  if size() == 0 then return 0, at end
  entries, cleared, segments = {}, true, 0
  effects[#effects + 1] = 'C'
  return 1, at
end
--@map/decide.lua:8
local rare = {}
local PART = { I = 'numbers', F = 'numbers', A = 'items', M = 'items', t = 'txn', c = 'txn' }

local function op(code)
  if not ops[code] then rare[PART[code]]() end
  return ops[code]
end

function rare.numbers()
--@map/number.lua:3
local I64_MAX, I64_MIN = '9223372036854775807', '-9223372036854775808'


local function less(a, b)
  local a_negative, b_negative = string.byte(a) == 45, string.byte(b) == 45
  if a_negative ~= b_negative then return a_negative end
  if #a ~= #b then return (#a < #b) ~= a_negative end
  if a_negative then return b < a end
  return a < b
end

local function outside(n, min, max) return less(n, min) or less(max, n) end

local function is_integer(text)
  if text == '0' then return true end
  if #text > 20 or not string.match(text, '^%-?[1-9]%d*$') then return false end
  return #text < 19 or not outside(text, I64_MIN, I64_MAX)
end


local function limbs(text)
  local sign, digits = 1, text
  if string.byte(text) == 45 then sign, digits = -1, string.sub(text, 2) end
  if #digits <= 10 then return 0, sign * tonumber(digits) end
  return sign * tonumber(string.sub(digits, 1, -11)), sign * tonumber(string.sub(digits, -10))
end


local function sum_integer(a, b)
  local a_high, a_low = limbs(a)
  local b_high, b_low = limbs(b)
  local high, low = a_high + b_high, a_low + b_low
  if low >= 1e10 then high, low = high + 1, low - 1e10 end
  if low <= -1e10 then high, low = high - 1, low + 1e10 end
  if high > 0 and low < 0 then high, low = high - 1, low + 1e10 end
  if high < 0 and low > 0 then high, low = high + 1, low - 1e10 end
  local sign = (high < 0 or low < 0) and '-' or ''
  if high == 0 then return sign .. string.format('%d', math.abs(low)) end
  return sign .. string.format('%.0f%010.0f', math.abs(high), math.abs(low))
end


local function parse_float(text)
  local rest = #text <= 64 and string.match(text, '^%-?%d+(.*)$')
  if not rest then return nil end
  rest = string.match(rest, '^%.%d+(.*)$') or rest
  if rest ~= '' and not string.match(rest, '^[eE][%+%-]?%d+$') then return nil end
  local number = tonumber(text)
  if not number or math.abs(number) == math.huge then return nil end
  return number
end

local function format_float(number)
  for precision = 15, 16 do
    local text = string.format('%.' .. precision .. 'g', number)
    if tonumber(text) == number then return text end
  end
  return string.format('%.17g', number)
end

local function counted(key, sum, deadline)
  put(key, sum, 0, deadline or 0)
  return 1
end

function ops.I(at)
  local key, by, min, max = ARGV[at], ARGV[at + 1], ARGV[at + 2], ARGV[at + 3]
  local revision, deadline, shape, value = live(key)
  if not revision then value, shape = '0', 0 end
  if shape ~= 0 or not is_integer(value) then return -6, at + 4 end
  local sum = sum_integer(value, by)
  if outside(sum, min, max) then return -5, at + 4 end
  return counted(key, sum, deadline), at + 4
end

function ops.F(at)
  local key, by, min, max = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2], ARGV[at + 3]
  local revision, deadline, shape, value = live(key)
  if not revision then value, shape = '0', 0 end
  local number = shape == 0 and parse_float(value)
  if not number then return -6, at + 4 end
  local sum = number + by
  local fits = math.abs(sum) ~= math.huge
  fits = fits and (min == '' or tonumber(min) <= sum) and (max == '' or sum <= tonumber(max))
  if not fits then return -5, at + 4 end
  return counted(key, format_float(sum), deadline), at + 4
end
--@map/decide.lua:18
end

function rare.items()
--@map/items.lua:3
local read, find, sub = struct.unpack, string.find, string.sub

local FEW = 16


local function frames_of(framed)
  local frames, set, at = {}, {}, 1
  while at <= #framed do
    local stop = at + 4 + read('<I4', framed, at)
    local frame = sub(framed, at, stop - 1)
    if not set[frame] then frames[#frames + 1], set[frame] = frame, true end
    at = stop
  end
  return frames, set
end



local function frame_from(held, at, place)
  local read, formats, before, same = read, {}, nil, 0
  while at < place do
    local length = read('<I4', held, at)
    at = at + 4 + length
    if length ~= before then
      before, same = length, 0
    elseif same < 8 then
      same = same + 1
    elseif length <= 64 then
      local format, stride = formats[length] or '<' .. string.rep('I4' .. string.rep('x', length), 8), 8 * (4 + length)
      formats[length], same = format, 0
      while at + stride <= place do
        local a, b, c, d, e, f, g, h = read(format, held, at)
        if a ~= length or b ~= a or c ~= a or d ~= a or e ~= a or f ~= a or g ~= a or h ~= a then break end
        at = at + stride
      end
    end
  end
  return at
end



local function each_match(held, frames, set, visit)
  local at, places = 1, {}
  while true do
    if #frames <= FEW then
      local nearest = math.huge
      for index, frame in ipairs(frames) do
        if (places[index] or 0) < at then places[index] = find(held, frame, at, true) or math.huge end
        if places[index] < nearest then nearest = places[index] end
      end
      if nearest == math.huge then return end
      if nearest > at then at = frame_from(held, at, nearest) end
    end
    if at > #held then return end
    local frame = sub(held, at, at + 3 + read('<I4', held, at))
    if set[frame] then visit(frame, at) end
    at = at + #frame
  end
end


local function fresh_items(held, wanted)
  local more, frames, lacking = {}, frames_of(wanted)
  each_match(held, frames, lacking, function(frame) lacking[frame] = nil end)
  for _, frame in ipairs(frames) do
    if lacking[frame] then more[#more + 1] = frame end
  end
  return table.concat(more)
end

local function without_items(held, gone)
  local left, from, frames, set = {}, 1, frames_of(gone)
  each_match(held, frames, set, function(frame, at) left[#left + 1], from = sub(held, from, at - 1), at + #frame end)
  if from == 1 then return held end
  if #left == 1 then return left[1] .. sub(held, from) end
  left[#left + 1] = sub(held, from)
  return table.concat(left)
end

local WRONG = { [1] = -7, [2] = -8 }


local SEGMENT = math.min(512, math.floor(max_value / 8))

local function framed(items) return struct.pack('>I4', #items) .. items end

local function edit(kind, key, items, value, shape, deadline)
  store(key, value, shape, deadline)
  effect(kind, key, framed(items))
end

local function store_long(key, deadline, count, bytes)
  entries[key] = struct.pack('>I8I8BI4I4', revision + 1, deadline, 1 + 128, count, bytes)
end


local function append_long(key, items)
  local stored = segments > 0 and field(key)
  if segments_of(stored) == 0 then return nil end
  local _, deadline, _, count, bytes = struct.unpack('>I8I8BI4I4', stored)
  if deadline ~= 0 and deadline <= now then return nil end
  if bytes + #items > max_value then return -9 end
  local newest = field(segment(key, count))
  if #newest + #items > SEGMENT then newest, count, segments = '', count + 1, segments + 1 end
  entries[segment(key, count)] = newest .. items
  store_long(key, deadline, count, bytes + #items)
  effect('A', key, framed(items))
  return 1
end

local function become_long(key, held, items, deadline)
  entries[segment(key, 1)], entries[segment(key, 2)] = held, items
  segments = segments + 2
  store_long(key, deadline, 2, #held + #items)
  effect('A', key, framed(items))
end

function ops.A(at)
  local key, shape, unique, wanted = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2] == '1', ARGV[at + 3]
  if shape == 1 and not unique then
    local status = append_long(key, wanted)
    if status then return status, at + 4 end
  end
  local revision, deadline, held_shape, held = live(key)
  if revision and held_shape ~= shape then return WRONG[shape], at + 4 end
  held = held or ''
  local more = unique and fresh_items(held, wanted) or wanted
  if more == '' then return 0, at + 4 end
  if #held + #more > max_value then return -9, at + 4 end
  if revision and shape == 1 and #held >= SEGMENT then
    if not append_long(key, more) then become_long(key, held, more, deadline) end
  elseif revision then
    edit('A', key, more, held .. more, shape, deadline)
  else
    put(key, more, shape, 0)
  end
  return 1, at + 4
end

function ops.M(at)
  local key, shape, gone = ARGV[at], tonumber(ARGV[at + 1]), ARGV[at + 2]
  local revision, deadline, held_shape, held = live(key)
  if not revision then return 0, at + 3 end
  if held_shape ~= shape then return WRONG[shape], at + 3 end
  local left = without_items(held, gone)
  if #left == #held then return 0, at + 3 end
  if left == '' then
    drop(key, 'D')
  else
    edit('R', key, gone, left, shape, deadline)
  end
  return 1, at + 3
end
--@map/decide.lua:22
end

function rare.txn()
--@map/txn.lua:4
local WIDTH = { S = 5, D = 3, I = 4, F = 4, A = 4, M = 3, T = 2, X = 1 }


local function branch(at, wanted)
  local count, status = tonumber(ARGV[at]), 0
  at = at + 1
  for _ = 1, count do
    local code, done = ARGV[at], nil
    if wanted and status >= 0 then
      done, at = op(code)(at + 1)
      if done ~= 0 then status = done end
    else
      at = at + 1 + WIDTH[code]
    end
  end
  return status, at
end

function ops.t(at)
  local matched = true
  local count = tonumber(ARGV[at])
  at = at + 1
  for _ = 1, count do
    local revision, _, _, value = live(ARGV[at])
    if refusal(ARGV[at + 1], ARGV[at + 2], revision, value) < 0 then matched = false end
    at = at + 3
  end
  local before = savepoint()
  local status, other
  status, at = branch(at, matched)
  other, at = branch(at, not matched)
  if not matched then status = other end
  if status < 0 then restore(before) end
  return status, at, matched
end


function ops.c(at)
  local revision, _, _, value = live(ARGV[at])
  local status = refusal(ARGV[at + 1], ARGV[at + 2], revision, value)
  if status < 0 then return status, at + 3 end
  return ops.C(at + 3)
end
--@map/decide.lua:26
end

function rare.retry()
--@map/retry.lua:5
local revisions, origin, searched, missing = {}, nil, nil, nil

local function search(of, wanted)
  if of ~= origin then origin, searched, missing = of, first, 0 end
  local stop = searched
  searched = math.min(searched, wanted)
  while wanted < stop do
    local page = redis.call('XRANGE', log, string.format('%d-%d', of, wanted), '+', 'COUNT', math.min(100, stop - wanted))
    if #page == 0 then missing, wanted = math.max(missing, stop - 1), stop end
    for _, item in ipairs(page) do
      local message = item[2][2]
      local next, time, number, count, at = struct.unpack('>I8I8I8I4', message)
      if next ~= of and time == of then

        local before = number - (next - of) * 1000
        if before >= wanted then missing = math.max(missing, before) end
        number, count = number + 1, 0
      elseif next ~= of and of > 0 then
        missing = first
        return
      elseif number > wanted and number ~= next * 1000 + 1 then
        missing = math.max(missing, number - 1)
      end
      for _ = 1, count do
        local length, made_by, matched = struct.unpack('>I4c16B', message, at)

        if number < first then revisions[made_by] = matched == 1 and number or -number end
        at, number = at + 4 + length, number + 1
      end
      of, wanted = next, number
    end
  end
end



local function find(id, after_generation, after_revision)
  if not meta then
    if after_generation == 0 then return false end
    return nil
  end
  if after_generation == generation and after_revision + 1 == first then return false end
  if after_revision + 1 >= first then return nil end
  search(after_generation, after_revision + 1)
  if revisions[id] then return math.abs(revisions[id]), revisions[id] > 0 end
  if missing > after_revision then return nil end
  return false
end
--@map/decide.lua:30
  return find
end

local find
local statuses, at = {}, 5
for index = 1, tonumber(ARGV[4]) do
  local head = ARGV[at]
  local code, id = string.sub(head, 1, 1), string.sub(head, 2)
  local done, matched = nil, true
  at = at + 1
  if code == 'r' then
    code = ARGV[at + 2]
    find = find or rare.retry()
    done, matched = find(id, tonumber(ARGV[at]), tonumber(ARGV[at + 1]))
    if done == nil then done = (-100) end
    at = at + 3
  end
  if done then
    local before = savepoint()
    local _; _, at = op(code)(at)
    restore(before)
    if matched == nil then matched = true end
  else
    local held
    done, at, held = op(code)(at)
    matched = held ~= false

    is_used = is_used or (code == 'A' and done == 0)
    if done > 0 then done = accept(id, matched) end
  end
  statuses[index] = matched and done or string.format('%d', done)
end
--@map/apply.lua:3
if #records == 1 then
  if not meta then return { '', 0, 0, unpack(statuses) } end
  if is_used and policy and policy.sliding == 1 then
    policy.note_write(revision, now)
    redis.call('HSET', hash, '', string.sub(meta, 1, 40) .. head_end)
  end
  return { '', generation, revision, unpack(statuses) }
end

--@map/log.lua:4
local count = revision - first + 1
records[1] = struct.pack('>I8I8I8I4', generation, now, first, count)
local message = table.concat(records)
mean = mean == 0 and #message or math.ceil(mean * 0.95 + #message * 0.05)
local incarnation = generation
--@overlap.lua:4
local overlaps = count > 1 and redis.pcall('XRANGE', log, string.format('%d-%d', incarnation, first), '+', 'COUNT', 1)[1]
--@map/log.lua:10
if overlaps then redis.call('UNLINK', log) end
--@map/append.lua:2
local id = string.format('%d-%d', generation, revision)
local added = redis.pcall('XADD', log, id, 'd', message)
if type(added) == 'table' and added.err then
  if not string.find(added.err, 'equal or smaller', 1, true) then return added end
  redis.call('UNLINK', log)
  redis.call('XADD', log, id, 'd', message)
end
if not meta then redis.call('PERSIST', log) end
--@map/log.lua:13
if revision % 16 < count or #message > 512 then
  local length = math.max(16, math.min(log_length, math.floor(log_bytes / mean)))
  redis.call('XTRIM', log, 'MAXLEN', '~', string.format('%d', length))
end
--@map/apply.lua:13
if cleared then redis.call('UNLINK', hash) end
if policy then policy.note_write(revision, (is_used or policy.is_behind) and now or 0) end
local fields, gone = { '', struct.pack('>I8I8c16I4I4', generation, revision, last, mean, segments) .. head_end }, {}
if cleared or not (meta and run) then fields[3], fields[4] = RUN, meta and run or server_run end
for key, stored in pairs(entries) do
  if stored then
    fields[#fields + 1] = key
    fields[#fields + 1] = stored
  else
    gone[#gone + 1] = key
  end
end
for from = 1, #gone, 1000 do
  redis.call('HDEL', hash, unpack(gone, from, math.min(#gone, from + 999)))
end
for from = 1, #fields, 1000 do
  redis.call('HSET', hash, unpack(fields, from, math.min(#fields, from + 999)))
end
redis.pcall('PUBLISH', ARGV[1], #message > 262144 and string.sub(message, 1, 28) or message)
return { message, generation, revision, unpack(statuses) }
