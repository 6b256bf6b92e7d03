//! Which task starts next, and where.

use bytes::Bytes;

use super::super::checkpoint::{Restart, Seen, WORKFLOW};
use super::super::command::{
    Add, Claim, Command, End, Ending, Leave, Notice, Open, Reply, Signal, Sync, Write,
};
use super::super::keys;
use super::super::machine::{Applied, apply};
use super::super::records::{Member, Routing, SUSPECTS, Served, Session, Settings, Spec, State};
use super::super::traffic::Traffic;
use super::super::wire::Wire;
use super::super::{NEVER, WorkerId};
use crate::pool::control::limit::{Limit, Rate};

struct Pool(Traffic);

fn spec() -> Spec {
    Spec { kind: "kind".into(), at_once: 1, crashes: 5, ..Spec::default() }
}

fn of(tenant: &str) -> Spec {
    Spec { tenant: tenant.into(), ..spec() }
}

impl Pool {
    /// A pool with the workers 1, 2 and so on.
    fn new(workers: u64) -> Self {
        let mut pool = Self(Traffic::new(0));
        pool.apply(Command::Open(Open {
            migrating: false,
            settings: Settings { slots: 4, lease: 5_000, codec: "json".into() },
        }));
        (1..=workers).for_each(|worker| pool.join(worker));
        pool
    }

    fn apply(&mut self, command: Command) -> Applied {
        apply(&mut self.0.store, self.0.now, &[&command])
    }

    fn join(&mut self, worker: WorkerId) {
        let kinds = vec![Served { kind: "kind".into(), lowest: 0, highest: 0 }];
        self.apply(Command::Join((
            worker,
            Member { group: "default".into(), weight: 1, kinds, ..Member::default() },
        )));
        self.apply(self.0.route());
    }

    /// Adds a task for each word.
    fn add(&mut self, spec: &Spec, ids: &str) -> Vec<Notice> {
        let tasks = ids.split(' ').map(|id| (id.into(), Bytes::new())).collect();
        self.apply(Command::Add(Add { spec: spec.encode(), tasks, ..Add::default() })).notices
    }

    fn limit(&mut self, name: keys::Key, limit: Limit) {
        self.apply(Command::Limit((name.into(), limit.bounds())));
    }

    fn end(&self, id: &str) -> End {
        let fence = self.0.task(id.into()).expect("it exists").head.fence;
        End { claim: Claim { id: id.into(), fence }, ending: Ending::Done, ..End::default() }
    }

    /// The ids that a worker claims after these ends.
    fn sync(&mut self, worker: WorkerId, capacity: u32, ends: Vec<End>) -> String {
        let number = self.0.record::<Session>(&keys::session(worker)).expect("a member").number + 1;
        let profile = self.0.profile(worker);
        let sync = Sync { worker, number, capacity, suspects: SUSPECTS, profile, ends, ..Sync::default() };
        let Reply::Synced(synced) = self.apply(Command::Sync(sync)).replies.remove(0) else {
            panic!("it is refused")
        };
        synced.claimed.iter().map(|task| task.id.as_str()).collect::<Vec<_>>().join(" ")
    }

    fn claim(&mut self, worker: WorkerId, capacity: u32) -> String {
        self.sync(worker, capacity, Vec::new())
    }

    fn state(&self, id: &str) -> State {
        self.0.task(id.into()).expect("it exists").head.state
    }
}

#[test]
fn tasks_start_by_priority_and_then_in_order_on_whichever_worker_asks() {
    let mut pool = Pool::new(2);
    pool.add(&spec(), "c b a");
    pool.add(&Spec { priority: 1, ..spec() }, "z y");
    assert_eq!([pool.claim(2, 1), pool.claim(1, 2), pool.claim(2, 9)], ["z", "y c", "b a"]);
}

#[test]
fn half_a_minute_of_waiting_is_worth_one_level_of_priority() {
    let mut pool = Pool::new(1);
    pool.add(&spec(), "old");
    for (wait, id) in [(29_000, "before"), (2_000, "behind")] {
        pool.0.now += wait;
        pool.add(&Spec { priority: 1, ..spec() }, id);
    }
    assert_eq!(pool.claim(1, 9), "before old behind");
}

#[test]
fn tenants_take_turns_by_their_shares_across_workers() {
    let mut pool = Pool::new(2);
    pool.limit(keys::tenant_limit("a"), Limit { weight: 2, ..Limit::default() });
    pool.add(&of("a"), "a1 a2 a3 a4 a5");
    pool.add(&Spec { priority: 9, ..of("b") }, "b1 b2 b3");
    assert_eq!([pool.claim(1, 1), pool.claim(2, 3), pool.claim(1, 9)], ["a1", "a2 b1 a3", "a4 b2 a5 b3"]);
}

