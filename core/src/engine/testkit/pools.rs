//! The cases for pools. What the model defines is tried with random requests, each decided by the engine and by the model
//! beside it.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use smol_str::{SmolStr, format_smolstr};

use super::streams::Chance;
use super::{Bench, Case};
use crate::engine::pool::{PoolEngine, PoolId, PoolSink, Topic};
use crate::error::Result;
use crate::model::pool::cells::{
    Asks, By, Cell, Cells, News, OWNER, Redraw, Verdict, Write, limit_cell, owner, slot_cell,
};
use crate::model::pool::cells::{Board, member_cell};
use crate::model::pool::fence::Fence;
use crate::model::pool::limit::{Count, Limit, Meter, Rate};
use crate::model::pool::permits::Ask;
use crate::model::pool::{JobId, NodeId, SlotId};

/// Every case with its name.
pub(super) const ALL: &[Case] = &[
    ("cells of a pool are as the model has them", |bench| Box::pin(cells(bench))),
    ("a board is changed by who knows it", |bench| Box::pin(boards(bench))),
    ("owners hear what others change", |bench| Box::pin(told(bench))),
];

/// A sink that remembers.
#[derive(Default)]
struct Heard {
    news: Mutex<Vec<News>>,
    versions: Mutex<Vec<(u64, u64)>>,
    ended: Mutex<Vec<(SlotId, JobId)>>,
    freed: Mutex<Vec<(String, u64)>>,
}

impl PoolSink for Heard {
    fn redrawn(&self, from: u64, to: u64, _cells: Vec<Cell>) {
        self.versions.lock().push((from, to));
    }

    fn news(&self, news: News) {
        self.news.lock().push(news);
    }

    fn freed(&self, limit: &str, freed: u64) {
        self.freed.lock().push((limit.to_owned(), freed));
    }

    fn ended(&self, slot: SlotId, job: &JobId) {
        self.ended.lock().push((slot, job.clone()));
    }

    fn lost(&self) {}

    fn restored(&self) {}
}

impl Bench<'_> {
    async fn pool(&self) -> Result<(Arc<dyn PoolEngine>, Arc<Heard>)> {
        let heard = Arc::new(Heard::default());
        let sink: Arc<dyn PoolSink> = heard.clone();
        let id = PoolId { scope: self.name.clone(), name: self.name.clone() };
        Ok((self.engine.pool(id, Arc::downgrade(&sink)).await?, heard))
    }
}

const SLOTS: SlotId = 3;

/// A value, which has something in it.
fn value(chance: &mut Chance) -> Vec<u8> {
    vec![b'v'; 1 + chance.below(40) as usize]
}

/// A board on which each slot has an owner in some epoch, or none.
fn redraw(model: &Cells, chance: &mut Chance) -> Redraw {
    let (version, board) = model.board();
    let node = 1 + chance.below(3);
    let name = owner(chance.below(4), 1 + chance.below(2));
    let slot = (slot_cell(chance.below(3) as SlotId), Some([&name[..], b"rest"].concat()));
    let is_member = board.contains_key(&member_cell(node));
    let from = if chance.below(8) == 0 { version + 1 } else { version };
    let change = Redraw { from, to: 1 + chance.below(1 << 60), ..Redraw::default() };
    match chance.below(5) {
        0 if is_member => {
            Redraw { cells: vec![(member_cell(node), None)], dead: vec![(node, chance.below(3))], ..change }
        }
        1 if is_member => Redraw { cells: vec![(member_cell(node), None)], gone: vec![node], ..change },
        0..=2 => {
            Redraw { cells: vec![(member_cell(node), Some(value(chance))), slot], come: vec![node], ..change }
        }
        3 => Redraw { cells: vec![slot], ..change },
        _ => {
            let rate = Rate { count: 3, per: 1_000, burst: 1 + chance.below(3) as u32 };
            let limit = Limit {
                running: Some(chance.below(40) * [1, 100][chance.below(2) as usize])
                    .filter(|most| most % 3 > 0),
                waiting: Some(chance.below(40)).filter(|most| most % 3 > 0),
                rate: Some(rate).filter(|_| chance.below(2) == 0),
                paused: chance.below(6) == 0,
                weight: 0,
            };
            let limit = Some(limit.to_cell()).filter(|_| chance.below(2) == 0);
            Redraw { cells: vec![(limit_cell(&format!("tenant/{}", chance.below(3))), limit)], ..change }
        }
    }
}

