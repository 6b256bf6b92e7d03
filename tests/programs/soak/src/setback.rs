//! A round in which the server comes back with older data: what it lost is said to all who had it, and nothing else is
//! lost.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use ponos::StepBuilder;
use ponos::stream::{Item, PublishOptions, ReaderOptions, SinkOptions, Start};
use ponos::{Event, Map, Ponos, Reason, Result, Stream};
use ponos_test_support::{Chance, SavedServer};
use tokio::sync::Barrier;
use tokio::task::JoinHandle;

/// How long anything may take that must happen.
const PATIENCE: Duration = Duration::from_secs(60);

/// Programs that write, watch, publish, read and count.
const CLIENTS: usize = 3;

/// The last event, and the last key that is written.
const END: &str = "end";

/// What was acknowledged, and when.
type Acknowledged = Vec<(String, Instant)>;

/// What a reader got: an event, or that something is lost.
type Read = Option<(u64, String)>;

/// When all write: once everybody watches and reads, and until it is enough.
struct Signs {
    begin: Barrier,
    stop: AtomicBool,
}

/// One program.
struct Program {
    client: Ponos,
    map: Map,
    stream: Stream,
    writes: JoinHandle<Acknowledged>,
    publishes: JoinHandle<Acknowledged>,
    watches: JoinHandle<(BTreeSet<String>, bool)>,
    reads: JoinHandle<Vec<Read>>,
    counts: JoinHandle<()>,
}

/// Plays the round, and gives what is wrong, as sentences.
///
/// # Errors
/// What hangs or fails so that the round cannot be judged.
pub async fn round(mut dice: Chance) -> Result<Vec<String>, String> {
    let mut server = SavedServer::start(&format!("setback-{}", dice.below(1 << 40)));
    let fail = |error: ponos::Error| format!("a server with older data: {error:?}");
    let signs = Arc::new(Signs { begin: Barrier::new(2 * CLIENTS), stop: AtomicBool::new(false) });
    let url = format!("{}?timeout=2s", server.url());
    let mut programs = Vec::new();
    for number in 0..CLIENTS {
        programs.push(Program::begin(&url, number, &signs).await.map_err(fail)?);
    }
    tokio::time::sleep(Duration::from_millis(dice.between(200, 2_000))).await;
    let saved = Instant::now();
    tokio::task::block_in_place(|| server.save());
    tokio::time::sleep(Duration::from_millis(dice.below(2_000))).await;
    tokio::task::block_in_place(|| server.restore());
    let lost = saved..=Instant::now();
    tokio::time::sleep(Duration::from_millis(dice.between(500, 3_000))).await;
    signs.stop.store(true, Ordering::Release);
    tokio::time::timeout(PATIENCE, judge(&url, programs, |at| lost.contains(&at)))
        .await
        .map_err(|_| "what a server with older data has lost is not said, or groups do not go on".to_owned())?
        .map_err(fail)
}

async fn judge(url: &str, programs: Vec<Program>, is_lost: impl Fn(Instant) -> bool) -> Result<Vec<String>> {
    let client = Ponos::open(url).await?;
    let scope = client.scope("setback");
    let (map, stream) = (scope.map("map").await?, scope.stream("stream").await?);
    let (mut written, mut published, mut others) = (Vec::new(), Vec::new(), Vec::new());
    for Program { client, map, stream, writes, publishes, watches, reads, counts } in programs {
        written.extend(writes.await.expect("a writer ends"));
        published.extend(publishes.await.expect("a publisher ends"));
        others.push((client, map, stream, watches, reads, counts));
    }
    stream.publish("soak", END).await?;
    map.set(END, "").await?;
    let log = settled(&stream).await?;
    let keys: BTreeSet<String> = map.snapshot().iter().map(|(key, _)| key.to_string()).collect();
    let mut found = Vec::new();
    let tokens: BTreeSet<String> = log.iter().map(|(_, token)| token.clone()).collect();
    let lost_keys = missing("write", &written, &keys, &is_lost, &mut found);
    let lost_events = missing("event", &published, &tokens, &is_lost, &mut found);
    if tokens.len() != log.len() {
        found.push(format!("{} events are doubled", log.len() - tokens.len()));
    }
    let totals = scope.map("totals").await?;
    let counted = totals.get("count").and_then(|count| std::str::from_utf8(&count).ok()?.parse().ok());
    if counted.unwrap_or(0) != log.len() {
        found.push(format!("{counted:?} events were counted, and {} are there", log.len()));
    }
    for (client, copy, stream, watches, reads, counts) in others {
        let (seen, told) = watches.await.expect("a watcher ends");
        if copy.len() != keys.len() {
            found.push("a copy is not as the server".to_owned());
        }
        if seen != keys || (lost_keys > 0 && !told) {
            found.push(format!(
                "{lost_keys} writes are lost, a watcher was told: {told}, and has {} of {}",
                seen.len(),
                keys.len()
            ));
        }
        let read = reads.await.expect("a reader ends");
        let since = read.iter().rposition(Option::is_none).map_or(0, |at| at + 1);
        let last: Vec<_> = read[since..].iter().flatten().cloned().collect();
        if !log.ends_with(&last) || (lost_events > 0 && since == 0) {
            found.push(format!("{lost_events} events are lost, and a reader goes on as if nothing were"));
        }
        stream.close().await;
        counts.await.expect("a consumer ends");
        client.close().await;
    }
    client.close().await;
    Ok(found)
}

