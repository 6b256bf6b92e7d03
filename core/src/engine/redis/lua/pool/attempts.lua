-- The twin of model/pool/attempts.rs and log.rs, and of `record_failure` in machine/ends.rs.

-- A failure has 33 bytes and the error that it has replaced.
local function append_failure(stored, failure)
  local count, all, at = read('>I4', stored) + 1, stored .. failure, 5
  while count > 20 or #all - at + 1 - 33 * count > 32768 do
    count, at = count - 1, at + 33 + read('>I4', all, at + 29)
  end
  return pack('>I4', count) .. sub(all, at)
end

function machine.record_failure(task, error)
  local parts = parts_of(task)
  local before, stored = task.has_parts == 1 and get(parts .. 'e'), task.has_parts == 1 and get(parts .. 'f')
  local replaced = error and error ~= before and before or ''
  local failure = pack('<Failure>', task.starts, task.fence, now, task.worker, error and 0 or 1, #replaced, replaced)
  put_part(task, 'f', stored and fields(pcall(append_failure, stored, failure)) or '\0\0\0\1' .. failure)
  local place = not error and get('W' .. task.worker)
  if error then put_part(task, 'e', error) end
  if place then put_part(task, pack('>c1B', 'h', task.starts % 20), pack('>I4', task.starts) .. place) end
  machine.tally(task.spec.kind, error and 12 or 13, 1)
end

function machine.append_log(stored, text)
  if not stored or #stored < 4 then stored = '\0\0\0\0' end
  local dropped, line, at = read('>I4', stored), blob(text), 5
  local all = string.find(stored, line, 5, true) and stored or stored .. line
  while #all - at + 1 > <LOG_BYTES> do
    dropped, at = min(dropped + 1, 0xffffffff), at + 4 + read('>I4', all, at)
  end
  return pack('>I4', dropped) .. sub(all, at)
end
