-- The functions that clients call. They store and find bytes, and know no rule of a map, stream or pool.

CREATE FUNCTION ponos.clock() RETURNS bigint LANGUAGE sql
RETURN floor(date_part('epoch', clock_timestamp()) * 1000)::bigint;

-- The clock, unless it was set back since the last commit. Then time goes on from that commit, a twentieth slower, until they meet.
-- A lead below a second is only the error of the applier's clock, and after a step of more than a day the clock was plainly wrong.
CREATE FUNCTION ponos.store_time(machine_time bigint, stored_time bigint, now bigint) RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN CASE WHEN machine_time - now BETWEEN 1000 AND 86400000
    THEN machine_time + greatest(0, (now - now / 20) - (stored_time - stored_time / 20)) ELSE now END;

-- The last commit. Empty tables stand for a commit 0.
CREATE FUNCTION ponos.head(
    OUT number bigint, OUT token bigint, OUT applier bigint, OUT machine_time bigint, OUT stored_time bigint, OUT oldest_kept bigint,
    OUT cursor bigint[])
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT c.number, c.token, c.applier, c.machine_time, c.stored_time, c.oldest_kept, c.cursor
    INTO number, token, applier, machine_time, stored_time, oldest_kept, cursor FROM ponos.commits c ORDER BY c.number DESC LIMIT 1;
    IF NOT FOUND THEN
        SELECT 0, 0, 0, 0, 0, 0 INTO number, token, applier, machine_time, stored_time, oldest_kept;
    ELSIF ponos.origin() = 'here' THEN
        RETURN;
    END IF;
    PERFORM ponos.check_whole();
    -- The ids of transactions mean nothing to another server.
    cursor := WHOLE_INBOX;
END $$;

-- Changes whenever commits may be lost: at a restart, a failover, a restore and a TRUNCATE.
CREATE FUNCTION ponos.run() RETURNS bigint LANGUAGE sql STABLE
RETURN (date_part('epoch', pg_postmaster_start_time()) * 1e6)::bigint
    # abs(hashtext(pg_relation_filepath('ponos.commits'::regclass))::bigint);

-- Gives rows of several sorts: "m" a message, "b" a batch, "r" a request, "o" an object with more requests, "c" the cursor behind
-- those, and at last "h", the head.
CREATE FUNCTION ponos.poll(known bigint, known_token bigint, client bigint, channels bigint[], patience bigint)
RETURNS TABLE (sort "char", numbers bigint[], note text, data bytea) LANGUAGE plpgsql STABLE AS_OWNER IMPATIENT BY_KEYS AS $$
DECLARE
    now bigint := ponos.clock();
    this_run bigint := ponos.run();
    head record;
    age bigint;
    lead bigint := 0;
    -- The last commit whose messages were read, unless that is the head.
    reached bigint;
    reached_token bigint;
    -- 0 whole, 1 trimmed, 2 forked
    continuity bigint := 0;
    -- 1 for each that holds: requests wait, the server is busy, a long poll can wait, nobody waits for results.
    has_requests integer := 0;
    is_busy integer := 0;
    can_wait integer := 0;
    has_no_waiters integer := 0;
    item record;
    bytes bigint := 0;
    last bigint;
