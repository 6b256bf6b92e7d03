//! Stray events: an inspecting handle of release 0.3.0 accepts any codec, and so can publish into a directory, which nobody reads.

use std::sync::Weak;

use ponos_engine::stream::{StreamId, Tail};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::parts::index_of;
use ponos_model::stream::directory::routing_name;
use ponos_model::stream::log::KEEP_ALL;
use ponos_model::stream::record::{EventId, Record};

use super::PartSet;
use crate::stream::local::LocalStream;
use crate::stream::{PublishOptions, Stream};

const STRAYS_PER_READ: usize = 256;

impl PartSet {
    /// Moves the stray events into their parts. `moved` is the last one that this client has seen leave.
    #[boxed]
    pub(super) async fn move_strays(&self, tail: Tail, moved: &mut EventId) -> Result<()> {
        let engine = &self.link.client.engine;
        let first = if moved.generation == tail.last.generation { moved.seq + 1 } else { tail.first };
        let has_due_event = tail.due.is_some_and(|due| due <= engine.now());
        if (first > tail.last.seq && !has_due_event) || self.iter().any(|part| part.is_inspected) {
            return Ok(());
        }
        let Some(parts) = self.new_handles() else { return Ok(()) };
        let id = StreamId { codec: self.directory.encode(), ..self.link.id.clone() };
        let directory = engine.stream(id, Weak::<LocalStream>::new()).await?;
        if has_due_event {
            directory.release(KEEP_ALL).await?;
        }
        // A new link learns from this which life it reads.
        directory.tail().await?;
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

async fn publish_in_part(parts: &[Stream], id: EventId, record: &Record) -> Result<()> {
    let options = PublishOptions {
        headers: record.headers().map(|(name, value)| (name.to_owned(), value)).collect(),
        key: record.key().to_owned(),
        // Other clients move it too.
        dedup_id: format!("ponos-stray-{id}"),
        ..PublishOptions::default()
    };
    let name = routing_name(&options.key, &options.dedup_id).unwrap_or_default();
    let part = &parts[index_of(name.as_bytes(), parts.len())];
    part.publish_with(record.topic(), record.payload(), options).await.map(drop)
}
