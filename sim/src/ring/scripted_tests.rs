//! Moments that are too short for random faults to hit. Each test is a [`Script`] for the simulated world.

use bytes::Bytes;
use ponos_ring_model::commands::stateful::{Apply, Failure, Mode, State, Step};
use ponos_ring_model::commands::tenure::GRACE;
use ponos_ring_model::data::record::{Key, Record};
use ponos_ring_model::data::siblings::Edit;
use ponos_ring_model::data::store::Partition;
use ponos_ring_model::liveness::BEAT;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::message::{Body, Loss, PROTOCOL};
use ponos_ring_model::peer::{Input, Notice, Output, Peer, Rules, TICK};
use ponos_ring_model::request::{Op, Options};

use super::case::{Case, case};
use super::world::{Script, Story, World};

const KEY: Key = Key::from_static(b"key");
/// Longer than any test.
const MAX_PAUSE_MS: u64 = 3_600_000;

fn append_call(call: u64) -> Input {
    Input::Apply(Apply { call, command: "append".into(), key: KEY, patience: 5_000, ..Apply::default() })
}

impl World {
    /// A ring of the default sizes, whose peers have the command `append`.
    fn scripted(peers: usize, mode: Mode) -> Self {
        Self::scripted_with(Rules { min_members: peers, ..Rules::default() }, mode)
    }

    fn scripted_with(rules: Rules, mode: Mode) -> Self {
        let peers = rules.min_members;
        let mut world = Self::new(&Case { rules, clients: 0, ..case(peers, 0, 3, &[]) }, Story::default());
        world.script = Some(Script { intercepts: |_| false, intercepted: Vec::new(), outputs: Vec::new() });
        world.pass(TICK);
        (0..peers).for_each(|seat| world.give(seat, Input::Define("append".into(), Some(mode))));
        world.pass(10_000);
        world
    }

    fn script(&mut self) -> &mut Script {
        self.script.as_mut().unwrap()
    }

    fn outputs(&self) -> impl Iterator<Item = &Output> {
        self.script.iter().flat_map(|script| &script.outputs).map(|(_, output)| output)
    }

    fn peer(&self, seat: usize) -> &Peer {
        self.seats[seat].peer.as_ref().unwrap()
    }

    fn pause(&mut self, seat: usize) {
        self.seats[seat].paused = self.now + MAX_PAUSE_MS;
    }

    fn resume(&mut self, seat: usize) {
        self.seats[seat].paused = self.now;
    }

    /// Delivers messages and runs steps until none is left. No time passes.
    fn settle(&mut self) {
        self.run(self.now);
        let step =
            self.script().outputs.extract_if(.., |(_, output)| matches!(output, Output::Step(_))).next();
        if let Some((seat, Output::Step(Step { key, state, .. }))) = step {
            let value = Bytes::from([state.value.as_deref().unwrap_or_default(), b"x"].concat());
            let next = State { value: Some(value.clone()), expires: None };
            self.give(seat, Input::Stepped(key, Ok((value, next))));
        }
    }

    fn give(&mut self, seat: usize, input: Input) {
        self.step(seat, input);
        self.settle();
    }

    fn pass(&mut self, milliseconds: u64) {
        for _ in 0..milliseconds {
            self.run(self.now + 1);
            self.settle();
        }
    }

    /// The seats that own [`KEY`], its runner first.
    fn owners(&self) -> [usize; 3] {
        let owners = self.peer(0).view().unwrap().oldest().owners(self.rules.sizes.partition(&KEY));
        owners.map(|id| self.lives[&id]).collect::<Vec<_>>().try_into().unwrap()
    }

    /// Calls the command through a peer. Returns the length of the state, and whether that peer had it before
    /// the answer.
    fn append(&mut self, seat: usize) -> (usize, bool) {
        self.begin_append(seat);
        let result = self.result();
        let had = self.value(seat) == result;
        (0..3).for_each(|seat| self.give(seat, Input::Flush));
        (result.unwrap().len(), had)
    }

    /// The time is the call's number, so some has to pass between two calls.
    fn begin_append(&mut self, seat: usize) {
        self.script().outputs.clear();
        self.give(seat, append_call(self.now));
    }

    /// The result of the last call, if it has one.
    fn result(&self) -> Option<Bytes> {
        self.outputs().find_map(|output| {
            if let Output::Applied(answer) = output { answer.ending.clone().ok() } else { None }
        })
    }

    fn record(&self, seat: usize) -> Option<Record> {
        self.peer(seat).partitions().values().find_map(|partition| partition.get(&KEY))
    }

    fn value(&self, seat: usize) -> Option<Bytes> {
        self.record(seat)?.value
    }

