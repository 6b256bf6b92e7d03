-- The first part of every write. A map that may have lost changes gets a new generation.

--#include map/find.lua
-- Another run of the server may have older data, and so has this one if the caller knows more than there is.
local may_be_lost = known > generation or (known == generation and heard > revision)
if meta then
  may_be_lost = may_be_lost or (run and run ~= server_run and server_run ~= '0')
elseif may_be_lost then
  -- A destroyed map leaves an empty log, and begins again at revision 1.
  may_be_lost = redis.call('EXISTS', log) == 0 or redis.pcall('XRANGE', log, '-', '+', 'COUNT', 1)[1]
end
if may_be_lost then
--#include map/bridge.lua
end
if not meta then
--#include generation.lua
  generation = new_generation()
  -- See `base_revision_with_ttl` in model/map/bridge.rs.
  local has_ttl = policy.ttl > 0 and policy.ttl < <Policy.NO_LIMIT_MARKER>
  if has_ttl or policy.when_behind > 0 then revision = generation * <Map.SKIPPED> end
end
local first = revision + 1