/// How many were acknowledged and are not there; those that the server cannot have lost are violations.
fn missing(
    what: &str,
    acknowledged: &Acknowledged,
    there: &BTreeSet<String>,
    is_lost: impl Fn(Instant) -> bool,
    found: &mut Vec<String>,
) -> usize {
    let gone: Vec<_> = acknowledged.iter().filter(|(token, _)| !there.contains(token)).collect();
    let wrong = gone.iter().filter(|(_, at)| !is_lost(*at));
    found.extend(wrong.take(5).map(|(token, at)| {
        format!("the {what} {token} was acknowledged {:?} ago and is lost", at.elapsed())
    }));
    gone.len()
}

/// All that a stream holds, once its group is done with it.
async fn settled(stream: &Stream) -> Result<Vec<(u64, String)>> {
    let last = loop {
        if let Some(info) = stream.info().await?
            && info.groups.iter().all(|group| (group.lag, group.pending) == (0, 0))
        {
            break info.last.map_or(0, |last| last.seq);
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    };
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let mut log = Vec::new();
    while log.len() < usize::try_from(last).unwrap_or(usize::MAX) {
        let Some(item) = reader.next().await.transpose()? else { break };
        log.extend(read(&item));
    }
    Ok(log)
}

fn read(item: &Item) -> Read {
    match item {
        Item::Event(event) => Some((event.id().seq, String::from_utf8_lossy(&event.payload()).into_owned())),
        _ => None,
    }
}

impl Program {
    async fn begin(url: &str, number: usize, signs: &Arc<Signs>) -> Result<Self> {
        let client = Ponos::open(url).await?;
        let scope = client.scope("setback");
        let (map, stream) = (scope.map("map").await?, scope.stream("stream").await?);
        let reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
        let sink = stream.sink_with("counting", SinkOptions::default().from(Start::First)).await?;
        Ok(Self {
            watches: tokio::spawn(watch(map.watch("*"))),
            reads: tokio::spawn(read_all(reader)),
            counts: tokio::spawn(count(sink, scope.map("totals").await?)),
            writes: tokio::spawn(insist(number, signs.clone(), {
                let map = map.clone();
                async move |token: &str| map.set(token, "").await.map(drop)
            })),
            publishes: tokio::spawn(insist(number, signs.clone(), {
                let stream = stream.clone();
                async move |token: &str| {
                    let once = PublishOptions::default().dedup_id(token);
                    stream.publish_with("soak", token.to_owned(), once).await.map(drop)
                }
            })),
            client,
            map,
            stream,
        })
    }
}

/// Does one thing after the other, each until it is done.
async fn insist(number: usize, signs: Arc<Signs>, work: impl AsyncFn(&str) -> Result<()>) -> Acknowledged {
    let mut done = Vec::new();
    signs.begin.wait().await;
    while !signs.stop.load(Ordering::Acquire) {
        let token = format!("{number}.{}", done.len());
        while work(&token).await.is_err() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        done.push((token, Instant::now()));
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    done
}

/// The keys that a watcher knows of when it hears of the last one, and whether it was told that writes are lost.
async fn watch(mut watcher: ponos::map::Watcher) -> (BTreeSet<String>, bool) {
    let (mut keys, mut told) = (BTreeSet::new(), false);
    while !keys.contains(END)
        && let Some(event) = watcher.next().await
    {
        match event {
            Event::Set { key, .. } => drop(keys.insert(key.to_string())),
            Event::Delete { key, .. } | Event::Expire { key, .. } => drop(keys.remove(&*key)),
            Event::Clear { .. } => keys.clear(),
            Event::Resynced { reason, .. } => told |= reason != Reason::Trimmed,
            _ => {}
        }
    }
    (keys, told)
}

async fn read_all(mut reader: ponos::Reader) -> Vec<Read> {
    let mut items: Vec<Read> = Vec::new();
    while !matches!(items.last(), Some(Some((_, token))) if token == END)
        && let Some(Ok(item)) = reader.next().await
    {
        items.push(read(&item));
    }
    items
}

/// Counts each event in the step of its acknowledgement.
async fn count(sink: ponos::Sink, totals: Map) {
    while let Some(item) = sink.next().await {
        if let Ok(Item::Event(event)) = item {
            drop(event.ack_with(StepBuilder::new().map(totals.txn().incr("count", 1))).await); // else it comes again
        }
    }
}
