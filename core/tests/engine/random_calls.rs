//! Random calls of the public API on maps and streams, by several handles of two clients. A seed gives the same calls on each engine.
//!
//! The simulator includes this file too. Only there do times to live end between calls by chance.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::fmt::Debug;
use std::time::Duration;

use ponos::stream::{Message, PublishOptions, ReaderOptions, SinkOptions, Start, WhenBehind};
use ponos::{
    Condition, Map, MapOptions, Ponos, Result, Scope, SetOptions, StepBuilder, Stream, StreamOptions, Ttl,
};
use ponos_test_support::Chance;
use tokio::time::{Instant, sleep, sleep_until};

const HANDLES_PER_KIND: u64 = 4;
const OBJECT_NAMES: [&str; 2] = ["a", "b"];

/// Far longer than a time to live of a millisecond, and than the error of a client's estimate of its server's clock.
const EXPIRY_PAUSE: Duration = Duration::from_millis(100);

/// The times of a run.
pub(crate) struct Timing {
    /// From the start of one call to that of the next.
    pub(crate) interval: Duration,
    /// The choices for a time to live or an age. None ends near the start of a call.
    pub(crate) lives: [Duration; 2],
}

/// Fails at the first call that an engine has answered otherwise than the first engine.
pub(crate) fn assert_alike(seed: u64, runs: &[(&str, Vec<String>)]) {
    let (first_engine, expected) = &runs[0];
    for (engine, lines) in runs {
        for (at, line) in lines.iter().enumerate() {
            let before = || lines[at.saturating_sub(40)..at].join("\n");
            assert_eq!(
                *line,
                expected[at],
                "seed {seed}, {engine} against {first_engine}, after:\n{}",
                before()
            );
        }
    }
}

const HANG_TIMEOUT: Duration = Duration::from_secs(300);

/// Makes the calls of a seed, and returns a line for each with its answer.
pub(crate) async fn transcript(
    clients: &[Ponos; 2],
    seed: u64,
    calls: usize,
    timing: &Timing,
) -> Result<Vec<String>> {
    let scopes = clients.each_ref().map(|client| client.scope(&format!("seed-{seed}")));
    let waits_for_alarms = !timing.interval.is_zero();
    let mut run = Run { chance: Chance::new(seed), lives: timing.lives, waits_for_alarms, slots: Vec::new() };
    for number in 0..HANDLES_PER_KIND as usize {
        let scope = scopes[number % 2].clone();
        run.slots.push(Slot { map: scope.map("a").await?, stream: scope.stream("a").await?, scope });
    }
    let mut lines = Vec::new();
    for number in 0..calls {
        let next = Instant::now() + timing.interval;
        let slot = run.chance.below(HANDLES_PER_KIND) as usize;
        let value = number.to_string();
        let call = async {
            if run.chance.percent(60) {
                run.call_stream(slot, value).await
            } else {
                run.call_map(slot, value).await
            }
        };
        let Ok(line) = tokio::time::timeout(HANG_TIMEOUT, Box::pin(call)).await else {
            panic!("seed {seed}: a call of handle {slot} hangs, after:\n{}", lines.join("\n"));
        };
        lines.push(format!("{number}: handle {slot} {line}"));
        sleep_until(next).await;
    }
    Ok(lines)
}

#[derive(Clone)]
struct Slot {
    scope: Scope,
    map: Map,
    stream: Stream,
}

struct Run {
    chance: Chance,
    lives: [Duration; 2],
    /// Whether the pause between two calls gives each engine the time to trim its streams.
    waits_for_alarms: bool,
    slots: Vec<Slot>,
}

fn line<T: Debug>(call: &str, answer: Result<T>) -> String {
    format!("{call} -> {:?}", answer.map_err(|error| error.kind()))
}

impl Run {
    fn life(&mut self) -> Duration {
        *self.chance.pick(&self.lives)
    }

    fn ttl(&mut self) -> Ttl {
        let life = self.life();
        *self.chance.pick(&[Ttl::Fixed(life), Ttl::Sliding(life), Ttl::Unlimited])
    }

    fn stream_options(&mut self) -> StreamOptions {
        let mut options = StreamOptions::default();
        for _ in 0..self.chance.below(3) {
            options = match self.chance.below(6) {
                0 => options.max_len(self.chance.between(1, 4)),
                1 => options.max_bytes(self.chance.between(1, 4) << 20),
                2 => options.max_age(self.life() * self.chance.percent(80).into()),
                3 => options.when_behind(*self.chance.pick(&[
                    WhenBehind::Keep,
                    WhenBehind::Skip,
                    WhenBehind::Reject,
                ])),
                _ => options.ttl(self.ttl()),
            };
        }
        options
    }

    async fn call_stream(&mut self, slot: usize, value: String) -> String {
        let Slot { scope, map, stream } = self.slots[slot].clone();
        let name = stream.name();
        let answer = match self.chance.below(40) {
            0..8 => {
                let name = self.chance.pick(&OBJECT_NAMES);
                let options = self.stream_options();
                let call = format!("open {name} {options:?}");
                line(
                    &call,
                    scope.stream_with(name, options).await.map(|opened| self.slots[slot].stream = opened),
                )
            }
            8..18 => line("publish", stream.publish("t", value).await.map(|id| id.seq)),
            18..20 => {
                let published = stream.publish_with("t", value, PublishOptions::default().if_exists()).await;
                line("publish if it exists", published.map(|published| published.id.map(|id| id.seq)))
            }
            20..22 => {
                let step = StepBuilder::new().map(map.txn().incr("steps", 1));
                line(
                    &format!("step with map {}", map.name()),
                    step.publish(&stream, [Message::new("t", value)]).commit().await,
                )
            }
            22..27 => line("info", describe(&stream).await),
            27..30 => line("read", read_all(&stream).await),
            30..33 => line("consume", consume_all(&stream, self.waits_for_alarms).await),
            33 => line("delete the group", delete_group(&stream, self.waits_for_alarms).await),
            34 => line("purge", stream.purge().await),
            35 => line("destroy", stream.destroy().await),
            36 => line("destroy by name", scope.destroy_stream(name).await),
            37 => {
                let opened = scope.stream_with(name, StreamOptions::default().ttl(shortest_ttl())).await;
                sleep(EXPIRY_PAUSE).await;
                line("expire", opened.map(drop))
            }
            38 => {
                stream.release().await;
                "release".to_owned()
            }
            _ => {
                stream.close().await;
                "close".to_owned()
            }
        };
        format!("stream {name}: {answer}")
    }

