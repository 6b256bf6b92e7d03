//! The schema: its SQL, and the statements that users run in it.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ponos_applier::server::{COMMIT_INTERVAL, Flags, MAX_AWAITED_REQUESTS, MAX_BUSY_TIME, VACANT};
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::DIVERGENCE_PREFIX;
use ponos_store::machine::requests::Request;

/// The format of the schemas that this release creates. It also works on formats 1 and 2, which have the same tables.
pub(crate) const FORMAT: i32 = 3;

/// The oldest format that is safe in a restore. Format 3 is faster, but has the same protocol.
pub(crate) const PROTOCOL_FORMAT: i32 = 2;

/// Postgres compresses a value from about this size on.
const LARGE_VALUE_BYTES: usize = 2_000;

// Some tools for migrations take `?`, `%` and `:name` for parameters, so these files have none.
const SCRIPT: &str = include_str!("sql/script.sql");
const TABLES: &str = include_str!("sql/tables.sql");
/// A migration replaces these. It waits only for users of the views.
const ROUTINES: [&str; 11] = [
    include_str!("sql/views.sql"),
    include_str!("sql/lookups.sql"),
    include_str!("sql/protocol.sql"),
    include_str!("sql/inbox.sql"),
    include_str!("sql/waiting.sql"),
    include_str!("sql/direct.sql"),
    include_str!("sql/copies.sql"),
    include_str!("sql/requests.sql"),
    include_str!("sql/once.sql"),
    include_str!("sql/facts.sql"),
    include_str!("sql/roles.sql"),
];

/// Words of the files that stand for clauses.
const CLAUSES: [(&str, &str); 14] = [
    // The parts that the view of tasks shares with its lookups.
    ("TASK_COLUMNS", include_str!("sql/fragments/task_columns.sql")),
    ("TASK_OFFSETS", include_str!("sql/fragments/task_offsets.sql")),
    ("REQUEST_COLUMNS", include_str!("sql/fragments/request_columns.sql")),
    ("REQUESTED_TASKS", include_str!("sql/fragments/requested_tasks.sql")),
    ("AS_OWNER", "SECURITY DEFINER SET search_path = pg_catalog, pg_temp"),
    // Plans must not depend on statistics: a table that was empty when it was analysed may have a million rows a minute later.
    ("BY_ONE_KEY", "SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan"),
    (
        "BY_KEYS",
        "SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off\n    \
         SET enable_memoize = off SET jit = off SET array_nulls = on SET plan_cache_mode = force_generic_plan",
    ),
    // A session that waits for a lock outlives the client that has given it up. So clients wait, and sessions do not.
    ("IMPATIENT", "SET lock_timeout = 250"),
    (
        "IS_SUBSCRIBED",
        "EXISTS (SELECT FROM pg_subscription_rel JOIN pg_subscription s ON s.oid = srsubid WHERE subenabled AND srrelid = to_regclass('ponos.commits'))",
    ),
    // The keys of advisory locks: see `sql/waiting.sql`.
    ("BUSY_LOCK", "hashtext('ponos busy'), hashtext('SCHEMA_NAME')"),
    ("RESULTS_LOCK", "hashtext('ponos results'), hashtext('SCHEMA_NAME')"),
    ("GATE_LOCKS", "hashtext('ponos gate')"),
    // The cursor of an inbox of which nothing was read.
    ("WHOLE_INBOX", "ARRAY[0, NULL, NULL]::bigint[]"),
    (
        "RESTORE_SESSIONS",
        "(SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'pg_restore')",
    ),
];

/// The channel of a schema's notifications.
pub(crate) fn channel(schema: &str) -> String {
    format!("ponos_{schema}")
}

/// The text of a file for one schema. Its name has been [checked](ponos_base::url::PostgresUrl::schema_of).
pub(crate) fn expand(sql: &str, schema: &str) -> String {
    let sql = CLAUSES.iter().fold(sql.to_owned(), |sql, (word, clause)| sql.replace(word, clause.trim_end()));
    let quoted = format!("\"{schema}\"");
    sql.replace("ponos.", &format!("{quoted}."))
        .replace("SCHEMA_NAME", &quoted)
        .replace("CHANNEL", &channel(schema))
        .replace("PROTOCOL_NUMBER", &PROTOCOL_FORMAT.to_string())
        .replace("FORMAT_NUMBER", &FORMAT.to_string())
        .replace("VACANT_MS", &VACANT.as_millis().to_string())
        .replace("MAX_BUSY_MS", &MAX_BUSY_TIME.as_millis().to_string())
        .replace("COMMIT_INTERVAL_MS", &COMMIT_INTERVAL.as_millis().to_string())
        .replace("MAX_AWAITED_REQUESTS", &MAX_AWAITED_REQUESTS.to_string())
        .replace(
            "DIVERGENCE_PREFIX",
            &DIVERGENCE_PREFIX.bytes().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat(),
        )
        .replace("UNHURRIED_FLAG", &Flags::UNHURRIED.0.to_string())
        .replace("UNBOUNDED", &NEVER.to_string())
        .replace("LARGE_VALUE_BYTES", &LARGE_VALUE_BYTES.to_string())
        .replace("HEARTBEATS_FLAG", &Flags::HEARTBEATS.0.to_string())
        .replace("TABLE_COUNT", &TABLES.matches("CREATE TABLE").count().to_string())
}

/// The SQL that creates or migrates a schema, unless it is current. It is one statement, so any tool for migrations can run it.
#[must_use]
pub fn script(schema: &str) -> String {
    let routines = ROUTINES.join("\n").replace("\nCREATE ", "\nCREATE OR REPLACE ");
    let sql = SCRIPT.replace("ALL_TABLES", TABLES).replace("ALL_ROUTINES", &routines);
    expand(&sql, schema)
}

/// The statement by which a user's transaction adds a request, and its one parameter.
///
/// # Errors
/// `Invalid` for a name that Postgres cannot store.
pub fn statement(schema: &str, request: &Request) -> Result<(String, String)> {
    if let Some((field, _)) = request.fields.iter().find(|(_, value)| value.contains('\0')) {
        return Err(Error::invalid(format!(
            "the {field} has a zero byte, which no text of Postgres can have"
        )));
    }
    let data = STANDARD.encode(&request.data);
    let mut fields: BTreeMap<&str, &str> =
        request.fields.iter().map(|(name, value)| (&**name, &**value)).collect();
    fields.insert("data", &data);
    let parameter = serde_json::to_string(&fields).expect("texts are JSON");
    Ok((format!("SELECT \"{schema}\".submit($1)"), parameter))
}

/// The fields of a request, from the JSON in its row.
pub(crate) fn fields_of(json: &str) -> BTreeMap<String, String> {
    let fields: BTreeMap<String, serde_json::Value> = serde_json::from_str(json).unwrap_or_default();
    let text = |value| match value {
        serde_json::Value::Null => None,
        serde_json::Value::String(text) => Some(text),
        other => Some(other.to_string()),
    };
    fields.into_iter().filter_map(|(name, value)| Some((name, text(value)?))).collect()
}
