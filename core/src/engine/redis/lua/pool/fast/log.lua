-- The fast path of lines of the log. It gives up if a line is a repeat, or if older lines have to be dropped.

function plan()
  if not load_header(unpack(call('HMGET', RECORDS, 'H', 'X', '#', '='))) then return end
  local replies, seen = {}, {}
  for place = 3, #ARGV do
    if byte(ARGV[place]) ~= kind then return end
    local id, claim, part, text = read('<Write>', ARGV[place], 2)
    if part ~= 'l' or seen[id] then return end
    local head = call('HGET', RECORDS, 'j' .. id)
    local state, _, order, _, fence, worker, _, _, _, _, behind = read(HEAD_START, head)
    local start, rest = sub(head, 1, behind - 1), sub(head, behind)
    if state ~= RUNNING or fence ~= claim or not new_shape(with_parts(rest, '\0')) then return end
    local key, line = pack('>c1I8I2c0c1', 'q', order, #id, id, part), pack('>I4c0', #text, text)
    local stored = call('HMGET', RECORDS, 'w' .. worker, key)
    local log = stored[2] or '\0\0\0\0'
    if not stored[1] or #log < 4 or #log - 4 + #line > <LOG_BYTES> or string.find(log, line, 5, true) then return end
    set('j' .. id, start .. with_parts(rest, '\1'))
    set(key, log .. line)
    insert(key)
    replies[place - 2], seen[id] = '\0', true
  end
  return replies
end
