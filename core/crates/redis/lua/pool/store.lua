-- The store of a pool: `Store` of the model's store.rs, with a cache.
--
-- Writes are collected and sent together, so a batch of tasks costs about as many commands as one task.

-- A function takes only some thousand arguments.
local function call_with(command, key, values)
  for from = 1, #values, <MAX_UNPACKED_VALUES> do
    call(command, key, unpack(values, from, min(from + <MAX_UNPACKED_VALUES> - 1, #values)))
  end
end

-- Records by key, false for one that is missing; and the keys that are to be written.
--#state cached, changed = {}, {}

local function get(key)
  local value = cached[key]
  if value == nil then
    value = call('HGET', RECORDS, key)
    cached[key] = value
  end
  return value
end

local function put(key, value) cached[key], changed[key] = value, true end

local function prefetch(keys)
  local missing = {}
  for at = 1, min(#keys, <MAX_UNPACKED_VALUES>) do
    if cached[keys[at]] == nil then missing[#missing + 1] = keys[at] end
  end
  if #missing < 2 then return end
  local values = call('HMGET', RECORDS, unpack(missing))
  for at = 1, #missing do cached[missing[at]] = values[at] end
end

local function cache_fetched()
  for list = 1, #fetched, 2 do
    local keys, values = fetched[list], fetched[list + 1]
    for at = 1, #keys do cached[keys[at]] = values[at] end
  end
end

local function flush_records()
  local sets, drops, count = {}, {}, 0
  for key in pairs(changed) do
    local value = cached[key]
    if value then
      sets[count + 1], sets[count + 2], count = key, value, count + 2
    else
      drops[#drops + 1] = key
    end
  end
  call_with('HSET', RECORDS, sets)
  call_with('HDEL', RECORDS, drops)
end

-- By the first letter of entries: those to add (true) or to remove (false), and the first entries of some prefixes.
--#state edits, pages = {}, {}
-- Also by letter: the prefixes that have such edits. `ANY` stands for edits whose prefix is not known.
--#state edited = {}
local ANY = 1
-- The prefix of entries that `first` never reads.
local UNREAD = ''

local function flush_index(only)
  local adds, drops, count = {}, {}, 0
  for letter, entries in pairs(edits) do
    if letter == (only or letter) then
      for entry, is_added in pairs(entries) do
        if is_added then
          adds[count + 1], adds[count + 2], count = '0', entry, count + 2
        else
          drops[#drops + 1] = entry
        end
      end
      edits[letter], edited[letter] = nil, nil
    end
  end
  call_with('ZREM', INDEX, drops)
  call_with('ZADD', INDEX, adds)
end

-- Notes an edit. Returns the page of its prefix, if that is cached. Without a prefix, all pages of its letter are dropped.
local function edit(entry, is_added, prefix)
  local letter = byte(entry)
  local entries, known = edits[letter], pages[letter]
  if not entries then
    entries = {}
    edits[letter], edited[letter] = entries, {}
  end
  entries[entry], edited[letter][prefix or ANY] = is_added, true
  if known and prefix then return known[prefix], known end
  pages[letter] = nil
end

-- Puts an entry into a page by its number. Returns false if that does not decide its place.
local function location(page, entry, offset)
  local number = read('<Layout.U64>', entry, offset)
  for at = #page, page.at - 1, -1 do
    local other = at >= page.at and read('<Layout.U64>', page[at], offset)
    if other == number then return page[at] == entry end
    if not other or other < number then
      if at < #page or page.is_complete then table.insert(page, at + 1, entry) end
      return true
    end
  end
end

-- `is_last` promises that no entry with this prefix is behind the new one.
local function insert(entry, prefix, is_last)
  local page, known = edit(entry, true, prefix)
  if not page then return end
  if page.is_complete and (is_last or page.at > #page) then
    page[#page + 1] = entry
  elseif not is_last and (#page - page.at > <MAX_SEARCHED_ENTRIES> or not location(page, entry, #prefix + 1)) then
    known[prefix] = nil
  end
end

local function remove(entry, prefix)
  local page, known = edit(entry, false, prefix)
  if not page then return end
  if page[page.at] == entry then
    page.at = page.at + 1
  elseif #page - page.at > <MAX_SEARCHED_ENTRIES> then
    known[prefix] = nil
  else
    for at = page.at + 1, #page do
      if page[at] == entry then return table.remove(page, at) end
    end
  end
end

local function range(prefix, limit, from)
  if edits[byte(prefix)] then flush_index(byte(prefix)) end
  return stored_range(prefix, limit, from)
end

-- The number and the rest of the first entry with a prefix, and the entry. With `tasks`, that many entries are read at once,
-- together with the heads of their tasks.
local function first(prefix, tasks)
  local letter = byte(prefix)
  local page = pages[letter] and pages[letter][prefix]
  if not page or (page.at > #page and not page.is_complete) then
    -- Of most prefixes a call needs only the first entry.
    local limit, prefixes = tasks or page and min(4 * #page + 4, <PAGE_ENTRIES>) or 2, edited[letter]
    if prefixes and (prefixes[prefix] or prefixes[ANY]) then flush_index(letter) end
    -- Redis takes longer to format a number than to read a short range.
    page = stored_range(prefix, limit == 2 and '2' or limit)
    page.at, page.is_complete = 1, #page < limit
    pages[letter] = pages[letter] or {}
    pages[letter][prefix] = page
    if tasks and #page > 1 then
      local keys = {}
      for at = 1, #page do keys[at] = '<Key.HEAD>' .. sub(page[at], #prefix + <Offset.BEHIND_U64>) end
      prefetch(keys)
    end
  end
  local entry = page[page.at]
  if not entry then return end
  local number, rest = read('<Layout.U64>', entry, #prefix + 1)
  return number, sub(entry, rest), entry
end

local function put_listed(key, value, prefix)
  put(key, value)
  insert(key, prefix)
end

local function delete_listed(key, prefix)
  put(key, false)
  remove(key, prefix)
end

--#export call_with changed get put prefetch flush_records UNREAD flush_index insert remove range first put_listed
--#export delete_listed cache_fetched
