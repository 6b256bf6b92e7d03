-- Gives a new schema the test clock. Its state is in sequences, which every snapshot sees at once, and which no TRUNCATE resets.

-- By how many milliseconds the schema is ahead of the server, and ahead of the process that moves it.
CREATE SEQUENCE ponos.test_clock_lead MINVALUE 0;
CREATE SEQUENCE ponos.test_clock_offset MINVALUE -9223372036854775807 START 0;
CREATE SEQUENCE ponos.test_clock_process MINVALUE -1;

CREATE OR REPLACE FUNCTION ponos.clock() RETURNS bigint LANGUAGE sql
RETURN floor(date_part('epoch', clock_timestamp()) * 1000)::bigint + (SELECT last_value FROM ponos.test_clock_lead);

-- A client of any release calls this before it uses a schema, unless it has the test clock.
CREATE OR REPLACE FUNCTION ponos.check_format(client_format integer) RETURNS integer LANGUAGE plpgsql STABLE AS_OWNER AS $$
BEGIN
    -- Other routines call it too, for clients that were let in.
    IF strpos(current_query(), 'check_format') > 0 THEN
        PERFORM ponos.refuse('the schema SCHEMA_NAME has a test clock: open it with clock=test, or name another one with schema=');
    END IF;
    RETURN FORMAT_NUMBER;
END $$;

-- Each client holds a shared lock for as long as its session lasts. Another process takes the clock over when all have gone.
CREATE FUNCTION ponos.attach_test_clock(client_format integer, process bigint, process_lead bigint) RETURNS void
LANGUAGE plpgsql AS_OWNER SET lock_timeout = 500 AS $$
BEGIN
    IF client_format <> PROTOCOL_NUMBER THEN
        PERFORM ponos.refuse('the schema SCHEMA_NAME has the test clock of another release: drop it');
    END IF;
    PERFORM pg_advisory_xact_lock(hashtext('ponos test clock'), hashtext('SCHEMA_NAME'));
    IF process <> (SELECT last_value FROM ponos.test_clock_process) THEN
        BEGIN
            PERFORM pg_advisory_xact_lock(hashtext('ponos test clients'), 'ponos.test_clock_lead'::regclass::integer);
        EXCEPTION WHEN lock_not_available THEN
            PERFORM ponos.refuse('another process has the test clock of the schema SCHEMA_NAME: give each process its own with schema=');
        END;
        PERFORM setval('ponos.test_clock_process', process);
        PERFORM setval('ponos.test_clock_offset', last_value - process_lead) FROM ponos.test_clock_lead;
    END IF;
    PERFORM pg_advisory_lock_shared(hashtext('ponos test clients'), 'ponos.test_clock_lead'::regclass::integer);
END $$;

CREATE FUNCTION ponos.move_test_clock(process bigint, process_lead bigint) RETURNS void LANGUAGE plpgsql AS_OWNER AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtext('ponos test clock'), hashtext('SCHEMA_NAME'));
    IF process <> (SELECT last_value FROM ponos.test_clock_process) THEN
        PERFORM ponos.refuse('another process has the test clock of the schema SCHEMA_NAME: give each process its own with schema=');
    END IF;
    PERFORM set_config('synchronous_commit', 'off', true);
    PERFORM setval('ponos.test_clock_lead', greatest(l.last_value, o.last_value + process_lead))
    FROM ponos.test_clock_lead l, ponos.test_clock_offset o;
END $$;
