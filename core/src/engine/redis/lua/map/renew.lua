-- Begins a generation of a map whose server has less of it than the caller knows: nobody takes what follows for
-- what was lost.

--BEGIN
if meta and (known > generation or (known == generation and heard > revision)) then
  generation = math.max(now, generation + 1, known + 1)
  local packed = struct.pack('>I8I8c16I4I4', generation, revision, last, mean, segments)
  redis.call('HSET', hash, '', packed .. head_end)
end
return generation
