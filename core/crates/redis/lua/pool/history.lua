-- Counts a write in the pool's history, and returns the new record: see the model's history.rs.
local function next_history(stored)
  if not stored or #stored < <Size.HISTORY_START> then return pack('<Layout.HISTORY_START>', this_run, now, 1) end
  local run, generation, count = read('<Layout.HISTORY_START>', stored)
  if this_run == run or this_run == 0 then
    return pack('<Layout.HISTORY>', run, generation, count + 1, sub(stored, <Offset.BEHIND_HISTORY_START>))
  end
  -- Seven earlier generations are kept.
  return pack('<Layout.HISTORY>', this_run, max(now, generation + 1), 1, sub(stored, <Offset.BEHIND_U64>, <Size.HISTORY_WITHOUT_OLDEST>))
end
