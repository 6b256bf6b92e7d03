//! Streams: a log of events with topics. A reader gets every event; the consumers of a group (sinks) share
//! them.
//!
//! # What a stream promises
//! 1. **At-least-once delivery.** An event is delivered to a group until it is acknowledged, or given up:
//!    after `max_deliver` deliveries, or by `term`. An event that is given up is in the dead-letter stream
//!    once. A reader gets each event once and in order.
//! 2. **Gaps are reported.** If events were trimmed before they could be read, an [`Item::Gap`] says exactly
//!    which.
//! 3. **Order.** A reader gets all events in order. A group can ask for the order of each key, also after
//!    failures and redelivery.
//! 4. **Idempotent publishing.** When the answer to a publish is lost, the client checks whether the event
//!    was published before it sends it again. With a `dedup_id`, your own retries publish nothing twice.
//! 5. **Deletion is reported.** If a deleted stream is created again, its events have other ids.
//! 6. **Acknowledging and writing in one atomic step**: [`Answer::ack_with`].
//! 7. **Failover.** If a consumer dies, other consumers get its events after about five seconds.
//!
//! In a stream with [parts](StreamOptions::parts()), order and `dedup_id` hold within a key, and there are no atomic steps.

mod acks;
mod buffer;
mod control;
mod deprecated;
mod event;
mod expiry;
mod handle;
mod inspect;
mod local;
mod merge;
mod options;
mod parts;
mod produce;
mod pull;
mod reader;
mod seats;
pub(crate) mod serve;
mod shared;
mod sink;
mod task;

pub use ponos_handler::Cancellation;
pub use ponos_model::handler::call::CancelLevel;
pub use ponos_model::stream::bookmark::Bookmark;
pub use ponos_model::stream::cursor::Gap;
pub use ponos_model::stream::log::{Retention, WhenBehind};
pub use ponos_model::stream::record::EventId;
pub use ponos_model::stream::settings::{Order, Start};

pub use control::edit::{GroupOptions, SeekPreview};
pub use control::redrive::{RedriveOptions, Redriven};
pub use deprecated::StepBuilder;
pub use event::{Event, Item};
pub use inspect::history::GroupSample;
pub use inspect::info::{GroupInfo, StreamInfo, StreamSettings};
pub use inspect::reads::{ConsumerInfo, GroupDetails, PendingEvent};
pub use merge::{MAX_WAIT, Merged, MergedReader, merge};
pub use options::{PublishOptions, ReaderOptions, SinkOptions, StreamOptions};
pub use produce::publish::{Message, Published};
pub use produce::reply::REPLY_TO;
pub use reader::Reader;
pub use serve::{ServeCounts, ServeOptions, Serving};
pub use sink::{Answer, Delivery, Sink, Ticket};

pub(crate) use parts::{DirectoryLink, Opened};
pub(crate) use produce::publish::refused;
pub(crate) use produce::step::{Ack, Part};
pub(crate) use shared::Shared;

use std::sync::Arc;

use self::parts::{PartSet, Parted, PartedReader, PartedServing, PartedSink, no_steps};
use crate::handle::Handle;

/// A stream. It is cheap to clone and safe to share. See the [module](self) for what it promises.
#[derive(Clone)]
pub struct Stream {
    pub(crate) shared: Arc<Handle<Shared>>,
}

impl std::fmt::Debug for Stream {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Stream({:?})", self.shared)
    }
}

impl Stream {
    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.shared.id.name
    }

    /// The number of its [parts](StreamOptions::parts()).
    #[must_use]
    pub fn parts(&self) -> usize {
        self.parted().map_or(1, |parted| parted.streams.len())
    }

    fn parted(&self) -> Option<&Parted> {
        self.shared.own.parted.get()
    }
}
