-- Removes one event from those that a consumer holds, and adds 1 to its version. So such calls can come in any order.
--
-- ARGV: the consumer's field, the group's name, its incarnation, up to which event all others have settled, a version, the event.
-- Returns 0 if the consumer lacks the event, or if anything but such calls has changed it since that version.

--#include stream/group/generation.lua
local member = redis.call('HGET', group, ARGV[1])
if not member then return 0 end
local high, low, partitions, at = struct.unpack('>I4I4I2', member)
local known_high, known_low = struct.unpack('>I4I4', ARGV[5])
local ahead = (high - known_high) % 2 ^ 32 * 2 ^ 32 + low - known_low
if ahead < 0 or ahead >= 2 ^ 24 then return 0 end

local RUN = 28
local seq = tonumber(ARGV[6])
local settled = tonumber(ARGV[4])
local rest
for _ = 1, partitions do
  local partition, count, from = struct.unpack('>I2I4', member, at)
  local after = from + count * RUN
  local oldest = count > 0 and struct.unpack('>I8', member, from)
  for run = from, after - 1, RUN do
    local first, last = struct.unpack('>I8I8', member, run)
    if rest or first > seq then break end
    if last >= seq then
      local held = string.sub(member, run + 16, run + RUN - 1)
      local runs = string.sub(member, from, run - 1)
      if first < seq then runs = runs .. struct.pack('>I8I8', first, seq - 1) .. held end
      if seq < last then runs = runs .. struct.pack('>I8I8', seq + 1, last) .. held end
      runs = runs .. string.sub(member, run + RUN, after - 1)
      oldest = #runs > 0 and struct.unpack('>I8', runs)
      local list = oldest and struct.pack('>I2I4', partition, #runs / RUN) .. runs or ''
      local before = struct.pack('>I2', oldest and partitions or partitions - 1) .. string.sub(member, 11, at - 1)
      rest = before .. list .. string.sub(member, after)
    end
  end
  if oldest then settled = math.min(settled, oldest - 1) end
  at = after
end
if not rest then return 0 end

local function commit()
  -- A publish of the same step may have met the end of the stream's time to live.
  if #meta > 88 + <Policy.RECORD_BYTES> and redis.call('EXISTS', group) == 0 then return end
  local carry = low + 1 == 2 ^ 32 and 1 or 0
  redis.call('HSET', group, ARGV[1], struct.pack('>I4I4', (high + carry) % 2 ^ 32, (low + 1) % 2 ^ 32) .. rest)
  redis.call('HSET', info, ARGV[2], string.format('%d', settled))
end
