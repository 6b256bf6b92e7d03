-- The modules of the whole machine. `machine.apply` runs it.

--#tables

-- The variables that several modules assign: see `Machine` in the model's machine.rs. An export is only a copy.
--#state touched, freed, routes = {}, {}, {}
--#state effort = <EFFORT_PER_STEP>
--#state synced

-- The functions that lazy modules share; and the commands by their tags, each of which gets its encoded bytes.
local machine, commands = {}, {}

-- Every call needs these.
--#module pool/store.lua
--#module pool/records.lua
--#module pool/states.lua
--#module pool/control/limits.lua

-- Lazy modules could capture these names, but each call would pay for that.
--#export call pack read sub byte unpack pcall concat min max floor
--#export RECORDS ACCOUNTS LIMITS ROUTES INDEX HEARTBEATS now stamp own_id_entry machine commands
--#export next_history new_offer takes_pushes crossed_pushes synced_tag

local lazy_modules = {
  --#lazy pool/produce/add.lua
  --#lazy pool/ends.lua
  --#lazy pool/counts.lua
  --#lazy pool/worker/turns.lua
  --#lazy pool/worker/membership.lua
  --#lazy pool/worker/claim.lua
  --#lazy pool/worker/fronts.lua
  --#lazy pool/worker/merge.lua
  --#lazy pool/timers.lua
  --#lazy pool/inspect/attempts.lua
  --#lazy pool/durable/checkpoints.lua
  --#lazy pool/durable/children.lua
  --#lazy pool/produce/names.lua
  --#lazy pool/produce/followers.lua
  --#lazy pool/retention.lua
  --#lazy pool/control/moves.lua
  --#lazy pool/residents.lua
  --#lazy pool/produce/schedules.lua
  --#lazy pool/control/operator.lua
  --#lazy pool/import.lua
  --#lazy pool/archive.lua
  --#lazy pool/durable/compensation.lua
  --#lazy pool/dead_letters.lua
  --#lazy pool/durable/mailbox.lua
  --#lazy pool/parts/grants.lua
  --#lazy pool/durable/output.lua
  --#lazy pool/control/holds.lua
  --#lazy pool/control/budgets.lua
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