    fn write(&mut self, seat: usize, key: Key, op: Op, level: Level) {
        self.give(seat, Input::Call(1, key, op, Options { level, sloppy: false, patience: 1_000 }));
    }

    fn put(&mut self, seat: usize, value: Option<&'static str>) {
        self.write(seat, KEY, Op::Put(value.map(Bytes::from), None), Level::Quorum);
    }
}

#[test]
fn a_stalled_runner_does_not_run_a_call_again_after_a_plain_write() {
    for (value, appends) in [(Some("set"), 0), (None, 0), (Some("set"), 1)] {
        let mut world = World::scripted(3, Mode::Exact);
        let [stalled, other, caller] = world.owners();
        world.pause(stalled);
        world.begin_append(caller);
        world.pass(2 * BEAT);
        assert_eq!(world.result(), Some("x".into()));
        world.put(other, value);
        world.pass(BEAT);
        (0..appends).for_each(|_| assert_eq!(world.append(other).0, 4));
        let before = world.value(other);
        assert_ne!(before, Some("x".into()));

        world.resume(stalled);
        let mut late = std::mem::take(&mut world.script().intercepted);
        late.retain(|(.., message)| matches!(message.body, Body::Apply(_)));
        assert!(!late.is_empty());
        for (from, to, call) in late {
            world.send(from, to, None, call);
            world.settle();
        }
        world.pass(2 * BEAT);
        assert_eq!(world.value(other), before);
    }
}

#[test]
fn a_call_whose_answer_was_lost_gets_its_first_result_after_a_plain_write() {
    let mut world = World::scripted(3, Mode::Exact);
    let [runner, other, caller] = world.owners();
    world.script().intercepts = |body| matches!(body, Body::Applied(_));
    world.begin_append(caller);
    assert_eq!((world.value(other), world.result()), (Some("x".into()), None));
    world.put(other, Some("set"));
    world.pause(runner);
    world.script().intercepts = |_| false;
    world.pass(4 * BEAT);
    assert_eq!((world.value(other), world.result()), (Some("set".into()), Some("x".into())));
}

#[test]
fn a_runner_commits_at_the_beginning_and_at_the_end_of_its_tenure() {
    let mut world = World::scripted(3, Mode::Fast);
    let [first, second, caller] = world.owners();
    assert_eq!(world.append(caller), (1, false));
    world.pause(first);
    world.pass(3 * BEAT);
    assert_eq!(world.append(caller), (2, true));
    world.pass(GRACE);
    assert_eq!(world.append(caller), (3, false));
    world.script().intercepts = |body| matches!(body, Body::Prepare(_));
    world.give(second, Input::Leave);
    world.pass(2 * GRACE);
    assert_eq!(world.append(caller), (4, true));
}

#[test]
fn a_runner_reads_a_key_that_it_has_not_written() {
    let mut world = World::scripted(3, Mode::Fast);
    let [runner, _, caller] = world.owners();
    world.pause(runner);
    world.write(caller, KEY, Op::Put(Some("abc".into()), None), Level::Count(1));
    world.resume(runner);
    assert_eq!(world.append(caller), (4, false));
}

#[test]
fn the_announcements_of_a_peer_end_when_it_is_given_up_and_come_back_with_it() {
    let mut world = World::scripted(3, Mode::Fast);
    let known =
        |world: &World| world.peer(0).roster().map(|(_, _, replica)| replica.entries().len()).sum::<usize>();
    world.give(2, Input::Announce(("name".into(), Some("value".into()))));
    assert!(known(&world) == 1 && world.peer(2).is_announced(1));
    world.pause(2);
    world.pass(45_000);
    assert_eq!(known(&world), 0);
    world.resume(2);
    world.pass(4 * BEAT);
    assert_eq!(known(&world), 1);
}

#[test]
fn a_leave_waits_for_the_last_message() {
    let mut world = World::scripted(3, Mode::Fast);
    let has_left = |world: &World| world.outputs().any(|output| matches!(output, Output::Left));
    world.script().intercepts = |body| matches!(body, Body::Mail(_));
    world.give(2, Input::Mail(world.peer(0).id(), "channel".into(), "last".into()));
    world.give(2, Input::Leave);
    world.pass(10_000);
    assert!(!has_left(&world));
    world.script().intercepts = |_| false;
    world.pass(2 * BEAT);
    assert!(has_left(&world));
    let sender = world.peer(2).id();
    assert!(
        world
            .outputs()
            .any(|output| matches!(output, Output::Notice(from, Notice::Mail(..)) if *from == sender))
    );
}

