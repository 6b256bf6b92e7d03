-- What script.lua does, as a library of Redis Functions. Its functions are defined once, and a call only resets their state.

local function define()
  local KEYS, ARGV
  --#library
  --#include pool/prelude.lua
  local function begin_call(server_run)
    --#reset
  end

  local try_fast_path
  do
    --#include pool/fast/plan.lua
    --#include pool/fast/log.lua
    --#include pool/fast/limits.lua
    --#include pool/fast/workers.lua
    --#include pool/fast/push.lua
    --#include pool/fast/add.lua
    --#include pool/fast/ends.lua
    --#include pool/fast/sync.lua
    local planners = { [<Command.Add>] = plan_add, [<Command.Sync>] = plan_sync, [<Command.Write>] = plan_log }
    function try_fast_path()
      local plan = planners[byte(ARGV[3])]
      if not plan then return end
      --#reset
      return apply_plan(plan)
    end
  end

  --#include pool/modules.lua
  local function apply_by_machine()
    --#reset
    return machine.apply()
  end

  -- The server would keep the payloads of the last call in its memory.
  local function end_call()
    KEYS, ARGV = nil, nil
    --#clear
  end

  return function(keys, arguments)
    KEYS, ARGV = keys, arguments
    --#include prelude.lua
    begin_call(server_run)
    local replies = try_fast_path() or apply_by_machine()
    end_call()
    return replies
  end
end

local apply

-- A call without arguments asks whether the server can run the library.
local function callback(keys, arguments)
  -- `struct` and `redis.call` do not exist while a library loads.
  apply = apply or define()
  return arguments[1] and apply(keys, arguments) or 1
end

-- src/library.rs replaces the first word of these names.
redis.register_function({ function_name = 'LIBRARY_grow', callback = callback })
redis.register_function({ function_name = 'LIBRARY_apply', callback = callback, flags = { 'allow-oom' } })
