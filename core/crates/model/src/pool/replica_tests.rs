//! Steps that are taken on copies, and written as cells, leave what the same steps leave in one store.

use std::collections::BTreeMap;
use std::mem::{Discriminant, discriminant};

use proptest::prelude::*;
use smol_str::format_smolstr;

use super::super::backlog::{Added, Retention};
use super::super::cells::member_cell;
use super::super::cells::{Cells, Redraw, Verdict};
use super::super::holding::Moving;
use super::super::job::{Kind, Outcome, Spec, State, Taken, Unique, While, Work};
use super::super::limit::Rate;
use super::super::member::Member;
use super::super::resident::Letter;
use super::super::store::{difference, job_cell, name_cell, resident_cell};
use super::super::visit::Visit;
use super::super::{JobId, NodeId};
use super::*;

const NODE: NodeId = 7;

/// One pool, kept twice: as the model has it, and as cells that a node and others write from copies.
struct Twice {
    model: Store,
    cells: Cells,
    replica: Replica,
    fence: Fence,
    /// News that the node has not heard yet.
    news: Vec<News>,
    /// How often steps had to be taken again.
    behind: u32,
    now: u64,
}

fn kinds() -> Kinds {
    Kinds(BTreeMap::from([("mail".to_owned(), (0, 0))]))
}

impl Twice {
    fn new() -> Self {
        let mut model = Store::new(4);
        model.open(4, "workers").expect("a new pool");
        let member =
            Member { weight: 1, groups: ["workers".to_owned()].into(), kinds: kinds(), ..Member::default() };
        model.members.join(NODE, member);
        let epoch = model.claim(NODE, 0, (0, 0)).expect("it is free");
        model.hold(0);
        let (mut cells, mut replica) = (Cells::default(), Replica::new(kinds()));
        let board = difference(&Default::default(), &model.board());
        assert!(board.iter().any(|(name, _)| *name == member_cell(NODE)));
        assert!(cells.redraw(&Redraw { to: 1, cells: board, come: vec![NODE], ..Redraw::default() }));
        replica.store.put_board(cells.board().1).expect("a board");
        assert_eq!((&replica.store.table, &replica.store.members), (&model.table, &model.members));
        replica.begin(0);
        replica.load(0, 0, []).expect("nothing");
        let fence = Fence { node: NODE, slot: 0, epoch };
        Self { model, cells, replica, fence, news: Vec::new(), behind: 0, now: 0 }
    }

    /// A step of the owner: what it gives is what the model gives.
    fn own<T: PartialEq + std::fmt::Debug>(
        &mut self,
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>, Vec<String>), Refused>,
    ) {
        let wanted = step(&mut self.model).map(|(value, ..)| value);
        loop {
            let (value, write) = match self.replica.step(self.fence, &step) {
                Ok(taken) => taken,
                // It may be refused because of what is not heard of yet.
                Err(_) if !self.news.is_empty() => {
                    self.listen();
                    continue;
                }
                Err(refused) => return assert_eq!(wanted, Err(refused)),
            };
            let Some(write) = write else {
                if wanted.as_ref() != Ok(&value) && !self.news.is_empty() {
                    self.listen();
                    continue;
                }
                return assert_eq!(wanted, Ok(value));
            };
            let names: Vec<String> = write.cells.iter().map(|(name, _)| name.clone()).collect();
            match self.cells.write(&write).0 {
                Verdict::Done(_) => {
                    assert_eq!(wanted, Ok(value));
                    assert!(matches!(self.replica.done(0, &names), Heard::Jobs(_)));
                    return;
                }
                Verdict::Behind(_) => {
                    let cells = names.iter().cloned().zip(self.cells.read(0, &names)).collect::<Vec<_>>();
                    self.replica.undone(0, &cells);
                    self.listen();
                    self.behind += 1;
                }
                other => panic!("{other:?} for {write:?}"),
            }
        }
    }

    fn listen(&mut self) {
        for news in std::mem::take(&mut self.news) {
            assert!(matches!(self.replica.hear(news), Heard::Jobs(_)));
        }
        // Others have ended what jobs wait for: the owner tells these.
        if self.replica.store.part(0).is_some_and(|part| part.backlog.is_loose()) {
            let (now, fence) = (self.now, self.fence);
            let all = Retention::all(usize::MAX, u64::MAX);
            self.own(|store| {
                store.sweep(now, fence, all, 100).map(|(gone, changes)| (gone, changes, Vec::new()))
            });
        }
    }

    /// A step of somebody else.
    fn anybody<T: PartialEq + std::fmt::Debug>(
        &mut self,
        new: Option<&JobId>,
        roots: Vec<String>,
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) {
        let wanted = step(&mut self.model).map(|(value, _)| value);
        let mut visit = Visit::new(0);
        let mut names = roots;
        while !names.is_empty() {
            let values = self.cells.read(0, &names);
            visit.put(names.into_iter().zip(values).collect()).expect("cells");
            names = visit.missing();
        }
        match visit.step(new.map(|id| (id, 0)), &step) {
            Err(refused) => assert_eq!(wanted, Err(refused)),
            Ok((value, write)) => {
                assert_eq!(wanted, Ok(value));
                let Some(write) = write else { return };
                let (verdict, told) = self.cells.write(&write);
                assert!(matches!(verdict, Verdict::Done(_) | Verdict::There), "{verdict:?} for {write:?}");
                self.news.extend(told.news.into_iter().map(|(_, news)| news));
            }
        }
    }

    /// What is in both, without the places of jobs, which only their order matters of.
    fn same(&mut self) {
        self.listen();
        let states = |store: &Store| -> BTreeMap<JobId, (Discriminant<State>, u64)> {
            let jobs = store.part(0).into_iter().flat_map(|part| part.backlog.iter());
            jobs.map(|(id, record)| (id.clone(), (discriminant(&record.state), record.starts))).collect()
        };
        assert_eq!(states(&self.replica.store), states(&self.model));
        let mut read = Replica::new(kinds());
        read.begin(0);
        let cells = self.cells.all(0).map(|(name, value)| (name.as_str(), value.as_slice()));
        read.load(0, self.cells.news(&[0])[0], cells).expect("cells");
        assert_eq!(states(&read.store), states(&self.model), "whoever reads it anew");
    }
}

