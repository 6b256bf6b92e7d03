//! Readers: each sees every event, in order, once, and gets a gap for what it cannot see any more.

mod log_reader;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::stream::cursor::{Cursor, Gap, Transition};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;

pub(super) use self::log_reader::LogReader;
use super::event::Item;
use super::options::{ReaderOptions, bookmark_of_parts};
use super::pull::Pulled;
use super::{Bookmark, PartedReader, Stream};

/// Every event of a stream from its start on, in order, each once.
///
/// It prefetches up to about 500 events. If you drop it, nothing is lost: [`Reader::position`] is the
/// position of the last event that it has returned. An idle reader costs nothing.
#[derive(Debug)]
pub struct Reader(pub(super) Source);

#[derive(Debug)]
pub(super) enum Source {
    Log(LogReader),
    Parts(PartedReader),
}

impl Stream {
    /// Opens a reader that gets every event that is published after this returns.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::stream::Item;
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let orders = client.stream("reader").await?;
    /// let mut reader = orders.reader().await?;
    /// orders.publish("created", "7").await?;
    /// let Some(Ok(Item::Event(event))) = reader.next().await else { panic!("no event") };
    /// assert_eq!((event.topic(), &event.payload()[..]), ("created", &b"7"[..]));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn reader(&self) -> Result<Reader> {
        self.reader_with(ReaderOptions::default()).await
    }

    /// As [`Stream::reader`], with a start in the past, with some topics only, or at the original pace.
    ///
    /// *Errors*: `Invalid` for a bad pattern or speed; `NotFound` if the reader is to start after an event,
    /// and the stream was deleted since then.
    #[boxed]
    pub async fn reader_with(&self, options: ReaderOptions) -> Result<Reader> {
        let source = match self.parted() {
            Some(parted) => Source::Parts(self.call("stream.reader", parted.reader(self, options)).await?),
            None if options.behind.is_some() => {
                return Err(bookmark_of_parts().at("stream.reader", self.name()));
            }
            None => Source::Log(self.log_reader(options).await?),
        };
        Ok(Reader(source))
    }

    /// Where `start` is, and what was lost in front of it.
    #[boxed]
    pub(super) async fn start(&self, start: Start) -> Result<(Cursor, Option<Gap>)> {
        let tail = self.shared.ask().await?;
        if let Start::Behind(id) = start
            && id != EventId::default()
        {
            let generation = tail.map_or(0, |tail| tail.last.generation);
            let common =
                self.shared.trace(id).await?.ok_or_else(|| other_incarnation(self.shared.global_id(id)))?;
            let mut cursor = Cursor::behind(id);
            return Ok(match cursor.enter_generation(Some(common), generation) {
                Transition::Back(gap) => (cursor, Some(gap)),
                Transition::On | Transition::Ended => (cursor, None),
            });
        }
        let Some(tail) = tail else { return Ok((Cursor::default(), None)) };
        let (generation, first, last) = (tail.last.generation, tail.first, tail.last.seq);
        let seq = match start {
            Start::First => first - 1,
            Start::End => last,
            Start::Behind(_) => 0, // the position of a reader that was there before the stream
            Start::Time(at) => {
                let since = self.shared.link.since(at);
                time::within(self.shared.deadline(), "looking for the time", since).await?.max(1) - 1
            }
            Start::Last(count) => last.saturating_sub(count).max(first - 1),
        };
        Ok((Cursor::behind(EventId { generation, seq }), None))
    }
}

pub(super) fn other_incarnation(id: EventId) -> Error {
    Error::not_found(format!("the event {id} is of a life of the stream that has ended"))
}

impl Reader {
    /// The next item; `None` when the stream is closed in this client.
    ///
    /// If the engine cannot be reached, it waits. *Errors*: `Internal` and `Invalid` if the data at the
    /// engine are not those of a stream of Ponos. Cancel safe: no item is lost.
    pub async fn next(&mut self) -> Option<Result<Item>> {
        match self.ready().await {
            Ok(true) => match &mut self.0 {
                Source::Log(reader) => reader.take_next().map(Ok),
                Source::Parts(reader) => reader.take_next().map(Ok),
            },
            Ok(false) => None,
            Err(error) => Some(Err(error)),
        }
    }

    /// Waits for an item, then returns all items that are there, at most `max`; empty when the stream is
    /// closed in this client.
    ///
    /// *Errors*: as [`Reader::next`]. Cancel safe. This is faster for many events.
    pub async fn next_batch(&mut self, max: usize) -> Result<Vec<Item>> {
        self.ready().await?;
        Ok(self.try_next_batch(max.max(1)))
    }

    /// Waits until [`Reader::try_next_batch`] has items, and returns true; false when the stream is closed in
    /// this client. It takes no items.
    ///
    /// *Errors*: as [`Reader::next`]. Cancel safe.
    pub async fn ready(&mut self) -> Result<bool> {
        match &mut self.0 {
            Source::Log(reader) => reader.ready().await,
            Source::Parts(reader) => reader.ready().await,
        }
    }

    /// Returns the items that are there, at most `max`, without waiting.
    pub fn try_next_batch(&mut self, max: usize) -> Vec<Item> {
        match &mut self.0 {
            Source::Log(reader) => reader.try_next_batch(max),
            Source::Parts(reader) => reader.try_next_batch(max),
        }
    }

    /// Converts the reader to a [`futures_core::Stream`].
    pub fn into_stream(self) -> impl futures_core::Stream<Item = Result<Item>> + Send + Unpin {
        Pulled::new(self)
    }

    /// The position of the reader. Another reader that starts there, with [`Start::Behind`], continues after
    /// the last event that this one has returned.
    ///
    /// With parts it is only a count of events, which a start refuses: use [`Reader::bookmark`].
    #[must_use]
    pub fn position(&self) -> EventId {
        match &self.0 {
            Source::Log(reader) => reader.position(),
            Source::Parts(reader) => reader.total(),
        }
    }

    /// The position in a stream with any number of parts, for [`ReaderOptions::behind`].
    #[must_use]
    pub fn bookmark(&self) -> Bookmark {
        match &self.0 {
            Source::Log(reader) => reader.position().into(),
            Source::Parts(reader) => reader.bookmark(),
        }
    }

    /// Closes the reader, like dropping it.
    pub fn close(self) {}

    /// Whether the stream is known to have a `max_age`. Then an event should be taken only when it is needed.
    #[doc(hidden)]
    #[must_use]
    pub fn has_max_age(&self) -> bool {
        match &self.0 {
            Source::Log(reader) => reader.has_max_age(),
            Source::Parts(reader) => reader.has_max_age(),
        }
    }
}
