//! A worker's process is stopped in the middle of work for longer than its lease. When it goes on, others have all that it had, and
//! nothing that it still writes counts.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "tests have a clock of their own, and say what they measure"
)]

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use ponos::StepBuilder;
use ponos::pool::{Handlers, Job, Pool, PoolOptions, Resident, TaskOptions, Turn, WorkOptions};
use ponos::stream::{Cancellation, Delivery, Item, Message, SinkOptions, Start, Stream};
use ponos::{Error, Map, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, Victim, soon, until};
use tokio::sync::watch;

/// How many tasks, residents and events the worker has when it is stopped.
const EACH: usize = 100;

/// How often it tries to write for them afterwards.
const TRIES: usize = 100_000;

/// What is worked on and written, in one scope.
#[derive(Clone)]
struct Shop {
    pool: Pool,
    orders: Stream,
    /// How often each thing was done,
    done: Map,
    /// and the same as events.
    told: Stream,
}

impl Shop {
    async fn open(url: &str) -> Result<Self> {
        let scope = Ponos::open(url).await?.scope("shop");
        let options = PoolOptions::default().slots(64).lease(Duration::from_secs(1));
        Ok(Self {
            pool: scope.pool_with("work", options).await?,
            orders: scope.stream("orders").await?,
            done: scope.map("done").await?,
            told: scope.stream("told").await?,
        })
    }

    /// What is written once for each thing, by one worker or another.
    fn step(&self, thing: &str) -> StepBuilder {
        let told = Message::new("done", thing.to_owned());
        StepBuilder::new().map(self.done.txn().incr(thing, 1)).publish(&self.told, [told])
    }

    /// Whether all that others can end now was done.
    fn is_done(&self) -> bool {
        self.done.len() == 3 * EACH - EACH / 2
    }
}

/// What the worker had begun before it was stopped.
enum Begun {
    Task(Job),
    Turn(Resident, Turn),
    Event(Delivery),
}

impl Begun {
    /// Writes something for it, not always in the same way.
    async fn write(&mut self, shop: &Shop, time: usize) -> Result<()> {
        match self {
            Self::Task(job) if time % 4 == 1 => job.progress("old").await,
            Self::Task(job) if time % 4 == 3 => {
                job.enqueue("child", "old", Default::default()).await.map(drop)
            }
            Self::Task(job) if time % 4 == 2 => {
                let step = async { Ok::<_, Error>("old".into()) };
                job.once("step", step).await.map(drop)
            }
            Self::Task(job) => job.done_with(shop.step(job.key().unwrap_or_default()), "old").await,
            Self::Turn(resident, turn) => {
                let mut turn = turn.clone();
                turn.keep("old");
                let step = shop.step(resident.job().key().unwrap_or_default());
                if time % 2 == 1 { resident.done(turn).await } else { resident.done_with(turn, step).await }
            }
            Self::Event(event) if time % 2 == 1 => event.ack().await,
            Self::Event(event) => event.ack_with(shop.step(&String::from_utf8_lossy(&event.payload()))).await,
        }
    }
}

/// What the worker has begun, and how its handlers are told to stop.
#[derive(Default)]
struct Hoard {
    begun: Mutex<Vec<Begun>>,
    told: Mutex<Vec<Cancellation>>,
    /// Those of the handlers that ran when it was stopped.
    before: OnceLock<Vec<Cancellation>>,
}

impl Hoard {
    /// Never ends what it has begun.
    async fn keep(&self, job: &Job, begun: Begun) -> Result<()> {
        self.told.lock().push(job.cancellation().clone());
        self.begun.lock().push(begun);
        std::future::pending().await
    }

    /// How many of the handlers that ran when it was stopped have not been told to end.
    fn untold(&self) -> usize {
        let before = self.before.get().map(Vec::as_slice).unwrap_or_default();
        before.iter().filter(|told| !told.is_cancelled()).count()
    }
}

/// The worker that is stopped. What it says goes through a map, on a line of its own.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a process that other tests start and kill"]
async fn victim_lingers() -> Result<()> {
    let Some(url) = Victim::url() else { return Ok(()) };
    let says = Ponos::open(&url).await?.map("says").await?;
    let line = says.get("line").unwrap_or_else(|| "memory://nobody".into());
    let shop = Shop::open(&String::from_utf8_lossy(&line)).await?;
    let hoard = Arc::<Hoard>::default();
    let (tasks, residents, late) = (hoard.clone(), hoard.clone(), hoard.clone());
    let task = move |job: Job| {
        let hoard = tasks.clone();
        async move { hoard.keep(&job, Begun::Task(job.clone())).await }
    };
    let stay = move |mut resident: Resident| {
        let hoard = residents.clone();
        async move {
            let Some(turn) = resident.turn().await else { return Ok(()) };
            let job = resident.job().clone();
            hoard.keep(&job, Begun::Turn(resident, turn)).await
        }
    };
    // It begins only after the stop.
    let late = move |_: Job| {
        let untold = late.untold();
        async move { Ok::<_, Error>(untold.to_string()) }
    };
    let handlers = Handlers::new().on("task", task).resident("stay", stay).on("late", late);
    let _worker = shop.pool.work_with(handlers, WorkOptions::default().concurrency(2 * EACH)).await?;
    let sink = shop.orders.sink_with("g", SinkOptions::default().from(Start::First)).await?;
    for _ in 0..EACH {
        if let Some(Item::Event(event)) = sink.next().await.transpose()? {
            hoard.begun.lock().push(Begun::Event(event));
        }
    }
    until("all have begun", async || Ok::<_, Error>(hoard.begun.lock().len() == 3 * EACH)).await?;
    hoard.before.set(std::mem::take(&mut *hoard.told.lock())).expect("it is stopped once");
    says.set("has begun", "").await?;
    until("its line is silent", async || Ok::<_, Error>(says.contains("go on"))).await?;
    let (tries, accepted) = (Arc::<AtomicUsize>::default(), Arc::<AtomicUsize>::default());
    for mut begun in std::mem::take(&mut *hoard.begun.lock()) {
        let (shop, tries, accepted) = (shop.clone(), tries.clone(), accepted.clone());
        tokio::spawn(async move {
            for time in 0.. {
                if tries.fetch_add(1, Ordering::SeqCst) >= TRIES {
                    break;
                }
                accepted.fetch_add(usize::from(begun.write(&shop, time).await.is_ok()), Ordering::SeqCst);
            }
        });
    }
    until("each has written", async || Ok::<_, Error>(tries.load(Ordering::SeqCst) >= 3 * EACH)).await?;
    // It is stopped as soon as this is there: the answer may come after the time-out.
    drop(says.set("has written", "").await);
    until("it has tried", async || Ok::<_, Error>(tries.load(Ordering::SeqCst) >= TRIES)).await?;
    says.set("accepted", accepted.load(Ordering::SeqCst).to_string()).await?;
    std::future::pending().await
}

