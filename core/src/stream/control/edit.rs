//! Changes of a group or stream by an operator, while consumers run.

use std::ops::RangeInclusive;
use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::name;
use ponos_model::stream::directory::Directory;
use ponos_model::stream::group::Edit;
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::{Settings, Start};

use crate::stream::inspect::reads::{Found, no_group};
use crate::stream::options::{SinkOptions, bookmark_of_parts};
use crate::stream::{Bookmark, Stream};

/// The options of a group that can be changed. Those that are left out stay; see [`SinkOptions`] for their meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupOptions {
    /// How long a consumer may take to acknowledge an event.
    pub ack_wait: Option<Duration>,
    /// The pauses before the second, third … delivery.
    pub backoff: Option<Vec<Duration>>,
    /// How often an event is delivered at most; 0 means no limit.
    pub max_deliver: Option<u32>,
    /// The stream that gets events that are given up; empty for none.
    pub dead_letter: Option<String>,
}

/// The effect that a seek would have.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SeekPreview {
    /// The number of unsettled events that the group would never get.
    pub dropped: u64,
    /// The number of settled events that it would get again.
    pub repeated: u64,
    /// Whether these numbers are exact. With topics, or with order by key, they are upper bounds.
    pub is_exact: bool,
    /// The place that they are for. Seek behind it, so that events which are published meanwhile do not move that place.
    /// With parts it is only a count, which a seek refuses.
    pub position: EventId,
}

/// Changing a group. *Errors* of all of it: `NotFound` if there is no such group; `Invalid` for a bad name or option;
/// `Closed`, `Timeout`, `Unavailable`. *Consistency*: running consumers follow at once, or within a second if the notice is
/// lost. *Cost*: up to five round trips.
impl Stream {
    /// Changes options of a group. A consumer that still asks for the old ones may join, and gets the new ones.
    #[boxed]
    pub async fn edit_group(&self, group: &str, options: GroupOptions) -> Result<()> {
        if let Some(parted) = self.parted() {
            return self.call("stream.edit_group", parted.edit_group(group, options)).await;
        }
        let GroupOptions { ack_wait, backoff, max_deliver, dead_letter } = options;
        let options = SinkOptions { ack_wait, backoff, max_deliver, dead_letter, ..SinkOptions::default() };
        let change = |found: &Found| options.settings(&found.settings);
        self.call("stream.edit_group", self.change_settings(group, change)).await.map(drop)
    }

    /// Stops the delivery to a group until it is resumed. Handlers that run go on.
    pub async fn pause(&self, group: &str) -> Result<()> {
        if let Some(parted) = self.parted() {
            return self.call("stream.pause", parted.set_paused(group, true)).await;
        }
        self.call("stream.pause", self.edit(group, 0, Edit::Pause(true))).await.map(drop)
    }

    /// Lets a paused group go on.
    pub async fn resume(&self, group: &str) -> Result<()> {
        if let Some(parted) = self.parted() {
            return self.call("stream.resume", parted.set_paused(group, false)).await;
        }
        self.call("stream.resume", self.edit(group, 0, Edit::Pause(false))).await.map(drop)
    }

    /// Moves a group back or forward, as if it were created with this start. Its pending events are dropped, and their
    /// handlers cancelled.
    #[boxed]
    pub async fn seek(&self, group: &str, to: Start) -> Result<()> {
        if let Some(parted) = self.parted() {
            return self.call("stream.seek", parted.seek(group, to, None)).await;
        }
        self.call("stream.seek", async {
            let (cursor, _) = self.start(to).await?;
            if self.edit(group, cursor.generation, Edit::Seek(cursor.at.seq)).await? {
                Ok(())
            } else {
                Err(changed_meanwhile())
            }
        })
        .await
    }

    /// Returns the place that a start has now, so that events which are published later do not move it.
    #[boxed]
    pub async fn bookmark(&self, start: Start) -> Result<Bookmark> {
        match self.parted() {
            Some(parted) => self.call("stream.bookmark", parted.bookmark(start)).await,
            None => Ok(self.call("stream.bookmark", self.start(start)).await?.0.at.into()),
        }
    }

    /// As [`Stream::seek`], to the place behind a bookmark.
    #[boxed]
    pub async fn seek_behind(&self, group: &str, bookmark: &Bookmark) -> Result<()> {
        match (bookmark.single(), self.parted()) {
            (Some(id), _) => self.seek(group, Start::Behind(id)).await,
            (None, Some(parted)) => {
                self.call("stream.seek", parted.seek(group, Start::End, Some(bookmark))).await
            }
            (None, None) => Err(bookmark_of_parts().at("stream.seek", self.name())),
        }
    }

