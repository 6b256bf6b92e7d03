//! The announcements and messages of pub/sub. Each begins with its kind, and an unknown kind is passed over.

use std::sync::Arc;

use bytes::{Buf, BufMut, Bytes};

use super::filter::Filter;

/// The name of the announcement of a peer that may publish.
pub(super) const PUBLISHER: &str = "publisher";

/// Its value since 0.3.0: the peer waits until its first message for a subscription has arrived, and it knows [`Gap::Some`].
pub(super) const CONFIRMS: &[u8] = &[1];

/// Its value while the peer waits for each message. Then its end loses none whose publish has returned.
pub(super) const CONFIRMS_ALL: &[u8] = &[1, 1];

/// The message that tells a peer that subscriptions may have missed something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Gap {
    All,
    /// Those with these numbers.
    Some(Vec<u64>),
    /// A question to a publisher: it has not known the subscriptions from this number on. Which of them may have missed a message?
    Question(u64),
}

impl Gap {
    /// How many numbers fit into a message, however small `max_value` is.
    pub(super) const NUMBERS: usize = 512;

    pub(super) fn write(&self) -> Bytes {
        match self {
            Self::All => Bytes::from_static(&[2]),
            Self::Question(first) => [4].into_iter().chain(first.to_be_bytes()).collect(),
            Self::Some(numbers) => {
                [3].into_iter().chain(numbers.iter().flat_map(|number| number.to_be_bytes())).collect()
            }
        }
    }

    pub(super) fn read(message: &[u8]) -> Option<Self> {
        match message {
            [2] => Some(Self::All),
            [3, numbers @ ..] => {
                Some(Self::Some(numbers.as_chunks().0.iter().copied().map(u64::from_be_bytes).collect()))
            }
            [4, first @ ..] => Some(Self::Question(u64::from_be_bytes(first.try_into().ok()?))),
            _ => None,
        }
    }
}

/// The announcement of a subscription. Its name is the subscription's number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Interest {
    pub(super) filter: Arc<Filter>,
    /// Empty outside a queue group.
    pub(super) group: Bytes,
}

impl Interest {
    pub(super) fn write(&self) -> Bytes {
        let (kind, pattern) = match &*self.filter {
            Filter::Topics(pattern) => (0, pattern.as_bytes()),
            Filter::Exact(topic) => (1, &topic[..]),
            Filter::Glob(pattern) => (2, &pattern[..]),
        };
        let mut out = vec![kind];
        put_part(&mut out, &self.group);
        put_part(&mut out, pattern);
        out.into()
    }

    pub(super) fn read(mut rest: Bytes) -> Option<Self> {
        let (kind, group, pattern) = (rest.try_get_u8().ok()?, get_part(&mut rest)?, get_part(&mut rest)?);
        let filter = match kind {
            0 => Filter::Topics(String::from_utf8(pattern.into()).ok()?),
            1 => Filter::Exact(pattern),
            2 => Filter::Glob(pattern),
            _ => return None,
        };
        filter.check().is_ok().then(|| Self { filter: Arc::new(filter), group })
    }
}

/// A message for the subscribers of one peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Envelope {
    /// The one subscription that gets it, and its queue group. Otherwise all get it that match and are in no group.
    pub(super) member: Option<(u64, Bytes)>,
    pub(super) topic: Bytes,
    pub(super) payload: Bytes,
}

impl Envelope {
    pub(super) fn write(member: Option<(u64, &[u8])>, topic: &[u8], payload: &[u8]) -> Bytes {
        let mut out = Vec::with_capacity(
            3 + member.map_or(0, |(_, group)| 10 + group.len()) + topic.len() + payload.len(),
        );
        out.put_u8(member.is_some().into());
        if let Some((number, group)) = member {
            out.put_u64(number);
            put_part(&mut out, group);
        }
        put_part(&mut out, topic);
        out.put_slice(payload);
        out.into()
    }

    pub(super) fn read(mut rest: Bytes) -> Option<Self> {
        let member = match rest.try_get_u8().ok()? {
            0 => None,
            1 => Some((rest.try_get_u64().ok()?, get_part(&mut rest)?)),
            _ => return None,
        };
        Some(Self { member, topic: get_part(&mut rest)?, payload: rest })
    }
}

fn put_part(out: &mut Vec<u8>, part: &[u8]) {
    out.put_u16(part.len().try_into().expect("topics and groups are checked"));
    out.put_slice(part);
}

fn get_part(rest: &mut Bytes) -> Option<Bytes> {
    let length = rest.try_get_u16().ok()?.into();
    (length <= rest.len()).then(|| rest.split_to(length))
}
