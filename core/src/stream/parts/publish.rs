//! Publishing to a stream with parts: each call goes to one part.

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::TryFutureExt;
use ponos_base::time;
use ponos_engine::Statement;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::parts::index_of;
use ponos_model::stream::directory::routing_name;
use ponos_model::stream::log::Publish;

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
        let home = self.home_of([&options])?;
        if options.if_exists && self.exists().await? {
            options.if_exists = false;
        }
        if !options.if_exists && self.seems_absent() {
            self.create_for(|part| part.single(topic, &payload, options.clone())).await;
        }
        let publish = |part: Stream| {
            let (payload, options) = (payload.clone(), options.clone());
            async move { Ok(named(&part, part.publish_with(topic, payload, options).await?)) }
        };
        self.in_one_part(home, 1, publish).await
    }

    #[boxed]
    pub(in crate::stream) async fn publish_batch(
        &self,
        mut messages: Vec<Message>,
    ) -> Result<Vec<Published>> {
        let home = self.home_of(messages.iter().map(|message| &message.options))?;
        if messages.iter().any(|message| message.options.if_exists) && self.exists().await? {
            messages.iter_mut().for_each(|message| message.options.if_exists = false);
        }
        if !messages.iter().any(|message| message.options.if_exists) && self.seems_absent() {
            self.create_for(|part| part.batch(&messages)).await;
        }
        let publish = |part: Stream| {
            let messages = messages.clone();
            async move {
                let published = part.publish_batch(messages).await?;
                Ok(published.into_iter().map(|published| named(&part, published)).collect())
            }
        };
        self.in_one_part(home, messages.len() as u64, publish).await
    }

    pub(in crate::stream) fn publish_statement(
        &self,
        topic: &str,
        payload: Bytes,
        options: PublishOptions,
    ) -> Result<Statement> {
        let any = || self.set.spreader.next(1, self.set.events_per_turn());
        self.streams[self.home_of([&options])?.unwrap_or_else(any)].publish_statement(topic, payload, options)
    }

    #[boxed]
    pub(in crate::stream) async fn request(
        &self,
        topic: &str,
        payload: Bytes,
        timeout: Duration,
    ) -> Result<Bytes> {
        self.set.check_current()?;
        let request = |part: Stream| {
            let payload = payload.clone();
            async move {
                match part.request(topic, payload, timeout).await {
                    // This says nothing about the part: no consumer may have replied.
                    Err(error) if error.kind() == ErrorKind::Timeout && error.maybe_applied() => {
                        Ok(Err(error))
                    }
                    outcome => outcome.map(Ok),
                }
            }
        };
        self.in_one_part(None, 1, request).await?
    }

    /// Creates all parts for a first publish, unless its part would refuse it.
    async fn create_for(&self, request: impl FnOnce(&Stream) -> Result<Publish>) {
        let part = &self.streams[0];
        if part.shared.enter().is_ok() && request(part).is_ok() {
            self.create_empty_parts().await;
        }
    }

    /// The index of the part of these events; `None` if any can take them.
    fn home_of<'a>(&self, events: impl IntoIterator<Item = &'a PublishOptions>) -> Result<Option<usize>> {
        self.set.check_current()?;
        let mut common = None;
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
        }
        Ok(common.map(|name| index_of(name.as_bytes(), self.streams.len())))
    }

    /// Publishes in the part `home`, or else in any that can take the events.
    async fn in_one_part<T, F: Future<Output = Result<T>>>(
        &self,
        home: Option<usize>,
        events: u64,
        publish: impl Fn(Stream) -> F,
    ) -> Result<T> {
        let spreader = &self.set.spreader;
        let probe = |index: usize| self.streams[index].shared.link.tail().map_ok(drop);
        let probe =
            |index: usize| time::within(self.streams[index].shared.deadline(), "the answer", probe(index));
        let (index, outcome) = loop {
            let index = match home {
                Some(index) => index,
                None => spreader.choose(events, self.set.events_per_turn(), probe).await,
            };
            let outcome = publish(self.streams[index].clone()).await;
            spreader.note(index, &outcome);
            if home.is_some() || !spreader.may_try_another(&outcome) {
                break (index, outcome);
            }
        };
        let published = outcome.map_err(|error| self.streams[index].shared.explain(error))?;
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
