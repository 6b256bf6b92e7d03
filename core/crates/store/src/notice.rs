//! The notices of a commit, and their bytes for other processes. A notice is `tag u8`, then a subject and data, each behind its length.

use bytes::{Buf, BufMut, Bytes};
use ponos_model::hash;
use ponos_model::map::change::Batch;
use ponos_model::map::value::Position;
use ponos_model::stream::record::EventId;
use ponos_model::stream::rotation::Taken;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{WorkerId, command};

use crate::object::Object;
use crate::records::map::{Keep, decode_message, encode_message};
use crate::records::{put_sized, u64_at};

/// A larger change of a map is only announced to other processes, which then read the log.
const LARGE: usize = 256 << 10;

/// Something that subscribers learn after a commit.
#[derive(Clone, Debug, PartialEq)]
pub enum Notice {
    /// An object has changed.
    Object(Object, Event),
    /// The reply to a request, with the address that waits for it.
    Reply(String, Bytes),
    /// Tables are left to [sweep](crate::machine::Command::Sweep). Only the process that has committed learns this.
    Garbage,
}

/// A change of an object.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// A map has these changes.
    Changed(Batch),
    /// A map has come to this position.
    Reached(Position),
    /// A stream has events up to this one.
    Grown(EventId),
    /// A stream of this generation was destroyed.
    Ended(u64),
    /// The next delayed event of a stream is due then.
    Due(u64),
    /// An event was taken out.
    Removed(EventId),
    /// A group has changed in a way that concerns all its consumers.
    Group(String),
    /// One of several consumers has taken new events.
    Taken(Taken),
    /// A notice of a pool.
    Pool(command::Notice),
}

/// The receivers of a pool's notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// All workers.
    Workers,
    /// One worker.
    Worker(WorkerId),
    /// Callers that wait for tasks.
    Callers,
}

impl Topic {
    /// The topic of a notice.
    #[must_use]
    pub const fn of(notice: &command::Notice) -> Self {
        match notice {
            command::Notice::Wake(worker) | command::Notice::Standby(worker) => Self::Worker(*worker),
            command::Notice::Pushed(pushed) => Self::Worker(pushed.worker),
            command::Notice::Members(()) | command::Notice::Due(_) => Self::Workers,
            command::Notice::Changed(_) => Self::Callers,
        }
    }
}

/// A hash that stands for some notices, so that a subscriber can ask a server for those alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Channel(pub u64);

impl Channel {
    /// The channel of the map or stream with this [key](Object::key).
    #[must_use]
    pub fn of_object(key: &[u8]) -> Self {
        Self(hash::stable(key))
    }

    /// The channel of a topic of the pool with this key.
    #[must_use]
    pub fn of_topic(key: &[u8], topic: Topic) -> Self {
        let offset = match topic {
            Topic::Workers => 1,
            Topic::Callers => 2,
            Topic::Worker(worker) => worker,
        };
        Self(hash::stable(key).wrapping_add(offset))
    }

    /// The channel of all replies whose addresses begin with this name and a slash.
    #[must_use]
    pub fn of_mailbox(name: &str) -> Self {
        Self(hash::stable(name.as_bytes()))
    }
}

impl Notice {
    /// Its channel, unless other processes do not get it.
    #[must_use]
    pub fn channel(&self) -> Option<Channel> {
        Some(match self {
            Self::Object(object, Event::Pool(notice)) => Channel::of_topic(object.key(), Topic::of(notice)),
            Self::Object(object, _) => Channel::of_object(object.key()),
            Self::Reply(address, _) => Channel::of_mailbox(address.rsplit_once('/')?.0),
            Self::Garbage => return None,
        })
    }

    /// The answer to a worker's sync, if it stands for one.
    #[must_use]
    pub fn pushed_reply(&self) -> Option<&command::Synced> {
        let Self::Object(_, Event::Pool(command::Notice::Pushed(pushed))) = self else { return None };
        Some(&pushed.synced)
    }

    /// Whether a worker has to sync.
    #[must_use]
    pub const fn wakes_worker(&self) -> bool {
        matches!(self, Self::Object(_, Event::Pool(command::Notice::Wake(_))))
    }

    /// Appends its bytes, however many they are.
    pub fn write(&self, out: &mut Vec<u8>) {
        let (subject, (tag, data)) = match self {
            Self::Object(object, event) => (object.key(), event.encode()),
            Self::Reply(address, reply) => (address.as_bytes(), (b'r', reply.clone())),
            Self::Garbage => return,
        };
        out.put_u8(tag);
        put_sized(out, subject);
        put_sized(out, &data);
    }
}

fn numbers(numbers: &[u64]) -> Bytes {
    numbers.iter().flat_map(|number| number.to_be_bytes()).collect()
}

impl Event {
    fn encode(&self) -> (u8, Bytes) {
        match self {
            Self::Changed(batch) => (b'c', encode_message(batch)),
            Self::Reached(position) => (b'p', numbers(&[position.generation, position.revision])),
            Self::Grown(id) => (b'n', numbers(&[id.generation, id.seq])),
            Self::Ended(generation) => (b'd', numbers(&[*generation])),
            Self::Due(due) => (b'z', numbers(&[*due])),
            Self::Removed(id) => (b'x', numbers(&[id.generation, id.seq])),
            Self::Group(name) => (b'g', name.clone().into()),
            Self::Taken(taken) => (b'g', taken.encode().into()),
            Self::Pool(notice) => (b'w', notice.encode()),
        }
    }

    fn decode(tag: u8, data: Bytes) -> Option<Self> {
        let id = || Some(EventId { generation: u64_at(&data, 0)?, seq: u64_at(&data, 8)? });
        Some(match tag {
            b'c' => Self::Changed(decode_message(&data, Keep::Values).ok()?),
            b'p' => Self::Reached(Position { generation: u64_at(&data, 0)?, revision: u64_at(&data, 8)? }),
            b'n' => Self::Grown(id()?),
            b'd' => Self::Ended(u64_at(&data, 0)?),
            b'z' => Self::Due(u64_at(&data, 0)?),
            b'x' => Self::Removed(id()?),
            b'g' => {
                let name = String::from_utf8(data.into()).ok()?;
                Taken::decode(&name).map_or(Self::Group(name), Self::Taken)
            }
            b'w' => Self::Pool(Wire::decode(data)?),
            _ => return None,
        })
    }
}

/// The bytes of those notices that other processes get.
#[must_use]
pub fn encode(notices: &[Notice]) -> Vec<u8> {
    let mut out = Vec::new();
    for notice in notices {
        match notice {
            Notice::Object(object, Event::Changed(batch)) if batch.bytes() > LARGE => {
                Notice::Object(object.clone(), Event::Reached(batch.last())).write(&mut out);
            }
            notice => notice.write(&mut out),
        }
    }
    out
}

/// Reads notices; `None` if one cannot be read, and so counts as missed.
#[must_use]
pub fn decode(mut bytes: Bytes) -> Option<Vec<Notice>> {
    let mut notices = Vec::new();
    while let Ok(tag) = bytes.try_get_u8() {
        let subject = Bytes::read(&mut bytes)?;
        let data = Bytes::read(&mut bytes)?;
        notices.push(match tag {
            b'r' => Notice::Reply(String::from_utf8(subject.into()).ok()?, data),
            _ => Notice::Object(Object::of_key(&subject)?, Event::decode(tag, data)?),
        });
    }
    Some(notices)
}
