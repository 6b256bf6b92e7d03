//! What goes wrong: data that a seed makes, a run obeys, and a failing run is shrunk by.

use crate::net::{Door, Weather};
use ponos_test_support::Chance;

/// How many milliseconds after a promotion the old primary is a replica.
pub const REJOIN: u64 = 3_000;
/// How many milliseconds after a move all nodes know of it.
pub(crate) const GOSSIP: u64 = 500;
/// How many milliseconds a proxy waits for each line that it is to hold back: a client reconnects and calls within this time.
pub(crate) const HOLD_PER_LINE: u64 = 1_500;

/// Something that goes wrong at a time. Among several servers, "the server" is the primary of the players' scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Lines of a client are cut; what is under way is lost.
    Cut(usize, Which),
    /// The next bytes to a client, or from it, are the last ones of the line: so many of them arrive.
    Break {
        /// Whose lines.
        client: usize,
        /// Which of them.
        which: Which,
        /// Whether it is the way to the server.
        up: bool,
        /// How many bytes arrive.
        bytes: usize,
    },
    /// A proxy holds a client's next call of a script back, and cuts its line. The same happens to its next lines.
    Hold {
        /// Whose calls.
        client: usize,
        /// How many lines are lost.
        lines: u32,
        /// After how many milliseconds the server gets each call.
        time: u64,
    },
    /// Nothing passes on lines of a client for so long, and nobody is told.
    Silence(usize, Which, u64),
    /// Lines of a client are different for so long.
    Weather(usize, Weather, u64),
    /// The server's process stands still for so long.
    Freeze(u64),
    /// The server is another process, and has what it had so many milliseconds ago.
    Restart(u64),
    /// The server is another process, without any data.
    Flush,
    /// The server forgets its scripts.
    Forget,
    /// The server is in trouble for so long.
    Trouble(Trouble, u64),
    /// The server's clock jumps by so many milliseconds.
    Clock(i64),
    /// A replica replaces its primary.
    Failover(Failover),
    /// The slot of a key or a scope moves to the next shard, key by key for so long; with 0, atomically.
    Move(&'static str, u64),
    /// Writes take so many milliseconds to the replicas, for so long.
    Lag(u64, u64),
    /// This sentinel learns of no failover for so long.
    Stale(usize, u64),
    /// The sentinels that are not stale start again, at epoch 0.
    ResetSentinels,
    /// For so long, the address of this cluster node or sentinel belongs to one of another deployment.
    Stranger(usize, u64),
}

/// How a replica replaces its primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    /// A key or a scope of the shard.
    pub key: &'static str,
    /// What becomes of the primary.
    pub cause: Cause,
    /// After how many milliseconds the new primary is announced.
    pub takes: u64,
    /// Whether writes are lost: those on their way to the replica, and those that the old primary takes until it is demoted.
    pub loses: bool,
}

/// Why a primary is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Its process dies, and is started again later.
    Kill,
    /// Its process stands still, and goes on later.
    Stop,
    /// It runs on, as after `SENTINEL FAILOVER`. If nothing is lost, the two swap roles at once, as with `CLUSTER FAILOVER`.
    Manual,
    /// It runs on, and clients reach it, but the other servers do not for a long time.
    Isolated,
}

impl Failover {
    /// After how many milliseconds the old primary is a replica.
    pub(crate) const fn length(self) -> u64 {
        self.takes + if matches!(self.cause, Cause::Isolated) { 5 * REJOIN } else { REJOIN }
    }
}

/// Which lines of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Which {
    /// All.
    All,
    /// The one that it made last.
    Newest,
    /// The one that it made first.
    Oldest,
}

/// A state of the server in which it refuses what it can do else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// Somebody's script runs for too long.
    Busy,
    /// It reads its data.
    Loading,
    /// It is a replica.
    ReadOnly,
    /// It lacks replicas.
    NoReplicas,
    /// It cannot save.
    DiskFull,
    /// It has no memory left.
    Full,
    /// It takes no more connections.
    Crowded,
    /// What is published reaches nobody.
    Mute,
    /// It takes its cluster for down.
    ClusterDown,
}

