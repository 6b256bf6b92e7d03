//! Fan-in: several streams read as one.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_core::Stream as Pollable;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::stream::merge::Merge;

use super::event::Item;
use super::options::{LONGEST, ReaderOptions, millis};
use super::parts::MergedParts;
use super::pull::{Pull, Pulled};
use super::reader::Source;
use super::{Reader, Stream};

/// An item of one of several streams.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Merged {
    /// The number of its stream, in the order in which the streams were given, from 0.
    pub stream: usize,
    /// Whether it came too late: an event that belongs after it was already returned.
    pub late: bool,
    /// The item.
    pub item: Item,
}

/// Several streams, read as one. Events are ordered by time, then by the number of the stream; events of one
/// stream always keep their order.
///
/// An event waits until all other streams have shown a later one, but at most `max_wait`. An event that comes
/// too late for its place is returned at once, and marked as `late`. Gaps and deletions come at their place
/// in the stream.
pub struct MergedReader {
    streams: Vec<Stream>,
    readers: Vec<Pin<Box<Pulled<Reader>>>>,
    /// One for each reader.
    inputs: Vec<Input>,
    /// The streams with parts, by their numbers.
    parted: BTreeMap<usize, MergedParts>,
    /// The time of the latest event that was returned.
    latest: u64,
    merge: Merge<Item>,
    /// How many streams are at their end.
    ended: usize,
    began: time::Instant,
}

#[derive(Clone, Copy)]
struct Input {
    stream: usize,
    part: usize,
}

impl std::fmt::Debug for MergedReader {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "MergedReader({} streams, {} events wait)", self.streams.len(), self.merge.len())
    }
}

/// How long an event waits for those of other streams, by default.
pub const MAX_WAIT: Duration = Duration::from_millis(50);

/// Reads several streams as one, each from where `options` says.
///
/// *Errors*: `Invalid` for no streams, a `max_wait` over 100 years, or bad options; otherwise as
/// [`Stream::reader_with`]. *Cost*: a round trip for each stream.
///
/// ```
/// # let runtime = tokio::runtime::Runtime::new()?;
/// # runtime.block_on(async {
/// use ponos::stream::{MAX_WAIT, ReaderOptions, merge};
/// let client = ponos::Ponos::open("memory://").await?;
/// let streams = [client.stream("a").await?, client.stream("b").await?];
/// let mut all = merge(&streams, ReaderOptions::default(), MAX_WAIT).await?;
/// streams[1].publish("t", "x").await?;
/// let first = all.next().await.expect("open")?;
/// assert_eq!(first.stream, 1);
/// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub async fn merge(streams: &[Stream], options: ReaderOptions, max_wait: Duration) -> Result<MergedReader> {
    if streams.is_empty() {
        return Err(Error::invalid("there are no streams to merge; give at least one").at("stream.merge", ""));
    }
    if max_wait > LONGEST {
        let message = format!("max_wait is {max_wait:?}; at most 100 years");
        return Err(Error::invalid(message).at("stream.merge", ""));
    }
    let mut readers = Vec::new();
    let mut inputs = Vec::new();
    let mut parted = BTreeMap::new();
    for (stream, handle) in streams.iter().enumerate() {
        let sources = match handle.reader_with(options.clone()).await?.0 {
            Source::Parts(reader) => {
                let (parts, readers) = MergedParts::new(reader);
                parted.insert(stream, parts);
                readers.into_iter().map(Source::Parts).collect()
            }
            single @ Source::Log(_) => vec![single],
        };
        inputs.extend((0..sources.len()).map(|part| Input { stream, part }));
        readers.extend(sources.into_iter().map(|source| Box::pin(Pulled::new(Reader(source)))));
    }
    let merge = Merge::new(readers.len(), millis(max_wait));
    Ok(MergedReader {
        streams: streams.to_vec(),
        readers,
        inputs,
        parted,
        merge,
        latest: 0,
        ended: 0,
        began: time::now(),
    })
}

impl Pull for Reader {
    type Item = Result<Item>;

    async fn pull(&mut self) -> Option<Result<Item>> {
        self.next().await
    }
}

impl MergedReader {
    /// The next item; `None` when all streams are closed in this client. Cancel safe.
    ///
    /// *Errors*: as [`Reader::next`].
    pub async fn next(&mut self) -> Option<Result<Merged>> {
        match self.ready().await {
            Ok(true) => self.take().map(Ok),
            Ok(false) => None,
            Err(error) => Some(Err(error)),
        }
    }