BEGIN
    -- The usual case of head(), without two calls that would take a third of this one's time.
    SELECT c.number, c.token, c.applier, c.machine_time, c.stored_time, c.oldest_kept, c.cursor INTO head FROM ponos.commits c
    WHERE (SELECT value = ponos.mark(this_run, xmin) FROM ponos.rows WHERE tbl = -1) ORDER BY c.number DESC LIMIT 1;
    IF NOT FOUND THEN
        head := ponos.head();
    END IF;
    age := abs(now - head.stored_time);
    IF known <> head.number OR known_token <> head.token THEN
        SELECT CASE WHEN token = known_token THEN 0 ELSE 2 END INTO continuity FROM ponos.commits WHERE number = known;
        IF NOT FOUND THEN
            continuity := coalesce(
                CASE WHEN known = 0 THEN 1 END,
                CASE WHEN known_token >> 32 = head.token >> 32 AND known < head.number THEN 1 END,
                (SELECT 1 FROM ponos.eras WHERE era = known_token >> 32 AND known <= last_commit),
                2);
        END IF;
        sort := 'm';
        FOR item IN
            SELECT m.number, m.channel, m.data FROM ponos.messages m
            WHERE continuity <> 2 AND m.number > greatest(known, head.oldest_kept - 1) AND m.channel = ANY (channels) ORDER BY m.number
        LOOP
            IF bytes >= 8388608 AND item.number > last THEN
                SELECT number, token INTO reached, reached_token FROM ponos.commits WHERE number = last;
                EXIT;
            END IF;
            last := item.number;
            bytes := bytes + length(item.data);
            numbers := ARRAY[item.channel];
            data := item.data;
            RETURN NEXT;
        END LOOP;
        data := NULL;
    END IF;
    IF head.applier = client THEN
        has_no_waiters := (NOT ponos.is_awaited(RESULTS_LOCK))::integer;
        RETURN QUERY SELECT * FROM ponos.read_inbox(head.cursor);
    ELSE
        can_wait := ponos.can_wait(head.token, age)::integer;
        IF head.applier = 0 OR age >= least(100, patience) THEN
            is_busy := (age < MAX_BUSY_MS AND ponos.is_locked(BUSY_LOCK))::integer;
            has_requests := (ponos.first_request(head.cursor) IS NOT NULL)::integer;
            IF patience IS NOT NULL AND (head.applier = 0 OR patience = 0 OR (age >= patience AND is_busy = 0)) THEN
                RETURN QUERY SELECT * FROM ponos.read_inbox(head.cursor);
            END IF;
        END IF;
    END IF;
    IF head.machine_time > now THEN
        lead := ponos.store_time(head.machine_time, head.stored_time, now) - now;
    END IF;
    sort := 'h';
    numbers := ARRAY[now + lead, this_run, head.number, head.token, head.applier, head.machine_time, age, coalesce(reached, head.number),
        coalesce(reached_token, head.token), continuity, has_requests, pg_backend_pid(), lead, is_busy, (head.cursor[2] IS NOT NULL)::integer,
        can_wait, has_no_waiters, greatest(0, date_part('epoch', clock_timestamp() - statement_timestamp()) * 1e6)::bigint];
    RETURN NEXT;
END $$;

-- Has large values of this transaction compressed with lz4, if the server has that. The default takes several times as long.
CREATE FUNCTION ponos.compress_quickly() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('default_toast_compression', 'lz4', true);
EXCEPTION WHEN invalid_parameter_value THEN NULL;
END $$;

-- Stores a commit, unless the last one is another than "known". All safety rests on this.
CREATE FUNCTION ponos.write_commit(
    client_format integer, known bigint, known_token bigint, new_token bigint, next_applier bigint, new_time bigint, new_cursor text,
    old_tables bigint[], old_keys bytea[], old_rests bytea[],
    new_tables bigint[], new_versions bigint[], new_keys bytea[], new_rests bytea[], new_values bytea[],
    channels bigint[], notices bytea[], taken_batches bigint[], taken_requests bigint[], reasons text[])
RETURNS boolean LANGUAGE plpgsql AS_OWNER IMPATIENT BY_KEYS AS $$
DECLARE
    previous record;
    now bigint := ponos.clock();
    this_run bigint := ponos.run();
    is_adopted boolean := ponos.origin() = 'here';
    oldest bigint;
    unread bigint[];
    time_of_store bigint;
    is_marked_busy boolean := pg_try_advisory_xact_lock(BUSY_LOCK);
