//! Moments of commands and channels that are too short for random faults to hit.

use super::super::message::{Echo, PROTOCOL};
use super::super::placement::Seat;
use super::super::quorum::Level;
use super::super::stateful::{Failure, State};
use super::super::tenure::GRACE;
use super::*;

const KEY: Key = Key::from_static(b"key");

/// Three peers, named by their places, on a network without delay.
struct Trio {
    peers: Vec<Peer>,
    now: u64,
    paused: Option<PeerId>,
    /// The calls of commands that were sent to the paused peer.
    unread: Vec<Input>,
    loses: fn(&Body) -> bool,
    /// The outputs for the programs.
    told: Vec<Output>,
    calls: u64,
    /// Whether the test ends each step itself.
    has_slow_steps: bool,
}

impl Trio {
    fn new() -> Self {
        let rules = Rules { min_members: 3, sizes: Sizes { partitions: 4, copies: 3 }, ..Rules::default() };
        let peers =
            (0..3).map(|id| Peer::new(Member { id, seat: Seat { name: id, weight: 1, zone: id } }, rules));
        let mut trio = Self {
            peers: peers.collect(),
            now: 0,
            paused: None,
            unread: Vec::new(),
            loses: |_| false,
            told: Vec::new(),
            calls: 0,
            has_slow_steps: false,
        };
        (0..3).for_each(|id| trio.step(id, Input::Define("append".into(), Some(Mode::Fast))));
        trio.pass(10_000);
        trio
    }

    fn step(&mut self, id: PeerId, input: Input) {
        let (mut inputs, now) =
            (VecDeque::from([(id, input)]), Moment { here: self.now, wall: 1_000_000 + self.now });
        while let Some((id, input)) = inputs.pop_front() {
            let body = if let Input::Message(_, message) = &input { Some(&message.body) } else { None };
            if self.paused == Some(id) && matches!(body, Some(Body::Apply(_))) {
                self.unread.push(input);
                continue;
            }
            if self.paused == Some(id) || body.is_some_and(self.loses) {
                continue;
            }
            for output in self.peers[id as usize].step(now, input) {
                match output {
                    Output::Send(to, message) | Output::SendSoon(to, message) => {
                        inputs.push_back((to, Input::Message(id, message)));
                    }
                    Output::Announce(message) => inputs
                        .extend([1, 2].map(|next| ((id + next) % 3, Input::Message(id, message.clone())))),
                    Output::Step(Step { key, state, .. }) if !self.has_slow_steps => {
                        let value = Bytes::from([state.value.as_deref().unwrap_or_default(), b"x"].concat());
                        inputs.push_back((
                            id,
                            Input::Stepped(
                                key,
                                Ok((value.clone(), State { value: Some(value), expires: None })),
                            ),
                        ));
                    }
                    output => self.told.push(output),
                }
            }
        }
    }

    fn pass(&mut self, time: u64) {
        for _ in 0..time / TICK {
            self.now += TICK;
            (0..3).for_each(|id| self.step(id, Input::Tick));
        }
    }

    fn owners(&self) -> Vec<PeerId> {
        self.peers[0].view().unwrap().oldest().owners(self.peers[0].partition_of(&KEY)).collect()
    }

    /// Calls the command through a peer. Returns the length of the state, and whether that peer had it before the answer.
    fn append(&mut self, id: PeerId) -> (usize, bool) {
        self.begin_append(id);
        let result = self.result();
        let had = self.value(id) == result;
        (0..3).for_each(|id| self.step(id, Input::Flush));
        (result.unwrap().len(), had)
    }

    fn begin_append(&mut self, id: PeerId) {
        self.calls += 1;
        self.told.clear();
        self.step(
            id,
            Input::Apply(Apply {
                call: self.calls,
                command: "append".into(),
                key: KEY,
                patience: 5_000,
                ..Apply::default()
            }),
        );
    }

    /// The result of the last call, if it has one.
    fn result(&self) -> Option<Bytes> {
        self.told.iter().find_map(|output| {
            if let Output::Applied(answer) = output { answer.ending.clone().ok() } else { None }
        })
    }

    fn value(&self, id: PeerId) -> Option<Bytes> {
        self.peers[id as usize].held(&KEY).and_then(|record| record.value)
    }

