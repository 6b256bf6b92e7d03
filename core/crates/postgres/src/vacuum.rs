//! The check of vacuum: how many rows are dead, by the server's statistics, and what keeps them.

use ponos_engine::Severity;
use ponos_engine::finding::Judgement;
use tokio_postgres::Row;

/// From this many transactions on, a snapshot is old enough to bloat tables, whatever the statistics say.
const OLD_SNAPSHOT: u64 = 1_000_000;
/// A younger snapshot is that of a running statement.
const MIN_HOLDER_AGE: u64 = 10;
/// Fewer dead rows cost nothing.
const MIN_KEPT_ROWS: u64 = 10_000;

/// For each column that has to be true: what it means otherwise, and the remedy.
const OBSTACLES: [(&str, &str, &str); 3] = [
    ("vacuums", "autovacuum is off", "set autovacuum = on"),
    ("has_statistics", "autovacuum has no statistics", "set track_counts = on"),
    (
        "tables_allow_vacuum",
        "autovacuum is off for a table of the schema",
        "ALTER TABLE ... RESET (autovacuum_enabled)",
    ),
];

/// The state of the table `rows`.
#[derive(Debug, Default)]
pub(crate) struct Vacuum {
    /// The setting that keeps autovacuum away, and how to mend it.
    obstacle: Option<(&'static str, &'static str)>,
    live_rows: u64,
    dead_rows: u64,
    /// The rows that were inserted since the last vacuum.
    new_rows: u64,
    table_bytes: u64,
    index_bytes: u64,
    /// What holds the oldest snapshot.
    holder: String,
    /// The number of transactions that have begun since that snapshot.
    holder_age: u64,
    holder_seconds: Option<i64>,
}

impl Vacuum {
    /// Reads the answer to `questions/deployment.sql`.
    pub(crate) fn of(row: &Row) -> Self {
        let count = |column| row.get::<_, i64>(column).max(0).unsigned_abs();
        Self {
            obstacle: OBSTACLES
                .into_iter()
                .find(|(column, ..)| !row.get::<_, bool>(column))
                .map(|(_, cause, remedy)| (cause, remedy)),
            live_rows: count("live_rows"),
            dead_rows: count("dead_rows"),
            new_rows: count("new_rows"),
            table_bytes: count("table_bytes"),
            index_bytes: count("index_bytes"),
            holder: row.get::<_, Option<String>>("snapshot_holder").unwrap_or_default(),
            holder_age: count("holder_age"),
            holder_seconds: row.get("holder_seconds"),
        }
    }

    pub(crate) fn judge(&self) -> Judgement {
        if let Some((cause, remedy)) = self.obstacle {
            return (Severity::Danger, format!("{cause}, so the tables only grow"), remedy);
        }
        let Self { dead_rows, holder, holder_age, .. } = self;
        let usage = format!(
            "about {dead_rows} of {} rows are dead; the table has {} MB, and its index {} MB",
            self.live_rows + dead_rows,
            self.table_bytes >> 20,
            self.index_bytes >> 20
        );
        if !self.is_held_back() {
            return (Severity::Ok, usage, "");
        }
        let age = self
            .holder_seconds
            .map_or_else(|| format!("{holder_age} transactions"), |seconds| format!("{seconds} s"));
        let message = format!("{holder} holds a snapshot that is {age} old, so the tables grow: {usage}");
        (Severity::Warning, message, "end it, or wait if it is that of a backup")
    }

    fn is_held_back(&self) -> bool {
        // A commit replaces rows, so about as many have died since the last vacuum as were inserted. That vacuum has left the others.
        let kept_rows = self.dead_rows.saturating_sub(self.new_rows);
        let has_kept_many = kept_rows >= MIN_KEPT_ROWS.max(self.live_rows / 4);
        self.holder_age >= OLD_SNAPSHOT || (self.holder_age >= MIN_HOLDER_AGE && has_kept_many)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dead_rows_are_a_warning_only_if_a_snapshot_has_kept_them_through_a_vacuum() {
        let severity = |dead_rows, new_rows, holder_age| {
            Vacuum { live_rows: 40_000, dead_rows, new_rows, holder_age, ..Vacuum::default() }.judge().0
        };
        assert_eq!(severity(50_000, 0, 600), Severity::Warning);
        assert_eq!(severity(0, 0, OLD_SNAPSHOT), Severity::Warning);
        assert_eq!(severity(500_000, 500_000, 600), Severity::Ok, "the next vacuum may remove them");
        assert_eq!(severity(50_000, 0, 1), Severity::Ok, "nothing keeps them any more");
        assert_eq!(severity(5_000, 0, 600), Severity::Ok);
    }
}
