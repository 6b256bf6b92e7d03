//! Random durable functions. The payload of a task is the seed of its program, and its result says what each call has returned.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, try_join_all};
use parking_lot::Mutex;
use ponos::pool::{Done, Job, TaskOptions};
use ponos::{Bytes, Error, ErrorKind, Map, Result};
use ponos_test_support::Chance;
use tokio::time::sleep;

/// Longer than any run of a test.
const NEVER: Duration = Duration::from_secs(7 * 86_400);

/// What the handlers of all processes have seen.
#[derive(Default)]
pub(super) struct Seen {
    /// The tokens of the checkpoints whose outcome a handler has got.
    stored: BTreeSet<String>,
    /// The signals that a handler waits for, or is about to: a task and a name.
    pub(super) wanted: Vec<(String, String)>,
    pub(super) faults: Vec<String>,
    /// How often a handler has been just before a write, or just behind it.
    pub(super) points: usize,
}

/// The code of one process.
#[derive(Clone)]
pub(super) struct Program {
    pub(super) seen: Arc<Mutex<Seen>>,
    /// Counts how often the steps of `once_with` were done.
    pub(super) steps: Map,
    /// New code has a checkpoint that old code lacks, and begins parallel branches in the other order.
    pub(super) is_new: bool,
    /// Is called with the number of each point.
    pub(super) at_point: Arc<dyn Fn(usize) + Send + Sync>,
}

impl Program {
    /// A payload is a seed, a depth and the number of rounds that are left.
    pub(super) async fn run(self, job: Job) -> Result<Done> {
        let text = String::from_utf8_lossy(job.payload()).into_owned();
        let numbers: Vec<u64> = text.split(' ').map(|number| number.parse().unwrap()).collect();
        let [seed, depth, rounds] = numbers[..] else { panic!("{text}") };
        if self.is_new {
            self.once(&job, "added", 1).await?;
        }
        let said = self.branch(&job, format!("{seed}"), Chance::new(seed), depth).await?;
        Ok(match (rounds, seed % 5) {
            (1.., _) => Done::Again(format!("{} {depth} {}", seed + 1, rounds - 1).into()),
            (_, 0) if depth < 2 => Done::GiveUp(said),
            _ => said.into(),
        })
    }

    fn point(&self) {
        let mut seen = self.seen.lock();
        seen.points += 1;
        let number = seen.points;
        drop(seen);
        (self.at_point)(number);
    }

    /// The work of a function, which must not run once its outcome is stored.
    async fn work(&self, job: &Job, name: &str, milliseconds: u64) -> Bytes {
        if self.seen.lock().stored.contains(&job.token_of(name)) {
            self.seen.lock().faults.push(format!("{name} of {} has run again", job.id()));
        }
        sleep(Duration::from_millis(milliseconds)).await;
        self.point();
        name.to_owned().into()
    }

    async fn once(&self, job: &Job, name: &str, milliseconds: u64) -> Result<String> {
        let value = job.once(name, self.work(job, name, milliseconds).map(Ok::<_, Error>)).await?;
        self.seen.lock().stored.insert(job.token_of(name));
        Ok(text(&value))
    }

    fn branch<'a>(
        &'a self,
        job: &'a Job,
        path: String,
        mut chance: Chance,
        depth: u64,
    ) -> BoxFuture<'a, Result<String>> {
        Box::pin(async move {
            let mut said = Vec::new();
            for number in 0..chance.between(1, 4) {
                self.point();
                said.push(self.call(job, format!("{path}.{number}"), chance.branch(), depth).await?);
            }
            self.point();
            Ok(said.join(","))
        })
    }

    async fn call(&self, job: &Job, name: String, mut chance: Chance, depth: u64) -> Result<String> {
        let time = Duration::from_millis(*chance.pick(&[0, 30, 900, 4_000]));
        let child = format!("{} {} 0", chance.below(1 << 40), depth.saturating_sub(1));
        Ok(match chance.below(if depth == 0 { 7 } else { 11 }) {
            0 | 1 => self.once(job, &name, *chance.pick(&[1, 40, 2_500])).await?,
            2 => {
                let doomed = async || Err::<Bytes, _>(text(&self.work(job, &name, 5).await));
                let error = lasting(job.once_retried(&name, 1, doomed).await)?;
                self.seen.lock().stored.insert(job.token_of(&name));
                error
            }
            3 => job.once_with(&name, self.steps.txn().incr(&name, 1)).await.map(|()| "step".to_owned())?,
            4 => job.sleep(&name, time).await.map(|()| "slept".to_owned())?,
            5 => {
                self.seen.lock().wanted.push((job.id(), name.clone()));
                format!("{:?}", job.wait(&name, chance.percent(50).then_some(NEVER)).await?)
            }
            6 => format!("{:?}", job.wait(&name, Some(time)).await?),
            7 => lasting(job.call(&name, "program", child, TaskOptions::default()).await)?,
            8 => {
                let (lost, won) = (format!("{name} lost"), format!("{name} won"));
                job.start(&won, "program", child, TaskOptions::default()).await?;
                let winner = job.first(&name, &[&lost, &won], Some(NEVER)).await?;
                format!("{winner:?} {}", lasting(job.join(&won).await)?)
            }
            _ => {
                let mut branches: Vec<_> = (0..3)
                    .map(|number| self.branch(job, format!("{name}|{number}"), chance.branch(), depth - 1))
                    .collect();
                if self.is_new {
                    branches.reverse();
                }
                let mut said = try_join_all(branches).await?;
                said.sort();
                format!("({})", said.join("|"))
            }
        })
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// A result, or the stored error that every run gets. That names a child by its random id, so only its end counts.
fn lasting(result: Result<Bytes>) -> Result<String> {
    match result {
        Err(error) if error.kind() == ErrorKind::Conflict => Ok(format!(
            "failed {}",
            error.message().split_once("with: ").map_or_else(|| error.message(), |(_, end)| end)
        )),
        result => result.map(|value| text(&value)),
    }
}
