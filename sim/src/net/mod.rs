//! Lines between clients and the server: what is sent arrives later, in pieces, or not at all.
//!
//! A line is a TCP connection: each way keeps its order, and nothing is lost in its middle. Lines differ from each
//! other: one may be slow, silent or cut while another is well. Everything that is under way is an event with a time;
//! the world takes those that are due.

mod line;
mod socket;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::task::Waker;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

pub(crate) use line::{Line, Way};
use ponos_test_support::Chance;
pub use socket::Dialer;

/// A connection, by a number that no other ever has.
pub type LineId = u64;

/// How lines of a client are at a time. What has left already is not changed by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Weather {
    /// The shortest and the longest time that bytes are under way, in milliseconds.
    pub delay: (u64, u64),
    /// How many bytes pass in a millisecond; 0 for any number.
    pub rate: usize,
    /// How often, in a hundred times, what is sent arrives in pieces.
    pub torn: u64,
    /// What becomes of new connections.
    pub door: Door,
}

/// What becomes of new connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Door {
    /// They are made.
    Open,
    /// They are refused at once.
    Shut,
    /// Nothing answers.
    Silent,
}

impl Default for Weather {
    fn default() -> Self {
        Self { delay: (0, 2), rate: 0, torn: 5, door: Door::Open }
    }
}

/// Something that happens on a line.
#[derive(Debug)]
pub(crate) enum Event {
    /// A connection reaches the server.
    Connects(LineId),
    /// Bytes arrive.
    Arrives(LineId, Way, Bytes),
    /// One side hears that the other is gone.
    Ends(LineId, Way),
    /// The client has read, so the server may send more.
    Drained(LineId),
}

/// All lines of a simulation. Clones share them.
#[derive(Clone, Debug)]
pub struct Net(Arc<Mutex<State>>);

#[derive(Debug)]
pub(crate) struct State {
    began: Instant,
    pub(crate) lines: BTreeMap<LineId, Line>,
    made: LineId,
    events: BTreeMap<(u64, u64), Event>,
    ordered: u64,
    sent_bytes: usize,
    pub(crate) weather: Vec<Weather>,
    chance: Chance,
    /// The server's clock has jumped, and none of those who know better has told the others yet.
    pub(crate) clock_is_odd: bool,
    /// From when on everybody knows that.
    pub(crate) steady_from: u64,
    /// Wakes the world when there is something new to do.
    world: Option<Waker>,
}

impl Net {
    /// Lines for so many clients.
    #[must_use]
    pub fn new(clients: usize, chance: Chance) -> Self {
        Self(Arc::new(Mutex::new(State {
            began: now(),
            lines: BTreeMap::new(),
            made: 0,
            events: BTreeMap::new(),
            ordered: 0,
            sent_bytes: 0,
            weather: vec![Weather::default(); clients],
            chance,
            clock_is_odd: false,
            steady_from: 0,
            world: None,
        })))
    }

    /// Connections of a client.
    #[must_use]
    pub fn dialer(&self, client: usize) -> Dialer {
        Dialer { net: self.clone(), client }
    }

    /// How many lines a client holds.
    #[must_use]
    pub fn held(&self, client: usize) -> usize {
        self.lock()
            .lines
            .values()
            .filter(|line| line.client == client && line.halves > 0 && !line.cut)
            .count()
    }

    /// How many bytes the servers have sent.
    #[must_use]
    pub fn sent_bytes(&self) -> usize {
        self.lock().sent_bytes
    }

    /// What becomes of a client's new connections from now on.
    pub fn open_door(&self, client: usize, door: Door) {
        self.lock().weather[client].door = door;
    }

    /// The machine of a client is gone: the server is not told, and nothing that is left of the client gets through.
    pub fn kill(&self, client: usize) {
        let mut state = self.lock();
        state.weather[client].door = Door::Shut;
        state.lines.values_mut().filter(|line| line.client == client).for_each(Line::cut);
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }

    /// The moment that is so many milliseconds after the beginning.
    pub(crate) fn instant(&self, ms: u64) -> Instant {
        self.lock().began + std::time::Duration::from_millis(ms)
    }
}

#[allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]
pub(crate) fn now() -> Instant {
    Instant::now()
}

impl State {
    /// Microseconds since the beginning.
    pub(crate) fn micros(&self) -> u64 {
        (now() - self.began).as_micros() as u64
    }

    /// Milliseconds since the beginning.
    pub(crate) fn ms(&self) -> u64 {
        self.micros() / 1_000
    }

    pub(crate) fn listen(&mut self, world: &Waker) {
        if self.world.as_ref().is_none_or(|known| !known.will_wake(world)) {
            self.world = Some(world.clone());
        }
    }

    /// When the next event is due.
    pub(crate) fn next_at(&self) -> Option<u64> {
        self.events.first_key_value().map(|((at, _), _)| *at)
    }

    /// The next event that is due by now.
    pub(crate) fn due(&mut self, now: u64) -> Option<Event> {
        let next = self.events.first_entry().filter(|next| next.key().0 <= now)?;
        Some(next.remove())
    }