    fn exact() -> Self {
        let mut trio = Self::new();
        (0..3).for_each(|id| trio.step(id, Input::Define("append".into(), Some(Mode::Exact))));
        trio
    }

    fn put(&mut self, id: PeerId, value: Option<&'static str>) {
        let options = Options { level: Level::Quorum, sloppy: false, patience: 1_000 };
        self.step(id, Input::Call(1, KEY, Op::Put(value.map(Bytes::from), None), options));
    }
}

#[test]
fn a_stalled_runner_does_not_run_a_call_again_after_a_plain_write() {
    for (value, appends) in [(Some("set"), 0), (None, 0), (Some("set"), 1)] {
        let mut trio = Trio::exact();
        let [stalled, other, caller] = trio.owners()[..] else { unreachable!() };
        trio.paused = Some(stalled);
        trio.begin_append(caller);
        trio.pass(2 * BEAT);
        assert_eq!(trio.result(), Some("x".into()));
        trio.put(other, value);
        trio.pass(BEAT);
        (0..appends).for_each(|_| assert_eq!(trio.append(other).0, 4));
        let before = trio.value(other);
        assert_ne!(before, Some("x".into()));

        trio.paused = None;
        let late = std::mem::take(&mut trio.unread);
        assert!(!late.is_empty());
        late.into_iter().for_each(|call| trio.step(stalled, call));
        trio.pass(2 * BEAT);
        assert_eq!(trio.value(other), before);
    }
}

#[test]
fn a_call_whose_answer_was_lost_gets_its_first_result_after_a_plain_write() {
    let mut trio = Trio::exact();
    let [runner, other, caller] = trio.owners()[..] else { unreachable!() };
    trio.loses = |body| matches!(body, Body::Applied(_));
    trio.begin_append(caller);
    assert_eq!((trio.value(other), trio.result()), (Some("x".into()), None));
    trio.put(other, Some("set"));
    trio.paused = Some(runner);
    trio.loses = |_| false;
    trio.pass(4 * BEAT);
    assert_eq!((trio.value(other), trio.result()), (Some("set".into()), Some("x".into())));
}

#[test]
fn a_runner_commits_at_the_beginning_and_at_the_end_of_its_tenure() {
    let mut trio = Trio::new();
    let [first, second, caller] = trio.owners()[..] else { unreachable!() };
    assert_eq!(trio.append(caller), (1, false));
    trio.paused = Some(first);
    trio.pass(3 * BEAT);
    assert_eq!(trio.append(caller), (2, true));
    trio.pass(GRACE);
    assert_eq!(trio.append(caller), (3, false));
    trio.loses = |body| matches!(body, Body::Prepare(_));
    trio.step(second, Input::Leave);
    trio.pass(2 * GRACE);
    assert_eq!(trio.append(caller), (4, true));
}

#[test]
fn a_runner_reads_a_key_that_it_has_not_written() {
    let mut trio = Trio::new();
    let [runner, _, caller] = trio.owners()[..] else { unreachable!() };
    trio.paused = Some(runner);
    let options = Options { level: Level::Count(1), sloppy: false, patience: 1_000 };
    trio.step(caller, Input::Call(1, KEY, Op::Put(Some("abc".into()), None), options));
    trio.paused = None;
    assert_eq!(trio.append(caller), (4, false));
}

#[test]
fn the_announcements_of_a_peer_end_when_it_is_given_up_and_come_back_with_it() {
    let mut trio = Trio::new();
    let known =
        |trio: &Trio| trio.peers[0].roster().map(|(_, _, replica)| replica.entries().len()).sum::<usize>();
    trio.step(2, Input::Announce(("name".into(), Some("value".into()))));
    assert!(known(&trio) == 1 && trio.peers[2].is_announced(1));
    trio.paused = Some(2);
    trio.pass(45_000);
    assert_eq!(known(&trio), 0);
    trio.paused = None;
    trio.pass(4 * BEAT);
    assert_eq!(known(&trio), 1);
}

#[test]
fn a_leave_waits_for_the_last_message() {
    let mut trio = Trio::new();
    let has_left = |trio: &Trio| trio.told.iter().any(|output| matches!(output, Output::Left));
    trio.loses = |body| matches!(body, Body::Mail(_));
    trio.step(2, Input::Mail(0, "channel".into(), "last".into()));
    trio.step(2, Input::Leave);
    trio.pass(10_000);
    assert!(!has_left(&trio));
    trio.loses = |_| false;
    trio.pass(2 * BEAT);
    assert!(
        has_left(&trio)
            && trio.told.iter().any(|output| matches!(output, Output::Notice(2, Notice::Mail(..))))
    );
}