fn mail() -> Spec {
    Spec { kind: Kind { name: "mail".into(), version: 0 }, ..Spec::default() }
}

/// A request for a job of some kind.
fn spec(pick: u8, chance: u64, known: Option<JobId>) -> Spec {
    let unique = |hold, taken| Some(Unique { name: format!("n{}", chance % 3), hold, taken });
    match pick % 8 {
        0 => Spec { work: Work::Resident, key: Some("r".into()), ..mail() },
        1 => Spec { unique: unique(While::Open, Taken::Refuse), ..mail() },
        2 => Spec { unique: unique(While::Queued, Taken::Replace), ..mail() },
        3 => Spec { unique: unique(While::Time(50), Taken::Refuse), ..mail() },
        4 => Spec { after: known.into_iter().collect(), ..mail() },
        5 => Spec { key: Some(format!("k{}", chance % 2)), ..mail() },
        _ => mail(),
    }
}

fn random(pool: &mut Twice, now: u64, (kind, pick, chance): (u8, u8, u64)) {
    let (id, fence) = (format_smolstr!("j{pick}"), pool.fence);
    let starts = pool.model.job(0, &id).map_or(0, |job| job.starts);
    let run = (id.as_str(), starts);
    let none = |changes| ((), changes, Vec::new());
    match kind {
        0..=4 => {
            let known = format_smolstr!("j{}", chance % 12);
            let known = Some(known).filter(|other| *other != id && pool.model.job(0, other).is_some());
            let spec = spec(pick, chance, known);
            let mut roots: Vec<String> = spec.after.iter().map(|other| job_cell(other)).collect();
            let named = spec.clone().named();
            roots.extend(named.unique.map(|unique| name_cell(&unique.name)));
            if !roots.is_empty() {
                roots.push(job_cell(&id));
            }
            pool.anybody(Some(&id), roots, |store| store.add(now, 0, &id, spec.clone()));
        }
        5..=8 => pool.own(|store| store.start(now, fence, &id, starts + 1).map(none)),
        9 | 10 => {
            let end = if chance % 3 == 0 {
                Outcome::Failed { error: "no".into(), pause: None, for_good: chance % 2 == 0 }
            } else {
                Outcome::Done(vec![1])
            };
            pool.own(|store| store.finish(now, fence, run, (end.clone(), chance)).map(none));
        }
        11 => {
            let cancel = |store: &mut Store| store.cancel(now, 0, &id).map(|changes| ((), changes));
            pool.anybody(None, vec![job_cell(&id)], cancel);
            pool.listen(); // the model tells those that wait for it in the same step
        }
        12 => pool.anybody(None, vec![job_cell(&id)], |store| {
            store.resume(now, 0, &id, None).map(|changes| ((), changes))
        }),
        13 => {
            let letter = if chance % 4 == 0 { Letter::Stop } else { Letter::Notify(vec![1]) };
            let post = |store: &mut Store| {
                store.post(now, (0, "r"), &chance.to_string(), letter.clone()).map(|changes| ((), changes))
            };
            pool.anybody(None, vec![resident_cell("r")], post);
            pool.listen();
        }
        14 => {
            let keep = Retention::all(3, 60);
            pool.own(|store| {
                let (gone, changes) = store.sweep(now, fence, keep, 4)?;
                let cells = gone.iter().map(|id| job_cell(id)).collect();
                Ok((gone, changes, cells))
            });
        }
        _ => pool.listen(),
    }
}

