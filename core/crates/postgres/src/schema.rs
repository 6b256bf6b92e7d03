//! The schema: its SQL, its creation, and the statements that users run in it.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ponos_model::error::{Error, Result};
use ponos_store::machine::requests::Request;
use tokio_postgres::Client;
use tokio_postgres::types::Type;

use crate::errors::of_driver;

/// The format of the schemas that this release creates and reads.
pub(crate) const FORMAT: i32 = 1;

const PARTS: [&str; 5] = [
    include_str!("sql/tables.sql"),
    include_str!("sql/protocol.sql"),
    include_str!("sql/requests.sql"),
    include_str!("sql/views.sql"),
    include_str!("sql/roles.sql"),
];

/// Words of the files that stand for clauses. The plans of the functions must not depend on statistics: a table that was empty when it
/// was analysed may have a million rows a minute later.
const CLAUSES: [(&str, &str); 3] = [
    ("AS_OWNER", "SECURITY DEFINER SET search_path = pg_catalog, pg_temp"),
    ("BY_ONE_KEY", "SET enable_seqscan = off SET plan_cache_mode = force_generic_plan"),
    (
        "BY_KEYS",
        "SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off\n    \
         SET enable_memoize = off SET jit = off SET array_nulls = on SET plan_cache_mode = force_generic_plan",
    ),
];

/// Whether the schema exists, whether it is one of Ponos, and whether it has anything else.
const LOOK: &str = "
    SELECT count(n.oid) > 0, count(c.oid) FILTER (WHERE c.relname IN ('format', 'commits', 'rows')) = 3, count(c.oid) > 0
    FROM pg_catalog.pg_namespace n LEFT JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid WHERE n.nspname = $1";

/// The channel of a schema's notifications.
pub(crate) fn channel(schema: &str) -> String {
    format!("ponos_{schema}")
}

/// The statements that fill an empty schema. Its name has been [checked](ponos_base::url::PostgresUrl::schema_of).
fn contents(schema: &str) -> String {
    let mut sql = PARTS.join("\n");
    for (word, clause) in CLAUSES {
        sql = sql.replace(word, clause);
    }
    let quoted = format!("\"{schema}\"");
    sql.replace("ponos.", &format!("{quoted}."))
        .replace("SCHEMA_NAME", &quoted)
        .replace("CHANNEL", &channel(schema))
}

/// The SQL that creates a schema, unless it is there. It is one statement, so any tool for migrations can run it.
#[must_use]
pub fn script(schema: &str) -> String {
    format!(
        "-- The schema of Ponos, in format {FORMAT}.
DO $script$ BEGIN
PERFORM pg_advisory_xact_lock(hashtext('ponos'), hashtext('{schema}'));
-- It has to see what the last holder of the lock has created, also in an older snapshot.
LOCK TABLE pg_catalog.pg_namespace IN ACCESS SHARE MODE;
IF to_regnamespace('\"{schema}\"') IS NULL THEN
    CREATE SCHEMA \"{schema}\";
ELSIF to_regclass('\"{schema}\".format') IS NOT NULL THEN
    RETURN;
END IF;

{}
END $script$;
",
        contents(schema)
    )
}

/// Creates the schema if that is needed and allowed, and checks its format.
pub(crate) async fn prepare(client: &Client, schema: &str, migrates: bool) -> Result<()> {
    let found = client.query_typed_one(LOOK, &[(&schema, Type::TEXT)]).await.map_err(of_driver)?;
    let [is_ours, has_tables]: [bool; 2] = [found.get(1), found.get(2)];
    if !is_ours && has_tables {
        return Err(Error::invalid(format!(
            "the schema {schema} has tables that are not those of ponos: name another one with schema="
        )));
    }
    if !is_ours && !migrates {
        return Err(Error::invalid(format!(
            "the database has no schema {schema} of ponos: check the url, run the output of `ponos sql`, or add migrate=true"
        )));
    }
    if !is_ours {
        client
            .batch_execute(&script(schema))
            .await
            .map_err(|error| cannot_create(schema, of_driver(error)))?;
    }
    let check = format!("SELECT \"{schema}\".check_format($1)");
    client.query_typed_one(&check, &[(&FORMAT, Type::INT4)]).await.map(drop).map_err(of_driver)
}

fn cannot_create(schema: &str, error: Error) -> Error {
    let cause = error.message().split("; ").next().unwrap_or_default();
    let message = format!(
        "the schema {schema} cannot be created: {cause}; it needs Postgres 14 or newer, and the right to create it, \
         or else have its owner run the output of `ponos sql`"
    );
    if error.passes() { error } else { Error::invalid(message) }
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
