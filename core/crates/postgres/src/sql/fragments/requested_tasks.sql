(SELECT fields, created, reason, is_direct,
        CASE WHEN reason IS NOT NULL THEN 'refused' WHEN NOT is_direct THEN 'submitted'
            WHEN (fields ->> 'due')::bigint > date_part('epoch', now()) * 1000 THEN 'delayed' ELSE 'queued' END AS state,
        -- The field has the size of the payload. The rest of the command takes 26 bytes behind it.
        CASE WHEN is_direct THEN substr(data, length(data) - 25 - (fields ->> 'direct')::integer, (fields ->> 'direct')::integer) END AS payload
    FROM (SELECT fields, data, created, NULL AS reason, jsonb_exists(fields, 'direct') AS is_direct FROM ponos.inbox
        UNION ALL SELECT fields, data, created, reason, false FROM ponos.refusals) request
    WHERE fields ->> 'operation' = 'enqueue') request
