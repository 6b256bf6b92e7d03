-- The schema of Ponos, in format FORMAT_NUMBER.
DO $script$
DECLARE
    is_new boolean;
    old_routines oid[];
    item record;
BEGIN
PERFORM pg_advisory_xact_lock(hashtext('ponos'), hashtext(btrim('SCHEMA_NAME', '"')));
-- It has to see what the last holder of the lock has created, also in an older snapshot.
LOCK TABLE pg_catalog.pg_namespace IN ACCESS SHARE MODE;
IF to_regnamespace('SCHEMA_NAME') IS NULL THEN
    CREATE SCHEMA SCHEMA_NAME;
END IF;
is_new := to_regclass('ponos.format') IS NULL;
IF is_new THEN

IF EXISTS (SELECT FROM pg_catalog.pg_publication WHERE puballtables) THEN
    RAISE WARNING 'a publication FOR ALL TABLES gets the tables of ponos: its subscribers stop until they have this schema too';
END IF;

ALL_TABLES
-- No format refuses a client with this number.
ELSIF ponos.check_format(2147483647) >= FORMAT_NUMBER THEN
    RETURN;
END IF;
old_routines := ARRAY(SELECT oid FROM pg_catalog.pg_proc WHERE pronamespace = 'SCHEMA_NAME'::regnamespace);

ALL_ROUTINES
-- The triggers only guard against a wrong restore, so running work does not have to wait long for them.
DECLARE
    usual_timeout text := current_setting('lock_timeout');
BEGIN
    PERFORM set_config('lock_timeout', '500', true);
    CREATE OR REPLACE TRIGGER second_mark BEFORE INSERT ON ponos.commits FOR EACH ROW
    -- The dump of a young schema has its commit 0 in front of the mark.
    WHEN (NEW.number = -1 OR (NEW.number = 0 AND NEW.stored_time + 1 < date_part('epoch', statement_timestamp()) * 1000))
    EXECUTE FUNCTION ponos.refuse_load();
    CREATE OR REPLACE TRIGGER loaded_request BEFORE INSERT ON ponos.inbox FOR EACH ROW WHEN (NEW.xid <> pg_current_xact_id()::text::bigint)
    EXECUTE FUNCTION ponos.refuse_load();
    PERFORM set_config('lock_timeout', usual_timeout, true);
EXCEPTION WHEN lock_not_available THEN NULL;
END;
-- Default privileges do not count for a new schema. In an older one, roles may rely on them.
PERFORM ponos.revoke_blanket_rights(ARRAY(SELECT oid FROM pg_catalog.pg_roles WHERE is_new));
IF is_new THEN
    RETURN;
END IF;

-- In format 2, grant_to has taken all blanket rights but MAINTAIN, which Postgres 17 has added.
PERFORM ponos.revoke_blanket_rights(ARRAY(
    SELECT acl.grantee FROM pg_catalog.pg_class c, aclexplode(c.relacl) acl
    WHERE c.oid = 'ponos.commits'::regclass AND acl.privilege_type <> 'SELECT'
    GROUP BY 1 HAVING bool_and(acl.privilege_type = 'MAINTAIN')
    INTERSECT
    SELECT acl.grantee FROM pg_catalog.pg_proc p, aclexplode(p.proacl) acl WHERE p.oid = 'ponos.read_rows'::regproc));

-- The routines that a migration adds get the owner of the others, and the rights of the one that they go with.
FOR item IN SELECT p.oid::regprocedure AS routine, c.relowner::regrole AS owner FROM pg_catalog.pg_proc p, pg_catalog.pg_class c
    WHERE c.oid = 'ponos.format'::regclass AND p.pronamespace = c.relnamespace AND p.oid <> ALL (old_routines)
LOOP
    EXECUTE concat('REVOKE ALL ON ROUTINE ', item.routine, ' FROM PUBLIC');
    EXECUTE concat('ALTER ROUTINE ', item.routine, ' OWNER TO ', item.owner);
END LOOP;
FOR item IN SELECT pair.added, CASE WHEN acl.grantee = 0 THEN 'PUBLIC' ELSE acl.grantee::regrole::text END AS grantee
    FROM (VALUES ('once', 'once_per_task'), ('facts', 'doubtful_skip'), ('write_commit', 'store_commit'), ('write_commit', 'announce'),
        ('write_commit', 'wait_for_replica'), ('write_commit', 'submit_batch_with_flags'), ('write_commit', 'add_batch'), ('write_commit', 'is_locked'),
        ('write_commit', 'is_awaited'), ('write_commit', 'add_direct_requests'), ('write_commit', 'submit_direct_requests'),
        ('write_commit', 'settle_insert'), ('poll', 'waiting_requests'),
        ('poll', 'long_poll'), ('poll', 'wait_and_poll'), ('poll', 'task'), ('poll', 'tasks_in')) pair (model, added),
        pg_catalog.pg_proc p, aclexplode(p.proacl) acl
    WHERE p.pronamespace = 'SCHEMA_NAME'::regnamespace AND p.proname = pair.model
LOOP
    EXECUTE concat('GRANT EXECUTE ON ROUTINE ponos.', item.added, ' TO ', item.grantee);
END LOOP;
END $script$;