proptest! {
    #[test]
    fn copies_and_cells_do_what_the_model_does(
        steps in prop::collection::vec((0_u8..17, 0_u8..12, 0_u64..1_000), 0..120),
    ) {
        let mut pool = Twice::new();
        for (now, step) in (1..).zip(steps) {
            pool.now = now * 10;
            random(&mut pool, now * 10, step);
        }
        pool.same();
    }
}

#[test]
fn an_owner_that_has_not_heard_of_a_change_does_not_write_over_it() {
    let mut pool = Twice::new();
    let fence = pool.fence;
    pool.anybody(Some(&"j".into()), Vec::new(), |store| store.add(0, 0, "j", mail()));
    pool.listen();
    pool.anybody(None, vec![job_cell("j")], |store| store.cancel(1, 0, "j").map(|changes| ((), changes)));
    pool.own(|store| store.start(2, fence, "j", 1).map(|changes| ((), changes, Vec::new())));
    assert_eq!(pool.behind, 1, "the start was refused where the pool is kept, and then here");
    assert!(matches!(pool.replica.store.job(0, "j").map(|job| job.state), Some(State::Cancelled(1))));
}

#[test]
fn what_is_missing_is_noticed_and_what_comes_twice_is_not_taken_in_twice() {
    let mut pool = Twice::new();
    for id in ["a", "b", "c"] {
        pool.anybody(Some(&id.into()), Vec::new(), |store| store.add(0, 0, id, mail()));
    }
    let news = std::mem::take(&mut pool.news);
    assert_eq!(pool.replica.hear(news[0].clone()), Heard::Jobs(vec!["a".into()]));
    assert_eq!(pool.replica.hear(news[0].clone()), Heard::Jobs(Vec::new()));
    assert_eq!(pool.replica.hear(news[2].clone()), Heard::Missing);
    assert_eq!(pool.replica.next(0).map(|((_, id), _)| id), Some("a".into()));
    assert_eq!(pool.replica.next(0).map(|((_, id), _)| id), None);
    pool.replica.begin(0);
    assert_eq!(pool.replica.hear(news[2].clone()), Heard::Later);
    let cells = pool.cells.all(0).map(|(name, value)| (name.as_str(), value.as_slice()));
    assert_eq!(pool.replica.load(0, 2, cells), Some(Heard::Jobs(vec!["c".into()])));
    assert_eq!(pool.replica.next(0).map(|((_, id), _)| id), Some("b".into()), "the first runs here");
    assert_eq!(pool.replica.running(0), 2);
}

/// A slot is read while others add to it: what was read may have run before the news of it comes.
#[test]
fn news_of_a_job_that_was_read_before_does_not_bring_it_back() {
    for is_kept in [true, false] {
        let mut pool = Twice::new();
        pool.anybody(Some(&"a".into()), Vec::new(), |store| store.add(0, 0, "a", mail()));
        pool.replica.begin(0);
        let cells = pool.cells.all(0).map(|(name, value)| (name.as_str(), value.as_slice()));
        pool.replica.load(0, 0, cells).expect("a job");
        let (fence, done) = (pool.fence, Outcome::Done(b"result".to_vec()));
        let place = pool.replica.next(0).expect("it can start").0;
        pool.own(|store| store.start(1, fence, "a", 1).map(|changes| ((), changes, Vec::new())));
        pool.own(|store| {
            store.finish(2, fence, ("a", 1), (done.clone(), 0)).map(|changes| ((), changes, Vec::new()))
        });
        pool.replica.leave(&place, None);
        if !is_kept {
            let keep = Retention::all(0, 0);
            pool.own(|store| {
                store.sweep(3, fence, keep, 9).map(|(gone, changes)| (gone, changes, Vec::new()))
            });
        }
        let before = pool.replica.store.job(0, "a").cloned();
        assert_eq!(before.is_some(), is_kept);
        pool.listen();
        assert_eq!(pool.replica.store.job(0, "a"), before.as_ref());
        assert_eq!(pool.replica.next(9), None, "it has run");
    }
}