BEGIN
    IF NOT is_adopted THEN
        PERFORM ponos.prepare_for_writes();
        INSERT INTO ponos.commits SELECT 0, 0, 0, 0, now, 0, 0, WHOLE_INBOX
        WHERE known = 0 AND NOT EXISTS (SELECT FROM ponos.commits) ON CONFLICT (number) DO NOTHING;
    END IF;
    -- The lock keeps it from being trimmed, and so the next one too.
    SELECT oldest_kept, cursor, machine_time, stored_time, xmin INTO previous FROM ponos.commits
    WHERE number = known AND token = known_token AND NOT EXISTS (SELECT FROM ponos.format WHERE oldest_client > client_format)
    FOR KEY SHARE;
    IF NOT FOUND THEN
        PERFORM ponos.check_format(client_format);
        RETURN false;
    END IF;
    oldest := previous.oldest_kept;
    IF mod(known, 32) = 0 THEN
        oldest := coalesce(
            (SELECT number FROM ponos.commits WHERE number >= oldest AND abs(now - stored_time) < 10000 ORDER BY number LIMIT 1), known);
    END IF;
    IF NOT is_adopted THEN
        unread := WHOLE_INBOX;
    ELSIF split_part(new_cursor, ' ', 1) = this_run::text THEN
        unread := split_part(new_cursor, ' ', 2)::bigint[];
        -- The crash of a session keeps the run, and ids of transactions above the last flushed one are then given again.
        unread[1] := least(unread[1], pg_current_xact_id()::text::bigint - age(previous.xmin));
    ELSE
        unread := previous.cursor;
    END IF;
    time_of_store := ponos.store_time(previous.machine_time, previous.stored_time, now);
    -- This fails while a restore has dropped the key.
    INSERT INTO ponos.commits
    VALUES (known + 1, new_token, next_applier, greatest(new_time, nullif(time_of_store, now)), now, this_run, least(oldest, known), unread)
    ON CONFLICT (number) DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    IF NOT is_adopted THEN
        PERFORM ponos.adopt();
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    IF new_token >> 32 <> known_token >> 32 THEN
        DELETE FROM ponos.eras WHERE era = known_token >> 32;
        INSERT INTO ponos.eras VALUES (known_token >> 32, known);
    END IF;
    IF cardinality(old_keys) > 0 THEN
        DELETE FROM ponos.rows WHERE ctid = ANY (ARRAY(
            SELECT newest.ctid FROM unnest(old_tables, old_keys, old_rests) gone (tbl, key, rest), LATERAL (
                SELECT r.ctid FROM ponos.rows r
                WHERE r.tbl = gone.tbl AND r.key = gone.key AND r.rest IS NOT DISTINCT FROM gone.rest
                ORDER BY r.version DESC LIMIT 1) newest));
    END IF;
    IF pg_column_size(new_values) >= LARGE_VALUE_BYTES THEN
        PERFORM ponos.compress_quickly();
    END IF;
    INSERT INTO ponos.rows SELECT unnest(new_tables), unnest(new_versions), unnest(new_keys), unnest(new_rests), unnest(new_values);
    IF cardinality(channels) > 0 THEN
        INSERT INTO ponos.messages SELECT known + 1, unnest(channels), unnest(notices);
    END IF;
    IF cardinality(taken_batches) > 0 THEN
        DELETE FROM ponos.batches WHERE id = ANY (taken_batches);
    END IF;
    IF cardinality(taken_requests) > 0 THEN
        INSERT INTO ponos.refusals
        -- A sequence that was set back gives ids again. Such a request gets a negative one: a page has fewer than 1024.
        SELECT CASE WHEN EXISTS (SELECT FROM ponos.refusals WHERE id = r.id) THEN -(known * 1024 + taken.place) ELSE r.id END,
            r.created, r.object, r.fields, r.data, taken.reason
        FROM unnest(taken_requests, reasons) WITH ORDINALITY taken (id, reason, place),
            LATERAL (SELECT * FROM ponos.inbox WHERE id = taken.id LIMIT 1) r
        WHERE taken.reason IS NOT NULL;
        DELETE FROM ponos.inbox WHERE id = ANY (taken_requests);
    END IF;
    IF oldest > previous.oldest_kept THEN
        DELETE FROM ponos.commits WHERE number >= previous.oldest_kept AND number < least(oldest, known);
        DELETE FROM ponos.messages WHERE number >= previous.oldest_kept AND number < least(oldest, known);
    END IF;
    IF mod(known, 256) = 0 THEN
        DELETE FROM ponos.markers WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM ponos.markers WHERE expires < now() ORDER BY expires LIMIT 20000 FOR UPDATE SKIP LOCKED));
    END IF;
    RETURN true;
END $$;

-- Calls write_commit, and commits without another message of the client. So one that is cut off cannot keep the next commit's number.
CREATE PROCEDURE ponos.store_commit(
    integer, bigint, bigint, bigint, bigint, bigint, text, bigint[], bytea[], bytea[], bigint[], bigint[], bytea[], bytea[], bytea[],
    bigint[], bytea[], bigint[], bigint[], text[], announcement text, is_needed boolean, recipients bigint[], closes_gate boolean,
    INOUT is_stored boolean DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    recipient bigint;
    old_gate text := current_setting('ponos_session.gate', true);
    new_gate text := '';
    ignored text;
BEGIN
    is_stored := false;
    FOREACH recipient IN ARRAY recipients LOOP
        -- The sessions of a client share this lock, so it is free if that process has ended.
        IF pg_try_advisory_lock(recipient) THEN
            ignored := pg_advisory_unlock(recipient);
            RETURN;
        END IF;
    END LOOP;
    is_stored := ponos.write_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20);
    -- At a stricter level COMMIT can fail, which would leave the lock behind.
    IF is_stored AND closes_gate AND current_setting('transaction_isolation') = 'read committed' THEN
        new_gate := CASE WHEN pg_try_advisory_lock(GATE_LOCKS, $4::bit(32)::integer) THEN $4::bit(32)::integer::text ELSE '' END;
    END IF;
    IF new_gate <> '' OR old_gate <> '' THEN
        ignored := set_config('ponos_session.gate', new_gate, false);
    END IF;
    COMMIT;
    IF old_gate <> '' THEN
        ignored := pg_advisory_unlock(GATE_LOCKS, old_gate::integer);
    END IF;
    -- In a transaction of its own, which does not wait for the disk.
    IF is_stored AND announcement IS NOT NULL AND (is_needed OR ponos.is_awaited(RESULTS_LOCK)) THEN
        ignored := ponos.announce(announcement);
    END IF;
END $$;

