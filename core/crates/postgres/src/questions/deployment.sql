-- The facts for the check of a deployment.
SELECT facts.*,
    pg_notification_queue_usage() AS notification_queue,
    EXISTS (SELECT FROM pg_stat_replication) AS has_senders,
    usage.n_live_tup AS live_rows,
    usage.n_dead_tup AS dead_rows,
    usage.n_ins_since_vacuum AS new_rows,
    pg_table_size(usage.relid) AS table_bytes,
    pg_indexes_size(usage.relid) AS index_bytes,
    current_setting('track_counts')::boolean AS has_statistics,
    NOT EXISTS (SELECT FROM pg_class c, pg_options_to_table(c.reloptions) WHERE c.relnamespace = 'SCHEMA_NAME'::regnamespace
        AND CASE WHEN option_name = 'autovacuum_enabled' THEN NOT option_value::boolean END) AS tables_allow_vacuum,
    oldest.holder AS snapshot_holder,
    coalesce(oldest.age, 0)::bigint AS holder_age,
    oldest.seconds AS holder_seconds,
    -- The role of a reader may be read-only on purpose.
    EXISTS (SELECT FROM pg_settings WHERE name = 'default_transaction_read_only' AND setting = 'on'
        AND (source NOT IN ('user', 'database user', 'client') OR has_function_privilege('ponos.write_commit'::regproc, 'EXECUTE'))) AS is_read_only,
    CASE
        WHEN current_setting('neon.timeline_id', true) <> '' THEN 'Neon'
        WHEN current_setting('rds.extensions', true) <> '' THEN 'Amazon RDS'
        WHEN to_regrole('cloudsqladmin') IS NOT NULL THEN 'Cloud SQL' END AS provider,
    (SELECT string_agg(DISTINCT CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ', ') FROM (
        SELECT acl.grantee FROM pg_proc p, aclexplode(coalesce(p.proacl, acldefault('f', p.proowner))) acl
        WHERE p.pronamespace = 'SCHEMA_NAME'::regnamespace AND acl.grantee <> p.proowner
            AND (p.proname = 'grant_to' OR (acl.grantee = 0 AND p.prosecdef))
        UNION ALL
        SELECT acl.grantee FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace, aclexplode(n.nspacl) acl
        WHERE p.oid = 'ponos.grant_to'::regproc AND acl.privilege_type = 'CREATE' AND acl.grantee NOT IN (p.proowner, n.nspowner)
        UNION ALL
        SELECT acl.grantee
        FROM pg_class c, LATERAL (SELECT c.relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) list (items),
            aclexplode(list.items) acl
        WHERE c.relnamespace = 'SCHEMA_NAME'::regnamespace AND c.relkind IN ('r', 'v') AND acl.grantee <> c.relowner
            AND (acl.grantee = 0 OR acl.privilege_type <> 'SELECT'
                OR (has_function_privilege(acl.grantee, 'ponos.enqueue'::regproc, 'EXECUTE')
                    AND NOT has_function_privilege(acl.grantee, 'ponos.read_rows'::regproc, 'EXECUTE')))
    ) excess) AS roles_with_excess
FROM ponos.facts() facts
JOIN pg_stat_all_tables usage ON usage.relid = 'ponos.rows'::regclass
LEFT JOIN (
    -- Only some roles see when the transactions of others began.
    SELECT 'the transaction of session ' || pid AS holder, greatest(age(backend_xmin), age(backend_xid)) AS age,
        date_part('epoch', now() - xact_start)::bigint AS seconds, age(backend_xid) AS age_of_writes
    FROM pg_stat_activity
    WHERE datname = current_database() AND backend_type IS DISTINCT FROM 'autovacuum worker' AND pid <> pg_backend_pid()
    UNION ALL
    SELECT 'the feedback of the standby of session ' || pid, age(backend_xmin), NULL, NULL FROM pg_stat_activity WHERE datid IS NULL
    UNION ALL
    SELECT 'the replication slot ' || slot_name, age(s.xmin), NULL, NULL FROM pg_replication_slots s
    UNION ALL
    -- Every snapshot is as old as the oldest transaction that has written, also if that is of another database.
    SELECT concat('the transaction of session ', pid, ' in the database ', datname), age(backend_xid),
        date_part('epoch', now() - xact_start)::bigint, age(backend_xid)
    FROM pg_stat_activity WHERE datname <> current_database()
    UNION ALL
    SELECT 'the prepared transaction ' || quote_literal(gid), age(transaction), date_part('epoch', now() - prepared)::bigint, age(transaction)
    FROM pg_prepared_xacts
    ORDER BY age DESC NULLS LAST, age_of_writes DESC NULLS LAST, seconds DESC NULLS LAST LIMIT 1) oldest ON true
