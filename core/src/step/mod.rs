//! Steps: writes to maps and events for streams of one scope, all done or none.
//!
//! A step is committed alone, or together with the acknowledgement of an event (`ack`) or the end of a task (`companion`).

mod ack;
mod companion;

use std::sync::Arc;

pub(crate) use self::companion::Companion;
use ponos_macros::boxed;

use ponos_base::retry::Attempts;
use ponos_base::rt::Pass;
use ponos_base::time::{self, Instant};
use ponos_engine::Verdict as MapVerdict;
use ponos_engine::step::{Home, Outcome, Settlement, Step};
use ponos_model::error::{Error, Result};
use ponos_model::limits;
use ponos_model::map::value::Position;
use ponos_model::stream::group::Answer;
use ponos_model::stream::log::{Refusal, Verdict as StreamVerdict};
use ponos_model::stream::record::EventId;

use crate::map::{self, TxnBuilder};
use crate::stream::{self, Ack, Message, Stream, refused};

/// Writes to maps and new events for streams, in one atomic step: all or nothing. Nothing happens before
/// [`StepBuilder::commit`], or before an event is acknowledged with the step
/// ([`Answer::ack_with`](stream::Answer::ack_with)).
///
/// All maps and streams have to be in one scope: open them with [`Ponos::scope`](crate::Ponos::scope). A map
/// or stream that is opened without a scope is in the scope with its own name.
///
/// A transaction on one map needs no builder: `event.ack_with(totals.txn().incr("orders", 1))`.
#[derive(Debug, Default)]
#[must_use = "a step does nothing before it is committed, or an event is acknowledged with it"]
pub struct StepBuilder {
    home: Option<Home>,
    maps: Vec<map::Part>,
    streams: Vec<stream::Part>,
    wrong: Option<Error>,
}

/// Where the objects of a step were before it was tried for the first time.
struct Before {
    maps: Vec<Position>,
    streams: Vec<EventId>,
}

impl From<TxnBuilder> for StepBuilder {
    fn from(txn: TxnBuilder) -> Self {
        Self::new().map(txn)
    }
}

impl StepBuilder {
    /// An empty step.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds the writes of a transaction on a map. Its conditions become conditions of the whole step. Only
    /// once for each map.
    pub fn map(mut self, txn: TxnBuilder) -> Self {
        match txn.part() {
            Ok(part) => {
                let twice = self.maps.iter().any(|other| other.id() == part.id());
                self.check(part.home(), twice, &part.id().name);
                self.maps.push(part);
            }
            Err(error) => self.refuse(error),
        }
        self
    }

    /// Adds events for a stream. Only once for each stream.
    pub fn publish(mut self, stream: &Stream, messages: impl IntoIterator<Item = Message>) -> Self {
        match stream::Part::new(stream, &messages.into_iter().collect::<Vec<_>>()) {
            Ok(part) => {
                let twice = self.streams.iter().any(|other| other.id() == part.id());
                self.check(part.home(), twice, &part.id().name);
                self.streams.push(part);
            }
            Err(error) => self.refuse(error),
        }
        self
    }

