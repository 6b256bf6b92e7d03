//! Pipelined commands with keys. They run at the same time, but in order for each key, and their replies keep their order.

use bytes::{Bytes, BytesMut};
use foldhash::{HashMap, HashMapExt};
use futures_util::future::join_all;

use super::command::Command;
use super::database::Database;
use super::keyspace::IN_FLIGHT;
use super::reply::{Protocol, Reply};

#[derive(Default)]
pub(super) struct Pipeline {
    commands: Vec<Command>,
    keys: usize,
}

impl Pipeline {
    pub(super) fn push(&mut self, command: Command) {
        self.keys += command.keys().len();
        self.commands.push(command);
    }

    pub(super) const fn is_full(&self) -> bool {
        self.keys >= IN_FLIGHT
    }

    /// Runs all commands, and writes their replies.
    pub(super) async fn flush(&mut self, database: &Database, protocol: Protocol, out: &mut BytesMut) {
        match &self.commands[..] {
            [] => {}
            [command] => {
                let (Ok(reply) | Err(reply)) = database.run(command, protocol).await;
                reply.encode(protocol, out);
            }
            commands => {
                let mut replies = vec![Reply::Null; commands.len()];
                for round in rounds(commands) {
                    let answers =
                        join_all(round.iter().map(|at| database.run(&commands[*at], protocol))).await;
                    for (at, Ok(reply) | Err(reply)) in round.into_iter().zip(answers) {
                        replies[at] = reply;
                    }
                }
                replies.iter().for_each(|reply| reply.encode(protocol, out));
            }
        }
        self.commands.clear();
        self.keys = 0;
    }
}

/// Puts the index of each command into the first round after all earlier commands for its keys.
///
/// Reads wait for reads too: of two at the same time, the second could show the older value.
fn rounds(commands: &[Command]) -> Vec<Vec<usize>> {
    let mut free: HashMap<&Bytes, usize> = HashMap::with_capacity(commands.len());
    let mut rounds: Vec<Vec<usize>> = Vec::new();
    for (at, command) in commands.iter().enumerate() {
        let round = command.keys().filter_map(|key| free.get(key).copied()).max().unwrap_or(0);
        free.extend(command.keys().map(|key| (key, round + 1)));
        match rounds.get_mut(round) {
            Some(round) => round.push(at),
            None => rounds.push(vec![at]),
        }
    }
    rounds
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_waits_only_for_those_with_its_keys() {
        let lines = ["set a b", "expire a 1", "set b a", "get b", "mset c a d b", "mget d a", "get c"];
        let commands = lines.map(|line| Command::new(line.split(' ').map(Bytes::from).collect()).unwrap());
        assert_eq!(rounds(&commands), [vec![0, 2, 4], vec![1, 3, 6], vec![5]]);
    }
}
