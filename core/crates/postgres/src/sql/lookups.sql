-- Rows of the view of tasks that are found by an index. The view itself has to read all tasks.

-- The tables of a pool, or of each of its parts.
CREATE FUNCTION ponos.tables_of(pool_name text, scope_name text) RETURNS TABLE (scope text, pool text, records bigint, entries bigint)
LANGUAGE sql STABLE AS $$
    SELECT ponos.text_of(key), pool_name, ponos.number_at(value, 0, 8), ponos.number_at(value, 32, 8)
    FROM (SELECT key, value FROM ponos.rows WHERE tbl = 1 AND key = convert_to(scope_name, 'UTF8') || decode('0077', 'hex') || convert_to(pool_name, 'UTF8')
        UNION ALL
        SELECT key, value FROM ponos.rows
        WHERE tbl = 1 AND key >= convert_to(scope_name || '#', 'UTF8') AND key < convert_to(scope_name || '$', 'UTF8')
            AND substr(key, position(decode('00', 'hex') IN key)) = decode('0077', 'hex') || convert_to(pool_name, 'UTF8')
            AND substr(ponos.text_of(key), length(scope_name) + 1) ~ '^#[0-9]+of[0-9]+~'
        OFFSET 0) object
$$;

-- Where the id begins in the entry that a task has in the index of its state. A number of eight bytes is in front of it.
CREATE FUNCTION ponos.id_offset(entry bytea) RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN 8 + CASE chr(get_byte(entry, 0))
    WHEN 'r' THEN ponos.name_end(entry, ponos.name_end(entry, ponos.name_end(entry, 1) + 1) + 4)
    WHEN 'l' THEN ponos.name_end(entry, ponos.name_end(entry, 1))
    WHEN 'k' THEN ponos.name_end(entry, 1)
    WHEN 'u' THEN 9
    ELSE 1 END;

CREATE FUNCTION ponos.task(pool text, task_id text, scope text DEFAULT NULL) RETURNS SETOF ponos.tasks
LANGUAGE plpgsql STABLE ROWS 1 AS_OWNER BY_ONE_KEY AS $$
#variable_conflict use_column
BEGIN
    IF task_id !~ '^(t|t:[^.]*|[0-9]+)[.]' THEN
        PERFORM ponos.refuse('task_id must be the whole id that enqueue has returned, such as t.order-7');
    END IF;
    RETURN QUERY
    SELECT TASK_COLUMNS
    FROM ponos.tables_of($1, coalesce($3, $1)) p,
        LATERAL (SELECT key, value, chr(get_byte(value, 0)) AS letter FROM ponos.rows
            WHERE tbl = p.records AND key = convert_to('j' || $2, 'UTF8') OFFSET 0) task,
        TASK_OFFSETS
    UNION ALL
    SELECT REQUEST_COLUMNS FROM REQUESTED_TASKS
    WHERE fields ->> 'id' = $2 AND fields ->> 'name' = $1 AND fields ->> 'scope' = coalesce($3, $1);
END $$;

-- Up to "most" tasks of one state. Those that have ended come newest first, in each part.
CREATE FUNCTION ponos.tasks_in(pool text, state text, most bigint DEFAULT NULL, scope text DEFAULT NULL) RETURNS SETOF ponos.tasks
LANGUAGE plpgsql STABLE AS_OWNER BY_ONE_KEY AS $$
#variable_conflict use_column
DECLARE
    letters text[] := CASE $2
        WHEN 'queued' THEN '{r,l,k,b}' WHEN 'delayed' THEN '{d}' WHEN 'retrying' THEN '{y}' WHEN 'waiting' THEN '{w}' WHEN 'running' THEN '{u,a}'
        WHEN 'parked' THEN '{p}' WHEN 'done' THEN '{o}' WHEN 'cancelled' THEN '{c}' WHEN 'dead' THEN '{x}'
        WHEN 'diverged' THEN '{w,u}' WHEN 'submitted' THEN '{}' WHEN 'refused' THEN '{}' END;
BEGIN
    IF letters IS NULL THEN
        PERFORM ponos.refuse('the state must be queued, delayed, retrying, waiting, diverged, running, parked, done, cancelled, dead, submitted or refused');
    END IF;
    RETURN QUERY
    SELECT TASK_COLUMNS
    FROM ponos.tables_of($1, coalesce($4, $1)) p, unnest(letters) wanted (initial),
        LATERAL (SELECT key AS bytes FROM ponos.rows
            WHERE tbl = p.entries AND key >= wanted.initial::bytea AND key < chr(ascii(wanted.initial) + 1)::bytea ORDER BY key DESC OFFSET 0) entry,
        LATERAL (SELECT key, value, chr(get_byte(value, 0)) AS letter FROM ponos.rows
            WHERE tbl = p.records AND key = 'j'::bytea || substr(entry.bytes, ponos.id_offset(entry.bytes)::integer + 1) OFFSET 0) task,
        TASK_OFFSETS
    WHERE (divergence IS NOT NULL) = ($2 = 'diverged')
    UNION ALL
    SELECT REQUEST_COLUMNS FROM REQUESTED_TASKS
    WHERE request.state = $2 AND fields ->> 'name' = $1 AND fields ->> 'scope' = coalesce($4, $1)
    LIMIT $3;
END $$;
