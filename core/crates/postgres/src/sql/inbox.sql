-- The way of batches into the inbox, and of batches and requests out of it.

CREATE FUNCTION ponos.add_batch(batch bytea) RETURNS void LANGUAGE plpgsql AS_OWNER IMPATIENT BY_ONE_KEY AS $$
DECLARE
    -- A notification takes a lock of the whole server until its transaction has ended, so that must not wait for the disk.
    ignored text := set_config('synchronous_commit', 'off', true);
BEGIN
    IF ponos.origin() <> 'here' THEN
        PERFORM ponos.prepare_for_writes();
    END IF;
    INSERT INTO ponos.batches (data) VALUES (batch);
END $$;

-- For release 0.3.0.
CREATE FUNCTION ponos.submit_batch(batch bytea) RETURNS void LANGUAGE plpgsql AS_OWNER AS $$
BEGIN
    PERFORM ponos.add_batch(batch), ponos.announce('');
END $$;

-- The batch begins with a zero and a byte of flags. It is visible before the lock is tested, so a busy applier is sure to find it.
CREATE PROCEDURE ponos.submit_batch_with_flags(batch bytea, wakes boolean) LANGUAGE plpgsql AS $$
DECLARE
    ignored text := ponos.add_batch(batch);
BEGIN
    COMMIT;
    IF wakes AND (get_byte(batch, 1) & UNHURRIED_FLAG = 0 OR ponos.is_awaited(RESULTS_LOCK)) AND NOT ponos.is_locked(BUSY_LOCK) THEN
        ignored := ponos.announce('');
    END IF;
END $$;

-- The first request that waits. It searches around the open transactions, whose rows it would otherwise read again and again.
-- "+ 0" keeps the planner from walking the primary key over dead rows.
CREATE FUNCTION ponos.first_request(cursor bigint[]) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
    snapshot text[] := string_to_array(pg_current_snapshot()::text, ':');
    first bigint := cursor[3];
    ended bigint[] := cursor[4:];
    lowest bigint := cursor[1];
    running bigint;
BEGIN
    -- Copied rows have the ids of another server's transactions.
    IF lowest = 0 THEN
        RETURN (SELECT min(id) FROM ponos.inbox);
    END IF;
    FOREACH running IN ARRAY string_to_array(snapshot[3], ',')::bigint[] || snapshot[2]::bigint LOOP
        ended := array_remove(ended, running);
        IF running > lowest THEN
            first := least(first, (SELECT min(id + 0) FROM ponos.inbox WHERE xid >= lowest AND xid < running));
        END IF;
        lowest := greatest(lowest, running + 1);
    END LOOP;
    IF cardinality(ended) > 0 THEN
        first := least(first, (SELECT min(id + 0) FROM ponos.inbox WHERE xid = ANY (ended)));
    END IF;
    RETURN first;
END $$;

-- A page of each inbox. Rows are found by the snapshot of the last read, so a transaction that stays open holds up no other.
-- Behind a full page come all heartbeats, and some small batches.
CREATE FUNCTION ponos.read_inbox(cursor bigint[])
RETURNS TABLE (sort "char", numbers bigint[], note text, data bytea) LANGUAGE plpgsql STABLE AS $$
DECLARE
    small_batch_bytes CONSTANT integer := 8192;
    snapshot text[] := string_to_array(pg_current_snapshot()::text, ':');
    first bigint := least(cursor[1], cursor[2]);
    unread_batch bigint;
    unread_request bigint;
    last_object bytea;
    item record;
    flags integer;
    -- The clients with a batch that is left out, by some bytes of their ids. Their later batches must not overtake it.
    passed_over bytea[] := '{}';
    room bigint := 2097152;
    room_for_small bigint := 262144;
