-- A generation that is higher than any that the log or the caller has seen, and than the time.

local function new_generation()
  local older = known
  if redis.call('EXISTS', log) == 1 then
    -- If something else has this name, the append says so.
    local about = redis.pcall('XINFO', 'STREAM', log)
    for index = 1, #about, 2 do
      if about[index] == 'last-generated-id' then
        older = math.max(older, tonumber(string.match(about[index + 1], '^%d+')))
      end
    end
  end
  return math.max(now, older + 1)
end
