-- The functions for users' own transactions. Each inserts one row, takes no lock that another transaction wants, and does not notify.

-- It casts no value of the caller's type: a cast can be a function of the caller, which would run with the rights of the owner.
CREATE FUNCTION ponos.bytes_of(payload anyelement) RETURNS bytea LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN num_nulls(payload) = 1 THEN NULL
        WHEN pg_typeof(payload) = 'bytea'::regtype THEN concat(payload)::bytea
        WHEN pg_typeof(payload) = 'boolean'::regtype THEN convert_to(concat(payload)::boolean::text, 'UTF8')
        ELSE convert_to(concat(payload), 'UTF8') END
$$;

CREATE FUNCTION ponos.milliseconds(span interval) RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN ceil(date_part('epoch', span) * 1000)::bigint;

-- A name such as the packages give to a task: the time and 8 random bytes, in 19 digits that sort as the numbers do.
CREATE FUNCTION ponos.new_name(now bigint) RETURNS text LANGUAGE sql
RETURN translate(
    right(encode(substr(int8send(now), 2) || substr(uuid_send(gen_random_uuid()), 9), 'base64'), 19),
    'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/',
    '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz~');

CREATE FUNCTION ponos.refuse(message text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    RAISE invalid_parameter_value USING MESSAGE = message;
END $$;

-- Inserts a request if its object exists, and returns the id of its task.
CREATE FUNCTION ponos.add_request(fields jsonb, data bytea, headers jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    is_stream boolean := fields ->> 'operation' = 'publish';
    object bytea := convert_to(fields ->> 'scope', 'UTF8') || decode(CASE WHEN is_stream THEN '0073' ELSE '0077' END, 'hex')
        || convert_to(fields ->> 'name', 'UTF8');
BEGIN
    IF object IS NULL OR length(object) > 402 THEN
        PERFORM ponos.refuse('the name of the pool or stream must not be null, and may have up to 200 bytes');
    ELSIF data IS NULL OR length(data) > (CASE WHEN jsonb_exists(fields, 'packed') THEN 68157440 ELSE 8388608 END) THEN
        PERFORM ponos.refuse('the payload must not be null, and may have up to 8 MiB');
    END IF;
    IF headers IS NOT NULL THEN
        IF jsonb_typeof(headers) <> 'object' OR octet_length(headers::text) > 16384 OR jsonb_exists(headers, '') THEN
            PERFORM ponos.refuse('the headers must be a JSON object of names and texts, with up to 16 KiB');
        END IF;
        fields := fields || coalesce((SELECT jsonb_object_agg('header:' || key, value) FROM jsonb_each_text(headers)), '{}');
    END IF;
    -- The applier reads UTF-8, so a text of SQL_ASCII that is none has to fail here.
    IF getdatabaseencoding() <> 'UTF8' THEN
        PERFORM convert_to(fields::text, 'UTF8');
    END IF;
    IF ponos.origin() <> 'here' THEN
        PERFORM ponos.prepare_for_writes();
    END IF;
    INSERT INTO ponos.inbox (object, fields, data) SELECT object, fields, data
    WHERE (is_stream AND jsonb_exists(fields, 'codec'))
        -- A package has opened the pool, maybe after the snapshot of this transaction.
        OR (jsonb_exists(fields, 'packed') AND current_setting('transaction_isolation') <> 'read committed')
        -- With these, the applier creates a pool again that was deleted since.
        OR jsonb_exists(fields, 'settings')
        OR (SELECT version FROM ponos.rows WHERE tbl = 1 AND key = object ORDER BY version DESC LIMIT 1) IS NOT NULL;
    IF NOT FOUND THEN
        RAISE undefined_object USING
            MESSAGE = concat('there is no ', CASE WHEN is_stream THEN 'stream' ELSE 'pool' END, ' "', fields ->> 'name', '" in the scope "',
                fields ->> 'scope', '"'),
            HINT = CASE WHEN is_stream
                THEN 'Check its name and scope, or create it by the argument codec.'
                WHEN jsonb_exists(fields, 'packed')
                THEN 'It was deleted after this program had opened it, maybe by TRUNCATE or a restore. Open it again.'
                ELSE 'Check its name and scope. A program creates a pool when it opens it.' END;
    END IF;
    RETURN fields ->> 'id';
END $$;

-- Adds a task when the transaction commits, and returns its id.
CREATE FUNCTION ponos.enqueue(
    pool text, kind text, payload anycompatible, key text DEFAULT NULL, tenant text DEFAULT NULL, task_id text DEFAULT NULL,
    delay interval DEFAULT NULL, expires interval DEFAULT NULL, priority integer DEFAULT NULL, retries integer DEFAULT NULL,
    unique_name text DEFAULT NULL, version integer DEFAULT NULL, headers jsonb DEFAULT NULL, scope text DEFAULT NULL)
RETURNS text LANGUAGE plpgsql AS_OWNER BY_ONE_KEY AS $$
DECLARE
    now bigint := ponos.clock();
    percent text := chr(37);
    name text := CASE WHEN task_id <> '' THEN task_id ELSE ponos.new_name(now) END;
    id text := CASE WHEN tenant <> '' THEN 't:' || replace(replace(tenant, percent, percent || '25'), '.', percent || '2E') ELSE 't' END
        || '.' || name;
BEGIN
    IF coalesce(kind, '') = '' THEN
        PERFORM ponos.refuse('the kind of a task must not be empty');
    ELSIF greatest(octet_length(kind), octet_length(key), octet_length(tenant), octet_length(task_id), octet_length(unique_name)) > 200 THEN
        PERFORM ponos.refuse('kind, key, tenant, task_id and unique_name may have up to 200 bytes');
    ELSIF priority NOT BETWEEN 0 AND 255 OR retries < 0 OR version < 0 THEN
        PERFORM ponos.refuse('priority must be from 0 to 255, and retries and version must not be negative');
    ELSIF expires < interval '0' OR greatest(delay, expires) > interval '1000 years' THEN
        PERFORM ponos.refuse('delay and expires may be up to 1000 years, and expires must not be negative');
    END IF;
    -- A delay is often the difference of two times, and that time may just have passed.
    delay := CASE WHEN delay > interval '0' THEN delay END;
    IF coalesce(delay, expires) IS NOT NULL THEN
        now := (SELECT ponos.store_time(machine_time, stored_time, now) FROM ponos.head());
    END IF;
    RETURN ponos.add_request(
        jsonb_strip_nulls(jsonb_build_object(
            'operation', 'enqueue', 'scope', coalesce(scope, pool), 'name', pool, 'id', id, 'kind', kind, 'key', key, 'tenant', tenant,
            'own_id', nullif(task_id <> '', false), 'due', now + ponos.milliseconds(delay), 'deadline', now + ponos.milliseconds(expires),
            'priority', priority, 'retries', retries, 'unique', nullif(unique_name, ''), 'version', version)),
        ponos.bytes_of(payload), headers);
END $$;

-- Publishes an event when the transaction commits.
CREATE FUNCTION ponos.publish(
    stream text, topic text, payload anycompatible, key text DEFAULT NULL, dedup_id text DEFAULT NULL, delay interval DEFAULT NULL,
    headers jsonb DEFAULT NULL, max_len bigint DEFAULT NULL, max_bytes bigint DEFAULT NULL, codec text DEFAULT NULL,
    scope text DEFAULT NULL)
RETURNS boolean LANGUAGE plpgsql AS_OWNER BY_ONE_KEY AS $$
BEGIN
    IF coalesce(topic !~ E'^[^.*>\\s\\x01-\\x1f\\x7f]+([.][^.*>\\s\\x01-\\x1f\\x7f]+)*$', true) OR octet_length(topic) > 255 THEN
        PERFORM ponos.refuse('the topic must have 1 to 255 bytes in levels with dots between them, and no space, * or >');
    ELSIF greatest(octet_length(key), octet_length(dedup_id)) > 1024 THEN
        PERFORM ponos.refuse('key and dedup_id may have up to 1024 bytes');
    ELSIF delay > interval '365 days' THEN
        PERFORM ponos.refuse('the delay may be up to 365 days');
    ELSIF octet_length(codec) NOT BETWEEN 1 AND 64 OR stream || coalesce(scope, '') ~ E'[{}\\x01-\\x1f\\x7f]' OR '' IN (stream, scope) THEN
        PERFORM ponos.refuse('a codec must have 1 to 64 bytes, and a name must not be empty or have braces or control characters');
    ELSIF max_len < 1 OR max_bytes < 1 THEN
        PERFORM ponos.refuse('max_len and max_bytes must be at least 1');
    END IF;
    PERFORM ponos.add_request(
        jsonb_strip_nulls(jsonb_build_object(
            'operation', 'publish', 'scope', coalesce(scope, stream), 'name', stream, 'topic', topic, 'key', key, 'dedup_id', dedup_id,
            'delay', greatest(ponos.milliseconds(delay), 0), 'max_len', max_len, 'max_bytes', max_bytes, 'codec', codec)),
        ponos.bytes_of(payload), headers);
    RETURN true;
END $$;

-- Sends a signal to a task when the transaction commits.
CREATE FUNCTION ponos.signal(pool text, task_id text, name text, value anycompatible, scope text DEFAULT NULL)
RETURNS boolean LANGUAGE plpgsql AS_OWNER BY_ONE_KEY AS $$
BEGIN
    IF task_id IS NULL OR name IS NULL OR octet_length(name) > 200 THEN
        PERFORM ponos.refuse('task_id and name must not be null, and the name may have up to 200 bytes');
    ELSIF task_id !~ '^(t|t:[^.]*|[0-9]+)[.]' OR octet_length(task_id) > 1024 THEN
        PERFORM ponos.refuse('task_id must be the whole id that enqueue has returned, such as t.order-7');
    END IF;
    PERFORM ponos.add_request(
        jsonb_build_object('operation', 'signal', 'scope', coalesce(scope, pool), 'name', pool, 'id', task_id, 'signal', name),
        ponos.bytes_of(value), NULL);
    RETURN true;
END $$;

-- Does any of the three with the parameter of a statement that a package has made. Returns the id of the task, if it has one.
CREATE FUNCTION ponos.submit(request text) RETURNS text LANGUAGE plpgsql AS_OWNER BY_ONE_KEY AS $$
DECLARE
    fields jsonb := request::jsonb;
BEGIN
    IF jsonb_typeof(fields) IS DISTINCT FROM 'object' OR NOT jsonb_exists_all(fields, '{operation,scope,name,data}')
        -- As text, which the applier reads: a number such as 1e100000 is small only in binary.
        OR octet_length((fields - 'data')::text) > 65536
        -- The views trust the fields of a direct request.
        OR jsonb_exists(fields, 'direct')
    THEN
        PERFORM ponos.refuse('the request must be the parameter of a statement that a package of ponos has made');
    END IF;
    RETURN ponos.add_request(fields - 'data', decode(fields ->> 'data', 'base64'), NULL);
END $$;

-- Puts a refused request into the inbox again. Returns whether there was one.
CREATE FUNCTION ponos.retry_refused(id bigint) RETURNS boolean LANGUAGE sql AS_OWNER AS $$
    SELECT ponos.prepare_for_writes();
    WITH taken AS (DELETE FROM ponos.refusals r WHERE r.id = retry_refused.id RETURNING *),
    added AS (INSERT INTO ponos.inbox (created, object, fields, data) SELECT created, object, fields, data FROM taken RETURNING 1)
    SELECT count(*) > 0 FROM added
$$;

-- Deletes a refused request. Returns whether there was one.
CREATE FUNCTION ponos.discard_refused(id bigint) RETURNS boolean LANGUAGE sql AS_OWNER AS $$
    WITH taken AS (DELETE FROM ponos.refusals r WHERE r.id = discard_refused.id RETURNING 1) SELECT count(*) > 0 FROM taken
$$;
