//! The subscriber of a backend: it hands each notice to the subscribers of its object.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_model::hash::FixedMap;
use ponos_model::stream::record::EventId;
use ponos_store::backend::Subscriber;
use ponos_store::notice::{Channel, Event, Notice};
use ponos_store::object::Object;
use tokio::sync::{Notify, oneshot};

use crate::crash_points::CrashPoints;
use crate::health::Health;
use crate::pool::{PoolListener, Topic};
use crate::reply::{Address, Mailbox};
use crate::stream::StreamListener;
use crate::{MapListener, Source};

/// The subscriber of an open object.
pub(super) enum Listener {
    Map(Weak<dyn MapListener>),
    Stream { subscriber: Weak<dyn StreamListener>, listens: bool },
    Pool { subscriber: Weak<dyn PoolListener>, topics: Vec<Topic> },
}

impl Listener {
    /// Whether it needs the notices of other processes at once.
    const fn listens(&self) -> bool {
        match self {
            Self::Map(_) => true,
            Self::Stream { listens, .. } => *listens,
            Self::Pool { topics, .. } => !topics.is_empty(),
        }
    }

    /// Returns `None` if its subscriber is gone, or has no use for the event.
    fn notify(&self, event: &Event) -> Option<()> {
        match (self, event) {
            (Self::Map(subscriber), Event::Changed(batch)) => {
                subscriber.upgrade()?.batch(batch, Source::Push);
            }
            (Self::Map(subscriber), Event::Reached(position)) => subscriber.upgrade()?.reached(*position),
            (Self::Stream { subscriber, .. }, Event::Grown(last)) => subscriber.upgrade()?.grown(*last),
            (Self::Stream { subscriber, .. }, Event::Ended(generation)) => {
                // The notice of another process may come after the subscriber has read of the next incarnation.
                subscriber
                    .upgrade()
                    .filter(|subscriber| subscriber.last().generation <= *generation)?
                    .grown(EventId::default());
            }
            (Self::Stream { subscriber, .. }, Event::Due(due)) => subscriber.upgrade()?.delayed(*due),
            (Self::Stream { subscriber, .. }, Event::Removed(id)) => subscriber.upgrade()?.removed(*id),
            (Self::Stream { subscriber, .. }, Event::Group(name)) => {
                subscriber.upgrade()?.group_changed(name);
            }
            (Self::Stream { subscriber, .. }, Event::Taken(taken)) => subscriber.upgrade()?.taken(taken),
            (Self::Pool { subscriber, topics }, Event::Pool(notice))
                if topics.contains(&Topic::of(notice)) =>
            {
                subscriber.upgrade()?.notice(notice);
            }
            _ => {}
        }
        Some(())
    }

    fn channels(&self, key: &[u8]) -> Vec<Channel> {
        match self {
            Self::Pool { topics, .. } => topics.iter().map(|topic| Channel::of_topic(key, *topic)).collect(),
            _ => self.listens().then(|| Channel::of_object(key)).into_iter().collect(),
        }
    }

    fn lost(&self) -> Option<()> {
        match self {
            Self::Map(subscriber) => subscriber.upgrade()?.lost(),
            Self::Stream { subscriber, .. } => subscriber.upgrade()?.lost(),
            Self::Pool { .. } => {}
        }
        Some(())
    }

    fn restored(&self) -> Option<()> {
        match self {
            Self::Map(subscriber) => subscriber.upgrade()?.restored(),
            Self::Stream { subscriber, .. } => subscriber.upgrade()?.restored(),
            Self::Pool { subscriber, .. } => subscriber.upgrade()?.restored(),
        }
        Some(())
    }
}

#[derive(Default)]
struct Listeners {
    /// By the key of an object, each with its number.
    by_object: FixedMap<Box<[u8]>, Vec<(u64, Listener)>>,
    added: u64,
    /// The number of them that [listen](Listener::listens).
    listening: usize,
    /// By the key of an open object: how often the store has lost commits since it was opened.
    losses: FixedMap<Box<[u8]>, u64>,
}

/// The subscribers of all objects that are open on one backend.
pub struct Hub {
    listeners: Mutex<Listeners>,
    mailbox: Arc<Mailbox>,
    id: u64,
    has_asked: AtomicBool,
    /// The backend reports its outages here.
    pub health: Arc<Health>,
    /// Rows are left to sweep.
    pub(super) garbage: Notify,
    /// Notices were lost.
    pub(super) missed: Notify,
    pub(super) crash_points: CrashPoints,
}

impl Default for Hub {
    fn default() -> Self {
        Self {
            listeners: Mutex::default(),
            mailbox: Arc::default(),
            id: time::random_u64(),
            has_asked: AtomicBool::new(false),
            health: Arc::default(),
            garbage: Notify::new(),
            missed: Notify::new(),
            crash_points: CrashPoints::default(),
        }
    }
}

impl Hub {
    pub(super) fn add(&self, object: &Object, listener: Listener) -> u64 {
        let mut all = self.listeners.lock();
        all.added += 1;
        all.listening += usize::from(listener.listens());
        let number = all.added;
        all.by_object.entry(object.key().into()).or_default().push((number, listener));
        number
    }

    pub(super) fn update(&self, object: &Object, number: u64, change: impl FnOnce(&mut Listener)) {
        let Listeners { by_object, listening, .. } = &mut *self.listeners.lock();
        let mut listeners = by_object.get_mut(object.key()).into_iter().flatten();
        if let Some((_, listener)) = listeners.find(|(each, _)| *each == number) {
            *listening -= usize::from(listener.listens());
            change(listener);
            *listening += usize::from(listener.listens());
        }
    }

