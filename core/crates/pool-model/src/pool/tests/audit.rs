//! What holds for the store of a pool after every step.

use std::collections::BTreeMap;

use super::super::checkpoint::Checkpoint;
use super::super::keys::{self, Class, Fields, Key, RESIDENT, limits_of, part};
use super::super::records::{Account, Bounds, Header, Line, Queue, Session, State, Task};
use super::super::store::{Store, Table};
use super::super::task::is_shadow;
use super::super::traffic::Traffic;
use super::super::wire::Wire;
use crate::pool::inspect::archive::{Archive, Archived};
use crate::pool::inspect::tally::Tally;
use crate::pool::metering::hold::{TimedHold, holds_in};

pub(super) fn tasks(pool: &Traffic) -> Vec<Task> {
    let heads = pool.store.tables[Table::Records as usize].keys().filter_map(|key| key.strip_prefix(b"j"));
    heads.map(|id| pool.task(keys::text(id)).expect("it is readable")).collect()
}

pub(super) fn limit(pool: &Traffic, name: &[u8]) -> (Option<Bounds>, Account) {
    let account = pool.store.get(Table::Accounts, name).and_then(Account::decode);
    (pool.store.get(Table::Limits, name).and_then(Bounds::decode), account.unwrap_or_default())
}

pub(super) fn is_paused(pool: &Traffic, task: &Task) -> bool {
    is_paused_or_held(pool, task, |hold| hold.blocks_until(pool.now).is_some())
}

/// The same just before its start, which has moved each hold on by its interval.
pub(super) fn was_paused(pool: &Traffic, task: &Task) -> bool {
    is_paused_or_held(pool, task, |hold| {
        hold.expires > pool.now && hold.next > pool.now * 1_000 + hold.interval
    })
}

fn is_paused_or_held(pool: &Traffic, task: &Task, blocks: impl Fn(&TimedHold) -> bool) -> bool {
    let mut names = limits_of(task).into_iter().chain([keys::POOL.to_vec()]);
    names.any(|name| {
        let holds = holds_in(pool.store.get(Table::Limits, &keys::timed_holds(&name)));
        let is_held = holds.iter().any(|hold| hold.covers(&task.spec.kind) && blocks(hold));
        is_held || pool.store.get(Table::Limits, &keys::pause(name)).is_some()
    })
}

fn check_tallies(pool: &Traffic, tasks: &[Task]) {
    let stored = |key: Key| {
        (key.clone(), pool.store.get(Table::Accounts, &key).and_then(Tally::decode).expect("a tally"))
    };
    let mut tallies: BTreeMap<Key, Tally> = pool.entries(&keys::tally("")).into_iter().map(stored).collect();
    for task in tasks.iter().filter(|task| !is_shadow(&task.id) && task.head.state != State::Waiting) {
        let tally = tallies.get_mut(&keys::tally(&*task.spec.kind));
        let count = tally.and_then(|tally| tally.of_state(task.head.state)).expect("its kind is listed");
        *count = count.checked_sub(1).expect("it is counted");
    }
    for Tally { queued, running, done, delayed, retrying, parked, dead, cancelled, .. } in
        tallies.into_values()
    {
        assert_eq!([queued, running, done, delayed, retrying, parked, dead, cancelled], [0; 8]);
    }
}

/// Each child that a task still waits for exists, and will tell it of its end.
fn check_children(pool: &Traffic, parent: &Task) {
    if matches!(parent.head.state, State::Done | State::Cancelled) {
        return;
    }
    let prefix = keys::parts(parent).then(part::CHECKPOINT);
    for key in pool.entries(&prefix) {
        let checkpoint: Checkpoint = pool.record(&key).expect("a checkpoint");
        if !checkpoint.is_pending() || checkpoint.child.is_empty() {
            continue;
        }
        let child = pool.task(checkpoint.child).expect("its child exists");
        let link = Key::new().number(parent.head.order).name(&*parent.id).then(&key[prefix.len()..]);
        assert!(pool.entries(&keys::followers(&child.id)).iter().any(|entry| entry.ends_with(&link)));
        let tells = |timer: &Key| keys::split(keys::TIMERS, timer).1 == [b"F", child.id.as_bytes()].concat();
        assert!(child.head.has_followers, "{child:?}");
        assert!(!child.head.state.has_ended() || pool.entries(keys::TIMERS).iter().any(tells), "{child:?}");
    }
}

/// The archive has just the bytes that it counts, each of a task that is there.
fn check_archive(pool: &Traffic, tasks: &[Task]) {
    let stored: Archive = pool.record(keys::ARCHIVE).unwrap_or_default();
    let mut counted = Archive { limit: stored.limit, ..Archive::default() };
    let mut entries = 0;
    for task in tasks.iter().filter(|task| task.head.state.has_ended()) {
        if let Some(archived) = pool.record::<Archived>(&keys::archived(task.head.at)) {
            *counted.shelf_bytes(archived.is_workflow) += archived.size;
            entries += 1;
        }
    }
    assert_eq!(stored, counted);
    assert_eq!(pool.entries(&[keys::letter::ARCHIVED]).len(), entries);
    let is_trimming =
        pool.entries(keys::TIMERS).iter().any(|timer| timer.ends_with(&[keys::Timer::Archive as u8]));
    assert!(is_trimming || stored.plain_bytes.max(stored.workflow_bytes) <= stored.shelf_limit());
}

