-- The fast path of lines of the log. It gives up if a line is a repeat, or if older lines have to be dropped.

local function plan_log()
  if not load_header(header_keys()) then return end
  local replies, seen = {}, {}
  for location = 3, #ARGV do
    if byte(ARGV[location]) ~= <Command.Write> then return end
    local id, claim, part, text = read('<Write>', ARGV[location], <Offset.BEHIND_TAG>)
    if part ~= '<Part.LOG>' or seen[id] then return end
    local head = fetch({ '<Key.HEAD>' .. id })[1]
    local state, _, order, _, fence, worker, _, _, _, _, behind = read('<Layout.HEAD_START>', head)
    local start, rest = sub(head, 1, behind - 1), sub(head, behind)
    if state ~= <State.Running> or fence ~= claim or not new_shape(with_parts(rest, '<Encoded.FALSE>')) then return end
    local key, line = pack('<Layout.PART_KEY>', '<Key.PARTS>', order, #id, id, part), pack('<Layout.BLOB>', #text, text)
    local stored = fetch({ '<Key.SESSION>' .. worker, key })
    local log = stored[2] or '<Encoded.COUNT_OF_ZERO>'
    if not stored[1] or #log < <Size.U32> or #log - <Size.U32> + #line > <LOG_BYTES>
      or string.find(log, line, <Offset.BEHIND_U32>, true) then
      return
    end
    set('<Key.HEAD>' .. id, start .. with_parts(rest, '<Encoded.TRUE>'))
    set(key, log .. line)
    insert(key)
    replies[location - 2], seen[id] = '<Reply.Done>', true
  end
  return replies
end
