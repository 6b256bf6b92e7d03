-- Reads the policy of a map or stream into the table `policy`, by the rules of policy.rs in the model.
--
-- It is at `policy_at` of `head_end`. An object that does not exist may have a declaration in a key of its own, which the first write
-- takes over. `last_write` is the number of the last event, or the revision. `expire(milliseconds)` destroys the object, and leaves
-- a tombstone for that long.

local POLICY_LAYOUT = '>I8I8I8I8I8I8I8I8I8'
local NO_POLICY = string.rep('\0', <Policy.RECORD_BYTES>)
local declaration = KEYS[1] .. '+'
local declared = not meta and redis.call('HGET', declaration, '')

local function read_policy(bytes, at)
  policy = { declaration = declaration }
  policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding, policy.deadline,
    policy.last_write, policy.is_ttl_changed = struct.unpack(POLICY_LAYOUT, bytes, at)
end

read_policy(policy_at and head_end or declared or NO_POLICY, policy_at or 1)
local is_behind = policy.sliding == 1 and policy.last_write ~= last_write
if policy.deadline > 0 and policy.deadline <= now and not is_behind then
  expire(policy.is_ttl_changed == 1 and <TOMBSTONE_MS> or <EXPECTED_TOMBSTONE_MS>)
  meta, head_end, policy_at = false, ARGV[2], nil
  read_policy(NO_POLICY, 1)
end
policy.is_behind = is_behind

function policy.encode()
  return struct.pack(POLICY_LAYOUT, policy.max_len, policy.max_bytes, policy.max_age, policy.when_behind, policy.ttl, policy.sliding,
    policy.deadline, policy.last_write, policy.is_ttl_changed)
end

-- Takes in a write that takes effect at the time `at`, or 0 if it is no use of the object. The caller then stores `head_end`.
function policy.note_write(number, at)
  if policy.sliding == 1 then policy.last_write = number end
  if policy.ttl > 0 and policy.ttl < <Policy.NO_LIMIT_MARKER> and (policy.sliding == 1 or policy.deadline == 0) then
    policy.deadline = math.max(policy.deadline, at + policy.ttl)
  end
  local record = policy.encode()
  if record == NO_POLICY then return end
  if not policy_at then
    local separator = string.find(head_end, '\255', 1, true) and '' or '\255'
    head_end = head_end .. separator .. struct.pack('>BI4', <Policy.FIELD_TAG>, #record)
    policy_at = #head_end + 1
    redis.call('UNLINK', declaration)
  end
  head_end = string.sub(head_end, 1, policy_at - 1) .. record .. string.sub(head_end, policy_at + #record)
end