#[test]
fn an_overloaded_key_refuses_the_excess_and_serves_the_rest() {
    let mut trio = Trio::new();
    let runner = trio.owners()[0];
    trio.has_slow_steps = true;
    for tick in 0..200 {
        for call in [2 * tick, 2 * tick + 1] {
            trio.step(
                runner,
                Input::Apply(Apply {
                    call,
                    command: "append".into(),
                    key: KEY,
                    patience: 5_000,
                    ..Apply::default()
                }),
            );
        }
        trio.pass(TICK);
        let state = State { value: Some(tick.to_string().into()), expires: None };
        trio.step(runner, Input::Stepped(KEY, Ok((Bytes::new(), state))));
    }
    let answers = trio
        .told
        .iter()
        .filter_map(|output| if let Output::Applied(answer) = output { Some(answer) } else { None });
    let (served, refused): (Vec<_>, Vec<_>) = answers.partition(|answer| answer.ending.is_ok());
    assert_eq!(served.len(), 200);
    assert!(
        refused.len() > 150
            && refused.iter().all(|answer| answer.ending == Err(Failure::Busy) && answer.is_final)
    );
}

/// Writes a record that expires in a second, and returns how many records the peers have three seconds after that.
fn left_after_expiry(key: &'static str, protocol_of_third: u32) -> usize {
    let mut trio = Trio::new();
    (0..3).for_each(|id| trio.step(id, Input::Transient("transient".into())));
    trio.pass(TICK);
    if protocol_of_third < PROTOCOL {
        let old = Beat { protocol: protocol_of_third, ..*trio.peers[0].last_beat(2).unwrap() };
        trio.paused = Some(2);
        for peer in &mut trio.peers[..2] {
            peer.company.beat(old, Echo::default(), peer.view_id(), trio.now);
        }
    }
    let put = Op::Put(Some("v".into()), Some(1_000_000 + trio.now + 1_000));
    let options = Options { level: Level::Quorum, sloppy: false, patience: 1_000 };
    trio.step(0, Input::Call(1, key.into(), put, options));
    trio.pass(4_000);
    trio.peers.iter().flat_map(|peer| peer.partitions().values()).map(Partition::len).sum()
}

#[test]
fn only_a_transient_key_leaves_nothing_and_only_when_all_members_know_such_keys() {
    assert_eq!(left_after_expiry("transient key", 5), 0);
    assert_eq!(left_after_expiry("other key", 5), 3);
    assert_eq!(left_after_expiry("transient key", 4), 2);
}

#[test]
fn a_transient_key_that_is_created_again_is_newer_than_the_record_that_one_owner_has_kept() {
    let mut trio = Trio::new();
    let [first, second, third] = trio.owners()[..] else { unreachable!() };
    for id in [first, second] {
        trio.step(id, Input::Define("append".into(), Some(Mode::Exact)));
        trio.step(id, Input::Transient(KEY));
    }
    let put = Op::Put(Some("old".into()), Some(1_000_000 + trio.now + 100));
    trio.step(first, Input::Call(1, KEY, put, Options { level: Level::All, sloppy: false, patience: 1_000 }));
    trio.pass(3_000);
    assert_eq!([first, third].map(|id| trio.peers[id as usize].held(&KEY).is_some()), [false, true]);
    trio.paused = Some(third);
    assert_eq!(trio.append(first).0, 1);
    trio.paused = None;
    trio.pass(20_000);
    assert_eq!(trio.append(first).0, 2, "repair has not covered it with the old tombstone");
}

#[test]
fn neither_old_heartbeats_nor_a_new_view_are_contact_with_the_ring() {
    let mut trio = Trio::new();
    let before = trio.peers[0].contact;
    let view = trio.peers[0].view.clone().unwrap();
    trio.now += 600_000;
    trio.loses = |_| true;
    trio.step(0, Input::Tick);
    assert_eq!(trio.peers[0].contact, before, "the others were heard before the pause");
    trio.peers[0].turn(Arc::new(view.moving(view.oldest().members()[..2].to_vec())));
    assert_eq!(trio.peers[0].contact, before, "the ring may be many views further");
}
