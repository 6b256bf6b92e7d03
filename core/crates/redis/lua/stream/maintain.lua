-- Stores the named settings of a stream, and removes what has expired. Unlike a publish, it trims by the log itself, not by its marks.
--
-- ARGV, after those of every publish: the numbers of a policy. Returns when it is needed again and the deadline, each 0 for never.

local needs_policy = true
--#include stream/begin.lua
--#include stream/store.lua
catch_up()
local last_write = last
--#include change_policy.lua
-- A stream without settings stays as it is, also in its generation.
if not string.find(policy.encode(), '[^%z]') then return { 0, 0 } end
--#include stream/limits.lua

-- The first event of the first entry that `is_kept` by its time and the bytes before it: a search by halves.
local function search(is_kept)
  local low, high = cut, last + 1
  while low < high do
    local middle = low == cut and low or math.floor((low + high) / 2) -- mostly the first one is kept
    local first, at, before, count = entry_at(middle)
    if first and not is_kept(at, before) then low = first + count else high = math.min(middle, first or middle) end
  end
  return low
end

local most = first_held()
local first_young = search(function(at) return max_age == 0 or at >= now - max_age end)
local first_fitting = search(function(_, before) return total - before <= max_bytes end)
-- An entry that is larger than the limit stays while it is the last one, as after a publish.
first_fitting = math.min(first_fitting, entry_at(last) or first_fitting)
cut_at(math.min(math.max(first_young, first_fitting, last - max_len + 1), most))
local _, oldest_at, before = entry_at(cut)
base = before or (cut > last and total or base)
trim()
write_meta()
-- Readers ask again after the notice of a removed event, and those of every release know it.
if is_named then redis.pcall('PUBLISH', ARGV[1], 'x' .. struct.pack('>I8I8', incarnation, last)) end

if max_age == 0 then return { policy.deadline, policy.deadline } end
local due = now + math.max(max_age, <Policy.IDLE_VISIT_MS>)
-- An event that is past its age waits for a group.
if oldest_at then due = oldest_at + max_age >= now and oldest_at + max_age + 1 or now + max_age end
return { math.min(due, policy.deadline > 0 and policy.deadline or due), policy.deadline }
