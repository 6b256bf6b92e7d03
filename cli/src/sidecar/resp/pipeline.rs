//! Pipelined commands with keys. They run at the same time, but in order for each key, and their replies keep their order.
//!
//! Commands that follow each other on one key run as one step, which takes one agreement of its owners.

use bytes::{Bytes, BytesMut};
use foldhash::{HashMap, HashMapExt};
use futures_util::future::join_all;
use ponos::ErrorKind;
use ponos_macros::boxed;
use smallvec::SmallVec;

use super::command::Command;
use super::database::Database;
use super::keyspace::{IN_FLIGHT, READS};
use super::reply::{Answer, Protocol, Reply, split_first};

/// About how many bytes of values one flush should read. They stay in memory until the client takes them.
const REPLIES: usize = 1 << 20;

/// How many values the first flush of a connection reads, and by which factor that grows while they are small.
const GROWTH: usize = 4;

/// About how many bytes the commands of one step have at most.
const STEP: usize = 256 << 10;

pub(super) struct Pipeline {
    commands: Vec<Command>,
    /// How many keys they have. A run of commands on one key counts once, and adds to `run_bytes`.
    keys: usize,
    run_bytes: usize,
    /// How many values they may read, and how many are allowed.
    values: usize,
    window: usize,
}

impl Default for Pipeline {
    fn default() -> Self {
        Self { commands: Vec::new(), keys: 0, run_bytes: 0, values: 0, window: GROWTH }
    }
}

/// The indexes of commands that run together: one command, or several with the same only key.
type Batch = SmallVec<[usize; 2]>;

impl Pipeline {
    pub(super) fn push(&mut self, command: Command) {
        let previous = self.commands.last().and_then(Command::only_key);
        if previous.is_some() && previous == command.only_key() {
            self.run_bytes += command.bytes();
        } else {
            self.keys += command.keys().len();
        }
        self.values += command.values();
        self.commands.push(command);
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.commands.is_empty()
    }

    pub(super) const fn is_full(&self) -> bool {
        self.keys >= IN_FLIGHT || self.run_bytes >= STEP || self.values >= self.window
    }

    /// Runs all commands, and writes their replies.
    pub(super) async fn flush(&mut self, database: &Database, protocol: Protocol, out: &mut BytesMut) {
        let before = out.len();
        match &self.commands[..] {
            [] => return,
            [command] => database.reply(command.name, database.run(command, protocol).await, protocol, out),
            commands => {
                for (command, answer) in commands.iter().zip(run_all(database, commands, protocol).await) {
                    database.reply(command.name, answer, protocol, out);
                }
            }
        }
        if let Some(size) = (out.len() - before).checked_div(self.values) {
            let most = if self.values >= self.window { self.window * GROWTH } else { self.window };
            self.window = (REPLIES / size.max(1)).clamp(1, most.min(READS));
        }
        self.commands.clear();
        self.keys = 0;
        self.run_bytes = 0;
        self.values = 0;
    }
}

async fn run_all(database: &Database, commands: &[Command], protocol: Protocol) -> Vec<Answer> {
    let mut answers = vec![Ok(Reply::Null); commands.len()];
    for round in rounds(commands, STEP.min(database.services.max_value())) {
        let run = async |batch: &Batch| -> SmallVec<[Answer; 1]> {
            match batch[..] {
                [at] => [database.run(&commands[at], protocol).await].into(),
                _ => run_as_step(database, batch.iter().map(|at| commands[*at].clone()).collect(), protocol)
                    .await
                    .into(),
            }
        };
        let ended = join_all(round.iter().map(run)).await;
        for (at, answer) in round.iter().flatten().zip(ended.into_iter().flatten()) {
            answers[*at] = answer;
        }
    }
    answers
}

#[boxed]
async fn run_as_step(database: &Database, commands: Vec<Command>, protocol: Protocol) -> Vec<Answer> {
    match database.keyspace.apply(&commands[0].arguments[0], &commands, protocol).await {
        Ok(mut replies) => {
            let mut next = || {
                split_first(&mut replies)
                    .ok_or_else(|| Reply::error("the key's owner has sent too few replies"))
            };
            commands.iter().map(|_| next().map(Reply::Encoded)).collect()
        }
        Err(error) if error.maybe_applied() || error.kind() == ErrorKind::Quorum => {
            vec![Err(error.into()); commands.len()]
        }
        // One command may be too large, or need memory. That must not fail the others.
        Err(_) => {
            let mut answers = Vec::with_capacity(commands.len());
            for command in &commands {
                answers.push(database.run(command, protocol).await);
            }
            answers
        }
    }
}

/// The last batch of a key.
#[derive(Clone, Copy)]
struct Last {
    round: usize,
    place: usize,
    /// How many more bytes of commands it takes.
    free_bytes: usize,
}

/// Adds each command to the last batch of its key, or else to the first round after all earlier commands for its keys.
///
/// Reads wait for reads too: of two at the same time, the second could show the older value.
fn rounds(commands: &[Command], most_bytes: usize) -> Vec<Vec<Batch>> {
    let mut last: HashMap<&Bytes, Last> = HashMap::with_capacity(commands.len());
    let mut rounds: Vec<Vec<Batch>> = Vec::new();
    for (at, command) in commands.iter().enumerate() {
        let key = command.only_key();
        let bytes = command.bytes();
        if let Some(last) = key.and_then(|key| last.get_mut(key)).filter(|last| last.free_bytes >= bytes) {
            last.free_bytes -= bytes;
            rounds[last.round][last.place].push(at);
            continue;
        }
        let round =
            command.keys().filter_map(|key| last.get(key)).map(|last| last.round + 1).max().unwrap_or(0);
        if round == rounds.len() {
            rounds.push(Vec::new());
        }
        let free_bytes = if key.is_some() { most_bytes.saturating_sub(bytes) } else { 0 };
        last.extend(command.keys().map(|key| (key, Last { round, place: rounds[round].len(), free_bytes })));
        rounds[round].push([at].into_iter().collect());
    }
    rounds
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_waits_only_for_those_with_its_keys_and_joins_a_step_on_its_only_key() {
        let lines =
            ["set a b", "expire a 1", "set b a", "get b", "mset c a d b", "mget d a", "get c", "get a"];
        let commands = lines.map(|line| Command::new(line.split(' ').map(Bytes::from).collect()).unwrap());
        let planned = |most_bytes| format!("{:?}", rounds(&commands, most_bytes));
        assert_eq!(planned(STEP), "[[[0, 1], [2, 3], [4]], [[5], [6]], [[7]]]");
        assert_eq!(planned(0), "[[[0], [2], [4]], [[1], [3], [6]], [[5]], [[7]]]");
    }
}
