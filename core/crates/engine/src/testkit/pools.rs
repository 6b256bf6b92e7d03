//! The cases for pools. They try what an engine adds to the machine: its store, its notices and its heartbeats.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Add, Claim, Command, End, Ending, Notice, Reply, Sync, Synced};
use ponos_pool_model::pool::records::{Member, Served, Settings, Spec, State, Task};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, WorkerId, keys, task};

use super::{Bench, Case};
use crate::pool::{PoolEngine, PoolId, PoolListener, Topic};

/// Every case with its name.
pub(super) const ALL: &[Case] = &[
    ("a pool keeps its first settings until it is destroyed", |bench| Box::pin(settings(bench))),
    ("a task is claimed once and reads show it", |bench| Box::pin(claims(bench))),
    ("an idle worker is woken and callers hear of the end", |bench| Box::pin(notices(bench))),
    ("heartbeats only rise and only for members", |bench| Box::pin(heartbeats(bench))),
];

const TIMEOUT: Duration = Duration::from_secs(10);

/// A listener that remembers.
#[derive(Default)]
struct Heard(Mutex<Vec<Notice>>);

impl PoolListener for Heard {
    fn notice(&self, notice: &Notice) {
        self.0.lock().push(notice.clone());
    }

    fn restored(&self) {}
}

/// A pool that a case has open.
struct Client {
    link: Arc<dyn PoolEngine>,
    heard: Arc<Heard>,
}

fn with_slots(slots: u32) -> Settings {
    Settings { slots, lease: 5_000, codec: "json".into() }
}

impl Client {
    async fn open(bench: &Bench<'_>) -> Result<Self> {
        let heard = Arc::new(Heard::default());
        let listener: Arc<dyn PoolListener> = heard.clone();
        let id = PoolId { scope: bench.name.clone(), name: bench.name.clone() };
        let link = bench.engine.pool(id, Arc::downgrade(&listener)).await?;
        link.open(with_slots(4), TIMEOUT).await?;
        Ok(Self { link, heard })
    }

    async fn join(&self, worker: WorkerId) -> Result<Reply> {
        let kinds = vec![Served { kind: "kind".into(), lowest: 0, highest: 0 }];
        let member = Member { group: task::DEFAULT_GROUP.into(), weight: 1, kinds, ..Member::default() };
        self.link.apply(Arc::new(Command::Join((worker, member)))).await
    }

    async fn add(&self, id: &str) -> Result<Reply> {
        let spec = Spec { kind: "kind".into(), ..Spec::default() }.encode();
        let add = Add { spec, tasks: vec![(id.into(), Bytes::from_static(b"\0body"))], ..Add::default() };
        self.link.apply(Arc::new(Command::Add(add))).await
    }

    async fn sync(&self, worker: WorkerId, number: u64, ends: Vec<End>) -> Result<Synced> {
        let sync = Sync { worker, number, capacity: 2, ends, ..Sync::default() };
        match self.link.apply(Arc::new(Command::Sync(sync))).await? {
            Reply::Synced(synced) => Ok(synced),
            other => panic!("a sync got {other:?}"),
        }
    }

    async fn hears(&self, notice: &Notice) {
        for _ in 0..1_000 {
            if self.heard.0.lock().contains(notice) {
                return;
            }
            time::sleep(Duration::from_millis(10)).await;
        }
        panic!("{notice:?} did not arrive");
    }
}

async fn settings(bench: &Bench<'_>) -> Result<()> {
    let client = Client::open(bench).await?;
    assert_eq!(client.link.open(with_slots(8), TIMEOUT).await?, with_slots(4));
    assert_eq!(client.add("t.one").await?, Reply::Done(()));
    assert_eq!((client.link.destroy().await?, client.link.destroy().await?), (true, false));
    assert_eq!(client.add("t.two").await?, Reply::Closed(()));
    assert_eq!(client.link.open(with_slots(8), TIMEOUT).await?, with_slots(8));
    assert_eq!(client.link.get(&[keys::head("t.one")]).await?, [None]);
    Ok(())
}

async fn claims(bench: &Bench<'_>) -> Result<()> {
    let (one, other) = (Client::open(bench).await?, Client::open(bench).await?);
    for id in ["t.c", "t.b", "t.a", "t.c"] {
        one.add(id).await?;
    }
    let ready = [State::Ready as u8];
    let entries = other.link.range(&ready, &ready, 9).await?;
    assert_eq!(
        entries.iter().filter_map(|entry| keys::task_of(entry)).collect::<Vec<_>>(),
        ["t.c", "t.b", "t.a"]
    );
    assert_eq!(other.link.range(&ready, &entries[1], 1).await?, entries[1..2]);
    assert_eq!(other.link.table(Table::Accounts).await?.len(), 3, "the tenant, the kind and its tally");
    for (client, worker, wanted) in [(&one, 1, &["t.c", "t.b"][..]), (&other, 2, &["t.a"])] {
        client.join(worker).await?;
        let claimed = client.sync(worker, 1, Vec::new()).await?.claimed;
        assert_eq!(claimed.iter().map(|task| task.id.as_str()).collect::<Vec<_>>(), wanted);
        let stored =
            one.link.get(&[keys::head(wanted[0]), keys::body(wanted[0]), keys::head("t.none")]).await?;
        assert_eq!(stored, [Some(claimed[0].head.clone()), Some(Bytes::from_static(b"\0body")), None]);
    }
    Ok(())
}

async fn notices(bench: &Bench<'_>) -> Result<()> {
    let (worker, caller) = (Client::open(bench).await?, Client::open(bench).await?);
    worker.link.listen(Topic::Workers).await?;
    worker.link.listen(Topic::Worker(u64::MAX)).await?;
    caller.link.listen(Topic::Callers).await?;
    worker.join(u64::MAX).await?;
    worker.hears(&Notice::Members(())).await;
    worker.sync(u64::MAX, 1, Vec::new()).await?;
    caller.add("t.one").await?;
    worker.hears(&Notice::Wake(u64::MAX)).await;
    let claimed = worker.sync(u64::MAX, 2, Vec::new()).await?.claimed;
    let fence = Task::decode("t.one".into(), claimed[0].head.clone()).map_or(0, |task| task.head.fence);
    let end = End { claim: Claim { id: "t.one".into(), fence }, ending: Ending::Done, ..End::default() };
    worker.sync(u64::MAX, 3, vec![end]).await?;
    caller.hears(&Notice::Changed("t.one".into())).await;
    assert_eq!(caller.heard.0.lock().len(), 1, "a caller hears only its own topic");
    Ok(())
}

async fn heartbeats(bench: &Bench<'_>) -> Result<()> {
    let client = Client::open(bench).await?;
    assert!(!client.link.renew(7, NEVER - 1).await?);
    client.join(7).await?;
    let joined = client.link.heartbeats().await?[0].1;
    assert_eq!(
        (client.link.renew(7, joined + 9).await?, client.link.renew(7, joined + 8).await?),
        (true, false)
    );
    assert_eq!(client.link.heartbeats().await?, [(7, joined + 9)]);
    Ok(())
}
