//! What worker pools promise, on real engines.

mod batches;
mod calls;
mod checkpoints;
mod children;
mod composition;
mod contention;
mod costs;
mod crashes;
mod departures;
mod deploys;
mod durable_costs;
mod exact_replay;
mod faults;
mod groups;
mod interruptions;
mod limits;
mod lost_keys;
mod metrics;
mod misuse;
mod moves;
mod names;
mod odd_servers;
mod on_dead;
mod operator;
mod options;
mod pushes;
mod queue;
mod recovery;
mod replay;
mod residents;
mod retention;
mod running;
mod scale;
mod steps;
mod stopped;
mod tenants;
mod traces;
mod values;
mod waits;

use std::sync::Arc;
use std::time::Duration;

use ponos::pool::{Handlers, Job, Task, TaskState};
use ponos::{Bytes, Error, Result};
use ponos_test_support::{RedisServer, patient, soon, until};

/// Runs a story on every engine, with a URL of its own.
async fn everywhere<F: Future<Output = Result<()>>>(story: impl Fn(String) -> F) {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in [format!("memory://{}", server.port()), file.url(), server.url()] {
        let told = soon("the story", story(patient(&url))).await;
        assert!(told.is_ok(), "{url}: {told:?}");
    }
}

/// A handler of this kind that takes so many milliseconds as its payload says, and the jobs that it has started.
#[allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]
fn sleepers(kind: &str) -> (Handlers, tokio::sync::mpsc::UnboundedReceiver<Job>) {
    let (tell, started) = tokio::sync::mpsc::unbounded_channel();
    let sleep = move |job: Job| {
        let time = Duration::from_millis(String::from_utf8_lossy(job.payload()).parse().unwrap_or(0));
        drop(tell.send(job));
        async move {
            tokio::time::sleep(time).await;
            Ok::<_, Error>(())
        }
    };
    (Handlers::new().on(kind, sleep), started)
}

/// Takes the next task, as the loop of another language does.
async fn fetch(worker: &ponos::pool::Worker) -> Box<ponos::border::HostedTask> {
    loop {
        soon("a task", worker.runtime().until(ponos::border::Condition::HasChanges)).await;
        let fetched = worker.runtime().exchange(Vec::new(), 1, |run| worker.task(run));
        if let Some(task) = fetched.expect("it has not ended").begins.pop() {
            return task;
        }
    }
}

async fn reaches(task: &Task, state: TaskState) -> Result<()> {
    until(state.as_str(), async || Ok(task.info().await?.state == state)).await
}

/// What handlers have done to the world, in order.
#[derive(Clone, Default)]
struct Effects(Arc<parking_lot::Mutex<Vec<String>>>);

impl Effects {
    /// Notes an effect, and returns its name as its result.
    async fn make(&self, name: &str) -> Result<Bytes> {
        self.0.lock().push(name.to_owned());
        Ok(name.to_owned().into())
    }

    fn all(&self) -> Vec<String> {
        self.0.lock().clone()
    }

    /// Handlers for one kind, which get these effects.
    fn on<R, F>(&self, kind: &str, handler: impl Fn(Job, Self) -> F + Send + Sync + 'static) -> Handlers
    where
        F: Future<Output = Result<R>> + Send + 'static,
        R: Into<ponos::pool::Done> + 'static,
    {
        let effects = self.clone();
        Handlers::new().on(kind, move |job| handler(job, effects.clone()))
    }
}
