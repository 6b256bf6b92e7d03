//! Commands of a pool in shared calls: how a batch is sent, and how its replies are read.

use std::sync::Arc;

use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::history::{History, Mark};
use ponos_pool_model::pool::wire::Wire;

use crate::args::Args;
use crate::batcher::{BatchKind, Done};
use crate::connection::link::Link;
use crate::losses::Receipt;
use crate::names::PoolKeys;
use crate::resp::Value;
use crate::script::{APPLY_POOL, GROW_POOL, Script};

/// The commands for one pool.
#[derive(Clone)]
pub(crate) struct Commands {
    pub(crate) link: Arc<Link>,
    pub(crate) keys: PoolKeys,
    pub(crate) receipt: Arc<Receipt>,
    /// Whether its syncs leave an [offer](ponos_pool_model::pool::worker::offer).
    pub(crate) takes_pushes: bool,
}

/// The arguments of the script in `lua/pool`.
pub(crate) fn arguments(keys: &PoolKeys, now: u64, commands: &[&Arc<Command>]) -> Args {
    encode(keys, now, commands, false)
}

fn encode(keys: &PoolKeys, now: u64, commands: &[&Arc<Command>], takes_pushes: bool) -> Args {
    let (mut args, mut encoded) = (Args::default(), Vec::new());
    args.push(&keys.channel);
    args.push_number(now);
    for command in commands {
        encoded.clear();
        command.write(&mut encoded);
        if matches!(***command, Command::Sync(_)) {
            takes_pushes.write(&mut encoded);
        }
        args.push(&encoded);
    }
    args
}

/// Decodes the reply to one command.
pub(crate) fn reply(answer: &Value) -> Option<Reply> {
    if let Value::Text(encoded) = answer { Reply::decode(encoded.clone()) } else { None }
}

impl BatchKind for Commands {
    type Request = Arc<Command>;
    type Verdict = Reply;
    /// Whether a command needs storage, and the last write before this call.
    type ScriptKind = (bool, Mark);
    type Notification = ();

    fn size(command: &Arc<Command>) -> usize {
        command.payload_bytes()
    }

    fn work(command: &Arc<Command>) -> usize {
        command.cost()
    }

    fn calls(_command: &Arc<Command>) -> usize {
        2
    }

    fn keys(&self) -> &[Vec<u8>] {
        &self.keys.names
    }

    fn script((needs_storage, _): (bool, Mark)) -> &'static Script {
        if needs_storage { &GROW_POOL } else { &APPLY_POOL }
    }

    fn pack(&self, commands: &[&Arc<Command>]) -> ((bool, Mark), Args) {
        (
            (commands.iter().any(|command| command.needs_storage()), self.receipt.last()),
            encode(&self.keys, self.link.now(), commands, self.takes_pushes),
        )
    }

    fn unpack(
        &self,
        (_, before): (bool, Mark),
        answer: Value,
        commands: &[&Arc<Command>],
    ) -> Option<Result<Done<Self>>> {
        let Value::Array(replies) = answer else { return None };
        let (replies, rest) = replies.split_at_checked(commands.len())?;
        if let [Value::Text(history)] = rest {
            self.receipt.wrote_pool(before, History(history));
        }
        let verdicts: Vec<_> = replies.iter().map(|each| reply(each).map(Ok)).collect::<Option<_>>()?;
        Some(Ok(Done { notification: None, verdicts }))
    }

    fn tell(&self, (): ()) {}
}