#[test]
fn a_new_task_wakes_one_idle_worker_and_that_one_wakes_the_next() {
    let mut pool = Pool::new(3);
    (1..=3).for_each(|worker| drop(pool.claim(worker, 1)));
    assert_eq!(pool.add(&spec(), "a b"), [Notice::Wake(1), Notice::Standby(2)]);
    assert_eq!(pool.claim(1, 1), "a");
    assert_eq!(pool.add(&spec(), "c"), [Notice::Wake(3)], "the second was woken for b");
}

#[test]
fn a_task_that_one_limit_blocks_takes_no_capacity_of_another() {
    let mut pool = Pool::new(2);
    pool.limit(keys::kind_limit("kind"), Limit { running: Some(3), ..Limit::default() });
    pool.limit(keys::tenant_limit("a"), Limit { running: Some(1), ..Limit::default() });
    pool.add(&of("a"), "a1 a2");
    pool.add(&of("b"), "b1 b2 b3");
    assert_eq!([pool.claim(1, 9), pool.claim(2, 9)], ["a1 b1 b2", ""]);
    assert_eq!(pool.sync(1, 9, vec![pool.end("b1")]), "b3");
    assert_eq!(pool.sync(1, 9, vec![pool.end("a1")]), "a2");
}

#[test]
fn a_rate_spaces_starts_evenly_after_its_burst() {
    for (burst, wanted) in [(1, ["a", "", "b", "c"]), (2, ["a b", "", "c", "d"])] {
        let mut pool = Pool::new(1);
        pool.limit(
            keys::kind_limit("kind"),
            Limit { rate: Some(Rate { count: 10, per: 1_000, burst }), ..Limit::default() },
        );
        pool.add(&spec(), "a b c d e");
        let starts = [0, 50, 50, 100].map(|wait| {
            pool.0.now += wait;
            pool.claim(1, 9)
        });
        assert_eq!(starts, wanted);
    }
}

#[test]
fn a_key_moves_between_its_tasks_and_no_running_task_is_touched() {
    let mut pool = Pool::new(1);
    pool.add(&Spec { routing: Routing::Keyed, key: "k".into(), ..spec() }, "a b");
    assert_eq!(pool.claim(1, 9), "a");
    pool.join(2);
    pool.apply(Command::Drain(1));
    pool.apply(pool.0.route());
    assert_eq!((pool.claim(2, 9), pool.state("a")), (String::new(), State::Running));
    assert_eq!([pool.sync(1, 9, vec![pool.end("a")]), pool.claim(2, 9)], ["", "b"]);
}

#[test]
fn a_task_after_another_of_its_key_is_not_overtaken() {
    let (mut pool, keyed) = (Pool::new(1), Spec { routing: Routing::Keyed, key: "k".into(), ..spec() });
    pool.add(&keyed, "a");
    let (after, tasks) = (vec!["a".into()], vec![("b".into(), Bytes::new())]);
    pool.apply(Command::Add(Add { spec: keyed.encode(), after, tasks, ..Add::default() }));
    pool.add(&keyed, "c");
    assert_eq!([pool.claim(1, 9), pool.sync(1, 9, vec![pool.end("a")])], ["a", "b"]);
}

#[test]
fn a_handler_that_lingers_keeps_its_key_until_it_returns() {
    let mut pool = Pool::new(2);
    pool.add(&Spec { routing: Routing::Ordered, key: "k".into(), ..spec() }, "a b");
    assert_eq!(pool.claim(1, 9), "a");
    let end = End { ending: Ending::GiveUp, lingers: true, ..pool.end("a") };
    let shadow = super::super::task::shadow(end.claim.fence);
    assert_eq!([pool.sync(1, 0, vec![end]), pool.claim(2, 9)], ["", ""]);
    assert_eq!([pool.sync(1, 0, vec![pool.end(&shadow)]), pool.claim(2, 9)], ["", "b"]);
}

#[test]
fn only_the_task_that_kills_its_workers_becomes_a_dead_letter() {
    let mut pool = Pool::new(0);
    let others: Vec<_> = (0..60).map(|number| format!("t{number}")).collect();
    pool.add(&spec(), &format!("poison {}", others.join(" ")));
    for worker in 1..99 {
        pool.join(worker);
        let claimed = pool.claim(worker, 99);
        let is_killed = claimed.split(' ').any(|id| id == "poison");
        if !is_killed {
            pool.sync(worker, 0, claimed.split_terminator(' ').map(|id| pool.end(id)).collect());
        }
        pool.apply(Command::Leave(Leave { worker, beat: NEVER, crashed: is_killed, ..Leave::default() }));
    }
    assert_eq!(pool.state("poison"), State::Dead);
    assert!(others.iter().all(|id| pool.state(id) == State::Done));
}

