-- What keeps clients from writing. It takes no lock on a table of the schema.
WITH locks AS (
    SELECT l.pid, l.mode, l.granted, l.virtualtransaction, c.relname, a.application_name, a.wait_event, a.query_start
    FROM pg_locks l JOIN pg_class c ON c.oid = l.relation LEFT JOIN pg_stat_activity a ON a.pid = l.pid
    WHERE c.relnamespace = to_regnamespace('SCHEMA_NAME') AND c.relkind = 'r'
        AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
), blocker AS (
    SELECT * FROM locks WHERE mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')
    ORDER BY relname IN ('commits', 'rows') DESC, granted DESC, virtualtransaction, relname LIMIT 1
), committer AS (
    SELECT * FROM locks WHERE relname IN ('commits', 'batches') AND mode = 'RowExclusiveLock' AND granted
        AND query_start < now() - interval '1 second'
    ORDER BY query_start LIMIT 1
), settings AS (
    SELECT current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') <> 'local' AS waits_for_replica
)
SELECT
    blocker.relname::text AS locked_table, blocker.pid AS blocker, blocker.application_name AS blocker_name,
    CASE WHEN blocker.relname IN ('commits', 'rows') THEN hashtextextended(blocker.virtualtransaction, 0) END AS blocking_transaction,
    committer.pid AS committer,
    coalesce(date_part('epoch', now() - committer.query_start) * 1000 >= MAX_BUSY_MS, false) AS is_commit_stuck,
    IS_SUBSCRIBED AS is_subscribed,
    waits_for_replica,
    waits_for_replica AND (committer.wait_event IS NOT DISTINCT FROM 'SyncRep' OR NOT EXISTS (SELECT FROM pg_stat_replication)) AS lacks_replica,
    current_setting('transaction_read_only')::boolean AS is_read_only
FROM settings LEFT JOIN blocker ON true LEFT JOIN committer ON true
