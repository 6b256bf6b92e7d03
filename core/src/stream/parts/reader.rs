//! A reader of all parts. Of the events that have arrived it gives the oldest, and it never waits for a quiet or missing part.

use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::{BoxFuture, FutureExt};
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::stream::bookmark::{self, Bookmark};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;
use tokio::sync::oneshot;

use super::deletions::Deletions;
use super::{Parted, reachable, when_back};
use crate::stream::reader::LogReader;
use crate::stream::{Item, ReaderOptions, Stream};

pub(in crate::stream) struct PartedReader {
    parted: Stream,
    /// The lock only makes the futures `Sync`, as a reader is.
    slots: Mutex<Vec<Slot>>,
    /// In each part: behind the last item that the program has got.
    positions: Vec<EventId>,
    deletions: Deletions,
    /// They open the readers of missing parts.
    tasks: Arc<Tasks>,
}

enum Slot {
    Opening(oneshot::Receiver<Result<LogReader>>),
    Idle(Box<LogReader>),
    /// The wait outlasts a call of the program. Otherwise a busy part would cancel each read of a slower one.
    Waiting(BoxFuture<'static, (Box<LogReader>, Result<bool>)>),
    /// The reader could not be opened. Each call reports that, because the others would hide the lack of its events.
    Failed(Error),
    Ended,
}

impl std::fmt::Debug for PartedReader {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "PartedReader({:?} at {})", self.parted.name(), self.bookmark())
    }
}

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn reader(
        &self,
        parted: &Stream,
        options: ReaderOptions,
    ) -> Result<PartedReader> {
        options.check()?;
        let starts = self.starts(options.from, options.behind.as_ref()).await?;
        let options_of = |part: &Stream| options.clone().in_one_part(starts[part.shared.part_index()]);
        let origin = if options.replay.is_some() { self.first_time(&starts).await? } else { None };
        let opened = self.each(|part| part.log_reader(options_of(part))).await;
        // Any other start has no position until its part has answered.
        let readers = if starts.iter().all(|start| matches!(start, Start::First | Start::Behind(_))) {
            reachable(opened)?
        } else {
            opened.into_iter().map(|reader| reader.map(Some)).collect::<Result<_>>()?
        };
        let tasks = Tasks::new().ok_or_else(|| parted.shared.closed())?;
        let mut slots = Vec::new();
        let mut positions = Vec::new();
        for (part, reader) in self.streams.iter().zip(readers) {
            if let Some(mut reader) = reader {
                reader.replay_from(origin);
                positions.push(reader.position());
                slots.push(Slot::Idle(Box::new(reader)));
            } else {
                let options = options_of(part);
                positions.push(if let Start::Behind(id) = options.from { id } else { EventId::default() });
                slots.push(Slot::open_later(&tasks, part.clone(), options));
            }
        }
        let deletions = Deletions::default();
        Ok(PartedReader {
            parted: parted.clone(),
            slots: Mutex::new(slots),
            positions,
            deletions,
            tasks: Arc::new(tasks),
        })
    }

    /// The time of the first event behind these starts.
    async fn first_time(&self, starts: &[Start]) -> Result<Option<u64>> {
        let pages = self.read_all(|part| part.events(starts[part.shared.part_index()], 1)).await?;
        Ok(pages.iter().flatten().map(|event| event.at).min())
    }
}

impl Slot {
    fn open_later(tasks: &Tasks, part: Stream, options: ReaderOptions) -> Self {
        let (sender, receiver) = oneshot::channel();
        tasks.spawn(async move { drop(sender.send(when_back(|| part.log_reader(options.clone())).await)) });
        Self::Opening(receiver)
    }

