-- Does what was decided, and publishes it.

if #records == 1 then
  if not meta then return { '', 0, 0, unpack(statuses) } end
  if is_used and policy and policy.sliding == 1 then
    policy.note_write(revision, now)
    redis.call('HSET', hash, '', string.sub(meta, 1, 40) .. head_end)
  end
  return { '', generation, revision, unpack(statuses) }
end

--#include map/log.lua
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
redis.pcall('PUBLISH', ARGV[1], #message > <MAX_PUBLISHED_BYTES> and string.sub(message, 1, 28) or message)
return { message, generation, revision, unpack(statuses) }
