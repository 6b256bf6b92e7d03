-- Only the owner may use the schema, until it gives others one of three sets of rights.

CREATE FUNCTION ponos.grant_to(role name, rights text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    functions text[] := CASE rights
        WHEN 'producer' THEN '{enqueue,publish,signal,submit,once}'
        WHEN 'reader' THEN '{}'
        WHEN 'worker' THEN '{enqueue,publish,signal,submit,once,submit_batch,write_commit,retry_refused,discard_refused}' END;
    function text;
BEGIN
    IF functions IS NULL THEN
        RAISE 'the rights must be producer, reader or worker' USING ERRCODE = 'invalid_parameter_value';
    END IF;
    EXECUTE format('GRANT USAGE ON SCHEMA SCHEMA_NAME TO %I', role);
    IF rights <> 'producer' THEN
        EXECUTE format('GRANT SELECT ON ponos.tasks, ponos.counts, ponos.requests TO %I', role);
        functions := functions || '{check_format,poll,read_rows,facts,number_at,name_end,text_of,name_at,payload_of}';
    END IF;
    FOREACH function IN ARRAY functions LOOP
        EXECUTE format('GRANT EXECUTE ON FUNCTION ponos.%I TO %I', function, role);
    END LOOP;
END $$;

REVOKE ALL ON ALL FUNCTIONS IN SCHEMA SCHEMA_NAME FROM PUBLIC;