/// What a change does to some limits.
fn counts(chance: &mut Chance) -> (Vec<Count>, Asks) {
    let number = |chance: &mut Chance| chance.below(4) as i32 - 1;
    let mut counts: Vec<Count> = (0..chance.below(3))
        .map(|_| Count {
            name: format_smolstr!(
                "{}/{}",
                if chance.below(4) == 0 { "batch" } else { "tenant" },
                chance.below(4)
            ),
            waiting: number(chance),
            running: number(chance),
            freed: chance.below(2) as i32,
        })
        .collect();
    counts.sort();
    counts.dedup_by(|one, other| one.name == other.name);
    let known = u64::from(chance.below(20) == 0);
    let asks = [Asks::Nothing, Asks::Wait(known), Asks::Start(1_800_000_000_000 + chance.below(9_000))];
    (counts, asks[chance.below(3) as usize])
}

/// What a node asks for about its permits.
fn asks(chance: &mut Chance) -> Vec<Ask> {
    let first = chance.below(3);
    let ask = |number| Ask {
        limit: format_smolstr!("tenant/{number}"),
        keeps: chance.below(6),
        more: chance.below(6),
    };
    (first..3).map(ask).collect()
}

fn write(model: &Cells, chance: &mut Chance) -> Write {
    let slot = chance.below(u64::from(SLOTS)) as SlotId;
    let name = |chance: &mut Chance| format!("j{}", chance.below(12));
    let cell = |chance: &mut Chance| (name(chance), Some(value(chance)).filter(|_| chance.below(3) > 0));
    let mut cells: Vec<Cell> = (0..chance.below(3)).map(|_| cell(chance)).collect();
    cells.dedup_by(|one, other| one.0 == other.0);
    let (news, (counts, asks)) = (model.news(&[slot])[0], counts(chance));
    let new = (chance.below(2) == 0).then(|| (format!("n{}", chance.below(30)), value(chance)));
    let other = |chance: &mut Chance| {
        (chance.below(u64::from(SLOTS)) as SlotId, format!("m{}", chance.below(200)), value(chance))
    };
    if chance.below(2) == 0 {
        // Mostly the one who owns it.
        let owned = model.board().1.get(&slot_cell(slot)).and_then(|cell| cell.first_chunk::<OWNER>());
        let owned = owned.map_or(0, |name| u128::from_be_bytes(*name)) + u128::from(chance.below(4) == 0);
        let fence = Fence { node: owned as NodeId, slot, epoch: (owned >> 64) as u64 };
        let heard = if chance.below(4) == 0 { chance.below(news + 2) } else { news };
        return Write {
            slot,
            by: By::Owner(fence, heard),
            new: None,
            more: (chance.below(4) == 0).then(|| other(chance)).into_iter().collect(),
            cells,
            ended: Vec::new(),
            counts,
            asks,
        };
    }
    if new.is_some() && chance.below(2) == 0 {
        // A plain enqueue: engines have a faster way for it.
        let waits = |count| Count { waiting: 1, running: 0, freed: 0, ..count };
        let (by, counts) = (By::Anybody(Vec::new()), counts.into_iter().map(waits).collect());
        let new = new.map(|(_, value)| (format!("n{}", chance.below(100)), value));
        let asks = Asks::Wait(u64::from(chance.below(10) == 0));
        return Write { slot, by, new, more: Vec::new(), cells: Vec::new(), ended: Vec::new(), counts, asks };
    }
    let seen: Vec<String> = (0..chance.below(3)).map(|_| name(chance)).collect();
    let values = model.read(slot, &seen);
    let mut seen: Vec<Cell> = seen.into_iter().zip(values).collect();
    if chance.below(6) == 0 {
        seen.push((name(chance), Some(b"other".to_vec())));
    }
    let more = new.iter().flat_map(|_| (0..chance.below(3)).map(|_| other(chance)).collect::<Vec<_>>());
    let more = more.collect();
    Write { slot, by: By::Anybody(seen), new, more, cells, ended: Vec::new(), counts, asks }
}

