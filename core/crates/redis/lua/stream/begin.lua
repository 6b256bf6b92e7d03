-- The first part of every publish: what the stream is now.
--
-- KEYS: info, log, delayed events, ids seen in this window, ids seen in the one before, marks, removed numbers.
-- ARGV: channel, codec ('' for any), and these numbers in one string: where the policy names none, most events, most bytes,
-- oldest age (0: any) and the slack;
-- the generation and number of the last event that the caller knows, the engine's time (model/clock.rs). The field
-- of info with an empty name is for the stream itself: generation, last number, bytes ever appended, the number below which
-- all is trimmed, bytes before it (or fewer), when this window of ids began, bytes before the last mark, its time, the
-- first generation of its incarnation, the server's run, the time of the last call; codec. The field '\1' has each generation with
-- its first number. The others are for the groups: up to which event each has settled everything. An entry of the log is
-- one call. Its only field has as its name the head: 'e', generation, first number, time, bytes before it, number of events;
-- and as its value the events, each behind its length. Its id is the first generation of its incarnation and the number of its
-- last event. A mark is the first number of an entry, the
-- bytes before it, its time: there is one for each part of the log.

local info, log, marks = KEYS[1], KEYS[2], KEYS[6]
-- The slack is how many times as long as wanted the log may grow for a group that is behind; 0: groups do not count.
local max_len, max_bytes, max_age, slack, known, heard, now = struct.unpack('>I8I8I8I8I8I8I8', ARGV[3])
local here = tonumber(server_run)

local META = '>I8I8I8I8I8I8I8I8I8I8I8'
local meta = redis.pcall('HGET', info, '')
if type(meta) == 'table' then return meta end -- something else has this name; nothing was done
local generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, latest =
  0, 0, 0, 1, 0, 0, 0, 0, 0, here, 0
-- Whether a generation begins with this call.
local renewed = false
-- The end of the head is written back as it is: it may have another name of the codec, or extension fields.
local head_end = meta and string.sub(meta, 89) or ARGV[2]
-- Absent for a stream without settings. Unless the script sets `needs_policy`, also for one that has only limits.
local policy
if not meta or head_end ~= ARGV[2] or string.byte(meta, 65) ~= 0 then
  local refusal, policy_at
--#include stream/head.lua
  if meta then refusal, policy_at = check_stream(meta, ARGV[2]) end
  if refusal then return redis.error_reply(refusal) end
  if policy_at and not needs_policy then
    local length, size, age, when_behind, ttl, sliding, deadline = struct.unpack('>I8I8I8I8I8I8I8', head_end, policy_at)
    if ttl + sliding + deadline == 0 then policy = { max_len = length, max_bytes = size, max_age = age, when_behind = when_behind } end
  end
  -- A publish does not change such a policy, so it needs none of the functions for that.
  local has_only_limits = policy ~= nil
  if not has_only_limits then
    local last_write = meta and struct.unpack('>I8', meta, 9) or 0
--#include stream/expire.lua
--#include policy.lua
  end
--#include stream/limits.lua
  if has_only_limits then policy = nil end
end
if meta then
  generation, last, total, cut, base, window, mark_bytes, mark_time, incarnation, run, latest =
    struct.unpack(META, meta)
  -- Clients agree on the time but for some milliseconds. A client that was more than a minute ahead has found out by now.
  if latest - now < 60000 then now = math.max(now, latest) end
  -- Another run of the server may have older data, and so has this one if somebody has seen more than there is.
  local other = here > 0 and here ~= run
  if other or known > generation or (known == generation and heard > last) then
    renewed, generation = true, math.max(now, generation + 1, known + 1)
    if other then run = here end
  end
end
