p.scope, p.pool, ponos.text_of(substr(task.key, 2)) AS id, ponos.name_at(task.value, at.kind) AS kind,
    ponos.name_at(task.value, at_tenant) AS tenant,
    CASE WHEN get_byte(task.value, at_priority::integer + 7) > 0 THEN ponos.name_at(task.value, at_priority + 8) END AS key,
    CASE WHEN divergence IS NOT NULL THEN 'diverged' ELSE CASE letter
        WHEN 'd' THEN 'delayed' WHEN 'y' THEN 'retrying' WHEN 'w' THEN 'waiting' WHEN 'u' THEN 'running' WHEN 'a' THEN 'running'
        WHEN 'p' THEN 'parked' WHEN 'o' THEN 'done' WHEN 'c' THEN 'cancelled' WHEN 'x' THEN 'dead' ELSE 'queued' END END AS state,
    get_byte(task.value, at_priority::integer) AS priority,
    ponos.number_at(task.value, 53, 4) AS attempts,
    to_timestamp(ponos.number_at(task.value, 9, 8) / 1000 / 1e3) AS created,
    CASE WHEN letter IN ('d', 'y') THEN to_timestamp(least(ponos.number_at(task.value, 1, 8), 253402300799000) / 1e3) END AS due,
    CASE WHEN letter IN ('o', 'c', 'x', 'p') THEN to_timestamp(ponos.number_at(task.value, 1, 8) / 1000 / 1e3) END AS ended,
    coalesce(
        divergence,
        (SELECT ponos.text_of(value) FROM ponos.rows WHERE tbl = p.records AND key = parts || 'e'::bytea),
        (ARRAY['workers died under it', 'its time was over', 'a task that it waited for was cancelled or dropped'])
            [get_byte(task.value, 73)]) AS error,
    (SELECT ponos.payload_of(value) FROM ponos.rows
        WHERE letter <> 'o' AND tbl = p.records AND key = 'b'::bytea || substr(task.key, 2)) AS payload,
    (SELECT value FROM ponos.rows WHERE letter = 'o' AND tbl = p.records AND key = 'b'::bytea || substr(task.key, 2)) AS result