async fn slot(link: &dyn PoolEngine, slot: SlotId) -> Result<Board> {
    let (mut all, mut cursor) = (Board::new(), 0);
    loop {
        let page = link.scan(slot, cursor).await?;
        all.extend(page.cells);
        if page.cursor == 0 {
            return Ok(all);
        }
        cursor = page.cursor;
    }
}

async fn cells(bench: &Bench<'_>) -> Result<()> {
    let (link, _) = bench.pool().await?;
    let (mut model, mut chance, mut seen, mut permits) = (Cells::default(), Chance(3), [0; 7], 0);
    for round in 0..5_000 {
        if round < 10 || chance.below(12) == 0 {
            let redraw = redraw(&model, &mut chance);
            assert_eq!(
                link.redraw(redraw.clone()).await?,
                model.redraw(&redraw),
                "round {round}: {redraw:?}"
            );
            continue;
        }
        if chance.below(10) == 0 {
            let (node, beat) = (1 + chance.below(3), chance.below(5));
            assert_eq!(link.renew(node, beat).await?, model.renew(node, beat));
            assert_eq!(sorted(link.beats().await?), sorted(model.beats()));
            continue;
        }
        if chance.below(10) == 0 {
            let (node, asks) = (1 + chance.below(3), asks(&mut chance));
            let (given, _) = model.permit(node, &asks);
            assert_eq!(link.permit(node, asks.clone()).await?, given, "round {round}: {node} {asks:?}");
            permits += given.iter().sum::<u64>();
            continue;
        }
        let write = write(&model, &mut chance);
        let (verdict, _) = model.write(&write);
        assert_eq!(link.write(write.clone()).await?, verdict, "round {round}: {write:?}");
        seen[match verdict {
            Verdict::Done(_) => 0,
            Verdict::There => 1,
            Verdict::Differs => 2,
            Verdict::Fenced => 3,
            Verdict::Behind(_) => 4,
            Verdict::Limited(..) => 5,
            Verdict::Moved => 6,
        }] += 1;
    }
    assert!(seen.iter().all(|times| *times >= 20), "{seen:?} of each verdict");
    assert!(permits >= 50, "{permits} permits");
    let (version, board) = link.board().await?;
    assert_eq!((version, &board), model.board());
    let meters: BTreeMap<SmolStr, Meter> = link.meters().await?.into_iter().collect();
    assert_eq!(meters, model.meters());
    let slots: Vec<SlotId> = (0..SLOTS).collect();
    assert_eq!(link.news(slots.clone()).await?, (version, model.news(&slots)));
    for number in slots {
        let wanted: Board = model.all(number).map(|(name, value)| (name.clone(), value.clone())).collect();
        assert_eq!(slot(&*link, number).await?, wanted, "slot {number}");
        let names: Vec<String> = (0..12).map(|job| format!("j{job}")).collect();
        assert_eq!(link.read(number, names.clone()).await?, model.read(number, &names));
    }
    Ok(())
}

fn sorted(mut beats: Vec<(NodeId, u64)>) -> Vec<(NodeId, u64)> {
    beats.sort_unstable();
    beats
}

