//! The world around the clients: the servers, the lines, and what goes wrong when.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{BuildHasher, Hash, Hasher};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use foldhash::fast::FixedState;
use tokio::time::Sleep;

use crate::deployment::{Deployment, USUAL_LAG};
use crate::fault::{Cause, Fault, HOLD_PER_LINE, Trouble, Which};
use crate::net::{self, Event, LineId, Net, Way, Weather};
use crate::player::SCOPE;
use crate::proxy::{HeldCalls, Proxy};
use crate::pulse::Pulse;
use crate::redis::{Asked, ClientId, Server, Snapshot};
use crate::topology::{STRANGER, Topology};

/// Where clients tell each other of the server's clock.
pub(crate) const CLOCK: &str = "ponos:clock";

/// A jump of the server's clock by no more than this is over before anything that waits for it is late.
const SMALL_JUMP: u64 = 5_000;

/// For how many milliseconds the proxy takes more bytes from a line before it cuts it.
const DROP_DELAY: u64 = 5;

/// With so many commands in one second something asks without end.
const ENDLESS: u64 = 20_000;
/// How many of the last requests are kept, to tell what was asked.
const LAST: usize = 6;

/// What happens by plan.
#[derive(Debug)]
enum Planned {
    Begins(Fault),
    /// The trouble of a fault is over.
    Ends(Fault),
    /// What a later restart will find is saved.
    Saves(usize),
    Restarts(usize),
    /// The proxy cuts a line that it holds back.
    Drops(LineId),
    /// The server gets what that line has sent.
    Delivers(LineId),
    /// All trouble ends.
    Calms,
}

/// The servers and everything between them and the clients.
#[derive(Debug)]
pub(crate) struct World {
    servers: Deployment,
    net: Net,
    proxy: Proxy,
    /// The lines of the connections, by the number of the server and its number for them.
    sockets: BTreeMap<(usize, ClientId), LineId>,
    plan: BTreeMap<(u64, usize), Planned>,
    saved: BTreeMap<usize, Snapshot>,
    /// The servers whose addresses lead to the stranger.
    reused: BTreeSet<usize>,
    /// How far the server's clock was ahead, and what was told of it, before it jumped, until somebody has told of that.
    jumped: Option<(i64, i64)>,
    /// What has arrived at servers that stand still, by their numbers.
    waiting: BTreeMap<usize, VecDeque<Event>>,
    /// All that has happened, as one number.
    trace: u64,
    /// The second that it is, and how many commands came in it.
    second: (u64, u64),
    /// The most commands of one second.
    pub(crate) haste: u64,
    pulse: Arc<Pulse>,
    /// What the clients have sent last.
    requests: VecDeque<(LineId, Bytes)>,
}

impl World {
    /// Empty servers at the end of these lines; from `calm` on all goes well.
    pub(crate) fn new(
        topology: Topology,
        net: Net,
        faults: &[(u64, Fault)],
        calm: u64,
        pulse: Arc<Pulse>,
    ) -> Self {
        let mut world = Self {
            servers: Deployment::new(topology),
            net,
            proxy: Proxy::default(),
            sockets: BTreeMap::new(),
            plan: BTreeMap::new(),
            saved: BTreeMap::new(),
            reused: BTreeSet::new(),
            jumped: None,
            waiting: BTreeMap::new(),
            trace: 0,
            second: (0, 0),
            haste: 0,
            pulse,
            requests: VecDeque::new(),
        };
        faults.iter().for_each(|(at, fault)| world.expect(*at, fault.clone()));
        world.plan.insert((calm, 0), Planned::Calms);
        world
    }

    /// A number that is the same for two runs in which the same has happened.
    pub(crate) const fn trace(&self) -> u64 {
        self.trace
    }

    /// What the clients have sent last, with the number of the line and as much of it as tells what it is.
    pub(crate) fn last_requests(&self) -> String {
        let line = |(id, bytes): &(LineId, Bytes)| {
            let client = self.net.lock().lines.get(id).map(|line| line.client);
            format!("\n    client {client:?}, line {id}: {:.300}", bytes.escape_ascii().to_string())
        };
        self.requests.iter().map(line).collect()
    }

    /// Keeps what the servers are asked from now on.
    pub(crate) fn record(&mut self) {
        self.servers.nodes.iter_mut().for_each(|node| node.server.record());
    }

