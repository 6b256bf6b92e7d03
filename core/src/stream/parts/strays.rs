//! Stray events: an inspecting handle of release 0.3.0 accepts any codec, and so can publish into a directory, which nobody reads.

use std::sync::{Arc, Weak};

use ponos_engine::stream::{StreamEngine, StreamId};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::stream::log::KEEP_ALL;
use ponos_model::stream::record::{EventId, Record};

use super::{PartSet, Parted};
use crate::stream::PublishOptions;
use crate::stream::local::LocalStream;

const STRAYS_PER_READ: usize = 256;

#[derive(Default)]
pub(super) struct StrayCursor {
    /// An ordinary link, because an inspecting one does not see delayed events.
    directory: Option<Arc<dyn StreamEngine>>,
    /// The last event that this client has seen leave.
    moved: EventId,
}

impl StrayCursor {
    /// Moves the stray events into their parts.
    #[boxed]
    pub(super) async fn move_into(&mut self, set: &Arc<PartSet>) -> Result<()> {
        if set.iter().any(|part| part.is_inspected) {
            return Ok(());
        }
        let Self { directory, moved } = self;
        let engine = &set.link.client.engine;
        let codec = set.directory.encode();
        let directory = match directory {
            Some(link) => link,
            None => {
                let id = StreamId { codec: codec.clone(), ..set.link.id.clone() };
                directory.insert(engine.stream(id, Weak::<LocalStream>::new()).await?)
            }
        };
        let Some(tail) = directory.tail().await?.filter(|tail| tail.codec == codec) else { return Ok(()) };
        let first = if moved.generation == tail.last.generation { moved.seq + 1 } else { tail.first };
        if tail.due.is_some_and(|due| due <= engine.now()) {
            directory.release(KEEP_ALL).await?;
        } else if first > tail.last.seq {
            return Ok(());
        }
        let Some(streams) = set.new_handles() else { return Ok(()) };
        let parts = Parted { set: set.clone(), streams };
        for batch in directory.read(first, STRAYS_PER_READ).await? {
            for (seq, record) in batch.from(first) {
                let id = EventId { generation: batch.generation, seq };
                if !record.is_removed() {
                    publish_in_part(&parts, id, record).await?;
                    directory.remove(id).await?;
                }
                *moved = EventId { seq, ..tail.last };
            }
        }
        Ok(())
    }
}

async fn publish_in_part(parts: &Parted, id: EventId, record: &Record) -> Result<()> {
    let options = PublishOptions {
        headers: record.headers().map(|(name, value)| (name.to_owned(), value)).collect(),
        key: record.key().to_owned(),
        // Other clients move it too.
        dedup_id: format!("ponos-stray-{id}"),
        ..PublishOptions::default()
    };
    parts.publish(record.topic(), record.payload(), options).await.map(drop)
}
