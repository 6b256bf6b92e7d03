//! A client at play: it does its steps, and hears what it can.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

mod errand;
mod hand;
mod handlers;
mod listen;
mod sink;
mod worker;

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::stream::Stream;
use ponos::{ErrorKind, Map, Ponos, Pool, Scope};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};

use crate::case::{Case, End};
use crate::database::Database;
use crate::disk::Disk;
use crate::fault::Climate;
use crate::history::{Moment, Shared};
use crate::net::{Door, Net};
pub(crate) use errand::{BACKOFF, DELAY, LIMITED, TICK, kind};
pub(crate) use hand::view;
pub(crate) use listen::read;
use ponos_test_support::Chance;
pub(crate) use sink::{DEAD, GROUPS};

/// How long anything may take that must end.
const PATIENCE: Duration = Duration::from_secs(20);
/// After its workers, a client without its engine waits one timeout each for its streams, its maps and its connection.
const CLOSING_TIME_AFTER_WORKERS: Duration = Duration::from_secs(15);
/// The scope of all that is played with: steps go across it.
pub(crate) const SCOPE: &str = "shop";
/// How long a client stays away, in milliseconds. What is left of the one before has had its deadlines by then.
const GONE: u64 = 8_000;
/// How many steps a client does at once.
const HANDS: u64 = 3;

/// What all players share.
#[derive(Clone, Debug)]
pub(crate) struct Stage {
    /// No other run of this process has this number: it names the memory engine.
    pub(crate) number: u64,
    pub(crate) case: Arc<Case>,
    pub(crate) net: Net,
    /// The file, if the clients share one.
    pub(crate) disk: Option<Arc<Disk>>,
    pub(crate) database: Option<Arc<Database>>,
    pub(crate) history: Shared,
    /// The clients that play to the end, by their numbers.
    pub(crate) players: Arc<Mutex<BTreeMap<usize, Player>>>,
}

/// One client, from its opening to its end.
#[derive(Clone, Debug)]
pub(crate) struct Player {
    pub(crate) number: usize,
    /// Which life of this client it is, from 0.
    pub(crate) life: u64,
    stage: Stage,
    client: Ponos,
    pub(crate) map: Map,
    /// Counts what was acknowledged with a step.
    pub(crate) done: Map,
    pub(crate) streams: Vec<Stream>,
    /// Where requests are asked.
    asks: Stream,
    pool: Pool,
    /// Who waits for the ends of tasks.
    waits: Arc<Mutex<JoinSet<()>>>,
}

impl Stage {
    pub(crate) fn ms(&self) -> u64 {
        self.net.lock().ms()
    }

    /// Now, for what has to be compared with other moments.
    fn moment(&self) -> Moment {
        let ms = self.ms();
        self.history.lock().moment(ms)
    }

    fn instant(&self, ms: u64) -> Instant {
        self.net.instant(ms)
    }

    pub(crate) fn wrong(&self, what: String) {
        let at = self.ms();
        self.history.lock().wrong.push(format!("at {at} ms: {what}"));
    }

