-- Where streams are, and that consumers live.
--
-- ARGV: the number of streams, the engine's time, then for each the generation and number of the last
-- event that the caller knows; then for each group a consumer and the place of its stream. KEYS: for each stream its info, its log and its
-- delayed events; for each group its consumers.
-- Returns for each stream its own field of info, the number of entries of its log and when the next
-- event is due; for each group those of its consumers that have been silent for longest, with their counts; nothing if the
-- caller's own is none of them any more. For a stream that cannot be read it returns the refusal, and touches nothing of it.

local now = tonumber(ARGV[2])
--#include stream/group/heartbeat.lua
local answer, here, streams = {}, tonumber(server_run), tonumber(ARGV[1])
-- How many of a group's consumers are returned.
local TOLD = 32

-- Begins a generation if the stream may have lost events; the same rule as that of a publish.
local function renewed(info, meta, known, heard)
  local generation, last = struct.unpack('>I8I8', meta)
  local run = struct.unpack('>I8', meta, 73)
  local other = here > 0 and here ~= run
  if not (other or known > generation or (known == generation and heard > last)) then return meta end
  generation = math.max(now, generation + 1, known + 1)
  local generations = (redis.call('HGET', info, '\1') or '') .. struct.pack('>I8I8', generation, last + 1)
  local middle = string.sub(meta, 9, 72)
  meta = struct.pack('>I8', generation) .. middle .. struct.pack('>I8', other and here or run) .. string.sub(meta, 81)
  redis.call('HSET', info, '\1', string.sub(generations, -1024), '', meta)
  return meta
end

--#include stream/head.lua

-- Why the stream or group at hand cannot be read. One such object must not stop the script for all others.
local refusal

local function try_call(...)
  local found = redis.pcall(...)
  if type(found) ~= 'table' or not found.err then return found end
  if string.sub(found.err, 1, 9) ~= 'WRONGTYPE' then return redis.call(...) end -- raises the same error
  refusal = found.err
end

for index = 1, streams do
  local info, log, delayed = KEYS[3 * index - 2], KEYS[3 * index - 1], KEYS[3 * index]
  refusal = nil
  local meta, found = try_call('HGET', info, ''), {}
  if meta then
    local length, due = try_call('XLEN', log), try_call('ZRANGE', delayed, 0, 0, 'WITHSCORES')
    refusal = check_stream(meta) or refusal
    if not refusal then
      meta = renewed(info, meta, tonumber(ARGV[2 * index + 1]), tonumber(ARGV[2 * index + 2]))
      found = { meta, length, due[2] or '' }
    end
  end
  answer[index] = refusal or found
end
for index = 1, #KEYS - 3 * streams do
  local leases, at = KEYS[3 * streams + index], 1 + 2 * streams + 2 * index
  local consumer, place = ARGV[at], tonumber(ARGV[at + 1])
  local is_readable = place == 0 or type(answer[place]) == 'table'
  local told = {}
  if is_readable and try_call('ZSCORE', leases, consumer) then
    beat(leases, consumer)
    told = redis.call('ZRANGE', leases, 0, TOLD - 1, 'WITHSCORES')
  end
  answer[#answer + 1] = told
end
return answer