    pub(super) fn remove(&self, object: &Object, number: u64) {
        let Listeners { by_object, listening, losses, .. } = &mut *self.listeners.lock();
        let Some(listeners) = by_object.get_mut(object.key()) else { return };
        for (_, listener) in listeners.extract_if(.., |(each, _)| *each == number) {
            *listening -= usize::from(listener.listens());
        }
        if listeners.is_empty() {
            by_object.remove(object.key());
            losses.remove(object.key());
        }
    }

    /// The open objects, and how often each may have lost writes.
    pub(super) fn losses(&self) -> Vec<(Object, u64)> {
        let all = self.listeners.lock();
        let count = |key: &[u8]| all.losses.get(key).copied().unwrap_or(0);
        all.by_object.keys().filter_map(|key| Some((Object::of_key(key)?, count(key)))).collect()
    }

    pub(super) fn has_lost_writes(&self, object: &Object) -> bool {
        self.listeners.lock().losses.contains_key(object.key())
    }

    fn mailbox_name(&self) -> String {
        format!("{:016x}", self.id)
    }

    /// The streams that are open.
    pub(super) fn streams(&self) -> Vec<(Object, Weak<dyn StreamListener>)> {
        let mut streams = Vec::new();
        for (key, listeners) in &self.listeners.lock().by_object {
            for (_, listener) in listeners {
                if let Listener::Stream { subscriber, .. } = listener {
                    streams.extend(Object::of_key(key).map(|object| (object, subscriber.clone())));
                }
            }
        }
        streams
    }

    fn listeners_of_stream(&self, channel: Channel) -> Vec<Arc<dyn StreamListener>> {
        let all = self.listeners.lock();
        let listeners = all
            .by_object
            .iter()
            .filter(|(key, _)| Channel::of_object(key) == channel)
            .flat_map(|(_, listeners)| listeners);
        let subscribers = listeners.filter_map(|(_, listener)| match listener {
            Listener::Stream { subscriber, listens: true } => subscriber.upgrade(),
            _ => None,
        });
        subscribers.collect()
    }

    pub(super) fn address(&self, waits: oneshot::Sender<Bytes>) -> Address {
        self.has_asked.store(true, Ordering::SeqCst);
        self.mailbox.address(&self.mailbox_name(), waits)
    }

    /// Hands a reply over, and returns whether a call waited for it; `None` if the address is not of this mailbox.
    pub(super) fn deliver(&self, address: &str, reply: &Bytes) -> Option<bool> {
        let (_, number) = parse_address(address).filter(|(hub, _)| *hub == self.id)?;
        Some(self.mailbox.deliver(number, reply.clone()))
    }
}

/// The id of a hub, and the number of a call in its mailbox.
pub(super) fn parse_address(address: &str) -> Option<(u64, u64)> {
    let (hub, number) = Address::parse(address)?;
    Some((u64::from_str_radix(hub, 16).ok()?, number))
}

impl Subscriber for Hub {
    fn id(&self) -> u64 {
        self.id
    }

    fn notify(&self, notices: &[Notice]) {
        for notice in notices {
            match notice {
                Notice::Object(object, event) => {
                    for (_, listener) in
                        self.listeners.lock().by_object.get(object.key()).into_iter().flatten()
                    {
                        listener.notify(event);
                    }
                }
                Notice::Reply(address, reply) => drop(self.deliver(address, reply)),
                Notice::Garbage => self.garbage.notify_one(),
            }
        }
    }

    fn lost(&self) {
        for (_, listener) in self.listeners.lock().by_object.values().flatten() {
            listener.lost();
        }
    }

    fn forked(&self) {
        crate::log!(
            warn,
            "the store has lost acknowledged writes: it was restored, replaced or emptied, or a replica that was behind has taken over"
        );
        let Listeners { by_object, losses, .. } = &mut *self.listeners.lock();
        for key in by_object.keys() {
            *losses.entry(key.clone()).or_default() += 1;
        }
    }

    fn channels(&self) -> Vec<Channel> {
        let mut channels = vec![Channel::of_mailbox(&self.mailbox_name())];
        for (key, listeners) in &self.listeners.lock().by_object {
            channels.extend(listeners.iter().flat_map(|(_, listener)| listener.channels(key)));
        }
        channels
    }

    fn missed(&self) {
        for (_, listener) in self.listeners.lock().by_object.values().flatten() {
            listener.restored();
        }
        self.mailbox.abandon();
        self.missed.notify_one();
    }

    fn is_listening(&self) -> bool {
        self.has_asked.load(Ordering::SeqCst) || self.listeners.lock().listening > 0
    }

    fn awaits_results(&self) -> bool {
        let awaits = |listener: &Listener| matches!(listener, Listener::Pool { topics, .. } if topics.contains(&Topic::Callers));
        self.listeners.lock().by_object.values().flatten().any(|(_, listener)| awaits(listener))
    }

    fn group_delays(&self, stream: Channel, last: u64) -> Option<Vec<(u64, Duration)>> {
        let mut delays = Vec::new();
        for subscriber in self.listeners_of_stream(stream) {
            delays.extend(subscriber.group_delays(last)?);
        }
        Some(delays)
    }

    fn awaits_taken(&self, stream: Channel) -> bool {
        self.listeners_of_stream(stream).iter().any(|subscriber| subscriber.awaits_taken())
    }
}