    fn schedule(&mut self, at: u64, event: Event) {
        // The world has planned to wake for the first one.
        if self.next_at().is_none_or(|next| at < next)
            && let Some(world) = &self.world
        {
            world.wake_by_ref();
        }
        self.ordered += 1;
        self.events.insert((at, self.ordered), event);
    }

    /// How long something is under way to or from a client.
    fn delay(&mut self, client: usize) -> u64 {
        let (least, most) = self.weather[client].delay;
        self.chance.between(least, most.max(least))
    }

    /// Begins a connection; `None` if it is refused.
    fn dial(&mut self, client: usize, server: usize) -> Option<LineId> {
        if self.weather[client].door == Door::Shut {
            return None;
        }
        self.made += 1;
        let id = self.made;
        let silent = self.weather[client].door == Door::Silent;
        self.lines.insert(id, Line::new(client, server, silent));
        if !silent {
            let at = self.ms() + self.delay(client);
            self.schedule(at, Event::Connects(id));
        }
        Some(id)
    }

    /// Sends bytes one way of a line.
    pub(crate) fn send(&mut self, id: LineId, way: Way, mut bytes: Bytes) {
        if way == Way::Down {
            self.sent_bytes += bytes.len();
        }
        while !bytes.is_empty() {
            let Some(line) = self.lines.get(&id).filter(|line| !line.cut && !line.doomed) else { return };
            let torn = self.weather[line.client].torn;
            let whole = !self.chance.percent(torn);
            let size = if whole { bytes.len() } else { self.chance.between(1, bytes.len() as u64) as usize };
            let piece = bytes.split_to(size);
            self.send_piece(id, way, piece);
        }
    }

    fn send_piece(&mut self, id: LineId, way: Way, mut bytes: Bytes) {
        let now = self.ms();
        let Some(client) = self.lines.get(&id).map(|line| line.client) else { return };
        let (delay, rate) = (self.delay(client), self.weather[client].rate);
        let Some(line) = self.lines.get_mut(&id) else { return };
        if let Some(last) = line.partition(way).last {
            // The line breaks in the middle of this, or right before it.
            line.doomed = last < bytes.len();
            bytes.truncate(last);
            line.partition(way).last = Some(last - bytes.len());
        }
        let partition = line.partition(way);
        partition.under_way += bytes.len();
        partition.arrives =
            partition.arrives.max(now + delay) + bytes.len().checked_div(rate).unwrap_or(0) as u64;
        let (at, doomed) = (partition.arrives, line.doomed);
        if line.silent {
            line.held.push((way, bytes));
        } else {
            self.schedule(at, Event::Arrives(id, way, bytes));
        }
        if doomed {
            self.schedule(at, Event::Ends(id, Way::Up));
            self.schedule(at, Event::Ends(id, Way::Down));
        }
    }

    /// Says that one side is gone, behind all that it has sent.
    pub(crate) fn end(&mut self, id: LineId, way: Way) {
        let now = self.ms();
        let Some(line) = self.lines.get_mut(&id) else { return };
        line.partition(way).closing = true;
        if way == Way::Up && line.halves == 0 {
            // Who gives up a connection throws away what has not left: else it would arrive when it was done again.
            line.held.clear();
            let under_way = now + self.weather[line.client].delay.1;
            line.up.arrives = line.up.arrives.min(under_way);
            line.given_up = Some(under_way);
        }
        let at = line.partition(way).arrives.max(now);
        if !line.silent {
            self.schedule(at, Event::Ends(id, way));
        }
    }

    /// Cuts a line now: what is under way is lost, and both sides hear of it.
    pub(crate) fn cut(&mut self, id: LineId) {
        let now = self.ms();
        if let Some(line) = self.lines.get_mut(&id) {
            line.cut();
            self.schedule(now, Event::Ends(id, Way::Up));
        }
    }

    /// Lets what a silent line has held back go on.
    pub(crate) fn release(&mut self, id: LineId) {
        let now = self.ms();
        let Some(line) = self.lines.get_mut(&id).filter(|line| line.silent) else { return };
        line.silent = false;
        let (client, connected) = (line.client, line.socket.is_some());
        let held = std::mem::take(&mut line.held);
        let closing = [Way::Up, Way::Down].map(|way| line.partition(way).closing.then_some(way));
        let soonest = now + self.delay(client);
        // It arrives behind what had left before, and what is sent from now on does not overtake it.
        let arrives = [Way::Up, Way::Down].map(|way| {
            let partition = self.lines.get_mut(&id).map(|line| line.partition(way));
            partition.map_or(soonest, |partition| {
                partition.arrives = partition.arrives.max(soonest);
                partition.arrives
            })
        });
        let at = |way| if way == Way::Up { arrives[0] } else { arrives[1] };
        if !connected {
            self.schedule(at(Way::Up), Event::Connects(id));
        }
        for (way, bytes) in held {
            self.schedule(at(way), Event::Arrives(id, way, bytes));
        }
        for way in closing.into_iter().flatten() {
            self.schedule(at(way), Event::Ends(id, way));
        }
    }
}
