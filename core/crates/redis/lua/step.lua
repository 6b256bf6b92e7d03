-- Does things to several objects of a scope, or nothing: every part is decided before the first is done.
--
-- ARGV: the number of parts, then each: its kind, the numbers of its keys and of its arguments, its arguments, as the
-- script of its kind has them. KEYS: those of each part.
-- Returns 0 and what each part's script says; or the number of the part that refuses, and why.

local kinds = {}

function kinds.ack(KEYS, ARGV)
--#include stream/group/ack.lua
  return nil, function()
    commit()
    return 1
  end
end

function kinds.stream(KEYS, ARGV)
--#include stream/publish.lua
  for _, status in ipairs(statuses) do
    if type(status) == 'number' then return status end
  end
  return nil, function()
    lowest = nil -- the step may have moved a group on
--#include stream/commit.lua
  end
end

function kinds.map(KEYS, ARGV)
--#include map/decide.lua
  local status = statuses[1]
  if type(status) == 'string' or status < 0 then return status end
  -- A log of another type would refuse its entry when other parts are done already.
  local checked = redis.pcall('XRANGE', log, '0-1', '0-1')
  if checked.err then return checked end
  return nil, function()
--#include map/apply.lua
  end
end

-- The last part: it decides and writes at once.
function kinds.pool(KEYS, ARGV)
  local function apply()
--#include pool/forms/script.lua
  end
  local reply, history = unpack(apply())
  if reply ~= '<Reply.Done>' then return reply end
  return nil, function() return history or '' end
end

local commits, answers, key, at = {}, { 0 }, 0, 2
for index = 1, tonumber(ARGV[1]) do
  local kind, keys, arguments = kinds[ARGV[at]], tonumber(ARGV[at + 1]), tonumber(ARGV[at + 2])
  local names, values = {}, {}
  for place = 1, keys do names[place] = KEYS[key + place] end
  for place = 1, arguments do values[place] = ARGV[at + 2 + place] end
  key, at = key + keys, at + 3 + arguments
  local refused, commit = kind(names, values)
  if type(refused) == 'table' and refused.err then return refused end
  if refused then return { index, refused } end
  commits[index] = commit
end
for index, commit in ipairs(commits) do answers[index + 1] = commit() end
return answers
