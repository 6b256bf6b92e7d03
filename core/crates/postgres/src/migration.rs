//! The creation and migration of the schema, and the schemas that a client leaves alone.

use ponos_engine::log;
use ponos_model::error::{Error, ErrorCode, Result, quoted};
use tokio_postgres::Row;

use crate::database::Database;
use crate::schema::{self, FORMAT, PROTOCOL_FORMAT};
use crate::test_clock::TestClock;

/// Returns the format of the schema, after creating or migrating it if that is needed and allowed.
pub(crate) async fn prepare(database: &Database, migrates: bool) -> Result<i32> {
    let schema = &database.schema;
    let found = database.ask(include_str!("questions/schema.sql")).await?;
    // A pooler's session would keep the lock on the clock after the test has ended.
    if database.has_test_clock && !database.is_direct() {
        return Err(Error::invalid("clock=test does not work through a pooler: name the server in the url"));
    }
    let holds = |fact| found.get::<_, bool>(fact);
    if holds("has_own_tables") && holds("has_keys") {
        if database.has_test_clock {
            return TestClock::attach(database).await.map(|()| FORMAT);
        }
        return migrate(database, migrates && holds("is_owner") && !holds("restore_runs")).await;
    }
    if holds("has_routines") || holds("has_own_tables") || holds("restore_runs") {
        return Err(Error::unavailable(format!(
            "the schema {schema} is half restored, or pg_restore has yet to create it: let the restore end, or drop the schema"
        )));
    }
    if holds("has_tables") {
        return Err(Error::invalid(format!(
            "the schema {schema} has tables that are not those of ponos: name another one with schema="
        )));
    }
    if !migrates {
        let remedy = if database.is_running() {
            "it was dropped, or the url leads to another database now; restore it, or run the output of `ponos sql`"
        } else {
            "check the url, run the output of `ponos sql`, or add migrate=true"
        };
        let message = format!("the database has no schema {schema} of ponos: {remedy}");
        return Err(Error::invalid(message).with_code(ErrorCode::SchemaMissing));
    }
    spare_subscribers(&found)?;
    let script = if database.has_test_clock { TestClock::script(schema) } else { schema::script(schema) };
    database.run_script(&script).await.map_err(|error| cannot_create(schema, error))?;
    if database.has_test_clock {
        TestClock::attach(database).await?;
    }
    Ok(FORMAT)
}

/// A migration that only brings speed must not hold up the users of the views. It does wait for another client that migrates.
const IMPATIENCE: &str = "SELECT pg_advisory_xact_lock(hashtext('ponos'), hashtext(btrim('SCHEMA_NAME', '\"'))); SET LOCAL lock_timeout = 250; ";

async fn migrate(database: &Database, is_allowed: bool) -> Result<i32> {
    let format = database.ask("SELECT coalesce(ponos.check_format(FORMAT_NUMBER), 1)").await?.get(0);
    if format >= FORMAT {
        return Ok(format);
    }
    let mut error = None;
    if is_allowed {
        let impatience = if format >= PROTOCOL_FORMAT { IMPATIENCE } else { "" };
        let script = schema::expand(impatience, &database.schema) + &schema::script(&database.schema);
        match database.run_script(&script).await {
            Ok(()) => return Ok(FORMAT),
            Err(failure) => error = Some(failure),
        }
    }
    if format >= PROTOCOL_FORMAT {
        if let Some(error) = error.filter(Error::passes) {
            log!(
                warn,
                schema = database.schema,
                %error,
                "the schema keeps its older and slower format, maybe because an open transaction has read a view: run the output of `ponos sql`"
            );
        }
        return Ok(format);
    }
    let error = error.map(|error| error.to_string());
    log!(
        warn,
        schema = database.schema,
        format,
        error,
        "the schema has an older format, which is not safe in a restore or a switchover: have its owner run the output of `ponos sql`"
    );
    Ok(format)
}

/// A subscriber stops at the first row of a table that it lacks, for all tables of its publication.
fn spare_subscribers(found: &Row) -> Result<()> {
    let Some(publication) = found.get::<_, Option<&str>>("publication") else { return Ok(()) };
    if found.get("has_subscribers") {
        return Err(Error::invalid(format!(
            "the schema is not created: the publication {} is FOR ALL TABLES, so its subscribers would stop at the new tables. \
             Run the output of `ponos sql` on them and then here, or let the publication name its tables",
            quoted(publication)
        )));
    }
    log!(
        warn,
        publication,
        "a publication FOR ALL TABLES gets the tables of ponos: its subscribers need the schema too"
    );
    Ok(())
}

fn cannot_create(schema: &str, error: Error) -> Error {
    let cause = error.message().split("; ").next().unwrap_or_default();
    let message = format!(
        "the schema {schema} cannot be created: {cause}; it needs Postgres 14 or newer, and the right to create it, \
         or else have its owner run the output of `ponos sql`"
    );
    if error.passes() { error } else { Error::invalid(message) }
}