async fn boards(bench: &Bench<'_>) -> Result<()> {
    let (link, heard) = bench.pool().await?;
    assert_eq!(link.board().await?, (0, Board::new()));
    link.listen(Topic::Board).await?;
    // As many as all slots of a large pool.
    let cells: Vec<Cell> = (0..5_000).map(|slot| (slot_cell(slot), Some(vec![7; 20]))).collect();
    let redraw = Redraw { from: 0, to: 5, cells: cells.clone(), ..Redraw::default() };
    assert!(link.redraw(redraw.clone()).await?);
    assert!(!link.redraw(redraw).await?, "it is another by now");
    let gone = cells[10..].iter().map(|(name, _)| (name.clone(), None)).collect();
    assert!(link.redraw(Redraw { from: 5, to: 2, cells: gone, ..Redraw::default() }).await?);
    let (version, board) = link.board().await?;
    assert_eq!((version, board.len()), (2, 10));
    until("two changes of the board", || *heard.versions.lock() == [(0, 5), (5, 2)]).await;
    Ok(())
}

async fn told(bench: &Bench<'_>) -> Result<()> {
    let ((link, _), (own, heard)) = (bench.pool().await?, bench.pool().await?);
    let cells = vec![(member_cell(9), Some(vec![1])), (slot_cell(1), Some(owner(9, 4).to_vec()))];
    assert!(link.redraw(Redraw { to: 1, cells, come: vec![9], ..Redraw::default() }).await?);
    own.listen(Topic::Node(9)).await?;
    own.listen(Topic::Ends).await?;
    let anybody = |slot, seen| Write {
        slot,
        by: By::Anybody(seen),
        new: None,
        more: Vec::new(),
        cells: vec![("jx".to_owned(), Some(vec![2]))],
        ended: vec!["x".into()],
        counts: Vec::new(),
        asks: Asks::Nothing,
    };
    let new = Write { new: Some(("jy".to_owned(), vec![3])), cells: Vec::new(), ..anybody(1, Vec::new()) };
    assert_eq!(link.write(new).await?, Verdict::Done(1));
    assert_eq!(link.write(anybody(1, vec![("jx".to_owned(), None)])).await?, Verdict::Done(2));
    assert_eq!(link.write(anybody(0, Vec::new())).await?, Verdict::Done(1), "nobody's");
    let large = Write { cells: vec![("jz".to_owned(), Some(vec![4; 500_000]))], ..anybody(1, Vec::new()) };
    assert_eq!(link.write(large).await?, Verdict::Done(3));
    until("three changes of a slot", || heard.news.lock().len() == 3).await;
    let numbers: Vec<(SlotId, u64)> = heard.news.lock().iter().map(|news| (news.slot, news.number)).collect();
    assert_eq!(numbers, [(1, 1), (1, 2), (1, 3)]);
    let first = heard.news.lock()[0].cells.clone();
    assert_eq!(first, [("jy".to_owned(), Some(vec![0, 0, 0, 0, 0, 0, 0, 1, 3]))], "with its place");
    let limit = Limit { running: Some(2), ..Limit::default() };
    let limit = vec![(limit_cell("tenant/a"), Some(limit.to_cell()))];
    assert!(link.redraw(Redraw { from: 1, to: 2, cells: limit, ..Redraw::default() }).await?);
    own.listen(Topic::Board).await?;
    for (number, running) in [(1, 2), (2, -1), (3, -1)] {
        let count = Count { name: "tenant/a".into(), waiting: 0, running, freed: 1 };
        let cells = vec![(format!("j{number}"), Some(vec![2]))];
        let counted = Write { counts: vec![count], cells, ended: Vec::new(), ..anybody(2, Vec::new()) };
        assert_eq!(link.write(counted).await?, Verdict::Done(number));
    }
    assert_eq!(link.write(anybody(3, Vec::new())).await?, Verdict::Done(1));
    until("five ends", || heard.ended.lock().len() == 5).await;
    assert_eq!(*heard.freed.lock(), [("tenant/a".to_owned(), 2)], "there was no room, and there is");
    assert_eq!(heard.ended.lock()[2], (0, "x".into()));
    Ok(())
}

async fn until(what: &str, holds: impl Fn() -> bool) {
    let deadline = crate::time::now() + std::time::Duration::from_secs(10);
    while !holds() {
        assert!(crate::time::now() < deadline, "not heard of: {what}");
        tokio::task::yield_now().await;
    }
}
