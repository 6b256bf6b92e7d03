//! An event comes again after its pause, at whatever moment that ends.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos::engine::memory;
use ponos::engine::reply::Address;
use ponos::engine::step::{Outcome, Step};
use ponos::engine::stream::{StreamEngine, StreamId, StreamListener};
use ponos::engine::{Engine, MapEngine, MapId, Reply, Sink};
use ponos::{Bytes, Item, Ponos, Result, Settings};
use ponos_test_support::soon;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// An engine on which a millisecond passes between any two readings of the clock, as on a busy machine.
struct Ticking {
    memory: ponos::engine::stored::StoredEngine,
    clock: AtomicU64,
}

impl Engine for Ticking {
    fn now(&self) -> u64 {
        self.clock.fetch_add(1, Ordering::Relaxed)
    }

    fn map(&self, id: MapId, sink: Weak<dyn Sink>) -> Reply<'_, Arc<dyn MapEngine>> {
        self.memory.map(id, sink)
    }

    fn stream(&self, id: StreamId, sink: Weak<dyn StreamListener>) -> Reply<'_, Arc<dyn StreamEngine>> {
        self.memory.stream(id, sink)
    }

    fn step(&self, step: Step) -> Reply<'_, Outcome> {
        self.memory.step(step)
    }

    fn listen(&self, scope: &str, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address> {
        self.memory.listen(scope, waits)
    }

    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool> {
        self.memory.reply(address, reply)
    }

    fn close(&self) -> Reply<'_, ()> {
        self.memory.close()
    }
}

/// Gives an event back with this pause, and returns how long it takes to come again.
async fn time_until_it_comes_again(pause: Duration) -> Result<Duration> {
    let name = format!("ticking-{}", pause.as_millis());
    let settings = Settings::parse(&format!("memory://{name}"))?;
    let memory = memory::open(&name, settings.max_value, settings.log_len);
    let client = Ponos::with_engine(settings, Arc::new(Ticking { memory, clock: AtomicU64::new(1) }));
    let stream = client.stream("s").await?;
    let sink = stream.sink("g").await?;
    let next = async || match soon("an event", sink.next()).await {
        Some(Ok(Item::Event(event))) => event,
        other => panic!("no event: {other:?}"),
    };
    stream.publish("t", "x").await?;
    let first = next().await;
    first.nack_after(pause).await?;
    let given_back = Instant::now();
    let again = next().await;
    let waited = given_back.elapsed();
    assert_eq!((again.id(), again.count()), (first.id(), 2));
    again.ack().await?;
    client.close().await;
    Ok(waited)
}

#[tokio::test(start_paused = true)]
async fn an_event_comes_again_if_its_pause_ends_just_before_the_sink_waits() -> Result<()> {
    // Each pause ends at another reading of the clock. The sink reads it many times before it first waits.
    for pause_ms in 1..=64 {
        let waited = time_until_it_comes_again(Duration::from_millis(pause_ms)).await?;
        // Without a timer for the event, the sink would still find it when it wakes for its next report, after seconds.
        assert!(waited < Duration::from_secs(1), "a pause of {pause_ms} ms took {waited:?}");
    }
    Ok(())
}
