//! Pages of the events of all parts, ordered by time, then by part, then by number.

use std::cmp::Ordering;
use std::collections::VecDeque;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;

use super::Parted;
use crate::stream::inspect::reads::{PAGE_BYTES, STEP, check_max};
use crate::stream::{Event, Stream};

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn events(&self, from: Start, max: usize) -> Result<Vec<Event>> {
        check_max(max)?;
        let starts = match from {
            Start::Behind(id) if let Some((part, id)) = self.locate(id)? => {
                self.starts_behind(part, id).await?
            }
            _ => self.starts(from, None).await?,
        };
        let step = max.div_ceil(starts.len()).min(STEP);
        let mut walks =
            self.read_all(|part| Walk::open(part, starts[part.shared.part_index()], step)).await?;
        let mut events = Vec::new();
        let mut bytes = 0;
        while events.len() < max && bytes < PAGE_BYTES {
            let open = walks.iter_mut().filter(|walk| !walk.page.is_empty());
            let Some(walk) = open.min_by_key(|walk| walk.page[0].at) else { break };
            let event = walk.page.pop_front().expect("its page is not empty");
            bytes += event.record.packed().len();
            events.push(walk.part.shared.global_event(event));
            walk.refill(step).await.map_err(|error| walk.part.shared.explain(error))?;
        }
        Ok(events)
    }

    /// Where the order goes on behind an event.
    async fn starts_behind(&self, part: &Stream, id: EventId) -> Result<Vec<Start>> {
        let found = part.summaries(vec![id.seq]).await.map_err(|error| part.shared.explain(error))?;
        let gone = || Error::not_found("the event that the page starts behind is gone: start at a time");
        let at = found.get(&id.seq).and_then(|event| event.at).ok_or_else(gone)?;
        let start = |index: usize| match index.cmp(&part.shared.part_index()) {
            Ordering::Less => Start::Time(at + 1),
            Ordering::Equal => Start::Behind(id),
            Ordering::Greater => Start::Time(at),
        };
        Ok((0..self.streams.len()).map(start).collect())
    }
}

/// Goes through the events of a part. Its page is empty only at the end.
struct Walk<'a> {
    part: &'a Stream,
    next: u64,
    page: VecDeque<Event>,
}

impl<'a> Walk<'a> {
    async fn open(part: &'a Stream, start: Start, step: usize) -> Result<Self> {
        let (cursor, _) = part.start(start).await?;
        let mut walk = Self { part, next: cursor.next(), page: VecDeque::new() };
        walk.refill(step).await?;
        Ok(walk)
    }

    async fn refill(&mut self, step: usize) -> Result<()> {
        while self.page.is_empty()
            && let Some(page) = self.part.read_on(&mut self.next, step).await?
        {
            self.page = page.into();
        }
        Ok(())
    }
}
