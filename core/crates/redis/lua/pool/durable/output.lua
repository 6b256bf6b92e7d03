-- The twin of the model's machine/durable/output.rs.

commands[<Command.Append>] = function(command)
  local id, fence, generation, page_number, page, published = read('<Arguments.Append>', command, <Offset.BEHIND_TAG>)
  local task = claimed(id, fence, <State.Running>)
  if not task then return '<Reply.Fenced>' end
  local parts, page_part = parts_of(task), '<Part.OUTPUT_PAGE>' .. number(generation) .. number(page_number)
  prefetch({ parts .. '<Part.OUTPUT_GENERATION>', parts .. page_part })
  local stored = record('<Layout.U32>', get(parts .. '<Part.OUTPUT_GENERATION>'))
  if (stored and stored > generation) or get(parts .. page_part) then return '<Reply.Done>' end
  if stored ~= generation then
    if stored then collect(parts .. '<Part.OUTPUT_PAGE>' .. number(stored)) end
    put_part(task, '<Part.OUTPUT_GENERATION>', pack('<Layout.U32>', generation))
  end
  put_part(task, page_part, page)
  if #published > 0 then put_part(task, '<Part.PUBLISHED>', published) end
  save(task)
  report(changes, '<Notice.Changed>' .. name(id))
  return '<Reply.Done>'
end
