-- Writes that may have been applied before: their ids are looked for in the log.

-- All writes of a lost call come again together, so they share one search. It has read the changes from `searched` on, beginning in
-- the generation `origin`: their revisions by id, below 0 if the conditions did not hold. `missing` is the last revision that it has not found.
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
        -- A bridge repeats the id of the change before it.
        local before = number - (next - of) * <Map.SKIPPED>
        if before >= wanted then missing = math.max(missing, before) end
        number, count = number + 1, 0
      elseif next ~= of and of > 0 then
        missing = first -- another history: what was done in between is unknown
        return
      elseif number > wanted and number ~= next * <Map.SKIPPED> + 1 then
        missing = math.max(missing, number - 1)
      end
      for _ = 1, count do
        local length, made_by, matched = struct.unpack('>I4c16B', message, at)
        -- What is ahead of the hash was never done.
        if number < first then revisions[made_by] = matched == 1 and number or -number end
        at, number = at + 4 + length, number + 1
      end
      of, wanted = next, number
    end
  end
end

-- Looks for the change that `id` made after a position: its revision and whether its conditions held, false if
-- there surely is none, or nil if the log does not reach back far enough.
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
