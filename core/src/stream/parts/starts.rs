//! The start in each part, for a start in the whole stream.

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::stream::bookmark::{self, Bookmark};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;

use super::{Parted, refusal};
use crate::stream::Stream;
use crate::stream::inspect::reads::STEP;
use crate::stream::reader::other_incarnation;

impl Parted {
    /// A bookmark counts before `start`.
    #[boxed]
    pub(super) async fn starts(&self, start: Start, behind: Option<&Bookmark>) -> Result<Vec<Start>> {
        let count = self.streams.len();
        if let Some(bookmark) = behind {
            let other = || Error::invalid(format!("the position is not one of a stream with {count} parts"));
            return Ok(bookmark.in_parts(count).ok_or_else(other)?.into_iter().map(Start::Behind).collect());
        }
        match start {
            Start::Behind(id) if bookmark::is_total(id) || bookmark::split_id(id).is_some() => Err(refusal(
                "start behind one id",
                "that has no place in the other parts: use a time, or the position of a reader (in Rust, its bookmark)",
            )),
            Start::Behind(id) if id != EventId::default() => Err(other_incarnation(id)),
            Start::Last(events) => self.before_last(events).await,
            _ => Ok(vec![start; count]),
        }
    }

    /// The place that a start has now.
    #[boxed]
    pub(in crate::stream) async fn bookmark(&self, start: Start) -> Result<Bookmark> {
        let starts = self.starts(start, None).await?;
        let places = self.read_all(|part| part.start(starts[part.shared.part_index()])).await?;
        Ok(Bookmark::of_parts(places.iter().map(|(cursor, _)| cursor.at)))
    }

    /// The starts in front of the newest events of all parts, by their times.
    async fn before_last(&self, events: u64) -> Result<Vec<Start>> {
        let mut walks = self.read_all(BackwardWalk::from_end).await?;
        if walks.iter().map(|walk| walk.unread.end - walk.unread.start).sum::<u64>() <= events {
            return Ok(vec![Start::First; walks.len()]);
        }
        for left in (1..=events).rev() {
            for walk in &mut walks {
                walk.refill(left).await.map_err(|error| walk.part.shared.explain(error))?;
            }
            let newest = walks.iter_mut().max_by_key(|walk| walk.page.last().map(|event| event.at));
            if newest.and_then(BackwardWalk::step).is_none() {
                break;
            }
        }
        Ok(walks.iter().map(|walk| Start::Behind(walk.position)).collect())
    }
}

/// The time from which on a group wants events, if it takes this start `now`. `None` if no time says that.
pub(super) const fn time_of(start: Start, now: u64) -> Option<u64> {
    match start {
        Start::End => Some(now),
        Start::Time(time) => Some(time),
        Start::First | Start::Behind(_) | Start::Last(_) => None,
    }
}

/// Stores that time with the group in a part, for a sibling that loses the group.
#[boxed]
pub(super) async fn note_start(part: &Stream, group: &str, time: Option<u64>) -> Result<()> {
    if !part.shared.engine.has_shards() {
        return Ok(());
    }
    let found = part.find(group).await?;
    let control = found.group.control();
    if control.start_time() != time {
        part.edit(group, 0, control.with_start_time(time)).await?;
    }
    Ok(())
}

/// Goes through the events of a part, from the newest to the oldest.
struct BackwardWalk<'a> {
    part: &'a Stream,
    /// In front of the events that it has passed.
    position: EventId,
    unread: std::ops::Range<u64>,
    page: Vec<Stamp>,
}

struct Stamp {
    seq: u64,
    at: u64,
}

impl<'a> BackwardWalk<'a> {
    async fn from_end(part: &'a Stream) -> Result<Self> {
        let tail = part.shared.ask().await?;
        let position = tail.as_ref().map(|tail| tail.last).unwrap_or_default();
        let unread = tail.map_or(0..0, |tail| tail.first..tail.last.seq + 1);
        Ok(Self { part, position, unread, page: Vec::new() })
    }

    async fn refill(&mut self, most: u64) -> Result<()> {
        while self.page.is_empty() && !self.unread.is_empty() {
            let from = self.unread.end.saturating_sub(most.min(STEP as u64)).max(self.unread.start);
            let events = self.part.summaries((from..self.unread.end).collect()).await?;
            self.page =
                events.into_iter().map(|(seq, event)| Stamp { seq, at: event.at.unwrap_or(0) }).collect();
            self.unread.end = from;
        }
        Ok(())
    }

    fn step(&mut self) -> Option<()> {
        self.position.seq = self.page.pop()?.seq - 1;
        Some(())
    }
}
