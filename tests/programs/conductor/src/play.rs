//! Runs scenarios side by side: they wait more than they work.

use std::sync::Arc;

use ponos_test_support::{RedisServer, SqliteFile};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use crate::conductor::Stage;
use crate::driver::Program;
use crate::report::Report;
use crate::scenario::Scenario;

/// How many are run at a time.
const AT_ONCE: usize = 4;

/// Where a scenario is run.
#[derive(Debug)]
pub enum Place {
    /// On the memory engine, under a name of its own.
    Memory(String),
    /// On a SQLite file of its own.
    Sqlite,
    /// In the database with this URL, which names a schema of its own.
    Postgres(String),
    /// On the server with this URL, under a prefix of its own. A scenario that has a server to itself is run there.
    Redis(String, String),
}

/// One run of a scenario.
#[derive(Debug)]
pub struct Play {
    /// What the report calls it.
    pub what: String,
    /// What happens.
    pub scenario: Scenario,
    /// Which driver each actor is.
    pub actors: Vec<(String, Program)>,
    /// Where it is run.
    pub place: Place,
    /// The text of the refusal at which it has to end.
    pub refusal: Option<String>,
}

impl Play {
    async fn run(self) -> Result<(), String> {
        let own = self.scenario.server.as_ref().map(|arguments| {
            let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
            RedisServer::with(&arguments)
        });
        let file = SqliteFile::new();
        let url = match self.place {
            Place::Sqlite => file.url(),
            Place::Postgres(url) => url,
            Place::Memory(name) => format!("memory://{name}"),
            Place::Redis(server, prefix) => {
                format!("{}?prefix={prefix}:", own.as_ref().map_or(server, RedisServer::url))
            }
        };
        let mut stage = Stage::start(&self.actors, url)?;
        stage.server = own;
        match (stage.play(&self.scenario).await, self.refusal) {
            (Ok(()), None) => stage.finish().await,
            (Ok(()), Some(refusal)) => Err(format!("it was not refused with {refusal:?}")),
            (Err(failure), Some(refusal)) if failure.contains(&refusal) => Ok(()),
            (Err(failure), _) => Err(failure),
        }
    }
}

/// Runs them all, and adds what came of them to the report.
pub async fn run(mut plays: Vec<Play>, report: &mut Report) {
    // Drivers are reused, and a clock that is ahead of the server's stays so.
    plays.sort_by_key(|play| play.scenario.moves_clock());
    let room = Arc::new(Semaphore::new(AT_ONCE));
    let mut running = JoinSet::new();
    for play in plays {
        let permit = room.clone().acquire_owned().await;
        running.spawn(async move {
            let _permit = permit;
            (play.what.clone(), play.run().await)
        });
    }
    while let Some(done) = running.join_next().await {
        let (what, result) = done.unwrap_or_else(|panic| ("a scenario".to_owned(), Err(panic.to_string())));
        report.add(&what, result);
    }
}