BEGIN
    IF cardinality(cursor) > 3 THEN
        first := least(first, (SELECT min(id + 0) FROM ponos.batches WHERE id = ANY (cursor[4:])));
    END IF;
    sort := 'b';
    FOR item IN SELECT b.id, b.data, length(b.data) AS size, substr(b.data, 1, 8) AS front FROM ponos.batches b
        WHERE b.id >= first ORDER BY b.id
    LOOP
        flags := CASE WHEN item.size < 2 THEN NULL WHEN get_byte(item.front, 0) = 0 THEN get_byte(item.front, 1) END;
        IF room > 0 THEN
            -- A command is far more work than its bytes show.
            room := room - least(item.size * 16::bigint, 1048576 + item.size);
        ELSIF flags & HEARTBEATS_FLAG > 0
            OR (item.size <= least(small_batch_bytes, room_for_small) AND substr(item.front, 3) <> ALL (passed_over))
        THEN
            room_for_small := room_for_small - item.size;
        ELSE
            unread_batch := coalesce(unread_batch, item.id);
            passed_over := passed_over || substr(item.front, 3);
            CONTINUE;
        END IF;
        numbers := array_remove(ARRAY[item.id, flags], NULL);
        data := CASE WHEN flags IS NULL THEN item.data ELSE substr(item.data, 3) END;
        RETURN NEXT;
    END LOOP;
    first := ponos.first_request(cursor);
    IF first IS NOT NULL THEN
        sort := 'r';
        room := 2097152;
        FOR item IN SELECT r.id, r.object, r.fields, r.data FROM ponos.inbox r WHERE r.id >= first ORDER BY r.id LOOP
            IF room <= 0 THEN
                unread_request := item.id;
                EXIT;
            END IF;
            last_object := item.object;
            room := room - 8192 - 2 * length(item.data);
            numbers := ARRAY[item.id];
            note := item.fields::text;
            data := item.data;
            RETURN NEXT;
        END LOOP;
    END IF;
    IF unread_request IS NOT NULL THEN
        RETURN QUERY SELECT * FROM ponos.read_other_requests(unread_request, last_object);
    END IF;
    sort := 'c';
    numbers := NULL;
    IF unread_request IS NOT NULL THEN
        numbers := ARRAY[unread_request, (SELECT r.id FROM ponos.inbox r WHERE r.id >= unread_request ORDER BY r.id DESC LIMIT 1)];
    END IF;
    note := ponos.run() || ' ' || (ARRAY[snapshot[2]::bigint, unread_batch, unread_request] || string_to_array(snapshot[3], ',')::bigint[])::text;
    data := NULL;
    RETURN NEXT;
END $$;

-- Behind a full page, each other object gets a few requests. So a large transaction does not hold up other pools and streams.
-- An object that has still more is named.
CREATE FUNCTION ponos.read_other_requests(first bigint, served_object bytea)
RETURNS TABLE (sort "char", numbers bigint[], note text, data bytea) LANGUAGE plpgsql STABLE AS $$
DECLARE
    current_object bytea := '';
    item record;
    room bigint := 2097152;
    room_of_object bigint;
BEGIN
    LOOP
        current_object := (SELECT r.object FROM ponos.inbox r WHERE r.object > current_object ORDER BY r.object LIMIT 1);
        EXIT WHEN current_object IS NULL;
        room_of_object := CASE WHEN current_object = served_object THEN 0 ELSE least(room, 524288) END;
        -- With "=", the planner may walk the primary key over the rows of all other objects.
        FOR item IN SELECT r.id, r.fields, r.data FROM ponos.inbox r
            WHERE (r.object, r.id) >= (current_object, first) AND r.object <= current_object ORDER BY r.object, r.id
        LOOP
            IF room_of_object <= 0 THEN
                RETURN QUERY VALUES ('o'::"char", NULL::bigint[], NULL::text, current_object);
                EXIT;
            END IF;
            room := room - 8192 - length(item.data);
            room_of_object := room_of_object - 8192 - length(item.data);
            sort := 'r';
            numbers := ARRAY[item.id];
            note := item.fields::text;
            data := item.data;
            RETURN NEXT;
        END LOOP;
    END LOOP;
END $$;
