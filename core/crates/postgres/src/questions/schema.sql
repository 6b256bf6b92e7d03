-- What the database has of a schema.
SELECT
    count(*) FILTER (WHERE c.relname IN ('format', 'commits', 'rows')) = 3 AS has_own_tables,
    count(*) > 0 AS has_tables,
    count(*) FILTER (WHERE i.indisprimary) >= TABLE_COUNT AS has_keys,
    coalesce(bool_and(pg_has_role(c.relowner, 'USAGE')), false) AS is_owner,
    EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('SCHEMA_NAME') AND proname IN ('add_marker', 'add_request')) AS has_routines,
    RESTORE_SESSIONS > 0 AS restore_runs,
    (SELECT min(pubname::text) FROM pg_publication WHERE puballtables) AS publication,
    EXISTS (SELECT FROM pg_replication_slots WHERE database = current_database() AND plugin = 'pgoutput') AS has_subscribers
FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid WHERE c.relnamespace = to_regnamespace('SCHEMA_NAME')
