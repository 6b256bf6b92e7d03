//! One look a second, in one command for all streams and listeners of a client (in a cluster, of a slot): where each stream is, should a message have
//! been lost, and that each consumer lives.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_engine::stream::{StreamListener, Tail};
use ponos_model::error::{Error, Result};
use ponos_model::format;
use ponos_model::stream::record::EventId;
use tokio::sync::{Notify, oneshot};

use super::migration;
use crate::answers::{Refusal, unexpected_reply};
use crate::args::Args;
use crate::codec;
use crate::codec::answer::{number, scores};
use crate::connection::link::Link;
use crate::losses::Receipt;
use crate::names::StreamKeys;
use crate::resp::Value;
use crate::script::HEARTBEAT;

/// How often.
const EVERY: Duration = Duration::from_secs(1);

/// All consumers renew at the same moment. So after this time, they are all in one call.
const GATHER: Duration = Duration::from_millis(10);

/// How long a call may take.
const PATIENCE: Duration = Duration::from_secs(5);

/// All that is looked at.
#[derive(Default)]
pub(crate) struct Heartbeat {
    streams: Mutex<BTreeMap<u64, Arc<Stream>>>,
    consumers: Mutex<Vec<Consumer>>,
    added: AtomicU64,
    /// Wakes the task when there is something to look at.
    kick: Notify,
}

struct Stream {
    keys: StreamKeys,
    receipt: Arc<Receipt>,
    listener: Weak<dyn StreamListener>,
    /// Why the last heartbeat could not read it.
    unreadable: Mutex<Option<Error>>,
    is_migrating: AtomicBool,
}

/// The members of a group's sorted set of heartbeats, with their scores.
pub(super) type Scores = Vec<(Bytes, u64)>;

/// A consumer that waits for the next call.
struct Consumer {
    /// The number of its stream.
    stream: u64,
    leases: Vec<u8>,
    name: String,
    answer: oneshot::Sender<Scores>,
}

impl Heartbeat {
    /// Begins to look, as long as the link's tasks run.
    pub(crate) fn begin(link: &Arc<Link>) -> Arc<Self> {
        let heartbeat = Arc::new(Self::default());
        link.servers.spawn(Self::run(heartbeat.clone(), link.clone()));
        heartbeat
    }

    /// Looks at a stream; the number is for [`Heartbeat::forget`].
    pub(super) fn stream(
        &self,
        keys: StreamKeys,
        receipt: Arc<Receipt>,
        listener: Weak<dyn StreamListener>,
    ) -> u64 {
        let number = self.added.fetch_add(1, Ordering::Relaxed);
        let stream = Stream {
            keys,
            receipt,
            listener,
            unreadable: Mutex::default(),
            is_migrating: AtomicBool::default(),
        };
        self.streams.lock().insert(number, Arc::new(stream));
        self.kick.notify_one();
        number
    }

    /// Raises the heartbeat of a consumer. The scores are empty if it is no member.
    pub(super) async fn renew(&self, stream: u64, leases: Vec<u8>, name: String) -> Result<Scores> {
        let (answer, scores) = oneshot::channel();
        self.consumers.lock().push(Consumer { stream, leases, name, answer });
        self.kick.notify_one();
        scores.await.map_err(|_| Error::unavailable("the heartbeat has failed"))
    }

    /// Fails if a stream was unreadable at the last heartbeat.
    pub(super) fn check_stream(&self, number: u64) -> Result<()> {
        let stream = self.streams.lock().get(&number).cloned();
        stream.and_then(|stream| stream.unreadable.lock().as_ref().map(Error::again)).map_or(Ok(()), Err)
    }

    pub(super) fn forget(&self, number: u64) {
        self.streams.lock().remove(&number);
    }

    async fn run(heartbeat: Arc<Self>, link: Arc<Link>) {
        let mut next = time::now() + time::jitter(EVERY);
        loop {
            while heartbeat.consumers.lock().is_empty() {
                let has_streams = !heartbeat.streams.lock().is_empty();
                tokio::select! {
                    biased;
                    () = heartbeat.kick.notified() => {}
                    () = time::sleep_until(next), if has_streams => break,
                }
                if !has_streams {
                    next = time::now() + time::jitter(EVERY);
                }
            }
            time::sleep(GATHER).await;
            // Consumers set the pace, while there are any.
            let pause =
                if heartbeat.consumers.lock().is_empty() { time::jitter(EVERY) } else { EVERY * 5 / 4 };
            next = time::now() + pause;
            let looked = time::within(time::now() + PATIENCE, "looking", heartbeat.once(&link));
            if let Err(error) = looked.await {
                ponos_engine::log!(debug, %error, "could not look where the streams are");
            }
        }
    }

