//! What the server holds and says of streams, as bytes: entries of the log, and messages on the channel.
//!
//! All numbers are big-endian. A message begins with a letter: `e` and a batch (as `lua/stream/begin.lua` has it; without
//! its events, those are the next message), `z`
//! and when a delayed event is due, `x` and the generation and number of an event that was removed, `n`
//! and the last event of a large batch, `g` and the name of a group that has changed, `d` for the end of the stream.
//! Decoders take any bytes and give an error for what is not of this form.

use std::sync::Arc;

use bytes::Bytes;
use ponos_engine::stream::{StreamListener, Tail};
use ponos_model::error::Result;
use ponos_model::format;
use ponos_model::policy::PolicyRecord;
use ponos_model::stream::record::EventId;
use ponos_model::stream::rotation::Taken;
use ponos_store::records::batch::{HEAD, STREAM_HEAD, batch, last};
use ponos_store::records::{corrupt, u64_at};

/// Hands a message to the subscribers of the stream.
pub(crate) fn tell(listeners: &[Arc<dyn StreamListener>], message: &Bytes) -> Result<()> {
    let number = |at: usize| u64_at(message, at).ok_or_else(|| corrupt("a message ends too soon"));
    match message.first() {
        Some(b'e') if message.len() >= HEAD => {
            tell_batch(listeners, &message.slice(..HEAD), &message.slice(HEAD..))?;
        }
        Some(b'n') => {
            let last = EventId { generation: number(1)?, seq: number(9)? };
            listeners.iter().for_each(|listener| listener.grown(last));
        }
        Some(b'z') => {
            let due = number(1)?;
            listeners.iter().for_each(|listener| listener.delayed(due));
        }
        Some(b'x') => {
            let id = EventId { generation: number(1)?, seq: number(9)? };
            listeners.iter().for_each(|listener| listener.removed(id));
        }
        Some(b'g') => {
            let name = std::str::from_utf8(&message[1..]).map_err(|_| corrupt("a group's name"))?;
            match Taken::decode(name) {
                Some(taken) => listeners.iter().for_each(|listener| listener.taken(&taken)),
                None => listeners.iter().for_each(|listener| listener.group_changed(name)),
            }
        }
        Some(b'd') => listeners.iter().for_each(|listener| listener.grown(EventId::default())),
        _ => return Err(corrupt("a message of an unknown kind")),
    }
    Ok(())
}

/// Hands a batch to the subscribers of the stream.
pub(crate) fn tell_batch(listeners: &[Arc<dyn StreamListener>], head: &Bytes, events: &Bytes) -> Result<()> {
    if listeners.iter().any(|listener| listener.wants_events()) {
        let batch = batch(head, events)?;
        listeners.iter().for_each(|listener| listener.appended(&batch));
    } else {
        let last = last(head).ok_or_else(|| corrupt("the head of a batch"))?;
        listeners.iter().for_each(|listener| listener.grown(last));
    }
    Ok(())
}

/// The first generation of a stream's incarnation, from its own field: its entries are named by it.
pub(crate) fn incarnation(meta: &Bytes) -> Result<u64> {
    u64_at(meta, 64).ok_or_else(|| corrupt("its info ends too soon"))
}

/// Where a stream is, from its own field, whether its log is empty, and when the next delayed event is due.
pub(crate) fn tail(meta: &Bytes, empty: bool, due: Option<u64>) -> Result<Tail> {
    let number = |at: usize| u64_at(meta, at).ok_or_else(|| corrupt("its info ends too soon"));
    let last = EventId { generation: number(0)?, seq: number(8)? };
    let (total, cut, base) = (number(16)?, number(24)?, number(32)?);
    let codec = format::read_codec(meta, STREAM_HEAD).map_err(|why| why.error("the stream"))?.to_owned();
    let (first, before) = if empty { (last.seq.saturating_add(1), total) } else { (cut.max(1), base) };
    let record = PolicyRecord::of_head(meta, STREAM_HEAD);
    Ok(Tail { last, first, bytes: total.saturating_sub(before), due, codec, record })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use ponos_model::stream::record::{Draft, Record};

    fn packed(count: usize) -> Bytes {
        let mut out = vec![b'e'];
        for number in [7_u64, 3, 1_000, 50] {
            out.extend(number.to_be_bytes());
        }
        out.extend(u32::try_from(count).expect("few").to_be_bytes());
        for number in 0..count {
            let topic = format!("t{number}");
            let record = Record::pack(Draft { topic: &topic, payload: b"payload", ..Draft::default() });
            out.extend(u32::try_from(record.packed().len()).expect("short").to_be_bytes());
            out.extend(record.packed());
        }
        out.into()
    }

    #[test]
    fn a_batch_is_read_as_it_was_packed() {
        let packed = packed(3);
        let batch = batch(&packed.slice(..HEAD), &packed.slice(HEAD..)).expect("a batch");
        assert_eq!((batch.generation, batch.first, batch.at), (7, 3, 1_000));
        assert_eq!(batch.records.iter().map(Record::topic).collect::<Vec<_>>(), ["t0", "t1", "t2"]);
    }

    proptest! {
        #[test]
        fn torn_and_bent_batches_are_errors_or_batches(at in any::<prop::sample::Index>(), bent in any::<u8>()) {
            let whole = packed(3);
            let cut = at.index(whole.len());
            let read = |bytes: Bytes| {
                let head = HEAD.min(bytes.len());
                batch(&bytes.slice(..head), &bytes.slice(head..))
            };
            prop_assert!(read(whole.slice(..cut)).is_err());
            let mut bytes = whole.to_vec();
            bytes[cut] = bent;
            if let Ok(batch) = read(bytes.into()) {
                prop_assert!(batch.records.len() <= 3);
            }
        }

        #[test]
        fn any_message_is_told_or_an_error(bytes in prop::collection::vec(any::<u8>(), 0..80)) {
            let _ = tell(&[], &bytes.clone().into());
            let _ = tail(&bytes.into(), false, None);
        }
    }
}
