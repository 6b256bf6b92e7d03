//! Serving a group by handlers of another language: it fetches what is for them, and says how they ended.
//!
//! So nothing of it is ever run by a thread of the core, and an event counts as delivered only when it was fetched.

use ponos_handler::{Condition, End, Fetched};
use ponos_model::error::Result;

use super::consumer::TERMS;
use super::{Consumer, Consumers, ServeOptions, Serving};
use crate::stream::Stream;
use crate::stream::sink::{Delivery, Sink};

impl Stream {
    /// As [`Stream::serve_with`], for handlers that the caller runs.
    ///
    /// # Errors
    /// The same.
    #[doc(hidden)]
    pub async fn serve_hosted(&self, group: &str, options: ServeOptions) -> Result<Serving> {
        self.join(group, options, None).await
    }
}

#[doc(hidden)]
impl Serving {
    /// What gives the events: handlers may answer them by themselves.
    #[must_use]
    pub fn sink(&self) -> &Sink {
        &self.sink
    }

    /// Waits until there is something to [fetch](Self::fetch), or the end.
    pub async fn ready(&self) {
        match &self.consumers {
            Consumers::One(consumer) => consumer.ready().await,
            Consumers::Parts(parts) => parts.ready().await,
        }
    }

    /// What is there for handlers, with at most so many events; `None` at the end.
    #[must_use]
    pub fn fetch(&self, most: usize) -> Option<Fetched<Delivery>> {
        match &self.consumers {
            Consumers::One(consumer) => consumer.fetch(most),
            Consumers::Parts(parts) => parts.fetch(most),
        }
    }

    /// These handlers have finished: each event is acknowledged, or delivered again if there is an error.
    pub fn reply(&self, ended: Vec<(u64, End)>) {
        match &self.consumers {
            Consumers::One(consumer) => consumer.reply(ended),
            Consumers::Parts(parts) => parts.reply(ended),
        }
    }
}

impl Consumer {
    pub(in crate::stream) async fn ready(&self) {
        tokio::select! {
            biased;
            () = self.runtime.until(Condition::HasChanges) => {}
            () = self.has_work() => {}
        }
    }

    pub(in crate::stream) fn fetch(&self, most: usize) -> Option<Fetched<Delivery>> {
        self.runtime.fetch(most, |capacity| self.take(capacity).map(|event| (TERMS, event)).collect())
    }

    pub(in crate::stream) fn reply(&self, ended: Vec<(u64, End)>) {
        if ended.is_empty() {
            return;
        }
        let pass = self.answers.enter();
        let finished = self.runtime.reply(ended);
        self.member.finish(finished.len());
        let answered = self.answer(finished);
        self.tasks.spawn(async move {
            answered.await;
            drop(pass);
        });
    }
}
