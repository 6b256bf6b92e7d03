-- The twin of the model's machine/produce/followers.rs.

local function unblock(task, due)
  if task.pending > 0 then set_state(task, <State.Blocked>, due) else activate(task, due, <State.Delayed>) end
end

local function link(before, task, position)
  insert('<Key.FOLLOWERS>' .. name(before.id)
    .. pack('<Layout.FOLLOWER>', task.spec.batch == <InBatch.Last> and 0 or 1, position, task.order) .. task.id)
  task.pending, before.has_followers = task.pending + 1, 1
  save(before)
end

local function copy_result(before, task, position)
  local shared = '<Key.SHARED_RESULT>' .. number(before.at) .. name(before.id)
  local holders = header.format == <FORMAT> and record('<Layout.U64>', get(shared .. '<Key.HOLDERS_SUFFIX>')) or 0
  if holders == 0 then
    local result = get('<Key.BODY>' .. before.id) or ''
    if result == '' and before.discards == 1 then return end
    if #result < <MIN_SHARED_RESULT_BYTES> or task.spec.batch == <InBatch.Last> or not upgrade(<OPTIONAL_UPGRADE_DELAY_MS>) then
      return put_part(task, '<Part.INPUT>' .. number(position), result)
    end
    put(shared, result)
  end
  put(shared .. '<Key.HOLDERS_SUFFIX>', number(holders + 1))
  put_part(task, '<Part.SHARED_INPUT>' .. number(position), shared)
end

function machine.follow(task, after, due)
  for at = 1, #after do
    local before = task_by(after[at])
    local state = before and before.state
    if state == <State.Done> then
      copy_result(before, task, at - 1)
    elseif ENDED[state] and task.spec.batch == <InBatch.Last> then
      task.failed = task.failed + 1
    elseif state == <State.Cancelled> then
      return finish(task, <State.Cancelled>, <Cause.Predecessor>)
    elseif state then
      link(before, task, at - 1)
    end
  end
  unblock(task, due)
end

function machine.settle(before, is_dropped)
  local state, all = before.state, '<Key.FOLLOWERS>' .. name(before.id)
  local stays = state == <State.Dead> and not is_dropped
  local entries = range(stays and all .. '<Encoded.FALSE>' or all, <PAGE_ENTRIES>)
  for _, entry in ipairs(entries) do
    remove(entry)
    local position, order, rest = read('<Layout.FOLLOWER_POSITION_AND_ORDER>', entry, #all + <Offset.BEHIND_TAG>)
    local task = position ~= <NEVER> and task_by(sub(entry, rest))
    if position == <NEVER> then
      machine.tell_parent(before, order, sub(entry, rest))
    elseif task and task.state == <State.Blocked> and task.order == order then
      if state == <State.Done> or task.spec.batch == <InBatch.Last> then
        if state == <State.Done> then copy_result(before, task, position) else task.failed = task.failed + 1 end
        task.pending = max(0, task.pending - 1)
        unblock(task, task.at)
      else
        finish(task, <State.Cancelled>, <Cause.Predecessor>)
      end
    end
  end
  if #entries < <PAGE_ENTRIES> and not stays then
    before.has_followers = 0
    save(before)
    if before.discards == 1 then put('<Key.BODY>' .. before.id, false) end
  end
  return #entries < <PAGE_ENTRIES>
end

function machine.rejoin_batch(member)
  local batch, position = string.match(member.id, '^(.*)%-(%d+)$')
  local last = batch and member.spec.batch == <InBatch.Member> and task_by(batch .. '-<Task.LAST_OF_BATCH>')
  if not last or last.state ~= <State.Blocked> or last.failed == 0
    or range('<Key.FOLLOWERS>' .. name(member.id) .. '<Encoded.FALSE>', '1')[1] then
    return
  end
  last.failed = last.failed - 1
  link(member, last, tonumber(position))
  save(last)
end

function machine.release_result(key)
  local shared = get(key)
  if not shared then return end
  local holders = record('<Layout.U64>', get(shared .. '<Key.HOLDERS_SUFFIX>')) or 0
  put(shared .. '<Key.HOLDERS_SUFFIX>', holders > 1 and number(holders - 1))
  if holders <= 1 then put(shared, false) end
end
