-- Sets `lowest` to the event up to which all groups have settled everything; false without groups.
lowest = false
local fields = redis.call('HGETALL', info)
for index = 1, #fields, 2 do
  local settled = fields[index] ~= '' and string.byte(fields[index]) ~= 1 and tonumber(fields[index + 1])
  if settled and (not lowest or settled < lowest) then lowest = settled end
end