/// Handlers of the worker that has all afterwards. Half of the tasks go on until they are released.
fn successor(shop: &Shop, released: &watch::Sender<bool>) -> Handlers {
    let (tasks, residents, released) = (shop.clone(), shop.clone(), released.clone());
    let task = move |job: Job| {
        let (shop, mut released) = (tasks.clone(), released.subscribe());
        async move {
            let thing = job.key().unwrap_or_default();
            job.progress("new").await?;
            if thing.ends_with(['1', '3', '5', '7', '9']) {
                drop(released.wait_for(|released| *released).await);
            }
            job.done_with(shop.step(thing), "new").await?;
            Ok::<_, Error>(())
        }
    };
    let stay = move |mut resident: Resident| {
        let shop = residents.clone();
        async move {
            while let Some(mut turn) = resident.turn().await {
                if resident.kept().is_some() {
                    resident.done(turn).await?;
                    continue;
                }
                turn.keep("new");
                let step = shop.step(resident.job().key().unwrap_or_default());
                resident.done_with(turn, step).await?;
            }
            Ok::<_, Error>(())
        }
    };
    Handlers::new().on("task", task).resident("stay", stay)
}

async fn consume(shop: Shop) -> Result<()> {
    let sink = shop.orders.sink("g").await?;
    while let Some(item) = sink.next().await.transpose()? {
        if let Item::Event(event) = item {
            event.ack_with(shop.step(&String::from_utf8_lossy(&event.payload()))).await?;
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it kills a process"]
async fn nothing_counts_that_a_stopped_worker_writes_for_what_it_had() -> Result<()> {
    let server = RedisServer::start();
    let line = Proxy::start(server.port()).await;
    let (says, shop) =
        (Ponos::open(&server.url()).await?.map("says").await?, Shop::open(&server.url()).await?);
    says.set("line", line.url()).await?;
    let victim = Victim::start("pool::stopped::victim_lingers", &server.url());
    let mut tasks = Vec::new();
    for number in 0..EACH {
        let (task, stay) = (format!("task {number}"), format!("stay {number}"));
        tasks.push(shop.pool.enqueue_with("task", "", TaskOptions::default().key(task)).await?);
        tasks.push(shop.pool.dispatch("stay", &stay, "").await?);
        shop.orders.publish("order", format!("event {number}")).await?;
    }
    let said = |what| until(what, async || Ok::<_, Error>(says.contains(what)));
    said("has begun").await?;
    // What it writes last is on its way when it is stopped, and comes to the server long after that.
    line.freeze();
    says.set("go on", "").await?;
    said("has written").await?;
    victim.pause();
    let released = watch::Sender::new(false);
    let options = WorkOptions::default().concurrency(2 * EACH).grace(Duration::from_secs(600));
    let _worker = shop.pool.work_with(successor(&shop, &released), options).await?;
    let consumer = tokio::spawn(consume(shop.clone()));
    until("others have done it", async || Ok::<_, Error>(shop.is_done())).await?;
    let late = shop.pool.enqueue("late", "").await?;
    // `make soak` stops it for longer, as a suspended machine is.
    let more = std::env::var("PONOS_PAUSE").map_or(0, |seconds| seconds.parse().expect("seconds"));
    tokio::time::sleep(Duration::from_secs(more)).await;
    line.thaw();
    victim.resume();
    said("accepted").await?;
    assert_eq!(says.get("accepted").as_deref(), Some(&b"0"[..]), "of {TRIES} tries");
    released.send_replace(true);
    assert_eq!(soon("its next task", late.result()).await?, "0", "handlers that were not told to end before");
    until("all is done", async || Ok::<_, Error>(shop.done.len() == 3 * EACH)).await?;
    victim.kill();
    for task in tasks {
        let info = task.info().await?;
        // How often it was begun depends on how busy the machine is.
        assert!(info.failures == 0 && info.progress != "old", "{info:?}");
    }
    shop.done.sync().await?;
    let mut twice = shop.done.keys();
    twice.retain(|thing| shop.done.get(thing).as_deref() != Some(b"1"));
    assert!(twice.is_empty(), "{twice:?}");
    let told = shop.told.info().await?.and_then(|info| info.last).map_or(0, |last| last.seq);
    assert_eq!(told, 3 * EACH as u64, "each was told once");
    println!("{TRIES} writes of a worker that was stopped: none was accepted");
    assert!(!consumer.is_finished(), "{:?}", consumer.await);
    Ok(())
}
