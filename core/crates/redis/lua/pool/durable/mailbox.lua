-- The twin of the model's machine/durable/mailbox.rs.

commands[<Command.Notify>] = function(command)
  local token, id, mailbox, value, starts, at = read('<Arguments.Notify>', command, <Offset.BEHIND_TAG>)
  local reply = repeated(token)
  if reply then return reply end
  if starts > 0 then
    if not upgrade(<UPGRADE_DELAY_MS>) then return '<Reply.OldRelease>' end
    reply = machine.add_tasks(machine.read_add(command, at), true)
    if byte(reply) > <Reply.Existing> then return reply end
  end
  local task = task_by(id)
  if not task then return '<Reply.NotFound>' end
  local closed_by = record('<Layout.U64>', get(parts_of(task) .. '<Part.CLOSED>'))
  if task.state == <State.Running> and closed_by == task.fence then return '<Reply.Conflict>' end
  if starts > 0 and (task.cancelled == 1 or machine.cancel_signal(task)) then return '<Reply.Conflict>' end
  local counter = parts_of(task) .. '<Part.MAILBOX>' .. mailbox
  local count = record('<Layout.U64>', get(counter)) or 0
  repeat
    count = count + 1
    reply = machine.send_signal(token, id, mailbox .. string.format('<Task.MESSAGE_INFIX>%d)', count), value)
  until byte(reply) ~= <Reply.Stored>
  if byte(reply) == <Reply.Existing> then put_listed(counter, number(count)) end
  return reply
end
