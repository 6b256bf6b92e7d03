//! One run of a case, from an empty server to the verdict of the invariants.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::collections::BTreeMap;
use std::hash::BuildHasher;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use foldhash::fast::FixedState;
use ponos::stream::{Item, ReaderOptions, Start, Stream};
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinSet;
use tokio::time::sleep_until;

use crate::case::{Case, QUIET};
use crate::database::Database;
pub use crate::deployment::BEGINNING;
use crate::disk::Disk;
use crate::fault::{Climate, Fault};
use crate::history::{History, Read, Run, Shared};
use crate::invariants;
use crate::net::Net;
use crate::player::{DEAD, Player, Stage, career, read, view};
use crate::pulse::{Pulse, watched};
use crate::redis::Asked;
use crate::topology::Topology;
use crate::world::{World, beside};
use ponos_test_support::{Chance, Log};

/// How many runs this process has begun.
static RUNS: AtomicU64 = AtomicU64::new(0);

/// What came of a run.
#[derive(Debug)]
pub struct Report {
    /// What is not as it was promised: the invariant and what was seen.
    pub broken: Vec<(&'static str, String)>,
    /// All that has happened, as one number.
    pub trace: u64,
    /// How many commands the server got.
    pub commands: u64,
    /// How many calls the clients made.
    pub calls: usize,
    /// All that was seen.
    pub history: History,
}

/// A runtime whose clock stands still while anyone has something to do, and else jumps.
fn runtime(seed: u64) -> Runtime {
    let mut builder = Builder::new_current_thread();
    builder.enable_time().start_paused(true);
    #[cfg(tokio_unstable)]
    builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_le_bytes()));
    #[cfg(not(tokio_unstable))]
    let _ = seed;
    builder.build().expect("a runtime without threads needs nothing")
}

/// Runs a case.
#[must_use]
pub fn run(case: &Case) -> Report {
    watched(case.seed, |pulse| play(case, pulse.clone(), false).0)
}

/// Runs a case, and gives all that the clients have asked the server.
#[must_use]
pub fn record(case: &Case) -> Vec<Asked> {
    watched(case.seed, |pulse| play(case, pulse.clone(), true).1)
}

/// Runs a test's own story in simulated time: `story` opens its clients on the lines that it gets.
///
/// # Panics
/// If something spins, so that time stands still.
pub fn stage<T: Send>(
    seed: u64,
    clients: usize,
    faults: &[(u64, Fault)],
    story: impl AsyncFnOnce(Net) -> T + Send,
) -> T {
    stage_on(Topology::Single, seed, clients, faults, story)
}

/// As [`stage`], on any topology.
pub fn stage_on<T: Send>(
    topology: Topology,
    seed: u64,
    clients: usize,
    faults: &[(u64, Fault)],
    story: impl AsyncFnOnce(Net) -> T + Send,
) -> T {
    perform(topology, seed, clients, faults, false, story).0
}

/// As [`stage_on`] with one client, and gives all that it has asked the servers.
pub fn record_on(
    topology: Topology,
    seed: u64,
    faults: &[(u64, Fault)],
    story: impl AsyncFnOnce(Net) + Send,
) -> Vec<Asked> {
    perform(topology, seed, 1, faults, true, story).1
}

fn perform<T: Send>(
    topology: Topology,
    seed: u64,
    clients: usize,
    faults: &[(u64, Fault)],
    recorded: bool,
    story: impl AsyncFnOnce(Net) -> T + Send,
) -> (T, Vec<Asked>) {
    const A_DAY: u64 = 86_400_000;
    watched(seed, |pulse| {
        runtime(seed).block_on(async {
            let _entered = ponos::simulation::enter(seed);
            let net = Net::new(clients, Chance::new(seed));
            let mut world = World::new(topology, net.clone(), faults, A_DAY, pulse.clone());
            if recorded {
                world.record();
            }
            let Some(result) = beside(&mut world, story(net)).await else {
                panic!(
                    "seed {seed}: time stands still, at {} commands a second:{}",
                    world.haste,
                    world.last_requests()
                );
            };
            (result, world.recorded())
        })
    })
}

