-- The tables. They are internal: read the views instead.
--
-- No row is ever updated, and each is found by its key. So a statement takes no longer beside an old snapshot, which keeps dead rows.
-- All begin without rows, so a schema whose tables were emptied is a new one.

-- A format that shuts out older clients adds a row, with the oldest format of a client that may use it.
CREATE TABLE ponos.format (version integer PRIMARY KEY, oldest_client integer NOT NULL);

-- The rows of all maps, streams and pools. A key has one version. An index takes about 2,700 bytes, so "rest" has the end of a long key.
CREATE TABLE ponos.rows (
    tbl bigint NOT NULL,
    version bigint NOT NULL,
    key bytea NOT NULL,
    rest bytea,
    value bytea NOT NULL,
    PRIMARY KEY (tbl, key, version)
) WITH (vacuum_truncate = off, autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_threshold = 5000,
    autovacuum_vacuum_cost_limit = 2000, toast.autovacuum_vacuum_scale_factor = 0.05);

-- The latest commits. The next one is stored only behind the last. Times are milliseconds since 1970.
CREATE TABLE ponos.commits (
    number bigint PRIMARY KEY,
    token bigint NOT NULL,
    applier bigint NOT NULL,
    machine_time bigint NOT NULL,
    stored_time bigint NOT NULL,
    run bigint NOT NULL,
    oldest_kept bigint NOT NULL,
    -- Unread are the transactions from this id on, batches and requests from these ids on, and then the transactions that were open.
    cursor bigint[] NOT NULL
) WITH (vacuum_truncate = off);

-- The last commit of each run of a server that has ended, by the high half of its token.
CREATE TABLE ponos.eras (era bigint PRIMARY KEY, last_commit bigint NOT NULL);

-- The notices and answers of those commits.
CREATE TABLE ponos.messages (
    number bigint NOT NULL,
    channel bigint NOT NULL,
    data bytea NOT NULL,
    PRIMARY KEY (number, channel)
) WITH (vacuum_truncate = off);

-- The commands of clients that wait for the applier, each batch under the id of its transaction.
CREATE TABLE ponos.batches (
    id bigint PRIMARY KEY DEFAULT pg_current_xact_id()::text::bigint,
    data bytea NOT NULL
) WITH (vacuum_truncate = off);

-- They live for seconds, so they are not worth compressing.
ALTER TABLE ponos.messages ALTER data SET STORAGE EXTERNAL;
ALTER TABLE ponos.batches ALTER data SET STORAGE EXTERNAL;

-- The requests of users' transactions that wait for the applier.
CREATE TABLE ponos.inbox (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    xid bigint NOT NULL DEFAULT pg_current_xact_id()::text::bigint,
    created timestamptz NOT NULL DEFAULT clock_timestamp(),
    object bytea NOT NULL,
    fields jsonb NOT NULL,
    data bytea NOT NULL
) WITH (vacuum_truncate = off);
CREATE INDEX ON ponos.inbox (xid);
CREATE INDEX ON ponos.inbox (object, id);

-- The requests that could not be done. They stay until an operator retries or discards them.
CREATE TABLE ponos.refusals (
    id bigint PRIMARY KEY,
    created timestamptz NOT NULL,
    object bytea NOT NULL,
    fields jsonb NOT NULL,
    data bytea NOT NULL,
    reason text NOT NULL
);

-- The markers of once and once_per_task, and the receipts of direct requests.
CREATE TABLE ponos.markers (
    expires timestamptz NOT NULL,
    task_id text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    PRIMARY KEY (task_id, name)
) WITH (vacuum_truncate = off);
CREATE INDEX ON ponos.markers (expires);
