-- The files of a pool's script in their order: the fast path, and then the whole machine.

--#include pool/prelude.lua
--#include pool/history.lua

local kind = byte(ARGV[3])
if kind == <Command.Add> or kind == <Command.Sync> or kind == <Command.Write> then
  --#include pool/fast/plan.lua
  if kind == <Command.Add> then
    --#include pool/fast/add.lua
  elseif kind == <Command.Write> then
    --#include pool/fast/log.lua
  else
    --#include pool/fast/sync.lua
  end
  --#include pool/fast/apply.lua
end

--#tables

-- The variables that several modules assign: see `Machine` in the model's machine.rs. An export is only a copy.
local touched, freed, routes = {}, {}, {}
local effort = <EFFORT_PER_STEP>
local synced

-- The functions that lazy modules share; and the commands by their tags, each of which gets its encoded bytes.
local machine, commands = {}, {}

-- Every call needs these.
--#module pool/store.lua
--#module pool/records.lua
--#module pool/states.lua
--#module pool/limits.lua

-- Lazy modules could capture these names, but each call would pay for that.
--#export call pack read sub byte unpack pcall concat min max floor
--#export RECORDS ACCOUNTS LIMITS ROUTES INDEX HEARTBEATS now stamp own_id_entry machine commands

local lazy_modules = {
  --#lazy pool/add.lua
  --#lazy pool/ends.lua
  --#lazy pool/counts.lua
  --#lazy pool/turns.lua
  --#lazy pool/workers.lua
  --#lazy pool/claim.lua
  --#lazy pool/fronts.lua
  --#lazy pool/merge.lua
  --#lazy pool/timers.lua
  --#lazy pool/attempts.lua
  --#lazy pool/checkpoints.lua
  --#lazy pool/children.lua
  --#lazy pool/names.lua
  --#lazy pool/followers.lua
  --#lazy pool/retention.lua
  --#lazy pool/moves.lua
  --#lazy pool/residents.lua
  --#lazy pool/schedules.lua
  --#lazy pool/operator.lua
  --#lazy pool/import.lua
  --#lazy pool/archive.lua
  --#lazy pool/compensation.lua
  --#lazy pool/dead_letters.lua
  --#lazy pool/mailbox.lua
  --#lazy pool/grants.lua
}

-- A function that is missing is in a module that has not run yet. The index has that module's position as one byte
-- behind each name. It is a string, because a table would be built again in each call.
local loader = {
  __index = function(functions, key)
    local _, name_end = string.find(LAZY_INDEX, ' ' .. key .. '=', 1, true)
    lazy_modules[byte(LAZY_INDEX, name_end + 1)]()
    return rawget(functions, key)
  end,
}
setmetatable(machine, loader)
setmetatable(commands, loader)

--#module pool/machine.lua