    /// What they were asked, one server after the other.
    pub(crate) fn recorded(&mut self) -> Vec<Asked> {
        self.servers.nodes.iter_mut().flat_map(|node| node.server.recorded()).collect()
    }

    /// How many commands they have done.
    pub(crate) fn commands(&self) -> u64 {
        self.servers.nodes.iter().map(|node| node.server.commands()).sum()
    }

    /// The primary of a key or a scope.
    fn primary(&self, key: &str) -> &Server {
        &self.servers.nodes[self.servers.primary(key)].server
    }

    /// Plans a fault.
    fn expect(&mut self, at: u64, fault: Fault) {
        let number = self.plan.len();
        let until = match fault {
            Fault::Restart(ago) => {
                self.plan.insert((at.saturating_sub(ago), number), Planned::Saves(number));
                self.plan.insert((at, number + 1), Planned::Restarts(number));
                return;
            }
            Fault::Silence(.., time)
            | Fault::Weather(.., time)
            | Fault::Trouble(_, time)
            | Fault::Stranger(_, time)
            | Fault::Lag(_, time) => Some(at + time),
            Fault::Hold { lines, .. } => Some(at + u64::from(lines) * HOLD_PER_LINE),
            _ => None,
        };
        if let Some(until) = until {
            self.plan.insert((until, number + 1), Planned::Ends(fault.clone()));
        }
        self.plan.insert((at, number), Planned::Begins(fault));
    }

    /// Does what is due, and says when to look again.
    fn turn(&mut self, context: &Context<'_>) -> Option<u64> {
        let due = loop {
            let now = {
                let mut state = self.net.lock();
                state.listen(context.waker());
                state.ms()
            };
            if let Some(next) = self.plan.first_entry().filter(|next| next.key().0 <= now) {
                let planned = next.remove();
                self.note(now, &format!("{planned:?}"));
                self.do_planned(planned, now);
                continue;
            }
            let due = self.servers.advance(now);
            self.pump_all();
            let mut running =
                self.waiting.iter_mut().filter(|(server, _)| now >= self.servers.nodes[**server].frozen);
            if let Some(event) = running.find_map(|(_, events)| events.pop_front()) {
                self.happen(event, now);
                continue;
            }
            let event = self.net.lock().due(now);
            match event {
                Some(event) => self.happen(event, now),
                None => break due,
            }
        };
        let planned = self.plan.first_key_value().map(|((at, _), _)| *at);
        self.waiting.retain(|_, events| !events.is_empty());
        let thaws = self.waiting.keys().map(|server| self.servers.nodes[*server].frozen).min();
        [planned, thaws, due, self.net.lock().next_at()].into_iter().flatten().min()
    }

    fn note(&mut self, now: u64, what: &impl Hash) {
        let mut hasher = FixedState::with_seed(self.trace).build_hasher();
        now.hash(&mut hasher);
        what.hash(&mut hasher);
        self.trace = hasher.finish();
    }

    fn happen(&mut self, event: Event, now: u64) {
        if let Event::Connects(id) | Event::Arrives(id, Way::Up, _) | Event::Ends(id, Way::Up) = event
            && let Some(server) = self.net.lock().lines.get(&id).map(|line| line.server)
            && now < self.servers.nodes[server].frozen
        {
            return self.waiting.entry(server).or_default().push_back(event);
        }
        match event {
            Event::Connects(id) => self.connects(id),
            Event::Arrives(id, Way::Up, bytes) => {
                self.note(now, &(id, &bytes));
                if !self.hold_back(id, &bytes, now) {
                    self.serve(id, &bytes, now);
                }
                self.requests.push_back((id, bytes));
                if self.requests.len() > LAST {
                    self.requests.pop_front();
                }
            }
            Event::Arrives(id, Way::Down, bytes) => {
                self.note(now, &(id, bytes.len()));
                let mut state = self.net.lock();
                if let Some(line) = state.lines.get_mut(&id).filter(|line| !line.cut) {
                    line.inbox.extend_from_slice(&bytes);
                    line.wake();
                }
            }
            Event::Ends(id, way) => self.ends(id, way),
            Event::Drained(id) => {
                let socket =
                    self.net.lock().lines.get(&id).and_then(|line| Some((line.server, line.socket?)));
                socket.into_iter().for_each(|(server, socket)| self.pump(server, socket));
            }
        }
        self.pump_all();
    }

