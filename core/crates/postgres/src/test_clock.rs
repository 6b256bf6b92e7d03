//! The test clock of a schema (`clock=test`).
//!
//! A schema gets it in the transaction that creates it, or never, and then refuses all other clients. So no test can move the time of
//! another program. Before each call, a client tells the server how far its process is ahead.

use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

use ponos_base::time;
use ponos_model::error::{Error, Result};

use crate::database::Database;
use crate::schema;

const ROUTINES: &str = include_str!("sql/test_clock.sql");

/// One client's hold on that clock.
#[derive(Default)]
pub(crate) struct TestClock {
    /// The lead of this process that the server knows.
    published_lead_ms: AtomicU64,
}

/// A number that no other process has, on any machine or after a fork.
fn process_token() -> u64 {
    static RANDOM: LazyLock<u64> = LazyLock::new(time::random_u64);
    // It has to fit a signed bigint.
    (*RANDOM >> 1) ^ u64::from(std::process::id())
}

fn process_lead_ms() -> u64 {
    time::whole_ms(time::settable::ahead())
}

impl TestClock {
    /// The SQL that creates a schema with a test clock. It leaves one alone that another client has created meanwhile.
    pub(crate) fn script(name: &str) -> String {
        let creation = schema::script(name);
        let routines = schema::expand(ROUTINES, name);
        format!(
            "DO $test$ BEGIN
                PERFORM pg_advisory_xact_lock(hashtext('ponos'), hashtext('{name}'));
                LOCK TABLE pg_catalog.pg_namespace IN ACCESS SHARE MODE;
                IF to_regclass('\"{name}\".format') IS NULL THEN
                    EXECUTE $creation${creation}$creation$;
                    {routines}
                END IF;
            END $test$"
        )
    }

    /// Takes the clock of an existing schema for this process.
    pub(crate) async fn attach(database: &Database) -> Result<()> {
        let question = "SELECT to_regclass('ponos.test_clock_lead') IS NOT NULL";
        let has_test_clock: bool = database.ask(question).await?.get(0);
        if !has_test_clock {
            return Err(Error::invalid(format!(
                "the schema {} was created without clock=test, so its time cannot be moved: name a new one with schema=",
                database.schema
            )));
        }
        let call = format!(
            "SELECT ponos.attach_test_clock(PROTOCOL_NUMBER, {}, {})",
            process_token(),
            process_lead_ms()
        );
        database.ask(&call).await.map(drop)
    }

    /// Moves the schema's clock as far as that of the process was moved.
    pub(crate) async fn publish(&self, database: &Database) -> Result<()> {
        let lead_ms = process_lead_ms();
        if lead_ms > self.published_lead_ms.load(Ordering::SeqCst) {
            database.ask(&format!("SELECT ponos.move_test_clock({}, {lead_ms})", process_token())).await?;
            self.published_lead_ms.fetch_max(lead_ms, Ordering::SeqCst);
        }
        Ok(())
    }
}