#[test]
fn an_overloaded_key_refuses_the_excess_and_serves_the_rest() {
    let mut world = World::scripted(3, Mode::Fast);
    let runner = world.owners()[0];
    // Each step takes a tick, in which two calls come.
    for tick in 0..200 {
        world.step(runner, append_call(2 * tick));
        world.step(runner, append_call(2 * tick + 1));
        world.run(world.now + TICK);
        let state = State { value: Some(tick.to_string().into()), expires: None };
        world.step(runner, Input::Stepped(KEY, Ok((Bytes::new(), state))));
    }
    let answers = world
        .outputs()
        .filter_map(|output| if let Output::Applied(answer) = output { Some(answer) } else { None });
    let (served, refused): (Vec<_>, Vec<_>) = answers.partition(|answer| answer.ending.is_ok());
    assert_eq!(served.len(), 200);
    assert!(
        refused.len() > 150
            && refused.iter().all(|answer| answer.ending == Err(Failure::Busy) && answer.is_final)
    );
}

/// Writes a record that expires in a second, and returns how many records the peers have three seconds
/// after that.
fn left_after_expiry(key: &'static str, protocol_of_third: u32) -> usize {
    let mut world = World::scripted(3, Mode::Fast);
    (0..3).for_each(|seat| world.give(seat, Input::Transient("transient".into())));
    world.pass(TICK);
    if protocol_of_third < PROTOCOL {
        world.script().intercepts = |body| matches!(body, Body::Beat(..));
        world.pass(BEAT);
        world.script().intercepts = |_| false;
        world.pause(2);
        for (from, to, mut message) in std::mem::take(&mut world.script().intercepted) {
            if let (2, Body::Beat(beat, _)) = (from, &mut message.body) {
                beat.protocol = protocol_of_third;
            }
            world.send(from, to, None, message);
        }
    }
    let put = Op::Put(Some("v".into()), Some(world.time(0) + 1_000));
    world.write(0, key.into(), put, Level::Quorum);
    world.pass(4_000);
    (0..3).flat_map(|seat| world.peer(seat).partitions().values()).map(Partition::len).sum()
}

#[test]
fn only_a_transient_key_leaves_nothing_and_only_when_all_members_know_such_keys() {
    assert_eq!(left_after_expiry("transient key", PROTOCOL), 0);
    assert_eq!(left_after_expiry("other key", PROTOCOL), 3);
    assert_eq!(left_after_expiry("transient key", 4), 2);
}

#[test]
fn a_transient_key_that_is_created_again_is_newer_than_the_record_that_one_owner_has_kept() {
    let mut world = World::scripted(3, Mode::Fast);
    let [first, second, third] = world.owners();
    for seat in [first, second] {
        world.give(seat, Input::Define("append".into(), Some(Mode::Exact)));
        world.give(seat, Input::Transient(KEY));
    }
    let put = Op::Put(Some("old".into()), Some(world.time(0) + 100));
    world.write(first, KEY, put, Level::All);
    world.pass(3_000);
    assert_eq!([first, third].map(|seat| world.record(seat).is_some()), [false, true]);
    world.pause(third);
    assert_eq!(world.append(first).0, 1);
    world.resume(third);
    world.pass(20_000);
    assert_eq!(world.append(first).0, 2, "repair has not covered it with the old tombstone");
}

#[test]
fn a_change_of_a_lapsed_record_is_newer_than_a_later_record_that_one_owner_has_kept() {
    let mut world = World::scripted(3, Mode::Exact);
    let [first, second, third] = world.owners();
    world.give(first, Input::Transient(KEY));
    let put = Op::Put(Some("old".into()), Some(world.time(0) + 100));
    world.write(first, KEY, put.clone(), Level::All);
    world.script().intercepts = |body| matches!(body, Body::Write(..) | Body::Offer(..));
    world.write(second, KEY, put, Level::Count(1));
    world.pass(3_000);
    assert!(world.record(second).unwrap().version > world.record(third).unwrap().version);
    world.pause(second);
    world.script().intercepts = |_| false;
    assert_eq!(world.append(first).0, 1);
    world.resume(second);
    world.pass(20_000);
    assert_eq!(world.append(first).0, 2, "repair has not covered it with the later tombstone");
}

