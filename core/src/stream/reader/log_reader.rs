//! The reader of one log: a stream without parts, or one part.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ponos_base::rt::set;
use ponos_base::time::{self, Instant};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::stream::cursor::{Cursor, Gap, Step, Transition};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::topic::Topics;
use tokio::sync::watch;

use crate::handle::Handle;
use crate::stream::Stream;
use crate::stream::event::{Event, Item};
use crate::stream::local::Known;
use crate::stream::options::ReaderOptions;
use crate::stream::shared::Shared;

/// How many events are read from the engine in one step.
const PAGE: usize = 500;

/// How long to wait before an engine that is out of reach is asked again.
const AGAIN: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(in crate::stream) struct LogReader {
    pub(in crate::stream) shared: Arc<Handle<Shared>>,
    topics: Topics,
    cursor: Cursor,
    /// The last event that was given, or passed over with nothing left to give.
    given: EventId,
    items: VecDeque<Item>,
    known: watch::Receiver<Known>,
    /// Is set when its handle ends.
    end: watch::Receiver<bool>,
    /// The newest generation that was over when it looked last.
    over: u64,
    pace: Option<Pace>,
}

/// How events of the past are spread in time.
#[derive(Debug)]
struct Pace {
    speed: f64,
    /// Later events are not of the past.
    until: u64,
    /// The time at which the past begins, if another part has an earlier event.
    origin: Option<u64>,
    /// The time of the first event, and when it was given.
    began: Option<(u64, Instant)>,
}

impl Stream {
    #[boxed]
    pub(in crate::stream) async fn log_reader(&self, options: ReaderOptions) -> Result<LogReader> {
        let open = || async {
            let _pass = self.shared.enter()?;
            let topics = options.check()?;
            self.shared.listen().await?; // `start` asks for what was
            let known = self.shared.local.watch();
            let end = self.shared.end.subscribe();
            let (cursor, lost) = self.start(options.from).await?;
            let over = known.borrow().over;
            let until = self.shared.engine.now();
            let pace = options.replay.map(|speed| Pace { speed, until, origin: None, began: None });
            let (shared, given) = (self.shared.clone(), cursor.at);
            let items = lost.map(Item::Gap).into_iter().collect();
            Ok(LogReader { shared, topics, cursor, given, items, known, end, over, pace })
        };
        self.shared
            .client
            .through_outages(open)
            .await
            .map_err(|error: Error| error.at("stream.reader", self.name()))
    }
}

impl LogReader {
    pub(in crate::stream) async fn ready(&mut self) -> Result<bool> {
        loop {
            if let Some(until) = self.front_is_early() {
                time::sleep_until(until).await;
            }
            if !self.items.is_empty() {
                return Ok(true);
            }
            if self.known.borrow().closed || *self.end.borrow() {
                return Ok(false);
            }
            match self.fill().await {
                Err(error) if error.kind() == ErrorKind::Closed => return Ok(false),
                filled => filled.map_err(|error| error.at("reader.next", &self.shared.id.name))?,
            }
        }
    }

    pub(in crate::stream) fn try_next_batch(&mut self, max: usize) -> Vec<Item> {
        let mut batch = Vec::with_capacity(max.min(self.items.len()));
        let expired_before = self.shared.known_expired_before();
        while batch.len() < max && self.front_is_early().is_none() {
            let Some(item) = self.take(expired_before) else { break };
            batch.push(item);
        }
        batch
    }

    pub(in crate::stream) fn position(&self) -> EventId {
        if self.items.is_empty() { self.cursor.at } else { self.given }
    }

    pub(in crate::stream) fn has_max_age(&self) -> bool {
        self.shared.known_expired_before().is_some()
    }

    pub(in crate::stream) fn take_next(&mut self) -> Option<Item> {
        self.take(self.shared.known_expired_before())
    }

    /// The next item, unless it has to wait.
    pub(in crate::stream) fn due_item(&mut self) -> Option<&Item> {
        if self.front_is_early().is_some() { None } else { self.items.front() }
    }

    pub(in crate::stream) const fn replay_from(&mut self, origin: Option<u64>) {
        if let Some(pace) = &mut self.pace {
            pace.origin = origin;
        }
    }

    fn take(&mut self, expired_before: Option<u64>) -> Option<Item> {
        let mut item = self.items.pop_front()?;
        if let Some(mut gap) = item.gap_if_expired(expired_before) {
            while let Some(more) = self.items.front().and_then(|next| next.gap_if_expired(expired_before)) {
                gap.next = more.next;
                self.items.pop_front();
            }
            item = Item::Gap(Gap { count: gap.next.seq - gap.first_missing.seq, ..gap });
        }
        self.given = item.position();
        Some(item)
    }

    /// Until when the next event is to wait, so that the past goes on as it went.
    fn front_is_early(&mut self) -> Option<Instant> {
        let pace = self.pace.as_mut()?;
        let Some(Item::Event(event)) = self.items.front() else { return None };
        if event.at > pace.until {
            self.pace = None;
            return None;
        }
        let (first, began) =
            *pace.began.get_or_insert_with(|| (pace.origin.unwrap_or(event.at), time::now()));
        let after = Duration::from_millis(event.at.saturating_sub(first)).div_f64(pace.speed);
        Some(began + after).filter(|until| *until > time::now())
    }

