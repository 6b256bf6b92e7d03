fields ->> 'scope', fields ->> 'name', fields ->> 'id', fields ->> 'kind', coalesce(fields ->> 'tenant', ''),
    CASE WHEN is_direct THEN fields ->> 'key' END, state, CASE WHEN is_direct THEN coalesce(fields ->> 'priority', '0')::integer END, 0, created,
    CASE WHEN state = 'delayed' THEN to_timestamp(least((fields ->> 'due')::bigint, 253402300799000) / 1e3) END, NULL, reason, payload, NULL