fn play(case: &Case, pulse: Arc<Pulse>, recorded: bool) -> (Report, Vec<Asked>) {
    runtime(case.seed).block_on(async {
        let _entered = ponos::simulation::enter(case.seed);
        let mut chance = Chance::new(case.seed ^ 0xb0a7);
        let net = Net::new(case.clients + 1, chance.branch());
        let mut world = World::new(case.topology, net.clone(), &case.faults, case.active, pulse);
        if recorded {
            world.record();
        }
        let (history, log) = (Shared::default(), Log::capture());
        let number = RUNS.fetch_add(1, Ordering::Relaxed);
        let disk = (case.climate == Climate::OnDisk).then(|| Arc::new(Disk::new(case)));
        let database = (case.climate == Climate::InDatabase).then(Database::new);
        if let Some(database) = database.clone() {
            tokio::spawn(database.suffer(case.faults.clone(), case.active));
        }
        let stage = Stage {
            number,
            case: Arc::new(case.clone()),
            net,
            disk,
            database,
            history,
            players: Arc::default(),
        };
        if beside(&mut world, conduct(&stage)).await.is_none() {
            let (haste, last) = (world.haste, world.last_requests());
            stage.wrong(format!("something spins: {haste} commands in one second, the last of them{last}"));
        }
        let mut history = stage.history.take();
        history.haste = world.haste;
        history.evictions =
            log.lines().into_iter().filter(|line| line.contains("consumer is taken for dead")).collect();
        history.loss_warnings = log
            .lines()
            .into_iter()
            .filter(|line| line.contains("message=the server has lost") || line.contains("may have lost"))
            .collect();
        let broken = invariants::judge(&Run { case, history: &history });
        // The memory engine has no traffic that would tell two runs apart.
        let starts: Vec<_> = history.tasks.runs.iter().map(|run| (&run.task, run.began.ms)).collect();
        let trace = FixedState::with_seed(world.trace()).hash_one(starts);
        let commands = world.commands();
        let asked = world.recorded();
        (Report { broken, trace, commands, calls: history.calls.len(), history }, asked)
    })
}

/// Has all clients play, waits until the quiet part is over, and looks how everything is then.
async fn conduct(stage: &Stage) {
    let witness = Player::open(stage, stage.case.clients, 0).await;
    witness.prepare_pool().await;
    let mut all = JoinSet::new();
    all.spawn(witness.clone().watch());
    for number in 0..stage.case.clients {
        all.spawn(career(stage.clone(), number));
    }
    sleep_until(stage.net.instant(stage.case.active + QUIET)).await;
    stage.ends("looking at the end", look_around(stage, &witness)).await;
    let players = std::mem::take(&mut *stage.players.lock());
    for player in players.values().chain([&witness]) {
        stage.ends(&format!("closing {}", player.name()), player.close()).await;
    }
}

async fn look_around(stage: &Stage, witness: &Player) {
    let mut logs = BTreeMap::new();
    for (number, stream) in (0..).zip(&witness.streams) {
        logs.insert(number, all_of(stage, stream).await);
    }
    let dead = match witness.scope().stream(DEAD).await {
        Ok(dead) => all_of(stage, &dead).await,
        Err(error) => {
            stage.wrong(format!("the stream {DEAD} cannot be opened: {error}"));
            Vec::new()
        }
    };
    let mut last = Vec::new();
    let players: Vec<Player> = stage.players.lock().values().cloned().collect();
    for player in players.iter().chain([witness]) {
        for map in [&player.map, &player.done] {
            if let Err(error) = map.sync().await {
                stage.wrong(format!("{} cannot sync at the end: {error}", player.name()));
            }
        }
        last.push(view(&player.map, player.number, stage.ms()));
    }
    let groups = match witness.streams[0].info().await {
        Ok(info) => info.map_or_else(Vec::new, |info| info.groups),
        Err(error) => {
            stage.wrong(format!("the groups cannot be asked for at the end: {error}"));
            Vec::new()
        }
    };
    let (kept, left) = (witness.residents_kept().await, witness.tasks_left().await);
    let counted = view(&witness.done, witness.number, stage.ms()).entries;
    let number = |value: &Vec<u8>| std::str::from_utf8(value).ok().and_then(|value| value.parse().ok());
    let mut history = stage.history.lock();
    history.over = true;
    history.logs = logs;
    history.dead = dead;
    history.last = last;
    history.groups = groups;
    history.lived = history.living.clone();
    (history.tasks.kept, history.tasks.left) = (kept, left);
    history.counted =
        counted.iter().filter_map(|(name, value)| Some((name.clone(), number(value)?))).collect();
    history.lines = (0..=stage.case.clients).map(|client| stage.net.held(client)).collect();
}

/// All that a stream holds.
async fn all_of(stage: &Stage, stream: &Stream) -> Vec<Read> {
    let read_all = async {
        let Some(last) = stream.info().await?.and_then(|info| info.last) else { return Ok(Vec::new()) };
        let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
        let mut found: Vec<Read> = Vec::new();
        // By the number: after a restore the life has another name, and the events have theirs from before.
        while reader.position().seq < last.seq {
            let Some(item) = reader.next().await.transpose()? else { break };
            if item == Item::Deleted {
                break;
            }
            found.push(read(&item));
        }
        Ok(found)
    };
    read_all.await.unwrap_or_else(|error: ponos::Error| {
        stage.wrong(format!("{} cannot be read at the end: {error}", stream.name()));
        Vec::new()
    })
}