    fn pump_all(&mut self) {
        for server in 0..self.servers.nodes.len() {
            for socket in self.servers.server(server).unread() {
                self.pump(server, socket);
            }
        }
    }

    fn connects(&mut self, id: LineId) {
        let mut state = self.net.lock();
        if let Some(line) = state.lines.get_mut(&id) {
            if self.reused.contains(&line.server) {
                line.server = STRANGER;
            }
            if self.servers.nodes[line.server].is_down {
                return line.cut();
            }
            let socket = self.servers.server(line.server).connect();
            line.socket = Some(socket);
            line.wake();
            self.sockets.insert((line.server, socket), id);
        }
    }

    /// Gives bytes to the proxy if it holds their line back, and returns whether it does.
    fn hold_back(&mut self, id: LineId, bytes: &Bytes, now: u64) -> bool {
        if let Some(held) = self.proxy.held.get_mut(&id) {
            held.bytes.push(bytes.clone());
            return true;
        }
        let mut state = self.net.lock();
        let Some(line) = state.lines.get_mut(&id).filter(|line| !line.cut) else { return false };
        let Some(socket) = line.socket else { return false };
        let Some(time) = self.proxy.strikes(line.client, bytes) else { return false };
        // From here on, the end of the line does not end the server's connection.
        line.socket = None;
        self.sockets.remove(&(line.server, socket));
        self.proxy.held.insert(id, HeldCalls { server: line.server, socket, bytes: vec![bytes.clone()] });
        // Counted from the end, so that no planned fault has the same number.
        let number = usize::MAX - id as usize;
        self.plan.insert((now + DROP_DELAY, number), Planned::Drops(id));
        self.plan.insert((now + DROP_DELAY + time.max(1), number), Planned::Delivers(id));
        true
    }

    fn deliver(&mut self, id: LineId, now: u64) {
        let Some(server) = self.proxy.held.get(&id).map(|held| held.server) else { return };
        // A server that is stopped reads nothing. Otherwise it would take a write that its failover then loses.
        let thaws_at = self.servers.nodes[server].frozen;
        if now < thaws_at {
            self.plan.insert((thaws_at + 1, usize::MAX - id as usize), Planned::Delivers(id));
            return;
        }
        let Some(held) = self.proxy.held.remove(&id) else { return };
        let clock = self.servers.clock(now);
        let server = self.servers.server(held.server);
        server.receive(held.socket, &held.bytes.concat(), clock);
        server.leave(held.socket);
    }

    fn serve(&mut self, id: LineId, bytes: &[u8], now: u64) {
        let (server, socket) = {
            let mut state = self.net.lock();
            let line = state.lines.get_mut(&id).filter(|line| !line.cut);
            let Some(line) = line.filter(|line| line.given_up.is_none_or(|last| now <= last)) else { return };
            line.up.under_way -= bytes.len();
            line.wake();
            (line.server, line.socket)
        };
        let clock = self.servers.clock(now);
        let server = self.servers.server(server);
        let before = server.commands();
        socket.into_iter().for_each(|socket| server.receive(socket, bytes, clock));
        if self.second.0 != now / 1_000 {
            self.second = (now / 1_000, 0);
        }
        self.second.1 += server.commands() - before;
        self.haste = self.haste.max(self.second.1);
        self.look_at_clock();
    }

    /// What the clients' note adds to the server's clock.
    fn noted_skew(&self) -> i64 {
        let note = self.primary(CLOCK).text(CLOCK).unwrap_or_default();
        String::from_utf8_lossy(&note).split(' ').next().and_then(|skew| skew.parse().ok()).unwrap_or(0)
    }

    /// Whether a jump of the server's clock is still unknown to newcomers.
    fn look_at_clock(&mut self) {
        let Some((ahead, told)) = &self.jumped else { return };
        // A late note about a small jump before does not tell of this one.
        if *ahead == self.servers.ahead || told.abs_diff(self.noted_skew()) > SMALL_JUMP {
            self.jumped = None;
        }
        let mut net = self.net.lock();
        net.clock_is_odd = self.jumped.is_some();
        // Who has connected meanwhile hears of it with its next look.
        net.steady_from = net.ms() + 11_000;
    }

