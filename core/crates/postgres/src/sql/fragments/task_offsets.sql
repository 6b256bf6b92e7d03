LATERAL (SELECT ponos.name_end(task.value, 81) + 4 AS kind OFFSET 0) at,
    LATERAL (SELECT ponos.name_end(task.value, at.kind) + 4 AS at_tenant OFFSET 0) tenant,
    LATERAL (SELECT ponos.name_end(task.value, at_tenant) AS at_priority OFFSET 0) priority,
    -- With what the keys of its further records begin.
    LATERAL (SELECT 'q'::bytea || substr(task.value, 10, 8) || int2send((length(task.key) - 1)::smallint) || substr(task.key, 2) AS parts) front,
    -- The failure of a step has its name, a time, and a text behind a length of four bytes.
    LATERAL (SELECT (SELECT ponos.text_of(substr(value, ponos.name_end(value, 0)::integer + 13)) FROM ponos.rows
        WHERE letter IN ('w', 'u') AND tbl = p.records AND key = parts || 'te'::bytea
            AND position(decode('DIVERGENCE_PREFIX', 'hex') IN value) = 3) AS divergence OFFSET 0) failure
