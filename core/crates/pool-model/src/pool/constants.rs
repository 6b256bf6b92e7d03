//! Limits and periods of the state machine. The scripts use them by the same names.

macro_rules! constants {
    ($($(#[$doc:meta])* $name:ident: $type:ty = $value:expr;)*) => {
        $($(#[$doc])* pub(super) const $name: $type = $value;)*

        /// All of them by name.
        pub(super) const ALL: &[(&str, u64)] = &[$((stringify!($name), $name as u64),)*];
    };
}

constants! {
    /// How many entries a step handles of a list that may be long.
    PAGE_ENTRIES: usize = 24;
    /// How many times a step may look at a class or hold a queue.
    EFFORT_PER_STEP: i64 = 512;
    /// The effort to hold or resume one queue.
    EFFORT_PER_HELD_QUEUE: i64 = 4;
    /// The effort to read one page of entries for a merged class.
    EFFORT_PER_FILL_PAGE: i64 = 8;
    /// The effort to add one queue to a merged class.
    EFFORT_PER_FILLED_QUEUE: i64 = 2;
    /// The most signals in one reply.
    SIGNALS_PER_SYNC: usize = 4 * PAGE_ENTRIES;
    /// How many idle workers are read at once.
    IDLE_PAGE_ENTRIES: usize = 8;
    /// The load of a worker that runs one task for each unit of its weight.
    LOAD_SCALE: u64 = 1_000;
    /// How long after a write of 0.2.0 a call may shut that release out, if format 4 only makes it better.
    OPTIONAL_UPGRADE_DELAY_MS: u64 = 86_400_000;
    /// How much waiting one level of priority is worth, in microseconds. So a low priority does not starve.
    PRIORITY_AGEING_MICROS: u64 = 30_000_000;
    /// How many failed attempts of a task are kept.
    MAX_ATTEMPTS_KEPT: usize = 20;
    /// About how many bytes they may have.
    MAX_ATTEMPTS_BYTES: usize = 32 << 10;
    /// About the most bytes of the tasks in one reply.
    MAX_CLAIMED_BYTES: usize = 1 << 20;
    /// A resident that has run for this long was healthy: earlier crashes are forgotten.
    HEALTHY_RESIDENT_MS: u64 = 300_000;
    /// From this size on, followers share one copy of a result.
    MIN_SHARED_RESULT_BYTES: usize = 16 << 10;
    /// How long a limit is reserved for a worker that was woken.
    LIMIT_RESERVATION_MS: u64 = 25;
    /// How many queues, classes or tasks a limit releases at once.
    MAX_RELEASED_ENTRIES: usize = 16;
    /// How long after a write of 0.2.0 classes are merged again.
    MERGE_DELAY_MS: u64 = 10_000;
    /// How long classes stay merged at least, so that bursts do not build them again and again.
    MIN_MERGED_MS: u64 = 60_000;
    /// How many entries of the ready queues are read at once to fill a merged class.
    FILL_PAGE_ENTRIES: usize = 32;
    /// How long the own id of a merged call is known while no worker has declared a retention.
    MERGED_ID_RETENTION_MS: u64 = 600_000;
    /// How many messages may wait for a resident.
    MAX_INBOX_MESSAGES: u64 = 10_000;
    /// How many bytes they may have.
    MAX_INBOX_BYTES: u64 = 16 << 20;
    /// The most messages to a resident in one reply.
    MAX_RECEIVED_MESSAGES: usize = 256;
    /// About the most bytes of those messages.
    MAX_RECEIVED_BYTES: usize = 1 << 20;
    /// How long a worker has for a job that only a client can do, before another one gets it.
    CHORE_TIMEOUT_MS: u64 = 1_000;
    /// How late a timer may be before another worker becomes the timekeeper.
    MAX_TIMER_DELAY_MS: u64 = 200;
    /// The size of the archive of a new pool.
    DEFAULT_ARCHIVE_BYTES: u64 = 64 << 20;
    /// About what a task in the archive takes beside its body.
    ARCHIVED_TASK_BYTES: u64 = 200;
    /// About what a checkpoint takes beside its value.
    ARCHIVED_CHECKPOINT_BYTES: u64 = 700;
    /// How many workers may die under a task, unless it says otherwise.
    DEFAULT_CRASHES: u32 = 5;

    /// How often a part asks for more while more tasks wait than its grant allows.
    OVERDRAFT_PERIOD_MS: u64 = 500;
    /// A part that stays blocked asks for a larger grant less and less often: its period doubles up to this many times.
    MAX_ASK_DOUBLINGS: u8 = 3;
    /// The last byte of a limit's row that is a grant.
    GRANT_MARK: u8 = 0xff;
    /// The size of its pace, with that byte.
    PACE_FIELD_BYTES: u32 = 11;

    /// Into how many slots the period of a budget is divided.
    BUDGET_SLOTS: u64 = 60;
    /// For how long a spend counts beyond its period, at least.
    MIN_BUDGET_MARGIN_MS: u64 = 50;
    /// How many spenders have a place in the line for a budget. The others come last.
    MAX_BUDGET_TICKETS: usize = 64;
    /// For how long the units of a ticket are reserved once they are free.
    TICKET_GRACE_MS: u64 = 2_000;
    /// While this share of a budget is free, those who wait for more ask again, so that the turn of a task that is gone lapses.
    IDLE_SHARE_OF_RATE: u64 = 10;
    /// They do so once in a slot, but not more often than this.
    MIN_RENEWAL_MS: u64 = 1_000;
    /// Nor less often than this.
    MAX_RENEWAL_MS: u64 = 60_000;
    /// After a budget's hold, tasks start one by one for its period divided by this, within the next two bounds.
    PACED_SHARE_OF_PERIOD: u64 = 10;
    /// The shortest such time.
    MIN_PACED_MS: u64 = 2_000;
    /// The longest.
    MAX_PACED_MS: u64 = 10_000;
    /// The pause between those starts, in per cent of the time that the budget needs for an average spend.
    PACE_PERCENT: u64 = 90;
    /// The longest such pause.
    MAX_PACE_MICROS: u64 = 250_000;
    /// A start that is late by up to this time does not delay the next one.
    PACE_SLACK_MICROS: u64 = 50_000;

    // Only the script has these. They change its speed, and not its results.

    /// The most tasks that the fast path adds in one call.
    MAX_FAST_ADDS: usize = 1_000;
    /// From this many ready queues on, a sync could run out of effort, so it does not take the fast path.
    TOO_MANY_FAST_QUEUES: usize = 17;
    /// How many more old tasks of the archive the fast path may drop than it adds.
    SPARE_ARCHIVE_ENTRIES: usize = 8;
    /// A longer page of the index is read again when it changes in its middle.
    MAX_SEARCHED_ENTRIES: usize = 32;
    /// After this many look-ups of limits, a call asks whether it is cheaper to read them all.
    LOOKUPS_BEFORE_COUNTING_LIMITS: usize = 8;
    /// How many rows of that read cost as much as one look-up.
    LIMIT_ROWS_PER_LOOKUP: usize = 16;
}