    /// Does the step.
    ///
    /// *Errors*: `Invalid` if it is empty, has over 1,000 operations and events, or a part is bad; `Conflict`
    /// if a condition does not hold; then nothing has changed; otherwise the errors of its parts.
    /// *Consistency*: when this returns, the local copies of the maps show the step. At the engine nobody
    /// ever sees only a part of it. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::StepBuilder;
    /// use ponos::stream::Message;
    /// let shop = ponos::Ponos::open("memory://").await?.scope("shop");
    /// let (stock, events) = (shop.map("stock").await?, shop.stream("events").await?);
    /// let step = StepBuilder::new().map(stock.txn().incr("pen", -1));
    /// step.publish(&events, [Message::new("sold", "pen")]).commit().await?;
    /// assert_eq!(stock.get("pen").as_deref(), Some(&b"-1"[..]));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn commit(mut self) -> Result<()> {
        let done = async {
            if let Some(wrong) = self.wrong.take() {
                return Err(wrong);
            }
            let home = self.home.clone().ok_or_else(|| Error::invalid("the step is empty"))?;
            self.run(&home, None).await
        };
        done.await.map_err(|error| error.at("step.commit", ""))
    }

    fn check(&mut self, home: Home, twice: bool, name: &str) {
        let first = self.home.get_or_insert_with(|| home.clone());
        let (ours, theirs) = (first.scope.clone(), home.scope);
        if ours != theirs
            && [&ours, &theirs].iter().any(|scope| ponos_model::parts::Part::of_scope(scope).is_some())
        {
            self.refuse(Error::invalid(
                "a step cannot be atomic across parts: write first and in a way that can be repeated, or use a pool or stream without parts",
            ));
        } else if ours != theirs {
            let message = format!(
                "a step stays in one scope: {name:?} is in {theirs:?}, not in {ours:?}; open both with client.scope()"
            );
            self.refuse(Error::invalid(message));
        } else if !Arc::ptr_eq(&first.engine, &home.engine) {
            self.refuse(Error::invalid(format!("a step stays in one client: {name:?} is another's")));
        } else if twice {
            self.refuse(Error::invalid(format!("{name:?} is in the step twice: put both parts into one")));
        }
    }

    fn refuse(&mut self, error: Error) {
        self.wrong.get_or_insert(error);
    }

    /// Keeps what has a part in the step open until it is done; what is closed would never show it.
    fn enter(&self) -> Result<Vec<Pass>> {
        let maps = self.maps.iter().map(map::Part::enter);
        maps.chain(self.streams.iter().map(stream::Part::enter)).collect()
    }

    /// Has the step done, once. With a settlement comes whether the group had given the event for sure.
    #[boxed]
    async fn run(&self, home: &Home, settle: Option<(Settlement, bool)>) -> Result<()> {
        let (settle, was_given) = settle.unzip();
        let _passes = self.enter()?;
        self.check_size()?;
        let before = Before {
            maps: self.maps.iter().map(map::Part::position).collect(),
            streams: self.streams.iter().map(stream::Part::position).collect(),
        };
        let deadline = time::now() + home.timeout;
        self.before_writing(deadline).await?;
        let mut attempts = Attempts::until(deadline);
        loop {
            let step = self.step(home, settle.clone(), attempts.repeats.then_some(&before));
            if let Some(outcome) = attempts.make("the step", home.engine.step(step)).await? {
                return self.outcome(outcome, was_given.filter(|_| attempts.repeats), deadline).await;
            }
        }
    }

    fn check_size(&self) -> Result<()> {
        let operations: usize = self.maps.iter().map(map::Part::len).sum();
        let events: usize = self.streams.iter().map(stream::Part::len).sum();
        limits::check_parts("the step", operations + events)?;
        let maps = self.maps.iter().map(|part| (part.size(), part.max_value()));
        let events = self.streams.iter().map(|part| (part.size(), part.max_value()));
        let (bytes, most) =
            maps.chain(events).fold((0, 0), |(sum, most), (size, max)| (sum + size, most.max(max)));
        limits::check("the step", bytes, most)
    }

    /// The step as the engine gets it; for a retry, with where everything was before the first attempt.
    fn step(&self, home: &Home, settle: Option<Settlement>, retry: Option<&Before>) -> Step {
        let before = |at: usize| retry.and_then(|before| before.maps.get(at)).copied();
        let maps = self.maps.iter().enumerate().map(|(at, part)| part.request(before(at))).collect();
        let before = |at: usize| retry.and_then(|before| before.streams.get(at)).copied();
        let publishes = self.streams.iter().enumerate().map(|(at, part)| part.request(before(at))).collect();
        Step { scope: home.scope.clone(), settle, pool: None, maps, publishes }
    }

    /// What came of it; `tried`, if there was an attempt before, says whether the group had given the event then.
    async fn outcome(&self, outcome: Outcome, tried: Option<bool>, deadline: Instant) -> Result<()> {
        match outcome {
            Outcome::Done { maps, publishes } => {
                let shown = self.shown(maps, deadline).await;
                self.after_publishing(&publishes, deadline).await;
                shown
            }
            // The event is settled, and nobody but us could: an attempt whose answer was lost has done it all.
            Outcome::GroupRefuses(Answer::Lost(_)) if tried == Some(true) => Ok(()),
            Outcome::GroupRefuses(Answer::Lost(_)) if tried == Some(false) => {
                let message = "the connection was lost while the event was being handed out";
                Err(Error::unavailable(message).with_maybe_applied(true))
            }
            Outcome::GroupRefuses(_) => Err(Ack::refused().with_maybe_applied(tried.is_some())),
            refusal => Err(self.refusal(refusal)),
        }
    }

    async fn before_writing(&self, deadline: Instant) -> Result<()> {
        for part in &self.maps {
            part.before_write(deadline).await?;
        }
        Ok(())
    }

    async fn after_publishing(&self, verdicts: &[StreamVerdict], deadline: Instant) {
        for (part, verdict) in self.streams.iter().zip(verdicts) {
            part.after_write(verdict, deadline).await;
        }
    }

    /// Waits until the local copies of the maps show what was done.
    async fn shown(&self, maps: Vec<MapVerdict>, deadline: Instant) -> Result<()> {
        for (part, verdict) in self.maps.iter().zip(maps) {
            part.shown(verdict, deadline).await?;
        }
        Ok(())
    }

    /// The error for a step that was not done.
    fn refusal(&self, outcome: Outcome) -> Error {
        let part = self.maps.first();
        match outcome {
            Outcome::Unmatched => Error::conflict("a condition of the step does not hold"),
            Outcome::MapRefuses(refusal) if let Some(part) = part => part.refused(refusal),
            Outcome::StreamRefuses(refusal) => refused(refusal),
            Outcome::Unknown => refused(Refusal::Unknown),
            _ => Error::internal("an engine refuses what was not asked of it"),
        }
    }
}
