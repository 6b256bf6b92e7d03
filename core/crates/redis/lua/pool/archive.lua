-- The twin of the model's machine/archive.rs. A shelf is 0 for plain tasks and 1 for workflows, and the archive has its bytes there.

local SHELF_PREFIXES = { [0] = '<Key.ARCHIVED><Encoded.FALSE>', [1] = '<Key.ARCHIVED><Encoded.TRUE>' }

--#state archive

local function save_archive() put('<Key.ARCHIVE>', pack('<Archive>', archive.limit, archive[0], archive[1])) end

local function load_archive()
  if archive then return end
  local limit, bytes, workflow_bytes = record('<Archive>', get('<Key.ARCHIVE>'))
  archive = { limit = limit or 0, [0] = bytes or 0, [1] = workflow_bytes or 0 }
end

local function archive_entry(ended, id, shelf, size)
  local entry = pack('<Layout.ARCHIVE_ENTRY>', '<Key.ARCHIVED>', shelf, ended, size)
  return shelf == 1 and entry .. id or entry
end

local function archived_key(ended) return pack('<Layout.ARCHIVED_KEY>', '<Key.ARCHIVED>', ended) end

local function set_keeps(task, keeps)
  local summary = machine.summary(task)
  put(parts_of(task) .. '<Part.SUMMARY>', pack('<Summary>', summary.count, summary.bytes, summary.updates, keeps))
end

local function drop_archived(shelf, entry)
  local _, _, ended, size, behind = read('<Layout.ARCHIVE_ENTRY>', entry)
  remove(entry, SHELF_PREFIXES[shelf])
  put(archived_key(ended), false)
  archive[shelf] = max(0, archive[shelf] - size)
  local workflow = shelf == 1 and task_by(sub(entry, behind))
  if not workflow or not ENDED[workflow.state] or workflow.at ~= ended then return end
  set_keeps(workflow, 0)
  return workflow
end

function machine.trim_archive()
  load_archive()
  local limit = floor(archive.limit / 2)
  for shelf = 0, 1 do
    local deletions = shelf == 0 and <PAGE_ENTRIES> or 1
    while deletions > 0 and archive[shelf] > limit do
      deletions = deletions - 1
      local _, _, oldest = first(SHELF_PREFIXES[shelf])
      if not oldest then archive[shelf] = 0 end
      local workflow = oldest and drop_archived(shelf, oldest)
      if workflow then collect(parts_of(workflow) .. '<Part.TRANSIENT>') end
    end
  end
  if max(archive[0], archive[1]) > limit then set_timer(now, '<Timer.Archive>') end
  deferred[save_archive] = true
end

function machine.limit_archive(limit)
  load_archive()
  archive.limit = limit
  machine.trim_archive()
  return '<Reply.Done>'
end

function machine.has_archive()
  load_archive()
  return archive.limit > 0
end

function machine.body_for_archive(task) return machine.has_archive() and get('<Key.BODY>' .. task.id) or '' end

function machine.archive(task, body)
  load_archive()
  local summary = task.has_parts == 1 and machine.summary(task)
  local is_workflow = summary and summary.count > 0 and summary.keeps == 0 and task.spec.routing ~= <Routing.Resident>
  local size = <ARCHIVED_TASK_BYTES> + #body
  if is_workflow then size = size + summary.bytes + <ARCHIVED_CHECKPOINT_BYTES> * summary.count end
  if size > floor(archive.limit / 2) or not (is_workflow or task.state == <State.Done>) then return end
  if is_workflow then
    set_keeps(task, 1)
    collect(parts_of(task) .. '<Part.INPUT>')
    collect(parts_of(task) .. '<Part.SHARED_INPUT>')
  end
  local shelf = is_workflow and 1 or 0
  put(archived_key(task.at), pack('<Archived>', shelf, size, #body, body))
  insert(archive_entry(task.at, task.id, shelf, size), SHELF_PREFIXES[shelf])
  archive[shelf] = archive[shelf] + size
  machine.trim_archive()
end

function machine.unarchive(ended, id)
  load_archive()
  if archive[0] + archive[1] == 0 then return end
  local shelf, size = record('<Archived>', get(archived_key(ended)))
  if not SHELF_PREFIXES[shelf] then return end
  drop_archived(shelf, archive_entry(ended, id, shelf, size))
  deferred[save_archive] = true
end

commands[<Command.LimitArchive>] = function(command)
  return machine.limit_archive((read('<Arguments.LimitArchive>', command, <Offset.BEHIND_TAG>)))
end
