-- What scripts find beside Lua's own: `redis`, `struct`, and globals that cannot be changed.
--
-- Gets: what describes an error that ends a script, what describes any other, the functions of `redis`, those of
-- `struct`. Returns what calls a script.

local describe, sentence, redis, struct = ...

-- An error with or without the sign that begins it on the wire.
function redis.error_reply(text) return { err = string.gsub(text, '^%-', '') } end

function redis.status_reply(text) return { ok = text } end

_G.redis, _G.struct = redis, struct
local error, tostring, pcall, xpcall = error, tostring, pcall, xpcall

-- Scripts catch errors as text.
local function caught(fine, first, ...)
  if fine then return true, first, ... end
  return false, type(first) == 'string' and first or sentence(first)
end

-- With 20 results or more, Lua's own `pcall` uses a spare place of its stack, which a build with assertions forbids.
local read, unpack = struct.unpack, unpack
local function read_all(...) return { read(...) } end

function _G.pcall(...)
  if ... ~= read then return caught(pcall(...)) end
  local fine, values = caught(pcall(read_all, select(2, ...)))
  if fine then return true, unpack(values) end
  return false, values
end

for _, name in ipairs({ 'print', 'dofile', 'loadfile', 'require', 'module', 'package', 'io', 'coroutine' }) do
  _G[name] = nil
end
_G.os = { clock = os.clock }

setmetatable(_G, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
  __newindex = function() error('Attempt to modify a readonly table', 2) end,
})

return function(script) return xpcall(script, describe) end
