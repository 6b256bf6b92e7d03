//! One program writes a key through three peers that stall in turn. Each message passes the wire's encoding, which the simulator
//! leaves out.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use ponos_test_support::Chance;
use prost::Message as _;

use super::frame;
use crate::model::ring::PeerId;
use crate::model::ring::layout::{Member, Sizes};
use crate::model::ring::message::Message;
use crate::model::ring::peer::{Input, Moment, Output, Peer, Rules, TICK};
use crate::model::ring::placement::Seat;
use crate::model::ring::quorum::Level;
use crate::model::ring::record::Key;
use crate::model::ring::request::{Op, Options};
use crate::model::ring::stateful::{Apply, Mode, State, Step};

const KEY: Key = Key::from_static(b"key");
const PEERS: u64 = 3;
const PATIENCE: u64 = 5_000;

struct Network {
    peers: Vec<Peer>,
    now: u64,
    chance: Chance,
    /// The encoded messages from one peer to another, in their order.
    links: BTreeMap<(PeerId, PeerId), VecDeque<Vec<u8>>>,
    /// The peer that stalls, and until when.
    stall: Option<(PeerId, u64)>,
    /// The result of the program's call.
    result: Option<Bytes>,
    calls: u64,
}

impl Network {
    fn new(seed: u64) -> Self {
        let rules = Rules { min_members: 3, sizes: Sizes { partitions: 4, copies: 3 }, ..Rules::default() };
        let peer = |id| Peer::new(Member { id, seat: Seat { name: id, weight: 1, zone: id } }, rules);
        let mut network = Self {
            peers: (0..PEERS).map(peer).collect(),
            now: 0,
            chance: Chance::new(seed),
            links: BTreeMap::new(),
            stall: None,
            result: None,
            calls: 0,
        };
        for id in 0..PEERS {
            network.step(id, Input::Define("swap".into(), Some(Mode::Exact)));
        }
        while network.now < 10_000 {
            network.advance();
        }
        network
    }

    fn is_stalled(&self, id: PeerId) -> bool {
        self.stall.is_some_and(|(stalled, until)| stalled == id && self.now < until)
    }

    fn send(&mut self, from: PeerId, to: PeerId, message: Message) {
        self.links.entry((from, to)).or_default().push_back(frame::Message::from(message).encode_to_vec());
    }

    fn step(&mut self, id: PeerId, input: Input) {
        let now = Moment { here: self.now, wall: 1_000_000 + self.now };
        for output in self.peers[id as usize].step(now, input) {
            match output {
                Output::Send(to, message) | Output::SendSoon(to, message) => self.send(id, to, message),
                Output::Announce(message) => {
                    (1..PEERS).for_each(|next| self.send(id, (id + next) % PEERS, message.clone()));
                }
                Output::Step(Step { key, payload, state, .. }) => {
                    let next = State { value: value_of(payload), expires: None };
                    self.step(id, Input::Stepped(key, Ok((state.value.unwrap_or_default(), next))));
                }
                Output::Applied(answer) => self.result = Some(answer.ending.expect("a majority is there")),
                Output::Reply(_, done) => {
                    let record = done.expect("a majority is there").record;
                    self.result = Some(record.and_then(|record| record.value).unwrap_or_default());
                }
                _ => {}
            }
        }
    }

    /// Delivers some messages of one link. If there are none, time passes.
    fn advance(&mut self) {
        let waiting = self.links.iter().filter(|((_, to), link)| !link.is_empty() && !self.is_stalled(*to));
        let ready: Vec<_> = waiting.map(|(ends, _)| *ends).collect();
        if ready.is_empty() {
            return self.tick();
        }
        let (from, to) = *self.chance.pick(&ready);
        for _ in 0..*self.chance.pick(&[1, 1, 100]) {
            let Some(bytes) = self.links.get_mut(&(from, to)).and_then(VecDeque::pop_front) else { break };
            let message = frame::Message::decode(&*bytes).expect("it is one").read().expect("it makes sense");
            self.step(to, Input::Message(from, message));
        }
    }

    fn tick(&mut self) {
        self.now += TICK;
        for id in 0..PEERS {
            if !self.is_stalled(id) {
                self.step(id, Input::Tick);
            }
        }
    }

    /// Gives a call to some peer and waits for its result. Meanwhile any peer may stall.
    fn call(&mut self, input: impl FnOnce(u64) -> Input) -> Bytes {
        let running: Vec<_> = (0..PEERS).filter(|id| !self.is_stalled(*id)).collect();
        let id = *self.chance.pick(&running);
        self.calls += 1;
        self.step(id, input(self.calls));
        loop {
            if let Some(result) = self.result.take() {
                return result;
            }
            if self.stall.is_none_or(|(_, until)| until <= self.now) && self.chance.percent(3) {
                let until = self.now + self.chance.between(1, 7) * TICK;
                self.stall = Some((self.chance.below(PEERS), until));
            }
            self.advance();
        }
    }
}

/// An empty text stands for an absent key.
fn value_of(text: Bytes) -> Option<Bytes> {
    Some(text).filter(|text| !text.is_empty())
}

#[test]
#[ignore = "make ci: it is slow"]
fn an_exact_command_that_has_returned_undoes_no_later_write() {
    let options = Options { level: Level::Quorum, sloppy: false, patience: PATIENCE };
    for seed in 0..100 {
        let mut network = Network::new(seed);
        let mut expected = Bytes::new();
        for number in 0..100 {
            let next = if network.chance.percent(40) { Bytes::new() } else { number.to_string().into() };
            if network.chance.percent(50) {
                let put = Op::Put(value_of(next.clone()), None);
                network.call(|call| Input::Call(call, KEY, put, options));
            } else {
                let swap = Apply {
                    command: "swap".into(),
                    key: KEY,
                    payload: next.clone(),
                    patience: PATIENCE,
                    ..Apply::default()
                };
                let before = network.call(|call| Input::Apply(Apply { call, ..swap }));
                assert_eq!(before, expected, "seed {seed}, write {number}");
            }
            expected = next;
            let read = network.call(|call| Input::Call(call, KEY, Op::Get, options));
            assert_eq!(read, expected, "seed {seed}, read {number}");
        }
    }
}
