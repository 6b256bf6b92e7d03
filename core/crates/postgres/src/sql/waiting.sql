-- Notifications, and three advisory locks that save most of them. All of this only saves time.
--
-- The busy lock: the applier's session is storing a commit or fetching rows. So it lives, and will read the inbox by itself.
-- The results lock: clients that wait for the ends of tasks share it.
-- The gate of a commit: the applier's session holds it until the next commit is stored. Long polls wait for it.

-- One stalled listener can fill the queue of notifications, and then they would fail their transactions.
CREATE FUNCTION ponos.announce(message text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_catalog.pg_notify('CHANNEL', message) WHERE pg_catalog.pg_notification_queue_usage() < 0.5;
END $$;

-- Whether another session has a lock for itself, and whether any other shares it.
CREATE FUNCTION ponos.is_locked(integer, integer) RETURNS boolean LANGUAGE sql
RETURN CASE WHEN pg_try_advisory_lock_shared($1, $2) THEN NOT pg_advisory_unlock_shared($1, $2) ELSE true END;
CREATE FUNCTION ponos.is_awaited(integer, integer) RETURNS boolean LANGUAGE sql
RETURN CASE WHEN pg_try_advisory_lock($1, $2) THEN NOT pg_advisory_unlock($1, $2) ELSE true END;

-- Whether a long poll would wait. At a stricter level of isolation it would not see the commit that it has waited for.
CREATE FUNCTION ponos.can_wait(token bigint, age bigint) RETURNS boolean LANGUAGE sql
RETURN age < VACANT_MS AND current_setting('transaction_isolation') = 'read committed'
    AND ponos.is_locked(GATE_LOCKS, token::bit(32)::integer);

-- Polls as soon as there is a message for the client, or after so many milliseconds.
CREATE FUNCTION ponos.wait_and_poll(known bigint, known_token bigint, client bigint, channels bigint[], patience bigint, longest bigint)
RETURNS TABLE (sort "char", numbers bigint[], note text, data bytea) LANGUAGE plpgsql AS_OWNER IMPATIENT BY_KEYS AS $$
DECLARE
    began bigint := ponos.clock();
    searched bigint := known;
    remaining bigint;
    head record;
    ignored text;
BEGIN
    BEGIN
        LOOP
            remaining := least(longest, 1000) - abs(ponos.clock() - began);
            EXIT WHEN remaining <= 0;
            SELECT c.number, c.token, c.applier, c.stored_time,
                EXISTS (SELECT FROM ponos.messages m WHERE m.number > greatest(searched, c.oldest_kept - 1) AND m.channel = ANY (channels))
                    AS has_message
            INTO head FROM ponos.commits c ORDER BY c.number DESC LIMIT 1;
            EXIT WHEN NOT FOUND OR head.has_message OR head.applier = client OR NOT ponos.can_wait(head.token, abs(began - head.stored_time));
            searched := head.number;
            ignored := set_config('lock_timeout', remaining::text, true);
            ignored := pg_advisory_xact_lock_shared(GATE_LOCKS, head.token::bit(32)::integer);
        END LOOP;
    EXCEPTION WHEN lock_not_available THEN NULL;
    END;
    RETURN QUERY SELECT * FROM ponos.poll(known, known_token, client, channels, patience);
END $$;

-- For release 0.4.0.
CREATE FUNCTION ponos.long_poll(known bigint, known_token bigint, client bigint, channels bigint[], patience bigint)
RETURNS TABLE (sort "char", numbers bigint[], note text, data bytea) LANGUAGE plpgsql AS_OWNER AS $$
BEGIN
    RETURN QUERY SELECT * FROM ponos.wait_and_poll(known, known_token, client, channels, patience, 50);
END $$;