    /// Sends what the server has for a client, as much as the line takes.
    fn pump(&mut self, number: usize, socket: ClientId) {
        let Some(id) = self.sockets.get(&(number, socket)).copied() else { return };
        let server = self.servers.server(number);
        let mut state = self.net.lock();
        let capacity = state.lines.get(&id).map_or(0, net::Line::capacity);
        let bytes = server.read(socket, capacity);
        state.send(id, Way::Down, bytes);
        if !server.is_open(socket) {
            state.end(id, Way::Down);
            self.sockets.remove(&(number, socket));
            server.leave(socket);
        }
    }

    fn ends(&mut self, id: LineId, way: Way) {
        let mut state = self.net.lock();
        let Some(line) = state.lines.get_mut(&id) else { return };
        line.partition(way).ended = true;
        if line.doomed {
            line.cut();
        }
        line.wake();
        if way == Way::Up {
            if let Some(socket) = line.socket {
                self.sockets.remove(&(line.server, socket));
                self.servers.server(line.server).leave(socket);
            }
            if line.halves == 0 {
                state.lines.remove(&id);
            }
        }
    }

    /// Ends all trouble that is not over yet.
    fn calm(&mut self) {
        self.plan.retain(|_, planned| matches!(planned, Planned::Drops(_) | Planned::Delivers(_)));
        self.proxy.calm();
        self.reused.clear();
        self.servers.calm();
        let mut state = self.net.lock();
        state.weather.iter_mut().for_each(|weather| *weather = Weather::default());
        let silent: Vec<LineId> = state.lines.keys().copied().collect();
        silent.into_iter().for_each(|id| state.release(id));
    }

    fn do_planned(&mut self, planned: Planned, now: u64) {
        match planned {
            Planned::Calms => self.calm(),
            Planned::Drops(id) => self.net.lock().cut(id),
            Planned::Delivers(id) => self.deliver(id, now),
            Planned::Begins(fault) => self.begin(fault, now),
            Planned::Ends(fault) => self.end(&fault),
            Planned::Saves(number) => {
                self.saved.insert(number, self.primary(SCOPE).snapshot());
            }
            Planned::Restarts(number) => {
                let data = self.saved.remove(&number);
                self.restart(data);
            }
        }
    }

    fn restart(&mut self, data: Option<Snapshot>) {
        let Some(number) = self.servers.settled_primary(SCOPE) else { return };
        self.servers.server(number).restart(data);
        self.servers.nodes[number].frozen = 0;
        self.cut_lines_of(number);
    }

    fn cut_lines_of(&mut self, server: usize) {
        self.proxy.held.retain(|_, held| held.server != server);
        for (_, id) in self.sockets.extract_if(.., |(other, _), _| *other == server) {
            self.net.lock().cut(id);
        }
    }

    fn lines(&self, client: usize, which: Which) -> Vec<LineId> {
        let state = self.net.lock();
        let ours = state.lines.iter().filter(|(_, line)| line.client == client && line.halves > 0);
        let mut ours: Vec<LineId> = ours.map(|(id, _)| *id).collect();
        match which {
            Which::All => ours,
            Which::Newest => ours.pop().into_iter().collect(),
            Which::Oldest => ours.into_iter().take(1).collect(),
        }
    }