#[test]
fn a_change_after_a_lost_proposal_is_newer_than_a_later_record_that_one_owner_has_kept() {
    let mut world = World::scripted(3, Mode::Exact);
    let [first, second, third] = world.owners();
    for seat in [first, third] {
        world.give(seat, Input::Transient(KEY));
    }
    let put = Op::Put(Some("old".into()), Some(world.time(0) + 100));
    world.write(first, KEY, put.clone(), Level::All);
    world.script().intercepts = |body| matches!(body, Body::Change(..) | Body::Offer(..));
    world.begin_append(first);
    assert!(world.record(first).unwrap().ballot().is_some());
    world.pause(first);
    world.write(second, KEY, put, Level::Quorum);
    world.pass(6_000);
    assert_eq!([second, third].map(|seat| world.record(seat).is_some()), [true, false]);

    world.pause(second);
    world.resume(first);
    world.script().intercepts = |_| false;
    world.pass(2 * BEAT);
    assert_eq!(world.append(first).0, "oldxx".len());
    world.resume(second);
    world.pass(20_000);
    assert_eq!(world.append(first).0, "oldxxx".len(), "repair has not covered it with the later tombstone");
}

#[test]
fn one_offer_repairs_all_partitions_of_a_ring_of_the_default_size() {
    let mut world = World::scripted(2, Mode::Fast);
    world.script().intercepts = |body| matches!(body, Body::Write(..) | Body::Offer(..));
    for key in 0..5_000 {
        world.write(0, format!("key {key}").into(), Op::Put(None, None), Level::Count(1));
    }
    world.pass(10_000);
    let (from, to, offer) = world.script().intercepted.pop().unwrap();
    assert_eq!(world.peer(1).pulled().repaired, 0);
    world.script().intercepts = |_| false;
    world.send(from, to, None, offer);
    world.settle();
    assert_eq!(world.peer(1).pulled().repaired, 5_000);
}

#[test]
fn a_minority_is_serving_while_it_has_most_owners_of_a_key() {
    let mut world = World::scripted(5, Mode::Exact);
    (2..5).for_each(|seat| world.pause(seat));
    world.pass(4 * BEAT);
    assert!(world.peer(0).is_serving());
    world.pause(1);
    world.pass(4 * BEAT);
    assert!(!world.peer(0).is_serving());
}

#[test]
fn the_last_peer_does_not_wait_for_one_that_was_given_up_and_has_come_back() {
    let rules = Rules { min_members: 2, loss: Loss::Silent, ..Rules::default() };
    let mut world = World::scripted_with(rules, Mode::Exact);
    world.put(0, Some("value"));
    world.pause(1);
    world.pass(40_000);
    assert_eq!(world.peer(0).view().unwrap().members().len(), 1);
    world.resume(1);
    for seat in [1, 0] {
        world.pass(10_000);
        world.give(seat, Input::Leave);
    }
    world.pass(4 * BEAT);
    assert_eq!(world.outputs().filter(|output| matches!(output, Output::Left)).count(), 2);
}

/// The keys have all copies, and one copy. No store has had fewer copies before the split.
#[test]
fn sloppy_writes_of_a_peer_that_is_alone_outlast_other_hints() {
    let rules = Rules { min_members: 5, remember: 20_000, ..Rules::default() };
    let mut world = World::scripted_with(rules, Mode::Exact);
    let keys = (0..20).flat_map(|number| [format!("key {number}"), format!("\x01key {number}")]);
    let keys: Vec<Key> = keys.map(Key::from).collect();
    let call_all = |world: &mut World, op: Op, level, sloppy| {
        world.script().outputs.clear();
        for key in &keys {
            world
                .give(0, Input::Call(1, key.clone(), op.clone(), Options { level, sloppy, patience: 5_000 }));
        }
        world.pass(5_000);
        let has_record =
            |output: &&Output| matches!(output, Output::Reply(_, Ok(done)) if done.record.is_some());
        world.outputs().filter(has_record).count()
    };

    (1..5).for_each(|seat| world.pause(seat));
    let add = Op::Edit(Edit { value: Some("value".into()), ..Edit::default() });
    assert_eq!(call_all(&mut world, add, Level::Count(1), true), keys.len());
    // The others remove it meanwhile.
    world.pause(0);
    (1..5).for_each(|seat| world.resume(seat));
    world.pass(60_000);
    world.resume(0);
    world.pass(20_000);
    assert_eq!(call_all(&mut world, Op::Get, Level::Quorum, false), keys.len());
}

#[test]
fn only_a_counter_that_fills_up_is_folded_while_a_peer_may_be_cut_off() {
    let rules = Rules { min_members: 3, remember: 20_000, ..Rules::default() };
    let mut world = World::scripted_with(rules, Mode::Exact);
    let folds = |world: &World| [20, 900].map(|parts| world.peer(0).may_fold(parts));
    world.pause(2);
    // As a silent member, and long after its removal.
    for pause in [4 * BEAT, 60_000] {
        world.pass(pause);
        assert_eq!(folds(&world), [false, true]);
    }
    world.resume(2);
    world.pass(20_000);
    assert_eq!(folds(&world), [true, true]);
}
