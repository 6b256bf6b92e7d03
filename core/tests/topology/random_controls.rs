//! A random program that changes the settings of a pool and a stream, and then notes how new tasks and events behave.
//!
//! It runs in phases. Its caller makes a shard fail at [`FAULT_AFTER`] in each, and the notes must be those of one part without faults.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::pool::{Handlers, Job, Limit, PoolOptions, TaskOptions, Whose, WorkOptions, Worker};
use ponos::stream::{GroupOptions, PublishOptions};
use ponos::{Delivery, Ponos, Pool, Result, Serving, Stream, StreamOptions, Ttl};
use ponos_test_support::Chance;
use tokio::time::{Instant, sleep, sleep_until};

pub(crate) const PHASE_TIME: Duration = Duration::from_secs(40);
pub(crate) const FAULT_AFTER: Duration = Duration::from_secs(3);
/// The shard is back before this.
const WORK_AFTER: Duration = Duration::from_secs(22);
const NOTES_AFTER: Duration = Duration::from_secs(37);

const KINDS: [&str; 2] = ["mail", "report"];
const GROUPS: [&str; 2] = ["billing", "audit"];
const TENANT: &str = "acme";
const ITEM_COUNT: usize = 18;

/// A task or event that was handled: its phase, its kind or group, who has handled it, its number, and when.
type Handled = (usize, String, &'static str, usize, Instant);
type Log = Arc<Mutex<Vec<Handled>>>;

const TASK_TIME: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, Debug)]
enum Control {
    Pause(Option<&'static str>, bool),
    PauseTenant(bool),
    Running(&'static str, Option<u64>),
    Assign(&'static str),
    PauseGroup(&'static str, bool),
    MaxDeliver(&'static str, u32),
    MaxLen(u64),
}

fn random_control(chance: &mut Chance) -> Control {
    let kind = *chance.pick(&KINDS);
    let group = *chance.pick(&GROUPS);
    let is_on = chance.percent(50);
    match chance.below(12) {
        0 => Control::Pause(None, chance.percent(30)),
        1 => Control::PauseTenant(chance.percent(30)),
        2 | 3 => Control::Pause(Some(kind), is_on),
        4 | 5 => Control::Running(kind, Some(chance.below(4)).filter(|most| *most > 0)),
        6 | 7 => Control::Assign(if is_on { "blue" } else { "default" }),
        8 | 9 => Control::PauseGroup(group, is_on),
        10 => Control::MaxDeliver(group, chance.between(2, 9) as u32),
        _ => Control::MaxLen(1_200 * chance.between(1, 5)),
    }
}

struct Program {
    client: Ponos,
    scope: &'static str,
    pool: Pool,
    stream: Stream,
}

impl Program {
    async fn open(client: Ponos, scope: &'static str, parts: usize) -> Result<Self> {
        let options = PoolOptions::default().parts(parts);
        let options = if parts > 1 { options.spread_tenants() } else { options };
        let pool = client.scope(scope).pool_with("jobs", options).await?;
        let stream = client.scope(scope).stream_with("events", StreamOptions::default().parts(parts)).await?;
        Ok(Self { client, scope, pool, stream })
    }

    async fn store(&self, options: StreamOptions) -> Result<()> {
        let stream = self.client.scope(self.scope).stream_with("events", options.store_limits()).await?;
        stream.release().await;
        Ok(())
    }

    async fn apply(&self, control: Control) -> Result<()> {
        let Self { pool, stream, .. } = self;
        let pause = async |whose: Whose, is_on| {
            if is_on { pool.pause(&whose).await } else { pool.resume(&whose).await }
        };
        match control {
            Control::Pause(kind, is_on) => {
                pause(kind.map_or(Whose::Pool, |kind| Whose::Kind(kind.into())), is_on).await
            }
            Control::PauseTenant(is_on) => pause(Whose::Tenant(TENANT.into()), is_on).await,
            Control::Running(kind, running) => {
                pool.limit(&Whose::Kind(kind.into()), Limit { running, ..Limit::default() }).await
            }
            Control::Assign(group) => pool.assign_tenant(TENANT, group).await,
            Control::PauseGroup(group, true) => stream.pause(group).await,
            Control::PauseGroup(group, false) => stream.resume(group).await,
            Control::MaxDeliver(group, most) => {
                let mut options = GroupOptions::default();
                options.max_deliver = Some(most);
                stream.edit_group(group, options).await
            }
            Control::MaxLen(events) => self.store(StreamOptions::default().max_len(events)).await,
        }
    }

    async fn work(&self, log: &Log) -> Result<(Vec<Worker>, Vec<Serving>)> {
        let note = |log: &Log, payload: &[u8], name: &str, who| {
            let (phase, number) = str::from_utf8(payload).unwrap().split_once(' ').unwrap();
            log.lock().unwrap().push((
                phase.parse().unwrap(),
                name.to_owned(),
                who,
                number.parse().unwrap(),
                Instant::now(),
            ));
        };
        let workers = ["default", "blue"].map(|group| {
            let log = log.clone();
            let handler = move |job: Job| {
                note(&log, job.payload(), job.kind(), group);
                async {
                    sleep(TASK_TIME).await;
                    Ok::<_, Infallible>(())
                }
            };
            let handlers = KINDS.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler.clone()));
            self.pool.work_with(handlers, WorkOptions::default().group(group))
        });
        let servings = GROUPS.map(|group| {
            let log = log.clone();
            self.stream.serve(group, move |event: Delivery, _| {
                note(&log, &event.payload(), group, "consumer");
                async { Ok::<_, Infallible>(()) }
            })
        });
        Ok((try_join_all(workers).await?, try_join_all(servings).await?))
    }

    async fn add_items(&self, phase: usize) -> Result<()> {
        for number in 0..ITEM_COUNT {
            let (payload, key) = (format!("{phase} {number}"), format!("{phase}-{number}"));
            for kind in KINDS {
                let options = TaskOptions::default().tenant(TENANT).id(format!("{kind}-{key}"));
                self.pool.enqueue_with(kind, payload.clone(), options).await?;
            }
            self.stream.publish_with("t", payload, PublishOptions::default().key(&key)).await?;
        }
        Ok(())
    }

    async fn notes(&self, phase: usize, log: &Log) -> Result<Vec<String>> {
        let handled: Vec<_> = log.lock().unwrap().iter().filter(|item| item.0 == phase).cloned().collect();
        let limits = self.pool.limits().await?;
        let mut notes = Vec::new();
        for name in KINDS.into_iter().chain(GROUPS) {
            let own: Vec<_> = handled.iter().filter(|item| item.1 == name).collect();
            let handlers: BTreeSet<_> = own.iter().map(|item| item.2).collect();
            let numbers: BTreeSet<_> = own.iter().map(|item| item.3).collect();
            let limit = limits.iter().find(|limit| limit.whose == Whose::Kind(name.into()));
            let most = limit.and_then(|limit| limit.limit.running);
            let is_within = most.is_none_or(|most| {
                own.windows(most as usize + 1).all(|runs| runs[most as usize].4 - runs[0].4 >= TASK_TIME)
            });
            notes.push(format!(
                "{name}: {} of {} by {handlers:?}, within {most:?}: {is_within}",
                numbers.len(),
                own.len()
            ));
        }
        for group in GROUPS {
            let details = self.stream.group(group).await?;
            notes.push(format!("{group}: paused {}, max_deliver {}", details.paused, details.max_deliver));
        }
        let (_, settings) = self.stream.info_with_settings().await?.expect("it has events");
        notes.push(format!("max_len {}, expires {}", settings.max_len, settings.expires.is_some()));
        notes.extend(self.pool.differences().await?);
        notes.extend(self.stream.differences().await?);
        Ok(notes)
    }
}

/// Returns the notes of each phase. `parts` has to divide 1,200.
pub(crate) async fn run(
    seed: u64,
    phases: usize,
    parts: usize,
    connect: impl AsyncFn() -> Result<Ponos>,
) -> Result<Vec<Vec<String>>> {
    let began = Instant::now();
    let log = Log::default();
    let mut chance = Chance::new(seed);
    // They are on different shards.
    let scope = *chance.pick(&["a", "b", "c"]);
    let open = async || Program::open(connect().await?, scope, parts).await;
    let mut operator = open().await?;
    operator
        .store(StreamOptions::default().max_len(1_200).ttl(Ttl::Fixed(Duration::from_secs(86_400))))
        .await?;
    let mut host = Some(open().await?);
    let mut work = Some(host.as_ref().unwrap().work(&log).await?);
    let mut notes = Vec::new();
    for phase in 0..phases {
        let start = began + PHASE_TIME * phase as u32;
        let controls: Vec<_> = (0..7).map(|_| random_control(&mut chance)).collect();
        for control in &controls[1..] {
            operator.apply(*control).await?;
        }
        if chance.percent(50) {
            for serving in work.take().unwrap().1 {
                serving.close().await?;
            }
            host.take().unwrap().client.close().await;
        }
        sleep_until(start + FAULT_AFTER + Duration::from_secs(1)).await;
        let has_failed = operator.apply(controls[0]).await.is_err();
        sleep_until(start + WORK_AFTER).await;
        if chance.percent(50) {
            operator.client.close().await;
            operator = open().await?;
        }
        let adds_first = chance.percent(50) && !has_failed;
        if adds_first {
            operator.add_items(phase).await?;
        }
        if host.is_none() {
            work = Some(host.insert(open().await?).work(&log).await?);
        }
        // An error leaves it open whether the change holds. The other calls of the program must not see that.
        if has_failed {
            operator.apply(controls[0]).await?;
        }
        if !adds_first {
            operator.add_items(phase).await?;
        }
        sleep_until(start + NOTES_AFTER).await;
        let mut of_phase = operator.notes(phase, &log).await?;
        of_phase.push(format!("{controls:?}"));
        notes.push(of_phase);
        sleep_until(start + PHASE_TIME).await;
    }
    Ok(notes)
}
