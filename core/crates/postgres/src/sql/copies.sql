-- Tables that come from elsewhere: from a dump, by logical replication, or from another run of the server.
-- They are examined before each use, until a commit has adopted them.

-- The mark has the run and the id of its own transaction. Its copy is written by another transaction.
CREATE FUNCTION ponos.mark(run bigint, writer xid) RETURNS bytea LANGUAGE sql IMMUTABLE RETURN int8send(run) || xidsend(writer);

-- "here" if they were adopted in this run, "restarted" if in another one, and "copied" if they are new or were loaded row by row.
CREATE FUNCTION ponos.origin() RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(
        (SELECT CASE WHEN value = ponos.mark(ponos.run(), xmin) THEN 'here' WHEN substr(value, 9) = xidsend(xmin) THEN 'restarted' END
            FROM ponos.rows WHERE tbl = -1),
        'copied');
END $$;

-- Refuses tables that are half restored, and roles whose rights come only from a restore without privileges.
CREATE FUNCTION ponos.check_whole() RETURNS void LANGUAGE plpgsql STABLE AS $$
DECLARE
    cause text;
BEGIN
    IF (SELECT count(*) FROM pg_constraint WHERE connamespace = 'SCHEMA_NAME'::regnamespace AND contype = 'p') < TABLE_COUNT THEN
        cause := 'tables lack their primary keys';
    ELSIF EXISTS (SELECT FROM ponos.commits WHERE number > 0) <> EXISTS (SELECT FROM ponos.rows) THEN
        cause := 'only some tables have their rows';
    ELSIF EXISTS (SELECT FROM pg_subscription_rel JOIN pg_class c ON c.oid = srrelid
        WHERE c.relnamespace = 'SCHEMA_NAME'::regnamespace AND srsubstate NOT IN ('s', 'r'))
    THEN
        cause := 'a subscription is copying its tables';
    ELSIF ponos.origin() = 'copied' AND RESTORE_SESSIONS > 0 THEN
        cause := 'pg_restore is connected';
    END IF;
    IF cause IS NOT NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE =
            concat('the schema SCHEMA_NAME is half restored (', cause, '): let the restore end, or restore or empty all its tables');
    END IF;
    IF ponos.is_open_to_all() AND NOT pg_has_role(session_user, current_user, 'MEMBER') THEN
        RAISE insufficient_privilege USING MESSAGE = 'the schema SCHEMA_NAME was restored without its rights';
    END IF;
END $$;

-- The same before a write. It also sets the sequence, which logical replication does not copy.
CREATE FUNCTION ponos.prepare_for_writes() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    highest_id bigint;
BEGIN
    PERFORM ponos.check_whole();
    IF ponos.origin() <> 'copied' THEN
        RETURN;
    END IF;
    -- A commit here would take the number of the publisher's next one, and so stop the subscription for all its tables.
    IF IS_SUBSCRIBED THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE =
            'a subscription writes to the schema SCHEMA_NAME: use its publisher, or drop or disable the subscription';
    END IF;
    highest_id := greatest((SELECT max(id) FROM ponos.inbox), (SELECT max(id) FROM ponos.refusals));
    IF highest_id >= nextval('ponos.inbox_id_seq') THEN
        BEGIN
            PERFORM pg_advisory_xact_lock(hashtext('ponos sequence'), hashtext('SCHEMA_NAME'));
            -- The gap is for the ids that other callers take meanwhile.
            PERFORM setval('ponos.inbox_id_seq', highest_id + 100000) WHERE highest_id >= nextval('ponos.inbox_id_seq');
            -- The rollback frees the lock, which the user's transaction would keep. The sequence stays set.
            RAISE raise_exception;
        EXCEPTION WHEN raise_exception THEN NULL;
        END;
    END IF;
END $$;

-- Marks the tables as those of this run. The marks have fixed keys, so a dump that is loaded into used tables fails, and mixes nothing.
CREATE FUNCTION ponos.adopt() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    mark bytea := ponos.mark(ponos.run(), pg_current_xact_id()::xid);
BEGIN
    IF ponos.is_open_to_all() AND EXISTS (SELECT FROM ponos.commits WHERE run = ponos.run() AND abs(ponos.clock() - stored_time) > 2000) THEN
        PERFORM ponos.revoke_blanket_rights('{}');
    ELSIF ponos.is_open_to_all() THEN
        -- A restore sets the rights last, and would fail if they changed under it.
        mark := '';
    END IF;
    DELETE FROM ponos.rows WHERE tbl = -1;
    INSERT INTO ponos.rows VALUES (-1, 0, '', NULL, mark);
    INSERT INTO ponos.commits SELECT -1, 0, 0, 0, 0, 0, 0, WHOLE_INBOX WHERE NOT EXISTS (SELECT FROM ponos.commits WHERE number = -1);
    INSERT INTO ponos.messages VALUES (-1, 0, '') ON CONFLICT DO NOTHING;
END $$;

-- Such a load would otherwise only report a duplicate key, and its requests would stay in the inbox.
CREATE FUNCTION ponos.refuse_load() RETURNS trigger LANGUAGE plpgsql AS_OWNER AS $$
BEGIN
    -- A dump loads its own mark, then its requests, and then its rows. Parallel jobs keep no order.
    IF TG_TABLE_NAME = 'inbox' AND ponos.origin() = 'copied' AND (NOT EXISTS (SELECT FROM ponos.rows) OR RESTORE_SESSIONS > 1) THEN
        RETURN NEW;
    END IF;
    IF EXISTS (SELECT FROM ponos.commits WHERE number = -1) THEN
        RAISE unique_violation USING
            MESSAGE = 'the data cannot be restored: a program has already written to the schema SCHEMA_NAME',
            HINT = 'TRUNCATE all its tables in the transaction that loads the data, or stop all programs first.';
    END IF;
    RETURN NEW;
END $$;
