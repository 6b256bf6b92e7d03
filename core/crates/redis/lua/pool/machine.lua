-- The twin of `apply` in the model's machine.rs.

local function load_header(stored)
  local format, migrating, has_aliases, last, due, members, routed, woken, done, dead, timekeeper, passes, cursor =
    record('<Header>', stored)
  header = {
    format = format or 0, migrating = migrating, has_aliases = has_aliases, stamp = last, due = due or 0, members = members,
    routed = routed, woken = woken, done = done, dead = dead, timekeeper = timekeeper, passes = passes, cursor = cursor,
  }
end

local function encode_header()
  return pack('<Header>', header.format, header.migrating, header.has_aliases, header.stamp, header.due,
    header.members, header.routed, header.woken, header.done, header.dead, header.timekeeper, header.passes, #header.cursor,
    header.cursor)
end

commands[<Command.Open>] = function(command)
  if header.format == 0 then
    -- If the server has lost the records alone, these keys speak of tasks and workers that are gone.
    if call('EXISTS', RECORDS) == 0 then call('UNLINK', ACCOUNTS, ROUTES, INDEX, HEARTBEATS) end
    local migrating = byte(command, <Offset.BEHIND_TAG>)
    load_header(pack('<Header>', <BASE_FORMAT>, migrating, migrating, 0, <NEVER>, 0, 0, 0, 0, 0, '<Encoded.NO_WORKER>', 0, 0, ''))
    put('<Key.SETTINGS>', sub(command, <Offset.SETTINGS_IN_OPEN>))
    if migrating == 0 then machine.limit_archive(<DEFAULT_ARCHIVE_BYTES>) end
  end
  local slots, lease, codec = record('<Settings>', get('<Key.SETTINGS>'))
  return slots and '<Reply.Opened>' .. pack('<Open>', header.migrating, slots, lease, #codec, codec) or '<Encoded.DAMAGED_REPLY>'
end

commands[<Command.OldWrite>] = function()
  extension.old_write = max(1, min(floor(header.stamp / 1000), now))
  if extension.epoch > 0 then
    machine.unmerge()
    machine.wake_all()
  end
  return '<Reply.Done>'
end

commands[<Command.Migrated>] = function()
  header.migrating = 0
  return '<Reply.Done>'
end

local function publish()
  local channel, all = ARGV[1], {}
  for _, notice in ipairs(notices) do
    if byte(notice) <= <Notice.Standby> then
      redis.pcall('PUBLISH', channel_of(sub(notice, <Offset.BEHIND_TAG>)), notice)
    else
      report(all, notice)
    end
  end
  if #all > 0 then redis.pcall('PUBLISH', channel, concat(all)) end
  if #changes > 0 then redis.pcall('PUBLISH', channel .. '<CALLERS_CHANNEL_SUFFIX>', concat(changes)) end
end

local function is_readable() return header.format == <BASE_FORMAT> or header.format == <FORMAT> end

local function encode_extension() return pack('<Extension>', extension.old_write, extension.epoch, extension.merged) end

local function run_commands(stored_header, is_write)
  local replies, refusal = {}, nil
  if stored_header and not is_readable() then
    local format = byte(stored_header) or 0
    refusal = pack('<Layout.TAG_AND_BYTE>', <Reply.Unreadable>, format > <FORMAT> and format or 0)
  end
  if is_write and header.format == <BASE_FORMAT> and get('<History.KEY>') ~= get('<History.COPY>') then commands[<Command.OldWrite>]() end
  for at = 3, #ARGV do
    local kind = byte(ARGV[at])
    local is_closed = kind ~= <Command.Open> and kind ~= <Command.CreateDirectory>
      and (header.format == 0 or (header.migrating == 1 and kind ~= <Command.Import> and kind ~= <Command.Migrated>))
    replies[at - 2] = refusal or is_closed and '<Reply.Closed>' or commands[kind](ARGV[at])
    if header.format == <DIRECTORY_FORMAT> then refusal = pack('<Layout.TAG_AND_BYTE>', <Reply.Unreadable>, <DIRECTORY_FORMAT>) end
  end
  return replies
end

function machine.apply()
  synced = new_reply()
  cache_fetched()
  prefetch({ '<Key.HEADER>', '<Key.EXTENSION>', '<Key.ARCHIVE>', '<Key.DEAD_CURSOR>', '<History.KEY>', '<History.COPY>' })
  local stored = get('<Key.HEADER>')
  load_header(stored)
  local old_write, epoch, merged = record('<Extension>', get('<Key.EXTENSION>'))
  extension.old_write, extension.epoch, extension.merged = old_write or 0, epoch or 0, merged or 0
  local extension_before, due = encode_extension(), header.due
  -- To open a pool is no write.
  local is_write = ARGV[4] or byte(ARGV[3]) ~= <Command.Open>
  local replies = run_commands(stored, is_write)
  if not is_readable() then return replies end
  release_freed()
  for _, key in ipairs(touched) do
    local class = class_by(key)
    if machine.idle_workers(class, 1)[1] and machine.front(class) then machine.wake_for(class) end
  end
  if header.due < due then report(notices, '<Notice.Due>' .. number(header.due)) end
  local encoded = encode_header()
  if encoded ~= sub(stored or '', 1, #encoded) then put('<Key.HEADER>', encoded) end
  if encode_extension() ~= extension_before then put('<Key.EXTENSION>', encode_extension()) end
  if is_write then
    local history = next_history(get('<History.KEY>'))
    report(replies, history)
    put('<History.KEY>', history)
    put('<History.COPY>', history)
  end
  flush()
  publish()
  return replies
end
