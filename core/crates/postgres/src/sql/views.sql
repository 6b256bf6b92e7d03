-- The views. Their columns stay in later releases. They decode the stored records, whose offsets count from 0 here.

CREATE FUNCTION ponos.number_at(record bytea, at bigint, size integer) RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN ('x' || lpad(encode(substr(record, at::integer + 1, size), 'hex'), 16, '0'))::bit(64)::bigint;

-- Where the name ends that begins here, behind its length of two bytes.
CREATE FUNCTION ponos.name_end(record bytea, at bigint) RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN at + 2 + get_byte(record, at::integer) * 256 + get_byte(record, at::integer + 1);

-- Text has no zero byte, so it ends at the first one. Other encodings lack characters, and so get escapes for all but ASCII.
CREATE FUNCTION ponos.text_of(bytes bytea) RETURNS text LANGUAGE sql STABLE
RETURN CASE
    WHEN getdatabaseencoding() IN ('UTF8', 'SQL_ASCII')
    THEN convert_from(substr(bytes, 1, position(decode('00', 'hex') IN bytes || decode('00', 'hex')) - 1), 'UTF8')
    ELSE encode(substr(bytes, 1, position(decode('00', 'hex') IN bytes || decode('00', 'hex')) - 1), 'escape') END;

CREATE FUNCTION ponos.name_at(record bytea, at bigint) RETURNS text LANGUAGE sql STABLE
RETURN ponos.text_of(substr(record, at::integer + 3, (ponos.name_end(record, at) - at - 2)::integer));

-- A body has its options in front, behind a length with seven bits in each byte.
CREATE FUNCTION ponos.payload_of(body bytea) RETURNS bytea LANGUAGE sql IMMUTABLE
RETURN substr(body, 1 + CASE
    WHEN get_byte(body, 0) < 128 THEN 1 + get_byte(body, 0)
    WHEN get_byte(body, 1) < 128 THEN 2 + mod(get_byte(body, 0), 128) + get_byte(body, 1) * 128
    ELSE 3 + mod(get_byte(body, 0), 128) + mod(get_byte(body, 1), 128) * 128 + get_byte(body, 2) * 16384 END);

CREATE VIEW ponos.pool_tables AS
SELECT ponos.text_of(key) AS scope, ponos.text_of(substr(key, position(decode('00', 'hex') IN key) + 2)) AS pool,
    ponos.number_at(value, 0, 8) AS records, ponos.number_at(value, 8, 8) AS accounts
FROM ponos.rows
WHERE tbl = 1 AND key >= decode('02', 'hex') AND substr(key, position(decode('00', 'hex') IN key) + 1, 1) = 'w';

-- The requests of users' transactions that are not done: those that wait, and those that were refused, with the reason.
CREATE VIEW ponos.requests AS
SELECT id, fields ->> 'operation' AS operation, fields ->> 'scope' AS scope, fields ->> 'name' AS name, fields ->> 'id' AS task_id,
    fields ->> 'kind' AS kind, coalesce(fields ->> 'tenant', '') AS tenant, created, reason AS refused
FROM (SELECT id, fields, created, NULL AS reason FROM ponos.inbox WHERE NOT jsonb_exists(fields, 'direct')
    UNION ALL SELECT id, fields, created, reason FROM ponos.refusals) request;

CREATE VIEW ponos.tasks AS
SELECT TASK_COLUMNS
FROM ponos.pool_tables p,
    -- OFFSET keeps the planner from decoding rows of other tables before it has compared their keys.
    LATERAL (SELECT key, value, chr(get_byte(value, 0)) AS letter FROM ponos.rows
        WHERE tbl = p.records AND key >= 'j' AND key < 'j~' OFFSET 0) task,
    TASK_OFFSETS
UNION ALL
SELECT REQUEST_COLUMNS FROM REQUESTED_TASKS;

-- From the tallies, so its cost does not depend on the number of tasks.
CREATE VIEW ponos.counts AS
SELECT scope, pool, kind, state, sum(tasks)::bigint AS tasks FROM (
    SELECT p.scope, p.pool, ponos.text_of(substr(tally.key, 2)) AS kind, field.state,
        ponos.number_at(tally.value, field.place * 8, 8) AS tasks
    FROM ponos.pool_tables p,
        LATERAL (SELECT key, value FROM ponos.rows WHERE tbl = p.accounts AND key >= 'T' AND key < 'U' OFFSET 0) tally,
        (VALUES ('queued', 0), ('running', 1), ('done', 2), ('delayed', 6), ('retrying', 7), ('parked', 8), ('dead', 9),
            ('cancelled', 10)) field (state, place)
    UNION ALL
    SELECT p.scope, p.pool, ponos.name_at(account.key, 1), 'waiting', ponos.number_at(account.value, 0, 8)
    FROM ponos.pool_tables p,
        LATERAL (SELECT key, value FROM ponos.rows WHERE tbl = p.accounts AND key >= 'v' AND key < 'w' OFFSET 0) account
    UNION ALL
    SELECT fields ->> 'scope', fields ->> 'name', fields ->> 'kind', state, 1 FROM REQUESTED_TASKS
) part GROUP BY scope, pool, kind, state;
