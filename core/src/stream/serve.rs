//! Serving a group: its events go to a handler of the program, and what that returns is their answer.

mod consumer;
mod hosted;
mod limit;

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use ponos_base::rt::Tasks;
use ponos_handler::{Cancellation, check_concurrency};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};

use self::consumer::Dispatch;
pub(super) use self::consumer::{Consumer, Starter};
use self::limit::SharedLimit;
use super::options::SinkOptions;
use super::sink::{Delivery, Sink, Source};
use super::{PartedServing, Stream};

/// Options of [`Stream::serve_with`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServeOptions {
    /// Options of the group and of this consumer. Its `max_in_flight` applies too; with parts, to each of them.
    pub sink: SinkOptions,
    /// How many events may be processed at the same time. Default: 64.
    pub concurrency: usize,
    /// How long handlers may continue after [`Serving::close`], before they are cancelled. Default: 10 s.
    pub grace: Duration,
    /// The limit of another consumer, and its concurrency when it was named.
    shared: Option<(SharedLimit, usize)>,
}

impl Default for ServeOptions {
    fn default() -> Self {
        Self { sink: SinkOptions::default(), concurrency: 64, grace: Duration::from_secs(10), shared: None }
    }
}

impl ServeOptions {
    /// Sets the options of the group and of this consumer.
    #[must_use]
    pub fn sink(mut self, options: SinkOptions) -> Self {
        self.sink = options;
        self
    }

    /// Sets how many events may be processed at the same time.
    #[must_use]
    pub const fn concurrency(mut self, events: usize) -> Self {
        self.concurrency = events;
        self
    }

    /// Sets how long handlers may continue after [`Serving::close`], before they are cancelled.
    #[must_use]
    pub const fn grace(mut self, time: Duration) -> Self {
        self.grace = time;
        self
    }

    /// Shares the `concurrency` of another consumer, usually of another stream: it then limits their handlers
    /// together. When a handler ends, the next one is of the waiting consumer that has the fewest running.
    ///
    /// Any number of consumers can share a limit. Each has its own group, handler, lease and grace, and is
    /// closed by itself. `serving` may be closed already.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::stream::ServeOptions;
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let audit = async |event: ponos::Delivery, _| {
    ///     println!("{}: {:?}", event.stream(), event.payload());
    ///     Ok::<(), std::io::Error>(())
    /// };
    /// let options = ServeOptions::default().concurrency(8);
    /// let sales = client.stream("sales").await?.serve_with("audit", options, audit).await?;
    /// let options = ServeOptions::default().share_with(&sales);
    /// let refunds = client.stream("refunds").await?.serve_with("audit", options, audit).await?;
    /// sales.close().await?; // refunds are still served
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn share_with(mut self, serving: &Serving) -> Self {
        let limit = serving.limit.clone();
        self.concurrency = limit.concurrency();
        self.shared = Some((limit, self.concurrency));
        self
    }

    fn limit(&self, parts: usize) -> Result<SharedLimit> {
        let concurrency = self.concurrency;
        check_concurrency(concurrency)?;
        if parts > 1 && self.sink.max_in_flight < concurrency.min(SinkOptions::default().max_in_flight) {
            return Err(Error::invalid(
                "in a stream with parts, max_in_flight bounds the handlers of each part: lower concurrency instead",
            ));
        }
        match &self.shared {
            None => Ok(SharedLimit::new(concurrency)),
            Some((limit, shared)) if *shared == concurrency => Ok(limit.clone()),
            Some((_, shared)) => Err(Error::invalid(format!(
                "concurrency={concurrency} differs from the shared limit of {shared}: leave it out"
            ))),
        }
    }
}

impl Stream {
    /// Joins a consumer group, and calls `handler` for each event. `Ok` acknowledges the event. After an
    /// error or a panic it is delivered again, after the [`backoff`](SinkOptions::backoff) of the group. A
    /// group without one waits 100 ms, and twice as long after each further failure, up to 30 s. By default
    /// this never ends: see [`max_deliver`](SinkOptions::max_deliver) and
    /// [`dead_letter`](SinkOptions::dead_letter).
    ///
    /// *Errors*: as [`Stream::sink`]. *Consistency*: at least once. The event stays with its handler as long
    /// as it runs; there is no `ack_wait`. If another consumer gets it all the same, the handler is
    /// [cancelled](Cancellation). A handler may also acknowledge the event itself, for example with
    /// [`Delivery::ack_with`], as its last action. *Cost*: as [`Stream::sink`], and a round trip for each
    /// acknowledgement; concurrent ones share it.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let orders = client.stream("serve").await?;
    /// let billing = orders.serve("billing", async |event, _| {
    ///     println!("bill {:?}", event.payload());
    ///     Ok::<(), std::io::Error>(())
    /// });
    /// let billing = billing.await?;
    /// orders.publish("created", "7").await?;
    /// billing.close().await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn serve<H, F, E>(&self, group: &str, handler: H) -> Result<Serving>
    where
        H: Fn(Delivery, Cancellation) -> F + Send + Sync + 'static,
        F: Future<Output = Result<(), E>> + Send + 'static,
        E: Display + 'static,
    {
        self.serve_with(group, ServeOptions::default(), handler).await
    }