-- Returns when a synchronous replica has all earlier commits. One whose wait was cancelled is visible without that.
CREATE FUNCTION ponos.wait_for_replica() RETURNS void LANGUAGE plpgsql AS_OWNER IMPATIENT BY_ONE_KEY AS $$
BEGIN
    IF current_setting('synchronous_standby_names') = '' THEN
        RETURN;
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    -- All callers write one key, so only one session waits for a replica that is away.
    INSERT INTO ponos.batches VALUES (-1, '');
    DELETE FROM ponos.batches WHERE id = -1;
END $$;

-- Returns the schema's format, and refuses a client of a release that is too old for it.
CREATE FUNCTION ponos.check_format(client_format integer) RETURNS integer LANGUAGE plpgsql STABLE AS_OWNER IMPATIENT AS $$
DECLARE
    stored ponos.format;
BEGIN
    SELECT * INTO stored FROM ponos.format ORDER BY version DESC LIMIT 1;
    IF client_format < stored.oldest_client THEN
        RAISE feature_not_supported USING MESSAGE =
            concat('the schema has format ', stored.version, ', and this release reads formats up to ', client_format, ': upgrade ponos');
    END IF;
    RETURN greatest(stored.version, FORMAT_NUMBER);
END $$;

-- Reads rows. A need has a mode: "g" one key, "f" a page, "b" a page backwards, "n" a count. Need 0 of the result is the head, and a
-- row without a value is the first one behind its page. A page does not end between long keys that begin alike.
CREATE FUNCTION ponos.read_rows(
    modes "char"[], tables bigint[], froms bytea[], ends bytea[], row_limits bigint[], byte_limits bigint[], vacancy bigint)
RETURNS TABLE (need integer, numbers bigint[], key bytea, rest bytea, value bytea) LANGUAGE plpgsql STABLE AS_OWNER IMPATIENT BY_KEYS AS $$
DECLARE
    head record := ponos.head();
    now bigint := ponos.clock();
    first bigint;
    item record;
    count bigint;
    bytes bigint;
BEGIN
    -- Only the applier asks like this.
    IF vacancy IS NULL AND cardinality(modes) > 0 THEN
        PERFORM pg_try_advisory_xact_lock(BUSY_LOCK);
    END IF;
    IF vacancy IS NOT NULL AND (head.applier = 0 OR abs(now - head.stored_time) >= vacancy) THEN
        first := ponos.first_request(head.cursor);
    END IF;
    need := 0;
    numbers := ARRAY[ponos.store_time(head.machine_time, head.stored_time, now), ponos.run(), head.number, head.token];
    IF first IS NOT NULL THEN
        numbers := numbers || first || coalesce((SELECT id FROM ponos.inbox WHERE id >= first ORDER BY id DESC LIMIT 1), first);
    END IF;
    RETURN NEXT;
    numbers := NULL;
    IF 'g' = ANY (modes) THEN
        RETURN QUERY
        SELECT wanted.place::integer, numbers, newest.key, newest.rest, newest.value
        FROM unnest(modes, tables, froms) WITH ORDINALITY wanted (mode, tbl, key, place), LATERAL (
            SELECT * FROM ponos.rows r WHERE r.tbl = wanted.tbl AND r.key = wanted.key ORDER BY r.version DESC LIMIT 1) newest
        WHERE wanted.mode = 'g';
    END IF;
    FOR place IN 1 .. cardinality(modes) LOOP
        CONTINUE WHEN modes[place] = 'g';
        need := place;
        key := NULL;
        IF modes[place] = 'n' THEN
            RETURN QUERY SELECT place, ARRAY[count(*)], NULL::bytea, NULL::bytea, NULL::bytea FROM ponos.rows r
                WHERE r.tbl = tables[place] AND r.key >= froms[place] AND r.key < ends[place];
            CONTINUE;
        END IF;
        count := 0;
        bytes := 0;
        FOR item IN
            (SELECT r.key, r.rest, r.value FROM ponos.rows r
                WHERE modes[place] = 'f' AND r.tbl = tables[place] AND r.key >= froms[place] AND r.key < ends[place]
                ORDER BY r.key)
            UNION ALL
            (SELECT r.key, r.rest, r.value FROM ponos.rows r
                WHERE modes[place] = 'b' AND r.tbl = tables[place] AND r.key >= froms[place] AND r.key < ends[place]
                ORDER BY r.key DESC)
        LOOP
            value := CASE WHEN (count < row_limits[place] AND bytes < byte_limits[place]) OR item.key = key THEN item.value END;
            key := item.key;
            rest := item.rest;
            RETURN NEXT;
            EXIT WHEN value IS NULL;
            count := count + 1;
            bytes := bytes + length(key) + length(value);
        END LOOP;
    END LOOP;
END $$;
