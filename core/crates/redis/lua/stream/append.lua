-- Appends events without conditions, ids or delays, which come ready made: most publishes are such.
--
-- ARGV, after those of every publish: how many events, and the events with their lengths.
-- Returns one string with the generation and the first number, or with 0 and the refusal.

local needs_policy = false
--#include stream/begin.lua
local count, events = tonumber(ARGV[4]), ARGV[5]
local bytes = #events - 4 * count
-- The fast path, for a publish that creates nothing and neither begins nor drops a part of the log. It does what `append` does, but defines
-- no functions, which would take a third of its time. The marks that it trims past are dropped when the next part begins.
local is_plain = last > 0 and not renewed and total + bytes - base <= max_bytes and total - mark_bytes < max_bytes / 256
if is_plain and max_age > 0 then
  local next_mark = redis.call('LINDEX', marks, '1')
  local has_old_part = next_mark and struct.unpack('>I8', next_mark, 17) < now - max_age
  is_plain = not has_old_part and now - mark_time < max_age / 64
end
local first_kept = last + count - max_len + 1
if is_plain and first_kept > cut and slack > 0 then
  local lowest
--#include stream/floor.lua
  is_plain = not lowest or first_kept <= lowest + 1
end
if is_plain then
  local first = last + 1
  local head = struct.pack('>c1I8I8I8I8I4', 'e', generation, first, now, total, count)
  local id = string.format('%d-%d', incarnation, last + count)
--#include overlap.lua
  -- A log that is ahead of its info is for the others to mend.
  if not overlaps and type(redis.pcall('XADD', log, id, head, events)) == 'string' then
    last, total = last + count, total + bytes
    if first_kept > cut then
      cut = first_kept
      redis.call('XTRIM', log, 'MINID', string.format('%d-%d', incarnation, cut))
    end
    if policy then policy.note_write(last, now) end
    local packed =
      struct.pack(META, generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, now)
    redis.call('HSET', info, '', packed .. head_end)
--#include stream/tell.lua
    return struct.pack('>I8I8', generation, first)
  end
end
--#include stream/store.lua
catch_up()
if is_full(count, bytes) then return struct.pack('>I8I8', 0, <Stream.Refusal.Full>) end
local failed = append(count, bytes, events)
if failed then return failed end
return struct.pack('>I8I8', generation, last - count + 1)