    /// As [`Stream::serve`], with options.
    ///
    /// *Errors*: `Invalid` for an option out of its limits.
    pub async fn serve_with<H, F, E>(&self, group: &str, options: ServeOptions, handler: H) -> Result<Serving>
    where
        H: Fn(Delivery, Cancellation) -> F + Send + Sync + 'static,
        F: Future<Output = Result<(), E>> + Send + 'static,
        E: Display + 'static,
    {
        let handler = Arc::new(handler);
        let dispatch =
            move |consumer: &Arc<Consumer>| consumer.tasks.spawn(consumer.clone().dispatch(handler.clone()));
        self.join(group, options, Some(Box::new(dispatch))).await
    }

    #[boxed]
    async fn join(&self, group: &str, options: ServeOptions, dispatch: Option<Dispatch>) -> Result<Serving> {
        let limit = options.limit(self.parts()).map_err(|error| error.at("stream.serve", self.name()))?;
        let ServeOptions { sink, grace, .. } = options;
        let sink = self.sink_with(group, sink).await?;
        let starter = Starter { stream: self.clone(), limit: limit.clone(), dispatch };
        let consumers = match &sink.0 {
            Source::Log(sink) => Consumers::One(starter.start(sink.clone())?),
            Source::Parts(sink) => {
                let tasks = Tasks::new().ok_or_else(|| self.shared.closed())?;
                Consumers::Parts(PartedServing::start(sink.clone(), starter, grace, tasks)?)
            }
        };
        Ok(Serving { consumers, sink, limit, grace })
    }
}

/// A group whose events go to a handler, until this is closed or dropped. Dropping it stops the handlers at
/// once, at their next `await`; their events go to other consumers.
#[derive(Debug)]
#[must_use = "dropped, it ends at once"]
pub struct Serving {
    consumers: Consumers,
    sink: Sink,
    limit: SharedLimit,
    grace: Duration,
}

#[derive(Debug)]
enum Consumers {
    One(Arc<Consumer>),
    Parts(Arc<PartedServing>),
}

impl Drop for Serving {
    fn drop(&mut self) {
        match &self.consumers {
            Consumers::One(consumer) => consumer.stop(),
            Consumers::Parts(parts) => parts.stop(),
        }
    }
}

impl Serving {
    /// Takes no more events, lets handlers finish, and leaves the group. Handlers that still run after the
    /// `grace` are cancelled. Two seconds later they are stopped at their next `await`, and their events go
    /// to other consumers. That uses up no delivery.
    ///
    /// *Errors*: as [`Serving::ended`]. If you cancel this call, closing continues.
    pub async fn close(&self) -> Result<()> {
        match &self.consumers {
            Consumers::One(consumer) => consumer.begin_closing(self.grace),
            Consumers::Parts(parts) => parts.begin_closing(),
        }
        self.ended().await
    }

    /// Waits until the handlers have ended, because this, the stream or the client was closed.
    ///
    /// *Errors*: the error that ended it, as [`Sink::next`](super::Sink::next) returns it, or the error of
    /// leaving the group, as [`Sink::close`](super::Sink::close) returns it. Cancel safe.
    pub async fn ended(&self) -> Result<()> {
        match &self.consumers {
            Consumers::One(consumer) => consumer.ended().await,
            Consumers::Parts(parts) => parts.ended().await,
        }
    }

    /// Changes how many events may be processed at the same time. Handlers that are already running continue.
    /// A [shared](ServeOptions::share_with) limit changes for all of its consumers.
    ///
    /// *Errors*: `Invalid` for a number out of its limits.
    pub fn set_concurrency(&self, events: usize) -> Result<()> {
        check_concurrency(events).map_err(|error| error.at("serving.set_concurrency", ""))?;
        self.limit.set_concurrency(events);
        Ok(())
    }

    /// How many events are being processed, were done, and failed.
    #[must_use]
    pub fn counts(&self) -> ServeCounts {
        match &self.consumers {
            Consumers::One(consumer) => consumer.counts(),
            Consumers::Parts(parts) => parts.counts(),
        }
    }
}

/// How many events are being processed, were done, and failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServeCounts {
    /// How many handlers are running.
    pub running: usize,
    /// How many handlers have succeeded.
    pub done: u64,
    /// How many handlers have failed.
    pub failed: u64,
    /// How many handlers ended too late: they were no longer waited for, or another consumer had the event.
    pub abandoned: u64,
    /// How often a handler has blocked its event loop for over a second; not in Rust.
    pub blocked: u64,
}
