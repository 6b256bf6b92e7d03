//! A program in another database of the same server, with a map and a stream of the same names.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ponos::stream::PublishOptions;
use ponos::{Map, Ponos, Result, Stream};
use tokio::task::JoinHandle;

/// What it writes everywhere.
const MARK: &[u8] = b"neighbour";

/// The program, at work.
#[derive(Debug)]
pub struct Neighbour {
    client: Ponos,
    map: Map,
    stream: Stream,
    stop: Arc<AtomicBool>,
    work: JoinHandle<u64>,
}

impl Neighbour {
    /// Begins to write to the map `name`, and to the stream `events` of the scope `flow`.
    ///
    /// # Errors
    /// Those of opening.
    pub async fn begin(server: &str, name: &str, flow: &str) -> Result<Self> {
        let client = Ponos::open(&format!("{server}/1?timeout=2s")).await?;
        let (map, stream) = (client.map(name).await?, client.scope(flow).stream("events").await?);
        let stop = Arc::new(AtomicBool::new(false));
        let work = tokio::spawn(work(map.clone(), stream.clone(), stop.clone()));
        Ok(Self { client, map, stream, stop, work })
    }

    /// Ends it, and says what it found that is not its own.
    ///
    /// # Errors
    /// What fails so that nothing can be said.
    pub async fn end(self) -> Result<Vec<String>, String> {
        let fail = |error: ponos::Error| format!("the neighbour, after the faults: {error:?}");
        self.stop.store(true, Ordering::Release);
        let published = self.work.await.map_err(|error| error.to_string())?;
        self.map.sync().await.map_err(fail)?;
        let strange = self.map.snapshot().iter().filter(|(_, entry)| entry.value != MARK).count();
        let there = self.stream.info().await.map_err(fail)?.and_then(|info| info.last).map_or(0, |id| id.seq);
        let mut found = Vec::new();
        if strange > 0 {
            found.push(format!("{strange} keys of the neighbour have values of ours"));
        }
        if there != published {
            found.push(format!("the neighbour published {published} events, and {there} are there"));
        }
        self.map.destroy().await.map_err(fail)?;
        self.stream.destroy().await.map_err(fail)?;
        self.client.close().await;
        Ok(found)
    }
}

/// Writes and publishes until `stop`; how many events are there.
async fn work(map: Map, stream: Stream, stop: Arc<AtomicBool>) -> u64 {
    let mut published = 0;
    while !stop.load(Ordering::Acquire) {
        drop(map.set(&format!("k{}", published % 50), MARK).await); // one that fails has a successor
        let once = || PublishOptions::default().dedup_id(&published.to_string());
        while stream.publish_with("soak", MARK, once()).await.is_err() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        published += 1;
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    published
}