/// The owner numbers the jobs of schedules itself, and the next job that others add may get the same number.
#[test]
fn a_new_job_is_heard_of_though_one_of_the_owner_has_its_number() {
    let mut pool = Twice::new();
    pool.own(|store| store.add(0, 0, "tick", mail()).map(|(added, changes)| (added, changes, Vec::new())));
    pool.replica.begin(0);
    let cells = pool.cells.all(0).map(|(name, value)| (name.as_str(), value.as_slice()));
    pool.replica.load(0, 0, cells).expect("a job");
    pool.anybody(Some(&"new".into()), Vec::new(), |store| store.add(1, 0, "new", mail()));
    pool.listen();
    let mut both = [pool.replica.next(2), pool.replica.next(2)].map(|next| next.map(|((_, id), _)| id));
    both.sort();
    assert_eq!(both, [Some("new".into()), Some("tick".into())]);
}

#[test]
fn moving_is_a_change_of_the_board_alone() {
    let mut pool = Twice::new();
    let before = pool.model.board();
    pool.model.drain(pool.fence, None, Moving::default()).expect("its owner");
    let cells = difference(&before, &pool.model.board());
    assert_eq!(cells.len(), 1, "one slot: {cells:?}");
    let added = pool.model.add(0, 1, "x", mail()).map(|(added, _)| added);
    assert_eq!((added, difference(&before, &pool.model.board()).len()), (Ok(Added::New), 1));
}

#[test]
fn what_is_lost_while_a_slot_is_read_has_it_read_again() {
    let mut replica = Replica::new(kinds());
    replica.begin(0);
    replica.outdate(0);
    replica.load(0, 5, []).expect("nothing");
    assert!(!replica.is_quiet(0), "that read had begun before");
    replica.begin(0);
    replica.load(0, 6, []).expect("nothing");
    assert!(replica.is_quiet(0));
}

#[test]
fn only_what_nobody_else_depends_on_may_begin_before_that_is_written() {
    let mut twice = Twice::new();
    let spec = |kind: &str| Spec { kind: Kind { name: kind.into(), version: 0 }, ..Spec::default() };
    let record = |seq, spec| Record::new(0, seq, spec, false);
    let (first, later) = (twice.fence, Fence { epoch: twice.fence.epoch + 1, ..twice.fence });
    assert_eq!(first.epoch, 1, "nobody has owned the slot before");
    let may = |twice: &Twice, fence, record: &Record| {
        twice.replica.may_begin_unwritten(fence, record, &twice.replica.limits(record))
    };
    assert!(may(&twice, first, &record(0, spec("mail"))) && may(&twice, later, &record(1, spec("mail"))));
    // It was there when the owner before this one may have died of it.
    assert!(!may(&twice, later, &record(0, spec("mail"))));
    let unique = Unique { name: "u".into(), hold: While::Queued, taken: Taken::Replace };
    for other in [
        Spec { unique: Some(unique), ..spec("mail") },
        Spec { deadline: Some(9), ..spec("mail") },
        Spec { work: Work::Resident, ..spec("mail") },
    ] {
        assert!(!may(&twice, first, &record(1, other.clone())), "{other:?}");
    }
    assert!(!may(&twice, first, &Record { starts: 1, ..record(1, spec("mail")) }), "it is tried again");
    let mut limited = |limit| {
        twice.replica.store.set_limit(&limit::kind(&spec("mail").kind), limit);
        ["mail", "post"].map(|kind| {
            let record = record(1, spec(kind));
            (may(&twice, first, &record), twice.replica.limits(&record).len())
        })
    };
    let loose = Limit { waiting: Some(1), weight: 2, ..Limit::default() };
    assert_eq!(limited(loose), [(true, 0), (true, 0)], "no start counts");
    let running = Limit { running: Some(9), ..Limit::default() };
    assert_eq!(limited(running), [(true, 1), (true, 0)], "with a permit");
    let rate = Some(Rate { count: 1, per: 1_000, burst: 1 });
    for limit in [Limit { rate, ..running }, Limit { paused: true, ..running }] {
        assert_eq!(limited(limit), [(false, 1), (true, 0)], "{limit:?}");
    }
}

#[test]
fn a_dead_job_is_not_kept_for_one_that_was_cancelled() {
    let mut pool = Twice::new();
    // The second waits for the first, which fails for good; then the second is cancelled, and old jobs are removed.
    for (now, step) in (1..).zip([(0, 8, 0), (0, 4, 8), (5, 8, 0), (9, 8, 18), (11, 4, 0)]) {
        random(&mut pool, now * 10, step);
    }
    random(&mut pool, 120, (14, 0, 0));
    assert!(pool.model.job(0, "j8").is_none());
    pool.same();
}
