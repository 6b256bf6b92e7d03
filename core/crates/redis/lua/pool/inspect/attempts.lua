-- The twin of the model's attempts.rs and log.rs, and of `record_failure` in machine/ends.rs.

-- A failure has fields of fixed size, and the error that it has replaced.
local function append_failure(stored, failure)
  local count, all, at = read('<Layout.U32>', stored) + 1, stored .. failure, <Offset.BEHIND_U32>
  while count > <MAX_ATTEMPTS_KEPT> or #all - at + 1 - <Size.EMPTY_FAILURE> * count > <MAX_ATTEMPTS_BYTES> do
    count, at = count - 1, at + <Size.EMPTY_FAILURE> + read('<Layout.U32>', all, at + <Size.FAILURE_BEFORE_REPLACED>)
  end
  return pack('<Layout.U32>', count) .. sub(all, at)
end

function machine.record_failure(task, error)
  local parts = parts_of(task)
  local before, stored = task.has_parts == 1 and get(parts .. '<Part.ERROR>'), task.has_parts == 1 and get(parts .. '<Part.FAILURES>')
  local replaced = error and error ~= before and before or ''
  local failure = pack('<Failure>', task.starts, task.fence, now, task.worker, error and 0 or 1, #replaced, replaced)
  put_part(task, '<Part.FAILURES>', stored and fields(pcall(append_failure, stored, failure)) or '<Encoded.COUNT_OF_ONE>' .. failure)
  local location = not error and get('<Key.LOCATION>' .. task.worker)
  if error then put_part(task, '<Part.ERROR>', error) end
  if location then
    put_part(task, pack('<Layout.LOCATION_PART>', '<Part.LOCATION>', task.starts % <MAX_ATTEMPTS_KEPT>),
      pack('<Layout.U32>', task.starts) .. location)
  end
  machine.tally(task.spec.kind, error and <Tally.failed_total> or <Tally.crashed_total>, 1)
end

function machine.append_log(stored, text)
  if not stored or #stored < <Size.U32> then stored = '<Encoded.COUNT_OF_ZERO>' end
  local dropped, line, at = read('<Layout.U32>', stored), blob(text), <Offset.BEHIND_U32>
  local all = string.find(stored, line, <Offset.BEHIND_U32>, true) and stored or stored .. line
  while #all - at + 1 > <LOG_BYTES> do
    dropped, at = min(dropped + 1, <U32_MAX>), at + <Size.U32> + read('<Layout.U32>', all, at)
  end
  return pack('<Layout.U32>', dropped) .. sub(all, at)
end