    /// Looks at everything now.
    pub(super) async fn once(&self, link: &Arc<Link>) -> Result<()> {
        let (numbers, streams): (Vec<u64>, Vec<Arc<Stream>>) =
            self.streams.lock().clone().into_iter().unzip();
        let consumers = std::mem::take(&mut *self.consumers.lock());
        if streams.is_empty() && consumers.is_empty() {
            return Ok(());
        }
        let mut args = head(link, streams.len());
        let heard: Vec<EventId> =
            streams.iter().map(|stream| push_heard(&stream.listener, &mut args)).collect();
        for consumer in &consumers {
            args.push(&consumer.name);
            // Lua counts from 1. Place 0 stands for a stream that was closed meanwhile.
            args.push_number(numbers.binary_search(&consumer.stream).map_or(0, |index| index + 1));
        }
        let keys: Vec<Vec<u8>> = streams
            .iter()
            .flat_map(|stream| stream.keys.publish[..3].iter().cloned())
            .chain(consumers.iter().map(|consumer| consumer.leases.clone()))
            .collect();
        let Value::Array(answer) = link.run(&HEARTBEAT, &keys, &args).await? else {
            return Err(unexpected_reply());
        };
        let (of_streams, of_consumers) =
            answer.split_at_checked(streams.len()).ok_or_else(unexpected_reply)?;
        for ((stream, heard), found) in streams.iter().zip(heard).zip(of_streams) {
            stream.update(link, tail(link, found), heard);
        }
        for (consumer, counts) in consumers.into_iter().zip(of_consumers) {
            let Value::Array(counts) = counts else { return Err(unexpected_reply()) };
            drop(consumer.answer.send(scores(counts)?));
        }
        Ok(())
    }
}

/// The first arguments of a heartbeat.
pub(super) fn head(link: &Link, streams: usize) -> Args {
    let mut args = Args::default();
    args.push_number(streams);
    args.push_number(link.now());
    args
}

/// Adds the last event that the listener knows, and returns it.
pub(super) fn push_heard(listener: &Weak<dyn StreamListener>, args: &mut Args) -> EventId {
    let heard = listener.upgrade().map_or_else(EventId::default, |listener| listener.last());
    args.push_number(heard.generation);
    args.push_number(heard.seq);
    heard
}

impl Stream {
    /// Takes in what a heartbeat has found. A stream that cannot be read stops only its own readers and consumers.
    fn update(self: &Arc<Self>, link: &Arc<Link>, found: Result<Option<Tail>>, heard: EventId) {
        let Some(listener) = self.listener.upgrade() else { return };
        match found {
            Ok(tail) => {
                *self.unreadable.lock() = None;
                self.receipt.saw_stream(heard, tail.as_ref());
                tell(&*listener, tail, heard);
            }
            Err(error) if format::is_outdated(&error) => self.migrate(link),
            Err(error) => {
                if self.unreadable.lock().replace(error.again()).is_none() {
                    ponos_engine::log!(warn, stream = self.keys.name(), %error, "the stream cannot be read");
                    listener.restored(); // its readers ask again, and get the error
                }
            }
        }
    }

    /// Migrates a stream that a client of format 1 has created after this client opened it.
    fn migrate(self: &Arc<Self>, link: &Arc<Link>) {
        if self.is_migrating.swap(true, Ordering::Relaxed) {
            return;
        }
        let (stream, own_link) = (self.clone(), link.clone());
        link.servers.spawn(async move {
            if let Err(error) = migration::complete(&own_link, &stream.keys).await {
                ponos_engine::log!(warn, stream = stream.keys.name(), %error, "the stream cannot be migrated from format 1 yet");
                time::sleep(PATIENCE).await; // not a warning for each heartbeat
            }
            stream.is_migrating.store(false, Ordering::Relaxed);
        });
    }
}

/// Gives the listener what was found of its stream; `heard` was the last event that it knew when the server was asked.
fn tell(listener: &dyn StreamListener, tail: Option<Tail>, heard: EventId) {
    match tail {
        Some(tail) => {
            listener.grown(tail.last);
            tail.due.into_iter().for_each(|due| listener.delayed(due));
        }
        // The listener has learned of newer events meanwhile.
        None if listener.last() != heard => {}
        None => listener.grown(EventId::default()),
    }
}

/// What the script found of a stream.
pub(super) fn tail(link: &Link, found: &Value) -> Result<Option<Tail>> {
    match found {
        Value::Text(refusal) => Err(Refusal::new(refusal).error(&link.name())),
        Value::Array(found) => match &found[..] {
            [] => Ok(None),
            [Value::Text(meta), entries, due] => {
                codec::message::tail(meta, *entries == Value::Int(0), number(due)).map(Some)
            }
            _ => Err(unexpected_reply()),
        },
        _ => Err(unexpected_reply()),
    }
}
