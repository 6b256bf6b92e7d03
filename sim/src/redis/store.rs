//! What the server holds beside its connections: databases, settings, users, who hears which channel.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos::model::topology::Slot;

use super::access::{Lacks, Users};
use super::commands::{Answer, Call, Run};
use super::data::Database;
use super::replication::{Replication, Write};
use super::reply::Reply;
use super::script::Flags;
use super::settings::Settings;
use super::table::{Command, flag};
use super::{ClientId, ClusterView, SentinelView};

/// How many databases there are.
const DATABASES: usize = 16;
/// What the server needs without any data.
const EMPTY: usize = 1_000_000;

/// What kind of server it is.
#[derive(Debug)]
pub(crate) enum Mode {
    Standalone,
    Cluster(ClusterView),
    Sentinel(SentinelView),
}

impl Mode {
    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Standalone => "standalone",
            Self::Cluster(_) => "cluster",
            Self::Sentinel(_) => "sentinel",
        }
    }
}

/// A channel. A sharded one has nothing to do with a plain one of the same name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Channel {
    pub(crate) name: Bytes,
    pub(crate) sharded: bool,
}

/// The server's memory.
#[derive(Debug)]
pub(crate) struct Store {
    /// Which of the servers it is.
    pub(crate) number: usize,
    pub(crate) mode: Mode,
    pub(crate) replication: Replication,
    pub(crate) databases: Vec<Database>,
    pub(crate) settings: Settings,
    pub(crate) users: Users,
    /// The server's clock, microseconds since 1970.
    pub(crate) now: u64,
    /// Which life of the server this is: a restart begins another.
    pub(crate) life: u64,
    /// Who hears a channel, in the order in which they came.
    pub(crate) channels: BTreeMap<Channel, Vec<ClientId>>,
    /// Messages on their way: who hears, the channel and the message.
    pub(crate) told: Vec<(ClientId, Channel, Bytes)>,
    /// The script that runs.
    pub(crate) running: Running,
}

/// For whom a script runs, and what it has done.
#[derive(Debug, Default)]
pub(crate) struct Running {
    pub(crate) user: String,
    pub(crate) database: usize,
    pub(crate) flags: Flags,
    /// Whether it came behind `ASKING`.
    pub(crate) asking: bool,
    /// The slot of its keys.
    pub(crate) slot: Option<Slot>,
    /// Whether it has written: from then on the state of the server is no reason to refuse.
    pub(crate) wrote: bool,
}

impl Default for Store {
    fn default() -> Self {
        Self {
            number: 0,
            mode: Mode::Standalone,
            replication: Replication::default(),
            databases: empty(),
            settings: Settings::default(),
            users: Users::default(),
            now: 0,
            life: 1,
            channels: BTreeMap::new(),
            told: Vec::new(),
            running: Running::default(),
        }
    }
}

/// Databases without anything in them.
pub(crate) fn empty() -> Vec<Database> {
    vec![Database::default(); DATABASES]
}

impl Store {
    pub(crate) const fn now_ms(&self) -> u64 {
        self.now / 1_000
    }

    /// About how many bytes are in use.
    pub(crate) fn memory(&self) -> usize {
        EMPTY + self.databases.iter().map(Database::size).sum::<usize>()
    }

    /// Gives a message to all who hear a channel, and says how many they are.
    pub(crate) fn publish(&mut self, channel: &Channel, message: &Bytes) -> usize {
        let hearing =
            self.channels.get(channel).filter(|_| !self.settings.mute).map_or(&[][..], |hearing| hearing);
        self.told.extend(hearing.iter().map(|client| (*client, channel.clone(), message.clone())));
        hearing.len()
    }

    /// Why the state of the server does not allow a write.
    pub(crate) fn refuses_write(&self) -> Option<Reply> {
        let settings = &self.settings;
        Some(Reply::error(if settings.replica {
            "READONLY You can't write against a read only replica."
        } else if settings.disk_full {
            MISCONF
        } else if settings.replicas_wanted > 0 {
            "NOREPLICAS Not enough good replicas to write."
        } else {
            return None;
        }))
    }

    /// Why there is no capacity for what a command may add.
    pub(crate) fn refuses_memory(&self, command: &Command) -> Option<Reply> {
        if command.is(flag::MEMORY) { self.refuses_any_memory() } else { None }
    }

    /// Why there is no capacity for anything.
    pub(crate) fn refuses_any_memory(&self) -> Option<Reply> {
        let most = self.settings.max_memory;
        let full = most > 0 && self.memory() > most;
        full.then(|| Reply::error("OOM command not allowed when used memory > 'maxmemory'."))
    }

    /// Does a command that needs the data only.
    pub(crate) fn call(&mut self, command: &Command, database: usize, words: &[Bytes]) -> Answer {
        let Run::Data(run) = command.run else {
            return Err(Reply::error("ERR This Redis command is not allowed from script"));
        };
        let answer = run(&mut Call { store: self, database, words })?;
        if command.is(flag::WRITE) || command.name.ends_with("publish") {
            self.replication.offset += 1;
            if self.replication.acknowledged.is_some() {
                self.replication.unsent.push(Write { at: self.now, database, words: words.to_vec() });
            }
        }
        Ok(answer)
    }

    /// Does a command for the script that runs. Its errors have no dot and no code of their own, as scripts see them.
    pub(crate) fn call_from_script(&mut self, words: &[Bytes]) -> Answer {
        let error = |text: &'static str| Err(Reply::error(text));
        let Ok(command) = super::table::find(words) else {
            return error("ERR Unknown Redis command called from script");
        };
        if !command.takes(words.len()) {
            return error("ERR Wrong number of args calling Redis command from script");
        }
        if command.is(flag::NO_SCRIPT) {
            return error("ERR This Redis command is not allowed from script");
        }
        let Some(user) = self.users.get(&self.running.user) else {
            return error("ERR The user executing the script can't run this command or subcommand");
        };
        match user.lacks(command, words) {
            None => {}
            Some(Lacks::Command(_)) => {
                return error("ERR The user executing the script can't run this command or subcommand");
            }
            Some(Lacks::Key(_)) => {
                return error(
                    "ERR The user executing the script can't access at least one of the keys mentioned in the command \
                     arguments",
                );
            }
            Some(Lacks::Channel(_)) => {
                return error(
                    "ERR The user executing the script can't publish to the channel mentioned in the command",
                );
            }
        }
        if command.is(flag::WRITE) && self.running.flags.reads {
            return error("ERR Write commands are not allowed from read-only scripts.");
        }
        if !self.running.wrote {
            let refusal = if command.is(flag::WRITE) { self.refuses_write() } else { None };
            let full = || if self.running.flags.any_memory { None } else { self.refuses_memory(command) };
            if let Some(refusal) = refusal.or_else(full) {
                return Err(refusal);
            }
        }
        self.check_script_slot(command, words)?;
        self.running.wrote |= command.is(flag::WRITE);
        self.call(command, self.running.database, words)
    }
}

const MISCONF: &str = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to \
                       disk. Commands that may modify the data set are disabled, because this instance is configured \
                       to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). \
                       Please check the Redis logs for details about the RDB error.";
