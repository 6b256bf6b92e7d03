//! The checkpoints of a task, as users see them.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::checkpoint::{CheckpointKind, CheckpointState, Stored};
use ponos_pool_model::pool::durable::mailbox::{Envelope, mailbox_of};
use ponos_pool_model::pool::{NEVER, records};
use smol_str::SmolStr;

use crate::pool::shared::task::Task;

/// A checkpoint of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CheckpointInfo {
    /// Its name.
    pub name: String,
    /// What makes its value.
    pub kind: CheckpointKind,
    /// Whether it has its outcome, and which.
    pub state: CheckpointState,
    /// When it was first stored.
    pub began: Option<Deadline>,
    /// When it got its outcome.
    pub ended: Option<Deadline>,
    /// While it is pending: the end of its sleep, its time-out, or its next try.
    pub due: Option<Deadline>,
    /// How often its function or its child has failed.
    pub failures: usize,
    /// The id of its child task.
    pub child: Option<String>,
    /// The error of its last failure.
    pub error: Option<String>,
    /// Its value as it is stored; empty unless it is done.
    pub value: Bytes,
}

impl CheckpointInfo {
    fn new(name: SmolStr, Stored { checkpoint, value }: Stored, now: u64) -> Self {
        let ended = checkpoint.ended_by(now);
        let has_slept = checkpoint.is_pending() && ended.is_some();
        let text = |bytes: &[u8]| (!bytes.is_empty()).then(|| String::from_utf8_lossy(bytes).into_owned());
        let value = if mailbox_of(&name).is_some() { Envelope::open(value).message.payload } else { value };
        Self {
            name: name.into(),
            kind: checkpoint.kind,
            state: if has_slept { CheckpointState::Done } else { checkpoint.state },
            began: Deadline::new(checkpoint.began),
            ended: ended.and_then(Deadline::new),
            due: Deadline::new(checkpoint.due).filter(|due| ended.is_none() && due.get() < NEVER),
            failures: checkpoint.failures as usize,
            child: text(checkpoint.child.as_bytes()),
            error: text(&checkpoint.error),
            value,
        }
    }
}

impl Task {
    /// Returns its checkpoints, oldest first. A task that is done or cancelled has them while its
    /// [record](crate::pool::WorkOptions::keep_record_bytes) is kept.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: three round trips, and one more for every 125 checkpoints.
    #[boxed]
    pub async fn checkpoints(&self) -> Result<Vec<CheckpointInfo>> {
        let listed = async {
            let _pass = self.enter().await?;
            let shared = &self.shared;
            let task = shared.or_gone(shared.task(&self.id).await?).await?;
            let (summary, mut all) = shared.checkpoints(&task).await?;
            // They are being deleted, a page at a time.
            if matches!(task.head.state, records::State::Done | records::State::Cancelled) && !summary.keeps {
                all.clear();
            }
            // A sleep that the end of its task has cut short is not over.
            let now = if task.head.state.has_ended() { task.head.at / 1_000 } else { shared.engine.now() };
            Ok(all.into_iter().map(|(name, stored)| CheckpointInfo::new(name, stored, now)).collect())
        };
        listed.await.map_err(self.at("task.checkpoints"))
    }
}