const TROUBLES: &[Trouble] = &[
    Trouble::Busy,
    Trouble::Loading,
    Trouble::ReadOnly,
    Trouble::NoReplicas,
    Trouble::DiskFull,
    Trouble::Full,
    Trouble::Crowded,
];

/// Which faults a run may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Climate {
    /// Lines and the server's process fail; the server's data are safe.
    Rough,
    /// The server loses data too, or comes back with older ones.
    Lossy,
    /// There is no server: the clients share the memory engine. Clients and workers end and come back.
    Embedded,
    /// The same on a SQLite file, where a client may be cut off from the file, and one that is killed leaves its work behind.
    OnDisk,
    /// The same on a SQL server, where calls are also lost or late, the applier stands still, and the server starts again.
    InDatabase,
}

impl Climate {
    /// Whether there are servers, and lines to them.
    #[must_use]
    pub const fn has_servers(self) -> bool {
        matches!(self, Self::Rough | Self::Lossy)
    }
}

impl Fault {
    /// Whose lines it strikes; none if it strikes the server.
    #[must_use]
    pub const fn client(&self) -> Option<usize> {
        match self {
            Self::Cut(client, _)
            | Self::Break { client, .. }
            | Self::Hold { client, .. }
            | Self::Silence(client, ..)
            | Self::Weather(client, ..) => Some(*client),
            _ => None,
        }
    }

    /// How long it lasts, in milliseconds.
    pub(crate) const fn length(&self) -> u64 {
        match self {
            Self::Silence(.., time)
            | Self::Weather(.., time)
            | Self::Trouble(_, time)
            | Self::Lag(_, time)
            | Self::Stale(_, time)
            | Self::Stranger(_, time)
            | Self::Freeze(time) => *time,
            Self::Hold { lines, time, .. } => *lines as u64 * HOLD_PER_LINE + *time,
            Self::Failover(failover) => failover.length(),
            Self::Move(_, time) => *time + GOSSIP,
            _ => 0,
        }
    }

    /// One that may happen to one of so many clients.
    pub fn random(chance: &mut Chance, clients: usize, climate: Climate) -> Self {
        let client = chance.below(clients as u64) as usize;
        let which = *chance.pick(&[Which::All, Which::Newest, Which::Oldest]);
        let time = |chance: &mut Chance| *chance.pick(&[50, 300, 1_000, 3_000, 8_000, 20_000]);
        if climate == Climate::OnDisk {
            return Self::Silence(client, Which::All, time(chance));
        }
        if climate == Climate::InDatabase {
            return match chance.below(10) {
                0..3 => Self::Silence(client, Which::All, time(chance)),
                3..5 => Self::Cut(client, which),
                5..9 => {
                    Self::Break { client, which, up: chance.percent(50), bytes: chance.below(200) as usize }
                }
                _ => Self::Restart(0),
            };
        }
        match chance.below(if climate == Climate::Lossy { 25 } else { 21 }) {
            0..=2 => Self::Cut(client, which),
            3..=6 => {
                let bytes = if chance.percent(50) { 0 } else { chance.below(200) as usize };
                Self::Break { client, which, up: chance.percent(40), bytes }
            }
            7..=9 => Self::Silence(client, which, time(chance)),
            10..=12 => Self::Weather(client, weather(chance), time(chance)),
            13 => Self::Freeze(time(chance)),
            14 => Self::Restart(0),
            15 => Self::Forget,
            16..=18 => Self::Trouble(*chance.pick(TROUBLES), time(chance)),
            19 => Self::Trouble(Trouble::Mute, time(chance)),
            20 => Self::Clock(*chance.pick(&[-3_600_000, -2_000, 2_000, 3_600_000])),
            21..=23 => Self::Restart(*chance.pick(&[5, 100, 1_000, 5_000])),
            _ => Self::Flush,
        }
    }
}

fn weather(chance: &mut Chance) -> Weather {
    let delay = *chance.pick(&[(0, 0), (1, 20), (50, 60), (20, 400), (1_000, 1_500)]);
    Weather {
        delay,
        rate: *chance.pick(&[0, 0, 1_000, 20]),
        torn: *chance.pick(&[5, 60]),
        door: *chance.pick(&[Door::Open, Door::Open, Door::Shut, Door::Silent]),
    }
}
