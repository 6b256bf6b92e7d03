-- Applies commands to a pool: by the fast path, or else by the whole machine. It defines only what this call needs.

--#include pool/prelude.lua

local kind = byte(ARGV[3])
if kind == <Command.Add> or kind == <Command.Sync> or kind == <Command.Write> then
  --#include pool/fast/plan.lua
  local plan
  if kind == <Command.Write> then
    --#include pool/fast/log.lua
    plan = plan_log
  else
    --#include pool/fast/limits.lua
    --#include pool/fast/workers.lua
    if kind == <Command.Add> then
      --#include pool/fast/push.lua
      --#include pool/fast/add.lua
      plan = plan_add
    else
      --#include pool/fast/ends.lua
      --#include pool/fast/sync.lua
      plan = plan_sync
    end
  end
  local replies = apply_plan(plan)
  if replies then return replies end
end

--#include pool/modules.lua
return machine.apply()
