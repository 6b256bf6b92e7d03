//! Single events as bytes, from which a program makes a copy of them, perhaps in another process.

use std::slice;

use ponos::model::op_id::OpId;
use ponos::model::stream::record::{Draft, Record};
use ponos::{Bytes, Error, EventId, Result};

use super::events;
use crate::api::{Event, StreamEvent};
use crate::items::Kept;

impl Event {
    /// All of it as bytes.
    #[must_use]
    pub fn pack(&self) -> Vec<u8> {
        events::events(slice::from_ref(&self.0))
    }

    /// What was packed so.
    ///
    /// # Errors
    /// `Internal` for anything else.
    pub fn unpack(bytes: &[u8]) -> Result<Self> {
        events::event(bytes).map(Self)
    }
}

impl StreamEvent {
    /// All of it as bytes.
    #[must_use]
    pub fn pack(&self) -> Vec<u8> {
        let (topic, key, payload) = (self.topic(), self.key().unwrap_or_default(), self.payload());
        let headers = self.headers().0;
        let draft = Draft { id: OpId::default(), topic, key, headers: &headers, payload: &payload };
        let EventId { generation, seq } = self.id();
        let numbers = [generation, seq, self.at()].map(u64::to_le_bytes);
        [numbers.as_flattened(), Record::pack(draft).packed()].concat()
    }

    /// What was packed so.
    ///
    /// # Errors
    /// `Invalid` for anything else.
    pub fn unpack(bytes: &[u8]) -> Result<Self> {
        let kept = unpack(bytes).ok_or_else(|| Error::invalid("these are no event's bytes"))?;
        Ok(Self(kept))
    }
}

fn unpack(bytes: &[u8]) -> Option<Kept> {
    let (numbers, record) = bytes.split_at_checked(24)?;
    let mut numbers = numbers.as_chunks().0.iter().map(|number| u64::from_le_bytes(*number));
    let id = EventId { generation: numbers.next()?, seq: numbers.next()? };
    Some(Kept::Copied(id, numbers.next()?, Record::unpack(Bytes::copy_from_slice(record))?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_event_of_a_stream_comes_back_as_it_was() -> Result<()> {
        let client = ponos::Ponos::open("memory://copies").await?;
        let stream = client.stream("s").await?;
        let options = ponos::stream::PublishOptions::default().key("ké").header("h", "v").header("g", "");
        let sink = stream.sink("g").await?;
        stream.publish_with("a.b", "payload", options).await?;
        let Some(Ok(item)) = sink.next().await else { panic!("no event") };
        let event = StreamEvent(Kept::Given(item.event().expect("an event").event().clone()));
        let packed = event.pack();
        let all = |event: &StreamEvent| {
            let content = (event.topic(), event.key(), event.headers(), event.payload());
            (event.id(), event.at(), format!("{content:?}"))
        };
        assert_eq!(all(&StreamEvent::unpack(&packed)?), all(&event));
        assert!(StreamEvent::unpack(&packed[..30]).is_err());
        Ok(())
    }
}
