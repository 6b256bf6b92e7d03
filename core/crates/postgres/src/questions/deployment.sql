-- The facts for the check of a deployment.
SELECT facts.*,
    pg_notification_queue_usage() AS notification_queue,
    EXISTS (SELECT FROM pg_stat_replication) AS has_senders,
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
