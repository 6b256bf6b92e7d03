//! The count of a limiter's callers. In an outage, the limit of each process is the limit divided by that count.
//!
//! Each one announces the limiter's name. A client sees no other client, so members count them, and announce the count.

use std::sync::Arc;

use bytes::{Buf, BufMut, Bytes};
use foldhash::{HashMap, HashSet};
use parking_lot::Mutex;
use ponos::Result;
use ponos::ring::{Channel, ChannelEvent, PeerId};
use ponos_macros::boxed;

use crate::rt;

/// How many limiters a process announces. A program may make up names without end.
const NAMES: usize = 1_024;

pub(super) struct Callers {
    channel: Channel,
    is_client: bool,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The limiters of this process.
    own: HashSet<String>,
    /// What the peers have announced, for each limiter.
    announced: HashMap<String, HashMap<PeerId, Usage>>,
    /// The last counts that could be trusted.
    counts: HashMap<String, u32>,
}

/// The announcement of a peer about one limiter.
#[derive(Clone, Copy)]
struct Usage {
    is_caller: bool,
    /// How many callers a member sees; 0 from a client.
    count: u32,
}

impl Usage {
    fn write(self) -> Option<Bytes> {
        let mut out = vec![self.is_caller.into()];
        out.put_u32(self.count);
        (self.is_caller || self.count > 0).then(|| out.into())
    }

    fn read(mut value: Bytes) -> Option<Self> {
        Some(Self { is_caller: value.try_get_u8().ok()? != 0, count: value.try_get_u32().ok()? })
    }
}

impl Callers {
    /// Begins to count, until the peer ends.
    pub(super) fn start(channel: Channel, is_client: bool) -> Arc<Self> {
        let callers = Arc::new(Self { channel, is_client, state: Mutex::default() });
        rt::spawn(callers.clone().run());
        callers
    }

    /// This process uses a limiter.
    pub(super) fn add(&self, name: &str) {
        let state = &mut *self.state.lock();
        if state.own.len() < NAMES && !state.own.contains(name) {
            state.own.insert(name.to_owned());
            self.announce(state, name);
        }
    }

    /// The number of callers. If none was ever counted, as among members of 0.2.0, the members stand for them.
    pub(super) fn count(&self, name: &str) -> Result<u32> {
        let counted = self.state.lock().counts.get(name).copied();
        let members = || Ok(self.channel.peers()?.iter().filter(|peer| peer.member).count() as u32);
        counted.map_or_else(members, Ok).map(|count| count.max(1))
    }

    #[boxed]
    async fn run(self: Arc<Self>) {
        while let Ok(events) = self.channel.receive().await
            && let Ok(peers) = self.channel.peers()
        {
            let members = peers.iter().filter(|peer| peer.member);
            let is_connected = 2 * members.clone().filter(|peer| peer.live).count() > members.count();
            let state = &mut *self.state.lock();
            events.into_iter().for_each(|event| state.note(event));
            self.count_again(state, is_connected);
        }
    }

    fn count_again(&self, state: &mut State, is_connected: bool) {
        let names: HashSet<String> = state.announced.keys().chain(state.counts.keys()).cloned().collect();
        for name in names {
            let usages = state.announced.get(&name).into_iter().flat_map(HashMap::values);
            let count = if self.is_client {
                usages.map(|usage| usage.count).max().unwrap_or(0)
            } else {
                usages.filter(|usage| usage.is_caller).count() as u32
            };
            let before = state.counts.get(&name).copied().unwrap_or(0);
            // In an outage, callers drop out of sight and go on calling.
            let is_hidden = !is_connected || (count == 0 && state.own.contains(&name));
            if count == before || (count < before && is_hidden) {
                continue;
            }
            if count == 0 {
                state.counts.remove(&name);
            } else {
                state.counts.insert(name.clone(), count);
            }
            self.announce(state, &name);
        }
    }

    fn announce(&self, state: &State, name: &str) {
        let count = state.counts.get(name).copied().filter(|_| !self.is_client).unwrap_or(0);
        let usage = Usage { is_caller: state.own.contains(name), count };
        // It fails only if the peer has ended, or has announced too much. Then the others count without it.
        let _ = self.channel.set_announcement(name, usage.write());
    }
}

impl State {
    fn note(&mut self, event: ChannelEvent) {
        match event {
            ChannelEvent::Announced { peer, name, value } => {
                self.announced.entry(name).or_default().extend(Usage::read(value).map(|usage| (peer, usage)));
            }
            ChannelEvent::Withdrawn { peer, name } => {
                let usages = self.announced.entry(name.clone()).or_default();
                usages.remove(&peer);
                if usages.is_empty() {
                    self.announced.remove(&name);
                }
            }
            ChannelEvent::Reset => self.announced.clear(),
            _ => {}
        }
    }
}
