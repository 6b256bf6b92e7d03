//! Publishing to a stream with parts: each call goes to one part.

use std::time::Duration;

use bytes::Bytes;
use ponos_engine::Statement;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::parts::index_of;
use ponos_model::stream::directory::routing_name;

use super::{Parted, refusal};
use crate::stream::{Message, PublishOptions, Published, Stream};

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
}

fn named(part: &Stream, published: Published) -> Published {
    Published { id: published.id.map(|id| part.shared.global_id(id)), ..published }
}