    fn begin(&mut self, fault: Fault, now: u64) {
        match fault {
            Fault::Cut(client, which) => {
                self.lines(client, which).into_iter().for_each(|id| self.net.lock().cut(id));
            }
            Fault::Break { client, which, up, bytes } => {
                for id in self.lines(client, which) {
                    if let Some(line) = self.net.lock().lines.get_mut(&id) {
                        line.partition(if up { Way::Up } else { Way::Down }).last = Some(bytes);
                    }
                }
            }
            Fault::Hold { client, lines, time } => self.proxy.plan(client, lines, time),
            Fault::Silence(client, which, _) => {
                for id in self.lines(client, which) {
                    if let Some(line) = self.net.lock().lines.get_mut(&id) {
                        line.silent = true;
                    }
                }
            }
            Fault::Weather(client, weather, _) => self.net.lock().weather[client] = weather,
            Fault::Freeze(time) => {
                if let Some(number) = self.servers.settled_primary(SCOPE) {
                    self.servers.nodes[number].frozen = now + time;
                }
            }
            Fault::Failover(failover) => {
                if failover.cause == Cause::Kill {
                    self.cut_lines_of(self.servers.primary(failover.key));
                }
                self.servers.fail_over(failover, now);
            }
            Fault::Move(key, time) => self.servers.move_slot(key, time, now),
            Fault::Lag(lag, _) => self.servers.lag = lag,
            Fault::Stale(sentinel, time) => self.servers.isolate_sentinel(sentinel, now + time),
            Fault::ResetSentinels => {
                self.servers.reset_sentinels().into_iter().for_each(|sentinel| self.cut_lines_of(sentinel));
            }
            Fault::Stranger(server, _) => {
                self.servers.start_stranger();
                self.reused.insert(server);
                self.cut_lines_of(server);
            }
            Fault::Restart(_) => {}
            Fault::Flush => self.restart(None),
            Fault::Forget => self.servers.server(self.servers.primary(SCOPE)).forget_scripts(),
            Fault::Trouble(trouble, _) => Self::trouble(self.primary(SCOPE), trouble, true),
            Fault::Clock(jump) => {
                if jump.unsigned_abs() > SMALL_JUMP && self.jumped.is_none() {
                    self.jumped = Some((self.servers.ahead, self.noted_skew()));
                }
                self.servers.ahead += jump;
                self.look_at_clock();
            }
        }
    }

    fn end(&mut self, fault: &Fault) {
        match fault {
            Fault::Silence(client, ..) => {
                let lines = self.lines(*client, Which::All);
                lines.into_iter().for_each(|id| self.net.lock().release(id));
            }
            Fault::Hold { client, .. } => self.proxy.plan(*client, 0, 0),
            Fault::Weather(client, ..) => self.net.lock().weather[*client] = Weather::default(),
            Fault::Trouble(trouble, _) => {
                self.servers.nodes.iter().for_each(|node| Self::trouble(&node.server, *trouble, false));
            }
            Fault::Stranger(server, _) => {
                self.reused.remove(server);
                self.cut_lines_of(STRANGER);
            }
            Fault::Lag(..) => self.servers.lag = USUAL_LAG,
            _ => {}
        }
    }

    fn trouble(server: &Server, trouble: Trouble, begins: bool) {
        let mut settings = server.settings();
        match trouble {
            Trouble::Busy => settings.busy = begins,
            Trouble::Loading => settings.loading = begins,
            Trouble::ReadOnly => settings.replica = begins,
            Trouble::NoReplicas => settings.replicas_wanted = begins.into(),
            Trouble::DiskFull => settings.disk_full = begins,
            Trouble::Full => settings.max_memory = begins.into(),
            Trouble::Mute => settings.mute = begins,
            Trouble::ClusterDown => settings.cluster_down = begins,
            Trouble::Crowded => settings.max_clients = if begins { 0 } else { 10_000 },
        }
    }

    /// Lets the world go on while somebody waits for something else; whether the run is to end.
    fn poll(&mut self, mut sleep: Pin<&mut Sleep>, context: &mut Context<'_>) -> bool {
        while let Some(next) = self.turn(context) {
            sleep.as_mut().reset(self.net.instant(next));
            if sleep.as_mut().poll(context).is_pending() {
                break;
            }
        }
        let now = self.net.lock().ms();
        self.pulse.beat(now, context.waker()) || self.haste > ENDLESS
    }
}

/// The result of a future that is polled while the world goes on beside it; `None` if time stands still.
pub(crate) async fn beside<T>(world: &mut World, future: impl Future<Output = T>) -> Option<T> {
    let mut future = std::pin::pin!(future);
    let mut sleep = std::pin::pin!(pause());
    std::future::poll_fn(move |context| {
        if world.poll(sleep.as_mut(), context) {
            return Poll::Ready(None);
        }
        if let Poll::Ready(done) = future.as_mut().poll(context) {
            return Poll::Ready(Some(done));
        }
        // What it has just sent may be due already.
        world.poll(sleep.as_mut(), context);
        Poll::Pending
    })
    .await
}

#[allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]
fn pause() -> Sleep {
    tokio::time::sleep_until(net::now())
}
