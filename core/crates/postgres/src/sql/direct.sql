-- Direct requests: tasks that a client inserts without waiting for the applier.

-- A receipt is a marker that says whether an insert is stored. It is kept beyond the deadline of the insert.
CREATE FUNCTION ponos.end_of_receipt(deadline bigint, is_stored boolean) RETURNS timestamptz LANGUAGE sql IMMUTABLE
RETURN to_timestamp(deadline / 1000 + CASE WHEN is_stored THEN 10 ELSE 11 END);

-- Returns these numbers: 0 if they are stored, -1 if they need a batch, or else the place of the limit that may refuse them; the time;
-- the number, token and time of the last commit; the lag in milliseconds; 1 if no other request is known to wait; and how many do.
CREATE FUNCTION ponos.add_direct_requests(
    known_run bigint, deadline bigint, receipt bigint, pools bytea[], limits bytea[], is_ascii boolean,
    objects bytea[], fields bytea[], data bytea[])
RETURNS bigint[] LANGUAGE plpgsql AS_OWNER IMPATIENT BY_KEYS AS $$
DECLARE
    now bigint := ponos.clock();
    head record;
    age bigint;
    first bigint;
    lag bigint;
    ignored text;
BEGIN
    SELECT c.number, c.token, c.applier, c.machine_time, c.stored_time, c.cursor, (
        -- A pool has its limits in its third table. The second number of a limit is how many tasks may wait.
        SELECT min(wanted.place) FROM unnest(pools, limits) WITH ORDINALITY wanted (pool, key, place) LEFT JOIN LATERAL (
            SELECT ponos.number_at(r.value, 16, 8) AS tbl FROM ponos.rows r WHERE r.tbl = 1 AND r.key = wanted.pool
            ORDER BY r.version DESC LIMIT 1) pool ON true
        WHERE pool.tbl IS NULL OR (
            SELECT substr(r.value, 9, 8) < int8send(UNBOUNDED) FROM ponos.rows r WHERE r.tbl = pool.tbl AND r.key = wanted.key
            ORDER BY r.version DESC LIMIT 1)) AS bounding_limit
    INTO head FROM ponos.commits c
    WHERE (SELECT value = ponos.mark(known_run, xmin) FROM ponos.rows WHERE tbl = -1) ORDER BY c.number DESC LIMIT 1;
    age := abs(now - head.stored_time);
    IF NOT FOUND OR known_run <> ponos.run() OR now > deadline OR head.machine_time > now + 1000 OR head.applier = 0
        OR NOT (is_ascii OR getdatabaseencoding() = 'UTF8')
    THEN
        RETURN '{-1}';
    END IF;
    IF age >= VACANT_MS THEN
        IF age >= MAX_BUSY_MS OR NOT ponos.is_locked(BUSY_LOCK) THEN
            RETURN '{-1}';
        END IF;
    END IF;
    IF head.bounding_limit IS NOT NULL THEN
        RETURN ARRAY[head.bounding_limit];
    END IF;
    IF head.cursor[3] IS NOT NULL OR age >= COMMIT_INTERVAL_MS THEN
        first := coalesce(head.cursor[3], ponos.first_request(head.cursor));
    END IF;
    IF first IS NOT NULL THEN
        IF (SELECT id FROM ponos.inbox WHERE id >= first ORDER BY id DESC LIMIT 1) - first > MAX_AWAITED_REQUESTS THEN
            RETURN '{-1}';
        END IF;
        SELECT now - (date_part('epoch', r.created) * 1000)::bigint INTO lag FROM ponos.inbox r
        WHERE r.id = first AND (jsonb_exists(r.fields, 'direct') OR r.object = ANY (objects));
        -- The transaction of a user may have been open for long. The last commit would have taken what it could see.
        lag := CASE WHEN head.cursor[3] IS NULL AND lag > age THEN age ELSE lag END;
    END IF;
    INSERT INTO ponos.markers VALUES (ponos.end_of_receipt(deadline, true), chr(2), concat(deadline, ' ', receipt)) ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN '{-1}';
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        ignored := set_config('synchronous_commit', 'on', true);
    END IF;
    IF pg_column_size(data) >= LARGE_VALUE_BYTES THEN
        ignored := ponos.compress_quickly();
    END IF;
    INSERT INTO ponos.inbox (object, fields, data)
    SELECT request.object, convert_from(request.fields, 'UTF8')::jsonb, request.data
    FROM unnest(objects, fields, data) request (object, fields, data);
    RETURN ARRAY[0, now, head.number, head.token, head.stored_time, greatest(lag, 0), (first IS NULL)::integer,
        greatest(currval('ponos.inbox_id_seq') - first, 0)];
END $$;

-- It notifies in a transaction of its own, which does not wait for the disk. An applier that has just committed polls by itself.
-- It runs with the rights of its caller, which cannot call ponos.clock.
CREATE PROCEDURE ponos.submit_direct_requests(
    bigint, bigint, bigint, bytea[], bytea[], boolean, bytea[], bytea[], bytea[], INOUT numbers bigint[] DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    ignored text;
BEGIN
    numbers := ponos.add_direct_requests($1, $2, $3, $4, $5, $6, $7, $8, $9);
    COMMIT;
    IF numbers[7] = 1 AND (date_part('epoch', clock_timestamp()) * 1000 >= numbers[5] + COMMIT_INTERVAL_MS OR ponos.is_awaited(RESULTS_LOCK))
        AND NOT ponos.is_locked(BUSY_LOCK)
    THEN
        ignored := ponos.announce('');
    END IF;
END $$;

-- Whether an insert is stored; null if that is forgotten. An insert that is still on its way finds this receipt, and stores nothing.
CREATE FUNCTION ponos.settle_insert(deadline bigint, receipt bigint) RETURNS boolean LANGUAGE plpgsql AS_OWNER IMPATIENT BY_ONE_KEY AS $$
DECLARE
    is_stored boolean;
BEGIN
    IF ponos.origin() <> 'here' THEN
        PERFORM ponos.prepare_for_writes();
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    -- The update makes this transaction wait for the disk and the replica, which the lost one may not have done.
    INSERT INTO ponos.markers AS known VALUES (ponos.end_of_receipt(deadline, false), chr(2), concat(deadline, ' ', receipt))
    ON CONFLICT (task_id, name) DO UPDATE SET expires = known.expires
    RETURNING expires = ponos.end_of_receipt(deadline, true) INTO is_stored;
    RETURN CASE WHEN is_stored OR clock_timestamp() < ponos.end_of_receipt(deadline, true) THEN is_stored END;
END $$;

-- The first and the last request of a pool. With "=", the planner may walk the primary key over the rows of all other objects.
CREATE FUNCTION ponos.waiting_requests(pool bytea, lowest bigint, only_direct boolean, OUT first bigint, OUT last bigint)
LANGUAGE plpgsql STABLE AS_OWNER IMPATIENT BY_KEYS AS $$
BEGIN
    SELECT r.id INTO first FROM ponos.inbox r WHERE (r.object, r.id) >= (pool, lowest) AND r.object <= pool
        AND (NOT only_direct OR jsonb_exists(r.fields, 'direct')) ORDER BY r.object, r.id LIMIT 1;
    SELECT r.id INTO last FROM ponos.inbox r WHERE first IS NOT NULL AND (r.object, r.id) >= (pool, first) AND r.object <= pool
        AND (NOT only_direct OR jsonb_exists(r.fields, 'direct')) ORDER BY r.object DESC, r.id DESC LIMIT 1;
END $$;
