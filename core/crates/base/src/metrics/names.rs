//! All metrics. Alerts and dashboards of users depend on their names and labels, so a released one stays.

/// A family of samples.
#[derive(Debug)]
pub struct Metric {
    /// Without the prefix `ponos_`.
    pub(super) name: &'static str,
    pub(super) kind: &'static str,
    /// With a space in front.
    pub(super) help: &'static str,
}

macro_rules! metrics {
    ($(#[doc = $help:literal] $constant:ident: $kind:ident $name:ident;)*) => {
        $(pub const $constant: Metric = Metric { name: stringify!($name), kind: stringify!($kind), help: $help };)*
    };
}

// Of a process.
metrics! {
    /// Whether this client reaches its server.
    CLIENT_UP: gauge client_up;
    /// Objects, kinds, tenants, schedules and groups that have no series, because there are too many.
    NAMES_OMITTED: gauge names_omitted;
    /// Writes to a map, publishes, enqueues and calls to a ring by this process.
    CALLS: counter calls_total;
    /// Calls that have failed, by the kind of error.
    CALL_ERRORS: counter call_errors_total;
    /// The duration of every 16th call.
    CALL_SECONDS: histogram call_seconds;
    /// How often the server has lost writes that this process had made or seen.
    LOSSES: counter losses_total;
    /// Whether this process's copy of a map may be behind.
    MAP_STALE: gauge map_stale;
    /// How long tasks were due before they started in this process.
    TASK_WAIT: histogram task_wait_seconds;
    /// How long attempts have run in this process.
    TASK_RUN: histogram task_run_seconds;
    /// Attempts that have failed in this process.
    TASK_RUN_ERRORS: counter task_run_errors_total;
    /// Events that were delivered to this process.
    GROUP_DELIVERED: counter group_delivered_total;
    /// Deliveries to this process that were not the first of their event.
    GROUP_REDELIVERED: counter group_redelivered_total;
    /// Events that this process has given up.
    GROUP_DEAD: counter group_dead_total;
    /// How long the handlers of a served group have run in this process.
    GROUP_RUN: histogram group_run_seconds;
}

// Of a server.
metrics! {
    /// Objects that could not be read: they are damaged, or of another release.
    UNREADABLE: gauge objects_unreadable;
    /// Primaries of a Cluster that do not answer. Their objects have no series.
    UNREACHABLE: gauge shards_unreachable;
    /// 1 for a pool or stream of which a part does not answer, or has lost its data. Its other series are of the other parts.
    PART_MISSING: gauge part_missing;
    /// Tasks by state.
    TASKS: gauge tasks;
    /// Tasks of a tenant that wait or run.
    TENANT_TASKS: gauge tenant_tasks;
    /// Tasks of a kind that are due or follow others, by the cause of their wait.
    TASKS_BLOCKED: gauge tasks_blocked;
    /// Tasks that the causes and the ages leave out, because there are too many to read.
    TASKS_UNEXAMINED: gauge tasks_unexamined;
    /// The longest wait of a task that is due.
    OLDEST_WAIT: gauge task_oldest_wait_seconds;
    /// How long the oldest running task has run.
    OLDEST_RUNNING: gauge task_oldest_running_seconds;
    /// Running tasks that are silent for far longer than others of their kind take.
    TASKS_HUNG: gauge tasks_hung;
    /// The longest wait of a tenant's tasks.
    TENANT_OLDEST_WAIT: gauge tenant_oldest_wait_seconds;
    /// Tasks that were enqueued.
    ENQUEUED: counter tasks_enqueued_total;
    /// Attempts that have started.
    STARTED: counter tasks_started_total;
    /// Tasks that have succeeded or were given up.
    ENDED: counter tasks_ended_total;
    /// Attempts that have failed.
    FAILURES: counter task_failures_total;
    /// Attempts whose worker has died.
    CRASHES: counter task_crashes_total;
    /// Whether a pool, or one of its kinds or tenants, is paused.
    PAUSED: gauge limit_paused;
    /// Living workers that take tasks.
    WORKERS: gauge workers;
    /// Living workers whose event loop is blocked.
    WORKERS_STUCK: gauge workers_stuck;
    /// Tasks and residents that the workers run.
    WORKER_RUNNING: gauge worker_running;
    /// Tasks that the workers can run at once.
    WORKER_CAPACITY: gauge worker_capacity;
    /// Whether a schedule is paused.
    SCHEDULE_PAUSED: gauge schedule_paused;
    /// Runs of a schedule that were left out.
    SCHEDULE_MISSED: counter schedule_missed_total;
    /// When a schedule that is not paused adds its next task.
    SCHEDULE_NEXT: gauge schedule_next_timestamp_seconds;
    /// Whether the last run of a schedule that has ended was given up.
    SCHEDULE_FAILED: gauge schedule_last_failed;
    /// When a schedule has last succeeded, of its last five runs.
    SCHEDULE_SUCCESS: gauge schedule_last_success_timestamp_seconds;
    /// Events in a stream.
    STREAM_EVENTS: gauge stream_events;
    /// The size of a stream.
    STREAM_BYTES: gauge stream_bytes;
    /// Events that were published to a stream.
    STREAM_PUBLISHED: counter stream_published_total;
    /// Events that no consumer of a group has taken.
    GROUP_LAG: gauge group_lag;
    /// Events that consumers have taken and not acknowledged.
    GROUP_PENDING: gauge group_pending;
    /// How long ago the oldest pending event was published.
    GROUP_OLDEST: gauge group_oldest_pending_seconds;
    /// How long ago the oldest event was published that a group has not settled.
    GROUP_OLDEST_WAIT: gauge group_oldest_wait_seconds;
    /// Events of a group, by the cause of their wait.
    GROUP_BLOCKED: gauge group_blocked;
    /// Whether a group is paused.
    GROUP_PAUSED: gauge group_paused;
    /// Living consumers of a group.
    GROUP_CONSUMERS: gauge group_consumers;
    /// Keys in a map.
    MAP_KEYS: gauge map_keys;
}

// Of a ring.
metrics! {
    /// Members of the ring that are live or silent.
    RING_MEMBERS: gauge ring_members;
    /// Silent members without which the ring cannot go on.
    RING_WAITING_FOR: gauge ring_waiting_for;
    /// Whether it is safe to stop the next peer.
    RING_READY: gauge ring_ready;
    /// Whether this peer or client serves calls.
    RING_SERVING: gauge ring_serving;
    /// Copies of keys on all members.
    RING_KEYS: gauge ring_keys;
    /// The size of the data on all members.
    RING_BYTES: gauge ring_bytes;
    /// Writes that members keep for others.
    RING_HINTS: gauge ring_hints;
    /// Partitions that members still have to get.
    RING_INCOMING: gauge ring_incoming_partitions;
    /// Missed writes that this peer has got later.
    RING_REPAIRED: counter ring_repaired_total;
    /// Keys that this peer has evicted.
    RING_EVICTED: counter ring_evicted_total;
    /// The longest recent delay of this peer's work.
    RING_LAG: gauge ring_lag_seconds;
}
