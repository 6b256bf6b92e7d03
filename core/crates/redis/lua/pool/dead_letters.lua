-- The twin of the model's machine/dead_letters.rs.

commands[<Command.OnDead>] = function(command)
  local dead_kind, follower = read('<Arguments.OnDead>', command, <Offset.BEHIND_TAG>)
  local key = '<Key.ON_DEAD>' .. dead_kind
  if follower == '' then
    put(key, false)
    return '<Reply.Done>'
  end
  local since = record('<OnDead>', get(key)) or header.stamp
  put(key, pack('<OnDead>', since, #follower, follower))
  if not get('<Key.DEAD_CURSOR>') then put('<Key.DEAD_CURSOR>', number(since)) end
  return '<Reply.Done>'
end

function machine.note_death()
  if get('<Key.DEAD_CURSOR>') then set_timer(now, '<Timer.DeadLetters>') end
end

local function follow_dead_letter(dead)
  local since, follower = record('<OnDead>', get('<Key.ON_DEAD>' .. dead.spec.kind))
  if not since or dead.at <= since or get(parts_of(dead) .. '<Part.DEAD_LETTER>') then return end
  local tenant = dead.spec.tenant
  local spec = pack('<Spec>', #follower, follower, dead.spec.version, #tenant, tenant, dead.spec.priority, <DEFAULT_CRASHES>, 0,
    <InBatch.No>, <Routing.Shared>, 0, '', 0, 1, <Hold.None>, 0, '', 0, '')
  local origin = pack('<Origin>', <Relation.OnDead>, #dead.id, dead.id)
  local id = dead.id .. string.format('<Task.DEAD_LETTER_INFIX>%.0f', dead.at)
  machine.add_tasks({
    parent = '', spec = spec .. origin, due = 0, deadline = 0, on_taken = <OnTaken.Refuse>, after = {}, ids = { id },
    bodies = { get('<Key.BODY>' .. dead.id) or '' }, last = '', last_spec = '',
  }, false)
  local task = task_by(id)
  if not task then return end
  local head = encode_task(dead)
  local last_error = get(parts_of(dead) .. '<Part.ERROR>') or ''
  put_part(task, '<Part.DEAD_LETTER>', pack('<DeadLetter>', #head, head, #last_error, last_error))
  save(task)
end

function machine.follow_dead_letters()
  local cursor = record('<Layout.U64>', get('<Key.DEAD_CURSOR>'))
  if not cursor then return true end
  local entries = range('<State.Dead>', <PAGE_ENTRIES>, '<State.Dead>' .. number(cursor + 1))
  for _, entry in ipairs(entries) do
    put('<Key.DEAD_CURSOR>', sub(entry, <Offset.BEHIND_TAG>, <Size.TAG_AND_U64>))
    local dead = task_by(sub(entry, <Offset.BEHIND_TAG_AND_U64>))
    if dead then follow_dead_letter(dead) end
  end
  if #entries == <PAGE_ENTRIES> then machine.note_death() end
  return #entries < <PAGE_ENTRIES>
end
