//! A command with a failed read commits nothing, and nothing is lost: each read of each command fails in turn.

use std::cell::Cell;
use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_model::map::op::Op;
use ponos_model::map::txn::Write;
use ponos_model::op_id::OpId;
use ponos_model::stream::group::{self, Edit, Settling, Taking};
use ponos_model::stream::log::{Item, Publish, Retention};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;
use ponos_pool_model::pool::machine;
use ponos_pool_model::pool::traffic::Traffic;
use proptest::prelude::*;

use super::testing::{LIMITS, Machine, item, object, request};
use super::{Answer, Command, GroupCommand, ImportCommand, Membership, StreamCommand, export, map_tests};
use crate::calls::{MapId, Request, Settlement, Step, StreamId};
use crate::object::Kind;
use crate::rows::{Buffer, Range, Snapshot, Table, Visitor};
use crate::transaction::Transaction;

/// A snapshot whose read with this number fails.
struct Failing<'a> {
    rows: &'a Buffer,
    fails: usize,
    reads: Cell<usize>,
}

impl Failing<'_> {
    fn check(&self) -> Result<()> {
        let number = self.reads.replace(self.reads.get() + 1);
        if number == self.fails { Err(Error::unavailable("the read fails")) } else { Ok(()) }
    }
}

impl Snapshot for Failing<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        self.check().and_then(|()| self.rows.get(table, key))
    }

    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        self.check().and_then(|()| self.rows.scan(table, range, visit))
    }
}

impl Machine {
    /// Fails each read of a command once, and then commits it as a backend does. Returns its answer and how many reads it has.
    fn apply_after_failures(&mut self, command: &Command) -> (Answer, usize) {
        let mut writes = Buffer::default();
        for fails in 0.. {
            let snapshot = Failing { rows: &self.rows, fails, reads: Cell::new(0) };
            let applied = super::apply(Some(&snapshot), &mut writes, self.moment, command);
            if snapshot.reads.get() > fails {
                assert_eq!(
                    applied.expect_err("a read has failed").message(),
                    "the read fails",
                    "{command:?}"
                );
                assert!(writes.is_empty(), "read {fails} of {command:?}");
                continue;
            }
            let commit = |tx: &mut Transaction<'_>| {
                writes.writes().for_each(|(table, key, value)| tx.set(table, key, value.cloned()));
                Ok(())
            };
            Transaction::run(None, &mut self.rows, self.moment, commit).unwrap();
            return (applied.unwrap().0, fails);
        }
        unreachable!("a command has a last read")
    }
}

/// Applies commands with failing reads, and beside that without a snapshot. Returns the store.
fn compare(commands: impl IntoIterator<Item = Command>) -> Machine {
    let [mut tried, mut plain] = [Machine::new(), Machine::new()];
    for command in commands {
        tried.moment.now += 7;
        plain.moment = tried.moment;
        let (answer, _) = tried.apply_after_failures(&command);
        assert_eq!(answer, super::apply(None, &mut plain.rows, plain.moment, &command).unwrap().0);
        let [found, wanted] =
            [&tried, &plain].map(|machine| machine.rows.writes().collect::<std::collections::BTreeSet<_>>());
        assert_eq!(found, wanted, "{command:?}");
    }
    tried
}

fn map_command(seq: u64, write: Write) -> Command {
    Command::Map(object(Kind::Map), Request { id: OpId { writer: 1, seq }, write, retry_after: None }, LIMITS)
}

#[test]
#[ignore = "make ci: it is slow"]
fn in_a_pool() {
    let mut reads = 0;
    for seed in 0..6 {
        let mut traffic = Traffic::new(seed);
        let mut store = Machine::new();
        for _ in 0..150 {
            for command in traffic.step() {
                store.moment.now = traffic.now;
                let wanted = machine::apply(&mut traffic.store, traffic.now, &[&command]).replies.remove(0);
                let (answer, count) =
                    store.apply_after_failures(&Command::Pool(object(Kind::Pool), Arc::new(command)));
                assert_eq!(answer, Answer::Pool(wanted));
                reads += count;
            }
        }
        let index =
            store.read(|tx| super::pool::index(tx, &object(Kind::Pool), Range::default(), &[], usize::MAX));
        assert_eq!(index, traffic.entries(&[]), "no entry of the index is lost");
    }
    assert!(reads > 5_000, "{reads} reads have failed");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(20))]

    #[test]
    fn in_a_map(writes in map_tests::writes()) {
        let writes = (1..).zip(writes.into_iter().chain([Write::Destroy]));
        compare(writes.map(|(seq, write)| map_command(seq, write)).chain([Command::Sweep]));
    }
}

