-- The limits that the stream's policy names replace those of the caller.
if policy.max_len > 0 then max_len = policy.max_len end
if policy.max_bytes > 0 then max_bytes = policy.max_bytes end
if policy.max_age > 0 then max_age = policy.max_age < <Policy.NO_LIMIT_MARKER> and policy.max_age or 0 end
if policy.when_behind > 0 then slack = policy.when_behind - 1 end