/// Checks that the index, the accounts, the queues and the lines agree with the tasks.
pub(super) fn check(pool: &Traffic) {
    let (tasks, header) = (tasks(pool), pool.record::<Header>(keys::HEADER).unwrap_or_default());
    check_tallies(pool, &tasks);
    check_archive(pool, &tasks);
    tasks.iter().for_each(|task| check_children(pool, task));
    let mut entries: Vec<Key> = tasks.iter().map(keys::entry).collect();
    entries.sort();
    assert!(
        entries.iter().eq(pool.store.index.iter().filter(|entry| b"bdywlkruapocx".contains(&entry[0]))),
        "one entry each"
    );
    let count =
        |states: &[State]| tasks.iter().filter(|task| states.contains(&task.head.state)).count() as u64;
    assert_eq!((header.done, header.dead), (count(&[State::Done, State::Cancelled]), count(&[State::Dead])));
    let (mut accounts, mut queues, mut lines) =
        <(BTreeMap<Key, (u64, u64)>, BTreeMap<Key, u64>, BTreeMap<Key, u32>)>::default();
    for task in &tasks {
        let state = task.head.state;
        for name in limits_of(task).into_iter().filter(|_| !state.has_ended()) {
            let (waiting, running) = accounts.entry(name).or_default();
            (*waiting, *running) = (*waiting + u64::from(state.waits()), *running + u64::from(state.runs()));
        }
        if state == State::Waiting {
            accounts.entry(keys::suspended(task)).or_default().0 += 1;
        }
        if state == State::Ready {
            assert!(task.spec.priority == 0 || pool.store.index.contains(&keys::priority(&task.spec)));
            *queues.entry(keys::queue(&Class::key_of(task), &task.spec.tenant)).or_default() += 1;
        }
        if task.head.holds_key {
            *lines.entry(keys::line(&task.spec)).or_default() += 1;
        }
        if state.is_timed() || state == State::Open {
            assert!(header.due <= task.head.at, "no timer is forgotten: {task:?}");
        }
    }
    let stored = pool.store.tables[Table::Accounts as usize]
        .keys()
        .filter(|name| name[0] != b'T')
        .map(|name| (name.clone(), limit(pool, name).1));
    let stored = stored.map(|(name, account)| (name, (account.waiting, account.running)));
    accounts.retain(|_, counts| *counts != (0, 0));
    assert_eq!(stored.filter(|(_, counts)| *counts != (0, 0)).collect::<BTreeMap<_, _>>(), accounts);
    let records =
        |letter| pool.store.tables[Table::Records as usize].iter().filter(move |(key, _)| key[0] == letter);
    let size = |(key, value): (&Key, &bytes::Bytes)| {
        (key.clone(), Queue::decode(value.clone()).expect("a queue").size)
    };
    assert_eq!(records(b'r').map(size).collect::<BTreeMap<_, _>>(), queues);
    let holders = |(key, value): (&Key, &bytes::Bytes)| {
        (key.clone(), Line::decode(value.clone()).expect("a line").holders)
    };
    assert_eq!(records(b'l').map(holders).collect::<BTreeMap<_, _>>(), lines);
    for task in tasks.iter().filter(|task| task.head.state == State::InLine) {
        assert!(lines.get(&keys::line(&task.spec)) >= Some(&task.spec.at_once), "its key is free: {task:?}");
    }
    assert!(pool.entries(keys::TIMERS).iter().all(|timer| header.due <= keys::split(keys::TIMERS, timer).0));
}

/// A ready task that no limit blocks, and an idle worker that could start it.
pub(super) fn unused_capacity(pool: &Traffic) -> Option<(Task, u64)> {
    let is_free = |name: &Key| {
        let (bounds, account) = limit(pool, name);
        bounds.is_none_or(|it| {
            !it.paused && account.running < it.running && account.next <= pool.now * 1_000 + it.tolerance
        })
    };
    let can_start = |task: &Task, worker: u64| {
        let class = Class::parse(&Class::key_of(task)).expect("a class");
        let session: Session = pool.record(&keys::session(worker)).unwrap_or_default();
        let served =
            pool.record::<super::super::records::Served>(&keys::key(b'K').number(worker).then(&*class.kind));
        let is_its_queue = class.worker.map_or(class.group == session.group, |owner| owner == worker);
        let has_capacity =
            !session.idle.is_empty() && (class.mode == RESIDENT || class.mode <= session.suspects);
        is_its_queue
            && has_capacity
            && served.is_some_and(|served| (served.lowest..=served.highest).contains(&class.version))
    };
    let mut ready = tasks(pool).into_iter().filter(|task| {
        task.head.state == State::Ready && !is_paused(pool, task) && limits_of(task).iter().all(is_free)
    });
    ready.find_map(|task| {
        Some((task.clone(), pool.store.heartbeats.keys().copied().find(|worker| can_start(&task, *worker))?))
    })
}