/// Commands of every sort for a stream, its groups and steps.
fn stream_commands() -> Vec<Command> {
    let keep = Retention { max_len: 4, ..Retention::default() };
    let stream = |command| Command::Stream(object(Kind::Stream), command);
    let group = |command| Command::Group(object(Kind::Stream), "g".into(), command);
    let join = |consumer| {
        group(GroupCommand::Join {
            consumer,
            settings: Box::default(),
            start: Start::Time(0),
            has_lease: true,
        })
    };
    let ask =
        |consumer, request| group(GroupCommand::Request(Membership { consumer, incarnation: None }, request));
    let late =
        Publish { items: [Item { dedup: "id".into(), delay: 9, ..item(9) }].into(), ..Publish::default() };
    let back = Settling { back: vec![(2, 0)], errors: vec![(2, "failed".into())], ..Settling::default() };
    let count = Write::One { key: "n".into(), op: Op::Incr { by: 1, min: 0, max: 9 } };
    let step = Step {
        scope: "scope".into(),
        settle: Some(Settlement { stream: "name".into(), group: "g".into(), consumer: 1, event: (0, 1) }),
        pool: None,
        maps: vec![(
            MapId { scope: "scope".into(), name: "name".into(), codec: "bytes".into() },
            Request { id: OpId::default(), write: count, retry_after: None },
        )],
        publishes: vec![(
            StreamId { scope: "scope".into(), name: "name".into(), codec: "bytes".into() },
            request([7]),
            keep,
        )],
    };
    vec![
        stream(StreamCommand::Publish(request(1..=5), keep)),
        stream(StreamCommand::Publish(late, keep)),
        join(1),
        join(2),
        group(GroupCommand::Edit(0, Edit::Seek(0))),
        join(1),
        join(2),
        ask(
            1,
            group::Request::Take(vec![Taking { from: 1, to: 4, fresh: vec![(1, 4)], ..Taking::default() }]),
        ),
        Command::Step(Box::new(step.clone()), LIMITS),
        Command::Step(Box::new(step), LIMITS),
        ask(1, group::Request::Settle { parts: vec![back], is_atomic: true }),
        ask(2, group::Request::Take(vec![Taking { again: vec![2], ..Taking::at(0, 4) }])),
        group(GroupCommand::Renew(Membership { consumer: 2, incarnation: None })),
        stream(StreamCommand::Publish(
            Publish { retry_after: Some(EventId::default()), ..request([7]) },
            keep,
        )),
        stream(StreamCommand::Release(keep)),
        stream(StreamCommand::Remove(EventId { generation: 8, seq: 3 })),
        ask(2, group::Request::Leave),
    ]
}

#[test]
fn in_a_stream_its_groups_and_steps() {
    let stream = |command| Command::Stream(object(Kind::Stream), command);
    let delete_group = Command::Group(object(Kind::Stream), "g".into(), GroupCommand::Delete);
    let ends = [stream(StreamCommand::Purge), delete_group, stream(StreamCommand::Destroy), Command::Sweep];
    compare(stream_commands().into_iter().chain(ends));
}

#[test]
fn in_an_import() {
    let source = compare(stream_commands());
    let mut commands = vec![ImportCommand::Begin];
    for kind in [Kind::Map, Kind::Stream] {
        let mut next = Some(export::Cursor::default());
        while let Some(cursor) = next {
            let found = source.read(|tx| export::pages(tx, &object(kind), &cursor)).unwrap();
            commands.extend(found.pages.into_iter().map(ImportCommand::Stage));
            next = found.next;
        }
    }
    commands.push(ImportCommand::Commit);
    let copy = compare(commands.into_iter().map(|command| Command::Import("scope".into(), 1, command)));
    let events = |machine: &Machine| machine.read(|tx| super::log::read(tx, &object(Kind::Stream), 1, 100));
    assert_eq!(events(&copy), events(&source));
}
