-- Only the owner may use the schema, until it gives others one of three sets of rights.
--
-- No set has grant_to. So a role that may call it has blanket rights: from default privileges, or from a restore without privileges.

CREATE FUNCTION ponos.is_open_to_all() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN has_function_privilege('public', 'ponos.grant_to(name, text)', 'EXECUTE');
END $$;

-- Takes blanket rights from PUBLIC and from these roles. A role that reads tables may be that of the backups, and keeps that right.
CREATE FUNCTION ponos.revoke_blanket_rights(roles oid[]) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    grantee regrole;
    excess record;
BEGIN
    IF ponos.is_open_to_all() THEN
        REVOKE ALL ON ALL ROUTINES IN SCHEMA SCHEMA_NAME FROM PUBLIC;
    END IF;
    FOR grantee IN SELECT acl.grantee FROM pg_proc p, aclexplode(p.proacl) acl
        WHERE p.oid = 'ponos.grant_to'::regproc AND acl.grantee <> p.proowner AND acl.grantee = ANY (roles)
    LOOP
        EXECUTE concat('REVOKE ALL ON ALL ROUTINES IN SCHEMA SCHEMA_NAME FROM ', grantee, ' CASCADE');
    END LOOP;
    IF EXISTS (SELECT FROM pg_class c, aclexplode(c.relacl) acl
        WHERE c.relnamespace = 'SCHEMA_NAME'::regnamespace AND c.relkind <> 'v' AND acl.grantee = 0)
    THEN
        REVOKE ALL ON ALL TABLES IN SCHEMA SCHEMA_NAME FROM PUBLIC;
        REVOKE ALL ON ALL SEQUENCES IN SCHEMA SCHEMA_NAME FROM PUBLIC;
    END IF;
    -- The server says which rights there are, because new versions add some. Views count too: a lock on one locks its tables.
    FOR excess IN SELECT c.oid::regclass AS relation, acl.grantee::regrole AS holder, string_agg(DISTINCT acl.privilege_type, ', ') AS rights
        FROM pg_class c, LATERAL (SELECT c.relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) list (items),
            aclexplode(list.items) acl
        WHERE c.relnamespace = 'SCHEMA_NAME'::regnamespace AND acl.grantee <> c.relowner AND acl.grantee = ANY (roles)
            AND acl.privilege_type <> 'SELECT'
        GROUP BY 1, 2
    LOOP
        EXECUTE concat('REVOKE ', excess.rights, ' ON ', excess.relation, ' FROM ', excess.holder, ' CASCADE');
    END LOOP;
    FOR grantee IN SELECT acl.grantee FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace, aclexplode(n.nspacl) acl
        WHERE p.oid = 'ponos.grant_to'::regproc AND acl.privilege_type = 'CREATE'
            AND acl.grantee NOT IN (p.proowner, n.nspowner) AND acl.grantee = ANY (roles)
    LOOP
        EXECUTE concat('REVOKE CREATE ON SCHEMA SCHEMA_NAME FROM ', grantee, ' CASCADE');
    END LOOP;
    -- They only decode what this role may read anyway.
    GRANT EXECUTE ON FUNCTION ponos.number_at, ponos.name_end, ponos.text_of, ponos.name_at, ponos.payload_of, ponos.task, ponos.tasks_in
    TO pg_read_all_data;
END $$;

CREATE FUNCTION ponos.grant_to(role name, rights text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    of_producers text[] := '{enqueue,publish,signal,submit,once,once_per_task}';
    of_readers text[] := '{check_format,poll,long_poll,wait_and_poll,read_rows,waiting_requests,facts,doubtful_skip,task,tasks_in,
        number_at,name_end,text_of,name_at,payload_of}';
    of_workers text[] := '{submit_batch,submit_batch_with_flags,add_batch,write_commit,store_commit,announce,is_locked,is_awaited,
        add_direct_requests,submit_direct_requests,settle_insert,wait_for_replica,retry_refused,discard_refused}';
    routines text[] := CASE rights
        WHEN 'producer' THEN of_producers WHEN 'reader' THEN of_readers WHEN 'worker' THEN of_producers || of_readers || of_workers END;
    routine text;
BEGIN
    IF routines IS NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the rights must be producer, reader or worker';
    END IF;
    PERFORM ponos.revoke_blanket_rights(ARRAY(SELECT oid FROM pg_roles WHERE rolname = role));
    EXECUTE 'GRANT USAGE ON SCHEMA SCHEMA_NAME TO ' || quote_ident(role);
    FOREACH routine IN ARRAY routines LOOP
        EXECUTE concat('GRANT EXECUTE ON ROUTINE ponos.', routine, ' TO ', quote_ident(role));
    END LOOP;
    IF rights <> 'producer' THEN
        EXECUTE 'GRANT SELECT ON ponos.tasks, ponos.counts, ponos.requests TO ' || quote_ident(role);
    ELSIF NOT has_function_privilege(role, 'ponos.read_rows'::regproc, 'EXECUTE') THEN
        EXECUTE 'REVOKE ALL ON ALL TABLES IN SCHEMA SCHEMA_NAME FROM ' || quote_ident(role);
    END IF;
END $$;