    /// Waits until somebody has told that the server's clock has jumped. Who begins before that goes by the wrong time for
    /// a moment, and what it delays comes at that time: this is a limit that ARCHITECTURE names.
    async fn steady_clock(&self) {
        let is_steady = || {
            let net = self.net.lock();
            !net.clock_is_odd && net.ms() >= net.steady_from
        };
        while !is_steady() {
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Waits for what must end soon; says so if it does not.
    pub(crate) async fn ends<T>(&self, what: &str, future: impl Future<Output = T>) -> Option<T> {
        let ended = timeout(PATIENCE, future).await;
        if ended.is_err() {
            self.wrong(format!("{what} does not end"));
        }
        ended.ok()
    }
}

impl Player {
    /// Opens a client with all that it plays with. A server out of reach is tried again, as programs do.
    pub(crate) async fn open(stage: &Stage, number: usize, life: u64) -> Self {
        loop {
            stage.steady_clock().await;
            match stage.ends(&format!("opening client {number}"), Self::try_open(stage, number, life)).await {
                Some(Ok(player)) => {
                    stage.steady_clock().await; // it may have jumped meanwhile
                    return player;
                }
                Some(Err(error)) if error.kind() == ErrorKind::Invalid => {
                    stage.wrong(format!("client {number} is refused for good: {error}"));
                }
                Some(Err(_)) | None => {}
            }
            sleep(Duration::from_millis(500)).await;
        }
    }

    async fn try_open(stage: &Stage, number: usize, life: u64) -> ponos::Result<Self> {
        let client = if let Some(disk) = &stage.disk {
            disk.open(number)?
        } else if let Some(database) = &stage.database {
            // In some runs, the first client is behind a pooler.
            database.open(number, number == 0 && stage.case.seed.is_multiple_of(3)).await?
        } else if stage.case.climate == Climate::Embedded {
            Ponos::open(&format!("memory://{}", stage.number)).await?
        } else {
            let url = stage.case.topology.url(stage.case.confirms);
            ponos::simulation::open(&url, Arc::new(stage.net.dialer(number))).await?
        };
        let shop = client.scope(SCOPE);
        let opened = async {
            let (map, done) = (shop.map("map").await?, shop.map("done").await?);
            let streams = vec![shop.stream("s0").await?, shop.stream("s1").await?];
            Ok((map, done, streams, shop.stream("asks").await?, errand::pool(&shop, &stage.case).await?))
        };
        match opened.await {
            Ok((map, done, streams, asks, pool)) => {
                let (stage, waits) = (stage.clone(), Arc::default());
                Ok(Self { number, life, stage, client, map, done, streams, asks, pool, waits })
            }
            Err(error) => {
                client.close().await;
                Err(error)
            }
        }
    }

    /// A name for messages.
    pub(crate) fn name(&self) -> String {
        format!("client {} in life {}", self.number, self.life)
    }

    /// What a call gives once the server is within reach; nothing if the client is closed by then.
    async fn at_last<T, F: Future<Output = ponos::Result<T>>>(&self, call: impl Fn() -> F) -> Option<T> {
        loop {
            match call().await {
                Ok(done) => return Some(done),
                Err(error) if error.kind() == ErrorKind::Closed => return None,
                Err(error) if error.kind() == ErrorKind::Invalid => {
                    self.stage.wrong(format!("{} is refused for good: {error}", self.name()));
                }
                Err(_) => {}
            }
            sleep(Duration::from_millis(200)).await;
        }
    }

    pub(crate) fn scope(&self) -> Scope {
        self.client.scope(SCOPE)
    }

    pub(crate) async fn close(&self) {
        self.note_closing();
        self.client.close().await;
    }

    /// Plays until a time, and ends as it is told.
    async fn play(self, from: u64, to: u64, how: Option<End>) {
        let mut tasks = JoinSet::new();
        for hand in 0..HANDS {
            tasks.spawn(self.clone().hand(hand, from, to));
        }
        tasks.spawn(self.clone().watch());
        tasks.spawn(self.clone().look_often());
        for stream in 0..2 {
            tasks.spawn(self.clone().read(stream));
        }
        if self.number == 0 {
            tasks.spawn(self.clone().merge());
        }
        tasks.spawn(self.clone().work());
        self.clone().spawn_sinks(&mut tasks);
        let stage = self.stage.clone();
        sleep_until(stage.instant(to)).await;
        match how {
            // It plays on until all is over.
            None => {
                stage.players.lock().insert(self.number, self);
                while tasks.join_next().await.is_some() {}
            }
            Some(End::Closed) => {
                // Its tasks may take their grace, if the server refuses what they write.
                let limit = PATIENCE + self.work_options().grace + CLOSING_TIME_AFTER_WORKERS;
                if timeout(limit, self.close()).await.is_err() {
                    stage.wrong(format!("closing {} does not end", self.name()));
                }
                let name = self.name();
                drop(self);
                let ended = async { while tasks.join_next().await.is_some() {} };
                stage.ends(&format!("what {name} waits for"), ended).await;
            }
            Some(End::Dropped) => drop((tasks, self)),
            Some(End::Killed) => {
                stage.net.kill(self.number);
                stage.disk.iter().for_each(|disk| disk.kill(self.number));
                stage.database.iter().for_each(|database| database.kill(self.number));
                drop((tasks, self));
            }
        }
    }
}

/// All lives of one client.
pub(crate) async fn career(stage: Stage, number: usize) {
    let ends: Vec<(u64, End)> = (stage.case.ends.iter())
        .filter(|(_, client, _)| *client == number)
        .map(|(at, _, how)| (*at, *how))
        .collect();
    let mut from = 0;
    for (life, (at, how)) in (0..).zip(&ends) {
        if *at < from {
            continue;
        }
        if let Ok(player) = timeout_at(stage.instant(*at), Player::open(&stage, number, life)).await {
            player.play(from, *at, Some(*how)).await;
        }
        from = at + GONE;
        sleep_until(stage.instant(from)).await;
        let gone = async {
            // On slow lines its consumers take longer to leave their groups.
            while stage.net.held(number) > 0 {
                sleep(Duration::from_millis(500)).await;
            }
        };
        stage.ends(&format!("closing the lines of client {number} ({how:?})"), gone).await;
        stage.net.open_door(number, Door::Open);
    }
    let player = Player::open(&stage, number, ends.len() as u64).await;
    let end = stage.case.active;
    player.play(from, end, None).await;
}

/// Chance that depends on what it is for only, not on who asks first.
fn chance_for(stage: &Stage, what: u64) -> Chance {
    let mut chance = Chance::new(stage.case.seed ^ what.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    chance.branch()
}
