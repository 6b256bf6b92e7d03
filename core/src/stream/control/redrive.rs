//! Redrive: dead letters go back to the one group that gave them up.
//!
//! Nothing is published, since every group would get that. The original event becomes pending again, and only then is its dead
//! letter removed: a call that fails in between loses nothing.

use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::stream::group::Edit;
use ponos_model::stream::record::EventId;

use super::edit::changed_meanwhile;
use crate::stream::Stream;
use crate::stream::event::Event;
use crate::stream::inspect::reads::{Found, STEP, check_max};

/// Which dead letters are sent again.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedriveOptions {
    /// Only that of this event: the id in its header `ponos-id`. Default: all of the group.
    pub event: Option<EventId>,
    /// The most dead letters to send, oldest first; up to 10,000. Default: 1,000.
    pub max: usize,
}

impl Default for RedriveOptions {
    fn default() -> Self {
        Self { event: None, max: 1_000 }
    }
}

/// The result of sending dead letters again.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Redriven {
    /// How many the group gets again. They have left the dead-letter stream.
    pub sent: u64,
    /// How many stay there, because their events were trimmed or removed. Those can only be published again, to all groups.
    pub gone: u64,
    /// Whether there are more than the call was allowed to send.
    pub more: bool,
}

impl Stream {
    /// Delivers the dead letters of a group to that group again, with their old ids and a new count of deliveries.
    ///
    /// *Errors*: `NotFound` if there is no such group; `Invalid` if it has no `dead_letter`; `Conflict` if events are trimmed
    /// meanwhile; `Closed`, `Timeout`, `Unavailable`. *Consistency*: at least once, if a failed call is repeated. *Cost*: it
    /// reads the dead-letter stream, and takes up to three round trips for each letter.
    #[boxed]
    pub async fn redrive(&self, group: &str, options: RedriveOptions) -> Result<Redriven> {
        self.call("stream.redrive", async {
            check_max(options.max)?;
            let mut done = Redriven::default();
            let sent = match self.parted() {
                Some(parted) => parted.redrive(group, &options, &mut done).await,
                None => self.redrive_more(group, &options, &mut done).await,
            };
            match sent {
                Err(error) if done.sent > 0 => Err(error.with_maybe_applied(true)),
                sent => sent.map(|()| done),
            }
        })
        .await
    }

    /// Adds to `done`, until that has reached the most.
    pub(crate) async fn redrive_more(
        &self,
        group: &str,
        options: &RedriveOptions,
        done: &mut Redriven,
    ) -> Result<()> {
        let found = self.find(group).await?;
        if found.settings.dead_letter.is_empty() {
            return Err(Error::invalid(format!("the group {} has no dead_letter", quoted(group))));
        }
        let Some(dead) = self.neighbour(&found.settings.dead_letter).await? else { return Ok(()) };
        self.send_again(group, &dead, &found, options, done).await
    }

    #[boxed]
    async fn send_again(
        &self,
        group: &str,
        dead: &Self,
        found: &Found,
        options: &RedriveOptions,
        done: &mut Redriven,
    ) -> Result<()> {
        // Events that fail again come back behind this end.
        let (mut next, end) = dead.shared.ask().await?.map_or((1, 0), |tail| (tail.first, tail.last.seq));
        while next <= end
            && !done.more
            && let Some(page) = dead.read_on(&mut next, STEP).await?
        {
            let letters = page.iter().filter_map(|letter| Some((letter.id, self.origin(letter, group)?)));
            let is_wanted = |(letter, origin): &(EventId, EventId)| {
                letter.seq <= end && options.event.is_none_or(|only| only == *origin)
            };
            let mut letters: Vec<_> = letters.filter(is_wanted).collect();
            let wanted = letters.len();
            letters.retain(|(_, origin)| found.has(*origin) && origin.seq >= found.tail.first);
            let events = self.summaries(letters.iter().map(|(_, origin)| origin.seq).collect()).await?;
            letters.retain(|(_, origin)| events.contains_key(&origin.seq));
            done.gone += (wanted - letters.len()) as u64;
            let capacity = options.max - done.sent as usize;
            done.more = letters.len() > capacity;
            letters.truncate(capacity);
            let event_ref = |(_, EventId { seq, .. }): &(_, EventId)| {
                (found.settings.order.partition_of(&events[seq].key), *seq)
            };
            let edit = Edit::Requeue(letters.iter().map(event_ref).collect());
            if !letters.is_empty() && !self.edit(group, found.tail.last.generation, edit).await? {
                return Err(changed_meanwhile());
            }
            done.sent += letters.len() as u64;
            for (letter, _) in letters {
                dead.remove(letter).await?;
            }
        }
        Ok(())
    }

    /// The event that a dead letter is a copy of, if this group gave it up: groups and streams may share a dead-letter stream.
    fn origin(&self, letter: &Event, group: &str) -> Option<EventId> {
        let is_ours = letter.header("ponos-stream")? == self.name() && letter.header("ponos-group")? == group;
        let id = std::str::from_utf8(&letter.header("ponos-id")?).ok()?.parse().ok()?;
        self.shared.own_id(id).filter(|_| is_ours)
    }
}
