//! Publishing to a stream with parts: each call goes to one part.

use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{FuturesUnordered, StreamExt};
use ponos_base::time;
use ponos_engine::Statement;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::parts::index_of;
use ponos_model::stream::directory::routing_name;

use super::directory::{SHARD_PATIENCE, create_empty};
use super::{Parted, refusal};
use crate::stream::{Message, PublishOptions, Published, Shared, Stream};

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn publish(
        &self,
        topic: &str,
        payload: Bytes,
        mut options: PublishOptions,
    ) -> Result<Published> {
        let part = self.route([&options])?;
        if options.if_exists && self.exists().await? {
            options.if_exists = false;
        }
        let outcome = part.publish_with(topic, payload, options).await;
        Ok(named(part, self.after_publish(part, outcome).await?))
    }

    #[boxed]
    pub(in crate::stream) async fn publish_batch(
        &self,
        mut messages: Vec<Message>,
    ) -> Result<Vec<Published>> {
        let part = self.route(messages.iter().map(|message| &message.options))?;
        if messages.iter().any(|message| message.options.if_exists) && self.exists().await? {
            messages.iter_mut().for_each(|message| message.options.if_exists = false);
        }
        let outcome = part.publish_batch(messages).await;
        Ok(self
            .after_publish(part, outcome)
            .await?
            .into_iter()
            .map(|published| named(part, published))
            .collect())
    }

    pub(in crate::stream) fn publish_statement(
        &self,
        topic: &str,
        payload: Bytes,
        options: PublishOptions,
    ) -> Result<Statement> {
        self.route([&options])?.publish_statement(topic, payload, options)
    }

    #[boxed]
    pub(in crate::stream) async fn request(
        &self,
        topic: &str,
        payload: Bytes,
        timeout: Duration,
    ) -> Result<Bytes> {
        let part = self.route([&PublishOptions::default()])?;
        match part.request(topic, payload, timeout).await {
            // This says nothing about the part: no consumer may have replied.
            Err(error) if error.kind() == ErrorKind::Timeout && error.maybe_applied() => Err(error),
            outcome => self.after_publish(part, outcome).await,
        }
    }

    /// The one part of these events.
    fn route<'a>(&self, events: impl IntoIterator<Item = &'a PublishOptions>) -> Result<&Stream> {
        self.set.check_current()?;
        let mut common = None;
        let mut count = 0;
        for options in events {
            if options.expect_last.is_some() {
                return Err(refusal("expect_last", "each part numbers its own events"));
            }
            if routing_name(&options.key, &options.dedup_id)
                .is_some_and(|name| *common.get_or_insert(name) != name)
            {
                return Err(refusal(
                    "batch with several keys",
                    "only one part can take it atomically: publish a batch for each key, or single events \
                     concurrently (a dedup_id counts as the key of an event without one)",
                ));
            }
            count += 1;
        }
        let by_name = common.map(|name| index_of(name.as_bytes(), self.streams.len()));
        Ok(&self.streams[by_name.unwrap_or_else(|| self.set.take_turn(count))])
    }

    async fn after_publish<T>(&self, part: &Stream, outcome: Result<T>) -> Result<T> {
        let index = part.shared.part_index();
        self.set.set_missing(index, outcome.as_ref().is_err_and(|error| error.is_outage()));
        let published = outcome.map_err(|error| part.shared.explain(error))?;
        if self.set.has_new_generation(index) {
            self.after_creation().await?;
        }
        self.set.check_current().map_err(|error| error.with_maybe_applied(true))?;
        Ok(published)
    }

    /// A write may have begun a life of the stream. It is done, so this fails only if nobody would ever see it.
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

    /// Creates the other parts if one with settings exists. A time to live counts from the creation of each part, and
    /// the settings of one that does not exist are not kept for ever.
    #[boxed]
    pub(super) async fn begin_together(&self) -> Result<()> {
        let has_settings = |part: &Shared| {
            let record = part.tracker.reading().record;
            !record.policy.is_empty() && !record.is_due(part.engine.now())
        };
        if self.set.iter().any(has_settings) {
            self.change_all(create_if_absent).await?;
            self.set.confirm_existing_parts();
        }
        Ok(())
    }

    /// Whether any part exists. It waits for a missing part only if no other one does.
    #[boxed]
    async fn exists(&self) -> Result<bool> {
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
}

async fn part_exists(part: &Stream) -> Result<bool> {
    part.shared.ask().await.map(|tail| tail.is_some()).map_err(|error| part.shared.explain(error))
}

async fn create_if_absent(part: &Stream) -> Result<()> {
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

fn named(part: &Stream, published: Published) -> Published {
    Published { id: published.id.map(|id| part.shared.whole_id(id)), ..published }
}