    /// Says how many events [`Stream::seek`] would drop, and how many it would deliver again. It changes nothing.
    #[boxed]
    pub async fn preview_seek(&self, group: &str, to: Start) -> Result<SeekPreview> {
        if let Some(parted) = self.parted() {
            return self.call("stream.preview_seek", parted.preview_seek(group, to)).await;
        }
        self.call("stream.preview_seek", async {
            let position = self.start(to).await?.0.at;
            let Found { group, settings, tail, .. } = self.find(group).await?;
            let clamped = |seq: u64| seq.clamp(tail.first - 1, tail.last.seq);
            let behind = clamped(position.seq);
            let cursors = || group.partitions().iter().map(|partition| clamped(partition.cursor));
            let slowest = cursors().min().unwrap_or(0);
            let fastest = cursors().max().unwrap_or(0);
            let pending = |events: RangeInclusive<u64>| {
                group.pending_events().filter(|pending| events.contains(&pending.seq)).count() as u64
            };
            Ok(SeekPreview {
                dropped: pending(tail.first..=behind.min(slowest)) + behind.saturating_sub(slowest),
                repeated: fastest.saturating_sub(behind).saturating_sub(pending(behind + 1..=fastest)),
                is_exact: settings.topics.is_all() && slowest == fastest,
                position,
            })
        })
        .await
    }

    /// Settles a pending event for one group, without a dead letter; returns whether it was pending. Its handler is cancelled.
    #[boxed]
    pub async fn skip(&self, group: &str, event: EventId) -> Result<bool> {
        if let Some(parted) = self.parted() {
            return self.call("stream.skip", parted.skip(group, event)).await;
        }
        self.call("stream.skip", async {
            let found = self.find(group).await?;
            Ok(found.has(event)
                && self.edit(group, found.tail.last.generation, Edit::Skip(event.seq)).await?)
        })
        .await
    }

    /// Trims all events, and returns how many they were. Groups and delayed events stay. Readers and groups get a gap for the
    /// events that they had not fetched.
    pub async fn purge(&self) -> Result<u64> {
        if let Some(parted) = self.parted() {
            return self.call("stream.purge", parted.purge()).await;
        }
        self.call("stream.purge", async {
            self.shared.ask().await?; // events that have expired do not count
            self.write(self.shared.link.purge()).await
        })
        .await
    }

    /// Gives a group the settings that `change` makes of those that it has, and returns them.
    pub(crate) async fn change_settings(
        &self,
        group: &str,
        change: impl Fn(&Found) -> Result<Settings>,
    ) -> Result<Settings> {
        // It is repeated only if another edit has succeeded meanwhile.
        loop {
            let found = self.find(group).await?;
            let (new, control) = (change(&found)?, found.group.control());
            self.check_dead_letter(&new)?;
            if new.dead_letter != found.settings.dead_letter && !new.dead_letter.is_empty() {
                self.check_codec_of(&new.dead_letter).await?;
            }
            let former = found.settings.replaced_by(&new, &control.former);
            let edit = Edit::Settings { expected: control.settings.clone(), settings: new.write(), former };
            if new == found.settings || self.edit(group, 0, edit).await? {
                return Ok(new);
            }
        }
    }

    /// A dead letter with another codec would end the running consumers at the first event that they give up.
    async fn check_codec_of(&self, dead_letter: &str) -> Result<()> {
        let Some(other) = self.neighbour(dead_letter).await? else { return Ok(()) };
        match (other.stored_codec(), self.stored_codec()) {
            (theirs, ours) if theirs == ours => Ok(()),
            (theirs, ours) => Err(Error::invalid(format!(
                "the stream {dead_letter:?} has the codec {theirs:?}, and these events have {ours:?}: choose another dead letter"
            ))),
        }
    }

    /// Inspects another stream of this scope, if it exists.
    #[boxed]
    pub(crate) async fn neighbour(&self, name: &str) -> Result<Option<Self>> {
        match self.shared.neighbour(name).await {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) if Directory::of_error(&error).is_some() => Err(Error::invalid(format!(
                "the stream {name:?} has parts, and this one has none: choose another dead letter"
            ))),
            shared => Ok(Some(Self { shared: shared? })),
        }
    }

    pub(crate) fn check_dead_letter(&self, settings: &Settings) -> Result<()> {
        match settings.dead_letter.as_str() {
            "" => Ok(()),
            name if name == self.name() => Err(Error::invalid(format!(
                "the stream {name:?} cannot be its own dead letter: choose another name"
            ))),
            name => name::check(name),
        }
    }

    pub(crate) async fn edit(&self, group: &str, generation: u64, edit: Edit) -> Result<bool> {
        name::check(group)?;
        self.write(self.shared.link.edit_group(group, generation, edit)).await?.ok_or_else(|| no_group(group))
    }

    async fn write<T>(&self, write: impl Future<Output = Result<T>>) -> Result<T> {
        let answer = time::within(self.shared.deadline(), "the change", async { Ok(write.await) }).await;
        answer.map_err(|timeout| timeout.with_maybe_applied(true))?
    }
}

pub(crate) fn changed_meanwhile() -> Error {
    Error::conflict("the stream was trimmed or has begun another generation meanwhile: repeat the call")
}
