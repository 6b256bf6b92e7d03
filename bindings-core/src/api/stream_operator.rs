//! The operator API of a stream and its groups.

use std::time::Duration;

use ponos::model::map::value::Deadline;
use ponos::stream::{GroupDetails, GroupSample, PendingEvent, Redriven, SeekPreview};
use ponos::{Bytes, EventId, Result, Why};

use super::Stream;
use crate::args::{Headers, Start};

/// An event with its stored bytes, which no codec has decoded.
pub struct StoredEvent {
    /// Its id.
    pub id: EventId,
    /// When it was published.
    pub at: Option<Deadline>,
    /// Its topic.
    pub topic: String,
    /// Its ordering key.
    pub key: Option<String>,
    /// Its headers.
    pub headers: Headers,
    /// Its payload.
    pub payload: Bytes,
}

/// The options of a group that can be changed. Those that are left out stay.
#[derive(Default)]
pub struct GroupOptions {
    /// How long a consumer may take to acknowledge an event.
    pub ack_wait: Option<Duration>,
    /// The pauses before the second, third … delivery; a single 0 for no pause.
    pub backoff: Vec<Duration>,
    /// How often an event is delivered at most; 0 means no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub max_deliver: Option<u32>,
    /// The stream that gets the dead letters; empty for none.
    #[cfg_attr(apigen, zero_matters)]
    pub dead_letter: Option<String>,
}

/// What in a group is asked about.
#[derive(Default)]
pub struct WhyOptions {
    /// The id of one event. Default: the whole group.
    pub event: Option<EventId>,
}

/// Which dead letters are sent again.
#[derive(Default)]
#[cfg_attr(apigen, conditions = "event")]
pub struct RedriveOptions {
    /// Only that of this event: the id in its header "ponos-id". Default: all of the group.
    pub event: Option<EventId>,
    /// The most dead letters to send, oldest first; up to 10,000. Default: 1,000.
    pub max: Option<usize>,
}

impl Stream {
    /// Returns the name of the codec that the stream has. With `inspect` it may be another than it was opened with.
    pub fn stored_codec(&self) -> Result<String> {
        Ok(self.0.stored_codec().to_owned())
    }

    /// Reads a page of up to `max` events or about 16 MiB, without waiting for new ones. The next page starts behind the last
    /// event, and is empty at the end.
    ///
    /// *Errors*: as `reader`; `Invalid` unless `max` is from 1 to 10,000. *Cost*: a few round trips, and one for each 200 events.
    pub async fn events(self, start: Start, max: usize) -> Result<Vec<StoredEvent>> {
        let stored = |event: ponos::stream::Event| StoredEvent {
            id: event.id(),
            at: Deadline::new(event.at()),
            topic: event.topic().to_owned(),
            key: event.key().map(str::to_owned),
            headers: Headers(event.headers().map(|(name, value)| (name.to_owned(), value)).collect()),
            payload: event.payload(),
        };
        Ok(self.0.events(start.single()?, max).await?.into_iter().map(stored).collect())
    }

    /// Returns the options, the position and the consumers of a group, and why its events wait.
    ///
    /// *Errors*: `NotFound` if there is no such group. *Cost*: three round trips.
    pub async fn group(self, group: String) -> Result<GroupDetails> {
        self.0.group(&group).await
    }

    /// Returns the numbers of a group over the last day, oldest first: one sample a minute for the last hour, and four an hour before
    /// that. Its consumers store them, so there are none of a time without consumers, or in which nothing changed.
    ///
    /// *Errors*: `NotFound` if there is no such group. *Cost*: two round trips.
    pub async fn history(self, group: String) -> Result<Vec<GroupSample>> {
        self.0.history(&group).await
    }

    /// Says how many events `seek` would drop, and how many it would deliver again. It changes nothing.
    ///
    /// *Errors*: `NotFound` if there is no such group. *Cost*: a few round trips.
    pub async fn preview_seek(self, group: String, start: Start) -> Result<SeekPreview> {
        self.0.preview_seek(&group, start.single()?).await
    }

    /// Lists the oldest `max` events that a group has taken and not settled.
    ///
    /// *Errors*: `NotFound` if there is no such group; `Invalid` unless `max` is from 1 to 10,000. *Cost*: two round trips, and
    /// one for each run of neighbouring events.
    pub async fn pending(self, group: String, max: usize) -> Result<Vec<PendingEvent>> {
        self.0.pending(&group, max).await
    }

    /// Says why a group, or one event in it, waits, and what would end the wait.
    ///
    /// *Errors*: `NotFound` if there is no such group or event. *Cost*: as `pending`.
    pub async fn why(self, group: String, options: WhyOptions) -> Result<Why> {
        self.0.why(&group, options.event).await
    }
}

/// # Writes
impl Stream {
    /// Changes options of a group, also for its running consumers. One that still asks for the old options may join, and gets
    /// the new ones.
    ///
    /// *Errors*: `NotFound` if there is no such group; `Invalid` for a bad option. *Cost*: three round trips.
    pub async fn edit_group(self, group: String, options: GroupOptions) -> Result<()> {
        let mut edit = ponos::stream::GroupOptions::default();
        (edit.ack_wait, edit.max_deliver, edit.dead_letter) =
            (options.ack_wait, options.max_deliver, options.dead_letter);
        edit.backoff = Some(options.backoff).filter(|pauses| !pauses.is_empty());
        self.0.edit_group(&group, edit).await
    }

    /// Stops the delivery to a group until it is resumed. Handlers that run go on.
    ///
    /// *Errors*: `NotFound` if there is no such group.
    pub async fn pause(self, group: String) -> Result<()> {
        self.0.pause(&group).await
    }

    /// Lets a paused group go on.
    ///
    /// *Errors*: `NotFound` if there is no such group.
    pub async fn resume(self, group: String) -> Result<()> {
        self.0.resume(&group).await
    }

    /// Moves a group back or forward, as if it were created with this start. Its pending events are dropped, and their handlers
    /// cancelled.
    ///
    /// *Errors*: `NotFound` if there is no such group. *Cost*: a few round trips.
    pub async fn seek(self, group: String, start: Start) -> Result<()> {
        match start {
            Start::At(start) => self.0.seek(&group, start).await,
            Start::Behind(bookmark) => self.0.seek_behind(&group, &bookmark).await,
        }
    }

    /// Settles a pending event for one group, without a dead letter; returns whether it was pending. Its handler is cancelled.
    ///
    /// *Errors*: `NotFound` if there is no such group. *Cost*: three round trips.
    pub async fn skip(self, group: String, id: EventId) -> Result<bool> {
        self.0.skip(&group, id).await
    }

    /// Delivers the dead letters of a group to that group again, with their old ids and a new count of deliveries.
    ///
    /// *Errors*: `NotFound` if there is no such group; `Invalid` if it has no `dead_letter`; `Conflict` if events are trimmed
    /// meanwhile. *Consistency*: at least once, if a failed call is repeated. *Cost*: it reads the dead-letter stream, and takes
    /// up to three round trips for each letter.
    pub async fn redrive(self, group: String, options: RedriveOptions) -> Result<Redriven> {
        let mut redrive = ponos::stream::RedriveOptions::default();
        (redrive.event, redrive.max) = (options.event, options.max.unwrap_or(redrive.max));
        self.0.redrive(&group, redrive).await
    }

    /// Trims all events, and returns how many they were. Groups and delayed events stay. Readers and groups get a gap for the
    /// events that they had not fetched.
    pub async fn purge(self) -> Result<usize> {
        Ok(self.0.purge().await? as usize)
    }
}