    /// Gets items, or waits until there is a reason to look for some.
    async fn fill(&mut self) -> Result<()> {
        // Marked first, so that a doubt that comes during the refresh wakes the reader again.
        self.known.mark_unchanged();
        if self.patient(self.shared.refresh_policy().await).await?.is_none() {
            return Ok(());
        }
        let known = *self.known.borrow();
        if known.closed {
            return Ok(());
        }
        if std::mem::replace(&mut self.over, known.over) < known.over && self.cursor.generation == 0 {
            // A generation has come and gone while it waited for the stream to exist: its end must not go unreported.
            self.cursor = Cursor::behind(EventId { generation: known.over, seq: 0 });
        }
        if known.last.generation != self.cursor.generation {
            return self.enter_generation(known.last.generation).await;
        }
        if known.last.seq <= self.cursor.at.seq {
            if self.items.is_empty() {
                // The senders live as long as `shared`.
                tokio::select! {
                    biased;
                    _ = self.known.changed() => {}
                    () = set(&mut self.end) => {}
                }
            }
            return Ok(());
        }
        if let Some(batch) = self.shared.local.recent(&self.cursor) {
            let Some(expired_before) = self.patient(self.shared.expired_before(batch.at).await).await? else {
                return Ok(());
            };
            self.advance(&batch, expired_before);
            // Each publish is a batch of its own: the other events that are known come along.
            while self.items.len() < PAGE
                && let Some(batch) = self.shared.local.recent(&self.cursor)
            {
                self.advance(&batch, expired_before);
            }
            return Ok(());
        }
        let reading = self.shared.link.read(self.cursor.next(), PAGE);
        let pages = time::within(self.shared.deadline(), "reading", reading).await;
        let Some(pages) = self.patient(pages).await? else { return Ok(()) };
        let Some(first) = pages.first() else { return self.pass_over().await };
        let Some(expired_before) = self.patient(self.shared.expired_before(first.at).await).await? else {
            return Ok(());
        };
        for page in &pages {
            if self.cursor.step(page) == Step::NewGeneration {
                self.shared.local.learn(EventId { generation: page.generation, seq: page.last() });
                break;
            }
            self.advance(page, expired_before);
        }
        Ok(())
    }

    /// The stream is in another generation now: finds out what is left of what was seen here.
    async fn enter_generation(&mut self, generation: u64) -> Result<()> {
        let common = match (self.cursor.at.generation, generation) {
            (0, _) | (_, 0) => None,
            _ => match self.patient(self.shared.trace(self.cursor.position()).await).await? {
                Some(common) => common,
                None => return Ok(()),
            },
        };
        match self.cursor.enter_generation(common, generation) {
            Transition::On => {}
            Transition::Back(gap) => self.items.push_back(Item::Gap(gap)),
            Transition::Ended => self.items.push_back(Item::Deleted),
        }
        Ok(())
    }

    fn advance(&mut self, batch: &Batch, expired_before: u64) {
        let has_expired = batch.at < expired_before;
        let gap = self.cursor.pass_to(if has_expired { batch.last() + 1 } else { batch.first });
        match (self.items.back_mut(), gap) {
            (Some(Item::Gap(before)), Some(gap)) if before.next == gap.first_missing => {
                before.next = gap.next;
                before.count += gap.count;
            }
            _ => self.items.extend(gap.map(Item::Gap)),
        }
        let (_, records) = self.cursor.advance(batch);
        let (generation, at) = (batch.generation, batch.at);
        let wanted = records.filter(|(_, record)| self.topics.matches(record.topic()));
        let event = |(seq, record): (u64, &_)| Event {
            id: EventId { generation, seq },
            at,
            record: Clone::clone(record),
        };
        self.items.extend(wanted.map(event).map(Item::Event));
    }

    /// The log has nothing where there should be something: it was trimmed, down to the last event if that was large.
    async fn pass_over(&mut self) -> Result<()> {
        let Some(Some(tail)) = self.patient(self.shared.ask().await).await? else { return Ok(()) };
        if tail.last.generation == self.cursor.generation
            && let Some(gap) = self.cursor.pass_to(tail.first)
        {
            self.items.push_back(Item::Gap(gap));
        } else {
            time::sleep(time::jitter(AGAIN)).await; // it is being written
        }
        Ok(())
    }

    /// `None`, after a pause, if the engine cannot answer now.
    async fn patient<T>(&self, result: Result<T>) -> Result<Option<T>> {
        match result {
            Ok(value) => Ok(Some(value)),
            Err(error) if error.passes() => {
                tracing::debug!(stream = self.shared.id.name, %error, "a reader waits for the engine");
                time::sleep(time::jitter(AGAIN)).await;
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_reader_that_cannot_go_on_waits_before_it_asks_again() -> Result<()> {
        let client = crate::Ponos::open("memory://waits").await?;
        let reader = client.stream("s").await?.log_reader(ReaderOptions::default()).await?;
        let began = time::now();
        let asked = reader.patient(Err::<(), _>(Error::unavailable("out of reach"))).await?;
        assert!(asked.is_none() && time::since(began) >= AGAIN / 2, "after {:?}", time::since(began));
        Ok(())
    }
}