    /// Waits for an item, then returns all items that do not have to wait for other streams, at most `max`;
    /// empty when all streams are closed in this client.
    ///
    /// *Errors*: as [`Reader::next`]. Cancel safe. This is faster for many events.
    pub async fn next_batch(&mut self, max: usize) -> Result<Vec<Merged>> {
        self.ready().await?;
        Ok(self.try_next_batch(max.max(1)))
    }

    /// Waits until [`MergedReader::try_next_batch`] has items, and returns true; false when all streams are
    /// closed in this client. It takes no items.
    ///
    /// *Errors*: as [`Reader::next`]. Cancel safe.
    pub async fn ready(&mut self) -> Result<bool> {
        loop {
            std::future::poll_fn(|context| Poll::Ready(self.arrive(context))).await?;
            if self.merge.is_ready(self.now()) {
                return Ok(true);
            }
            if self.ended == self.readers.len() {
                return Ok(false);
            }
            let due = self.merge.due().map(|due| self.began + Duration::from_millis(due));
            let more = std::future::poll_fn(|context| match self.arrive(context) {
                Ok(false) => Poll::Pending,
                other => Poll::Ready(other.map(drop)),
            });
            tokio::select! {
                more = more => more?,
                () = until(due) => {}
            }
        }
    }

    /// What has arrived and need not wait, at most `max`, without waiting.
    pub fn try_next_batch(&mut self, max: usize) -> Vec<Merged> {
        std::iter::from_fn(|| self.take()).take(max).collect()
    }

    /// Ends it, as dropping it does.
    pub fn close(self) {}

    /// As [`Reader::has_max_age`], for any of its streams.
    #[doc(hidden)]
    #[must_use]
    pub fn has_max_age(&self) -> bool {
        self.streams.iter().any(|stream| stream.shared.known_expired_before().is_some())
    }

    fn now(&self) -> u64 {
        millis(time::now() - self.began)
    }

    fn take(&mut self) -> Option<Merged> {
        let merged = self.merge.pop(self.now())?;
        let stream = self.inputs[merged.stream].stream;
        let expired_before = self.streams[stream].shared.known_expired_before();
        let item = merged.event.gap_if_expired(expired_before).map_or(merged.event, Item::Gap);
        let mut late = false;
        if let Item::Event(event) = &item {
            // A part may have seemed to be at its end while this event was on its way.
            late = merged.late || (event.at() < self.latest && self.parted.contains_key(&stream));
            self.latest = self.latest.max(event.at());
        }
        Some(Merged { stream, late, item })
    }

    /// Takes in what the streams have ready; whether there was something.
    fn arrive(&mut self, context: &mut Context<'_>) -> Result<bool> {
        let (mut some, mut ended, now) = (false, 0, self.now());
        // Each has capacity of its own: one that is full must not keep away what its events wait for.
        let capacity = (FULL / self.readers.len()).max(1);
        for (input, reader) in self.readers.iter_mut().enumerate() {
            let Input { stream, part } = self.inputs[input];
            while self.merge.buffered(input) < capacity {
                match reader.as_mut().poll_next(context) {
                    Poll::Pending => break,
                    Poll::Ready(None) => {
                        ended += 1;
                        self.merge.shown_until(input, u64::MAX);
                        break;
                    }
                    Poll::Ready(Some(item)) => {
                        let item = item?;
                        let at = if let Item::Event(event) = &item { event.at() } else { 0 };
                        if self.parted.get_mut(&stream).is_none_or(|parts| parts.admits(&item, part)) {
                            self.merge.push(input, at, now, item);
                        }
                        some = true;
                    }
                }
            }
        }
        for (input, Input { stream, part }) in self.inputs.iter().enumerate() {
            if let Some(parts) =
                self.parted.get(stream).filter(|parts| parts.is_at_end(&self.streams[*stream], *part))
            {
                self.merge.shown_until(input, parts.latest + 1);
            }
        }
        some |= ended > self.ended;
        self.ended = ended;
        Ok(some)
    }
}

/// How many events may wait; then no more are read before some are given.
const FULL: usize = 10_000;

async fn until(when: Option<time::Instant>) {
    match when {
        Some(when) => time::sleep_until(when).await,
        None => std::future::pending().await,
    }
}