    async fn call_map(&mut self, slot: usize, value: String) -> String {
        let Slot { scope, map, .. } = self.slots[slot].clone();
        let key = *self.chance.pick(&["x", "y", "z"]);
        let answer = match self.chance.below(30) {
            0..4 => {
                let name = self.chance.pick(&OBJECT_NAMES);
                let opened =
                    scope.map_with(name, MapOptions::default().ordered(self.chance.percent(30))).await;
                line(&format!("open {name}"), opened.map(|opened| self.slots[slot].map = opened))
            }
            4..7 => {
                let ttl = self.ttl();
                line(&format!("{ttl:?}"), map.set_ttl(ttl).await)
            }
            7..13 => {
                let ttl = self.chance.percent(30).then(|| self.life());
                let written = map.set_with(key, value, SetOptions { ttl, ..SetOptions::default() }).await;
                line(&format!("set for {ttl:?}"), written.map(|written| written.changed))
            }
            13..16 => {
                let tried = map.try_set(key, value, SetOptions::default().if_absent()).await;
                line("try to set", tried.map(|tried| (tried.changed, tried.previous)))
            }
            16 => line(
                "clear if present",
                map.clear_if(key, Condition::Present).await.map(|written| written.changed),
            ),
            17..21 => {
                let values =
                    |_| map.prefix("").into_iter().map(|(key, entry)| (key, entry.value)).collect::<Vec<_>>();
                line("entries", map.sync().await.map(values))
            }
            21..23 => line("latest", map.get_latest(key).await.map(|entry| entry.map(|entry| entry.value))),
            23..26 => {
                line("info", scope.map_info(map.name()).await.map(|info| (info.ttl, info.expires.is_some())))
            }
            26 => line("destroy", map.destroy().await.map(drop)),
            27 => line("destroy by name", scope.destroy_map(map.name()).await),
            28 => {
                let changed = async { scope.map(map.name()).await?.set_ttl(shortest_ttl()).await }.await;
                sleep(EXPIRY_PAUSE).await;
                line("expire", changed)
            }
            _ => {
                map.close().await;
                "close".to_owned()
            }
        };
        format!("map {}, key {key}: {answer}", map.name())
    }
}

const fn shortest_ttl() -> Ttl {
    Ttl::Fixed(Duration::from_millis(1))
}

/// What `info` says, without the times and generations, which differ.
async fn describe(stream: &Stream) -> Result<Option<impl Debug>> {
    let Some((info, mut settings)) = stream.info_with_settings().await? else { return Ok(None) };
    let has_deadline = settings.expires.take().is_some();
    let groups: Vec<_> = info.groups.iter().map(|group| (group.lag, group.consumers)).collect();
    Ok(Some((info.len, info.bytes, info.last.map(|id| id.seq), groups, settings, has_deadline)))
}

async fn read_all(stream: &Stream) -> Result<Vec<impl Debug>> {
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let mut payloads = Vec::new();
    let last = stream.info().await?.and_then(|info| info.last).map_or(0, |id| id.seq);
    // Old events that wait for the group are stored, but are one gap for a reader.
    while reader.position().seq < last {
        payloads.extend(reader.next().await.unwrap()?.event().map(|event| event.payload()));
    }
    Ok(payloads)
}

async fn consume_all(stream: &Stream, waits_for_alarms: bool) -> Result<Vec<impl Debug>> {
    let waiting =
        stream.info().await?.map_or(0, |info| info.groups.first().map_or(info.len, |group| group.lag));
    let options = SinkOptions::default().from(Start::First).lease(Duration::from_secs(60));
    let sink = stream.sink_with("g", options).await?;
    // The join may have given the stream the limits of this handle.
    let waiting = waiting.min(stream.info().await?.map_or(0, |info| info.len));
    let was_too_long = is_too_long(stream).await?;
    let mut payloads = Vec::new();
    while (payloads.len() as u64) < waiting {
        if let Some(event) = sink.next().await.unwrap()?.event() {
            payloads.push(event.payload());
            event.ack().await?;
        }
    }
    sink.close().await?;
    if was_too_long && !waits_for_alarms {
        trim(stream).await?;
    }
    Ok(payloads)
}

async fn delete_group(stream: &Stream, waits_for_alarms: bool) -> Result<impl Debug> {
    let was_too_long = is_too_long(stream).await;
    let answer = stream.delete_group("g").await?;
    if was_too_long? && !waits_for_alarms {
        trim(stream).await?;
    }
    Ok(answer)
}

/// Whether the group keeps more events in the stream than its limit.
async fn is_too_long(stream: &Stream) -> Result<bool> {
    Ok(stream.info_with_settings().await?.is_some_and(|(info, settings)| info.len > settings.max_len))
}

/// Removes the events beyond the limit now. Otherwise an alarm may do that, between other calls on each engine.
async fn trim(stream: &Stream) -> Result<()> {
    stream.publish("t", "trim").await.map(drop)
}
