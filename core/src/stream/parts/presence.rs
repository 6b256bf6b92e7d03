//! The existence of the parts. All are created before the first write, so one that is absent beside a used one has lost its data.

use futures_util::stream::{FuturesUnordered, StreamExt};
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};

use super::Parted;
use super::directory::create_empty;
use crate::parts::{SHARD_PATIENCE, SLOW_PART, ask_all, unless_missing};
use crate::stream::{Shared, Stream};

impl Parted {
    /// Whether the next write probably creates the stream, on an engine that can lose one part alone.
    pub(super) fn seems_absent(&self) -> bool {
        !self.set.iter().any(seems_alive) && self.set.link.client.engine.has_shards()
    }

    /// Creates the parts that answer. It reports no error, because the write that follows has to fail only with its own part.
    #[boxed]
    pub(super) async fn create_empty_parts(&self) {
        if self.set.verify().await.is_ok() {
            let creations: Vec<_> = self.streams.iter().map(create_if_absent).collect();
            ask_all(SLOW_PART, creations).await;
        }
    }

    /// A write may have begun an incarnation of the stream. It is done, so this fails only if nobody would ever see it.
    #[boxed]
    pub(super) async fn after_creation(&self) -> Result<()> {
        let completing = async {
            self.set.verify().await?;
            time::within(time::after(SHARD_PATIENCE), "creating the parts", self.begin_together()).await
        };
        if let Err(error) = completing.await {
            tracing::debug!(stream = self.set.link.id.name, %error, "the directory is checked again later");
        }
        // Only now, because concurrent writes have to wait for the check too.
        self.set.confirm_existing_parts();
        self.set.check_current().map_err(|error| error.with_maybe_applied(true))
    }

    /// Creates the other parts if one exists. A time to live counts from the creation of each part, and
    /// the settings of one that does not exist are not kept for ever.
    #[boxed]
    pub(super) async fn begin_together(&self) -> Result<()> {
        // A reading may be older than a `destroy`.
        if self.set.iter().any(seems_alive) && self.exists().await? {
            (0..self.streams.len()).for_each(|index| self.set.doubts.set(index, true));
            let creations: Vec<_> = self.streams.iter().map(create_if_absent).collect();
            let created = ask_all(SLOW_PART, creations).await;
            if let Some(own) = created.iter().position(Result::is_ok) {
                self.set.agree(own, None).await?;
            }
            // A slow part gets the whole timeout.
            if created.iter().any(Result::is_err) {
                self.change_all(create_if_absent).await?;
            }
            self.set.confirm_existing_parts();
        }
        Ok(())
    }

    /// To be called if only some parts seem to exist. A handle that may write creates the others, and one that inspects fails.
    #[boxed]
    pub(super) async fn report_lost_part(&self) -> Result<()> {
        // Elsewhere no part is lost alone, and a publish by SQL creates only its own.
        if !self.set.link.client.engine.has_shards() {
            return Ok(());
        }
        // Another program may be creating or destroying them.
        time::sleep_awake(time::awake() + SHARD_PATIENCE).await;
        let found = self.read_all(part_exists).await?;
        let Some(lost) = found.iter().position(|exists| !exists).filter(|_| found.contains(&true)) else {
            return Ok(());
        };
        // Otherwise the program that was creating them has died.
        if !self.read_all(is_used).await?.contains(&true) {
            return Ok(());
        }
        let part = &self.streams[lost].shared;
        if part.is_inspected {
            return Err(part.explain(Error::unavailable(
                "its server has no data of it: restore that, or open the stream, which creates it empty",
            )));
        }
        tracing::warn!(
            stream = part.id.name,
            part = lost,
            "the server has no data of a part, so it begins empty"
        );
        self.begin_together().await
    }

    /// Whether any part exists. It waits for a missing part only if no other one does.
    #[boxed]
    pub(super) async fn exists(&self) -> Result<bool> {
        let mut answers: FuturesUnordered<_> = self.streams.iter().map(part_exists).collect();
        let mut outcome = Ok(false);
        while let Some(answer) = answers.next().await {
            if matches!(answer, Ok(true)) {
                return answer;
            }
            outcome = outcome.and(answer);
        }
        outcome
    }

    /// The parts that answer and have their data, so that metrics go on for those. Without any, it is all parts.
    #[boxed]
    pub(in crate::stream) async fn without_missing_parts(&self) -> Result<Self> {
        let reads: Vec<_> = self.streams.iter().map(part_exists).collect();
        let found = ask_all(SHARD_PATIENCE, reads)
            .await
            .into_iter()
            .map(unless_missing)
            .collect::<Result<Vec<_>>>()?;
        let is_lost = found.contains(&Some(true))
            && found.contains(&Some(false))
            && (found.contains(&None) || self.report_lost_part().await.is_err());
        let is_present = |part: &&Stream| match found[part.shared.part_index()] {
            Some(exists) => exists || !is_lost,
            None => !found.contains(&Some(true)),
        };
        Ok(Self { set: self.set.clone(), streams: self.streams.iter().filter(is_present).cloned().collect() })
    }
}

fn seems_alive(part: &Shared) -> bool {
    let reading = part.tracker.reading();
    reading.generation > 0 && !reading.record.is_due(part.engine.now())
}

/// Whether it has had an event, or has a group.
async fn is_used(part: &Stream) -> Result<bool> {
    let shared = &part.shared;
    let groups = time::within(shared.deadline(), "asking for the groups", shared.link.groups());
    let (tail, groups) = tokio::try_join!(biased; shared.ask(), groups)?;
    Ok(!groups.is_empty() || tail.is_some_and(|tail| tail.last.seq > 0 || tail.due.is_some()))
}

async fn part_exists(part: &Stream) -> Result<bool> {
    part.shared.ask().await.map(|tail| tail.is_some()).map_err(|error| part.shared.explain(error))
}

pub(super) async fn create_if_absent(part: &Stream) -> Result<()> {
    let shared = &part.shared;
    if shared.ask().await?.is_some() {
        return Ok(());
    }
    time::within(shared.deadline(), "creating a part", create_empty(&*shared.link)).await?;
    if let Some(tail) = shared.ask().await? {
        shared.after_write(tail.last.generation, shared.deadline()).await;
    }
    Ok(())
}