    /// Goes on until it has an item, has to wait, or has ended.
    fn advance(&mut self, context: &mut Context<'_>) -> Result<()> {
        while self.due_item().is_none() {
            match self {
                Self::Ended => break,
                Self::Failed(error) => return Err(error.again()),
                Self::Opening(opening) => match opening.poll_unpin(context) {
                    Poll::Pending => break,
                    Poll::Ready(Ok(Ok(reader))) => *self = Self::Idle(Box::new(reader)),
                    Poll::Ready(Ok(Err(error))) if error.kind() != ErrorKind::Closed => {
                        *self = Self::Failed(error);
                    }
                    Poll::Ready(_) => *self = Self::Ended,
                },
                Self::Idle(_) => self.begin_to_wait(),
                Self::Waiting(waiting) => {
                    let Poll::Ready((reader, is_open)) = waiting.poll_unpin(context) else { break };
                    *self = Self::Idle(reader);
                    if !is_open? {
                        *self = Self::Ended;
                    }
                }
            }
        }
        Ok(())
    }

    fn begin_to_wait(&mut self) {
        if let Self::Idle(mut reader) = std::mem::replace(self, Self::Ended) {
            *self = Self::Waiting(Box::pin(async move {
                let is_open = reader.ready().await;
                (reader, is_open)
            }));
        }
    }

    fn due_item(&mut self) -> Option<&Item> {
        if let Self::Idle(reader) = self { reader.due_item() } else { None }
    }
}

impl PartedReader {
    /// One reader for each part, with the number of the event behind which it begins.
    pub(super) fn split(self) -> Vec<(Self, u64)> {
        let single = |(slot, position): (Slot, EventId)| {
            let reader = Self {
                parted: self.parted.clone(),
                slots: Mutex::new(vec![slot]),
                positions: vec![position],
                deletions: Deletions::default(),
                tasks: self.tasks.clone(),
            };
            (reader, position.seq)
        };
        self.slots.into_inner().into_iter().zip(self.positions).map(single).collect()
    }

    pub(in crate::stream) async fn ready(&mut self) -> Result<bool> {
        poll_fn(|context| self.poll_ready(context)).await
    }

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<bool>> {
        loop {
            self.slots.get_mut().iter_mut().try_for_each(|slot| slot.advance(context))?;
            match self.oldest() {
                Some((index, true)) if self.deletions.covers(index) => drop(self.take(index)),
                Some(_) => return Poll::Ready(Ok(true)),
                None if self.slots.get_mut().iter().all(|slot| matches!(slot, Slot::Ended)) => {
                    return Poll::Ready(Ok(false));
                }
                None => return Poll::Pending,
            }
        }
    }

    /// The part whose item is next, and whether that is a deletion.
    fn oldest(&mut self) -> Option<(usize, bool)> {
        let slots = self.slots.get_mut().iter_mut().enumerate();
        let items = slots.filter_map(|(index, slot)| Some((index, slot.due_item()?)));
        let (index, item) =
            items.min_by_key(|(_, item)| if let Item::Event(event) = item { event.at } else { 0 })?;
        Some((index, *item == Item::Deleted))
    }

    pub(in crate::stream) fn try_next_batch(&mut self, max: usize) -> Vec<Item> {
        let mut batch = Vec::new();
        while batch.len() < max
            && let Some((index, is_deletion)) = self.oldest()
        {
            batch.extend(self.take(index));
            // It names no part, so a caller could not work out the positions behind it.
            if is_deletion {
                break;
            }
        }
        batch
    }

    pub(in crate::stream) fn take_next(&mut self) -> Option<Item> {
        let (index, _) = self.oldest()?;
        self.take(index)
    }

    fn take(&mut self, index: usize) -> Option<Item> {
        let Slot::Idle(reader) = &mut self.slots.get_mut()[index] else { return None };
        let item = reader.take_next()?;
        self.positions[index] = reader.position();
        let item = reader.shared.global_item(item, |event| event);
        self.deletions.admits(&item, index, self.positions.len()).then_some(item)
    }

    pub(in crate::stream) fn bookmark(&self) -> Bookmark {
        Bookmark::of_parts(self.positions.iter().copied())
    }

    pub(in crate::stream) fn total(&self) -> EventId {
        bookmark::total(self.positions.iter().map(|position| position.seq).sum())
    }

    pub(in crate::stream) fn has_max_age(&self) -> bool {
        self.parted.shared.known_expired_before().is_some()
    }
}