#[test]
fn fences_rise_also_after_the_engine_has_lost_writes() {
    let mut pool = Pool::new(1);
    pool.add(&spec(), "a");
    let saved = pool.0.store.clone();
    pool.claim(1, 1);
    let lost = pool.end("a");
    (pool.0.store, pool.0.now) = (saved, pool.0.now + 1);
    pool.claim(1, 1);
    assert!(pool.end("a").claim.fence > lost.claim.fence);
    assert_eq!(pool.apply(Command::End(lost)).replies, [Reply::Fenced(())]);
}

#[test]
fn a_task_waits_only_if_its_run_has_seen_all_updates_and_the_engine_has_all_its_checkpoints() {
    let seen = |count, updates| Seen { count, updates };
    let cases = [(seen(1, 1), State::Waiting), (seen(1, 0), State::Ready), (seen(2, 1), State::Ready)];
    for (seen, state) in cases {
        let mut pool = Pool::new(1);
        pool.add(&spec(), "a");
        pool.claim(1, 1);
        let signal = |name: &str| {
            Command::Signal(Signal {
                token: name.to_owned().into(),
                id: "a".into(),
                name: name.into(),
                ..Signal::default()
            })
        };
        pool.apply(signal("while it runs"));
        let end = End { ending: Ending::Wait, at: NEVER, value: seen.encode(), ..pool.end("a") };
        pool.sync(1, 0, vec![end]);
        assert_eq!(pool.state("a"), state);
        pool.apply(signal("while it waits"));
        assert_eq!(pool.claim(1, 1), "a");
    }
}

/// A pool with one worker, in which a task may start once a minute.
fn with_slow_rate() -> Pool {
    let mut pool = Pool::new(1);
    let rate = Some(Rate { count: 1, per: 60_000, burst: 1 });
    pool.limit(keys::kind_limit("kind"), Limit { rate, ..Limit::default() });
    pool
}

#[test]
fn a_task_that_goes_back_unstarted_returns_its_start_to_the_rate() {
    let mut pool = with_slow_rate();
    pool.add(&spec(), "a b");
    assert_eq!(pool.claim(1, 9), "a");
    pool.0.now += 100;
    let end = End { ending: Ending::Unstarted, ..pool.end("a") };
    assert_eq!(pool.sync(1, 9, vec![end]), "a");
    let end = End { ending: Ending::Requeue, ..pool.end("a") };
    assert_eq!(pool.sync(1, 9, vec![end]), "", "a handler has seen this start");
}

#[test]
fn a_start_is_not_returned_once_a_later_one_has_had_its_time() {
    let mut pool = with_slow_rate();
    pool.add(&spec(), "a b");
    assert_eq!(pool.claim(1, 9), "a");
    pool.0.now += 60_000;
    assert_eq!(pool.claim(1, 9), "b");
    let end = End { ending: Ending::Unstarted, ..pool.end("a") };
    assert_eq!(pool.sync(1, 9, vec![end]), "");
}

#[test]
fn a_workflow_counts_once_for_a_rate_and_any_other_function_at_each_waking() {
    for (declaration, starts) in [(WORKFLOW, ["a b", "a c", "a"]), ("1", ["b", "c", "a"])] {
        let mut pool = with_slow_rate();
        pool.add(&spec(), "a b c");
        assert_eq!(pool.claim(1, 9), "a");
        let (claim, part) = (pool.end("a").claim, keys::part::COMPENSATES.into());
        pool.apply(Command::Write(Write { claim, part, value: declaration.into() }));
        let signal = Signal { token: "token".into(), id: "a".into(), name: "go".into(), ..Signal::default() };
        pool.apply(Command::Signal(signal));
        for wanted in starts {
            if pool.state("a") == State::Running {
                let (at, value) = (pool.0.now + 1_000, Seen { count: 1, updates: 1 }.encode());
                pool.sync(1, 0, vec![End { ending: Ending::Wait, at, value, ..pool.end("a") }]);
                assert_eq!(pool.state("a"), State::Waiting);
            }
            pool.0.now += 60_000;
            assert_eq!(pool.claim(1, 9), wanted, "{declaration}");
        }
    }
}

#[test]
fn a_workflow_counts_for_a_rate_after_again_and_after_a_postponement() {
    for (ending, wait, value) in
        [(Ending::Again, 0, Restart::default().encode()), (Ending::Requeue, 1_000, Default::default())]
    {
        let mut pool = with_slow_rate();
        pool.add(&spec(), "a");
        assert_eq!(pool.claim(1, 9), "a");
        let (claim, part) = (pool.end("a").claim, keys::part::COMPENSATES.into());
        pool.apply(Command::Write(Write { claim, part, value: WORKFLOW.into() }));
        pool.sync(1, 0, vec![End { ending, at: pool.0.now + wait, value, ..pool.end("a") }]);
        pool.0.now += 60_000;
        assert_eq!(pool.claim(1, 9), "a");
        pool.add(&spec(), "b");
        assert_eq!(pool.claim(1, 9), "", "{ending:?}");
    }
}
