//! The state machine of a store: [`apply`] is the only way in which its rows change.
//!
//! Guarantees: a command is done as a whole or not at all, and the work of one is bounded by its own size. The rules are those of
//! the engine contract in the crate `ponos`, whose conformance suite compares the scripts of Redis with them.
//! Relies on: the [rules of a backend](crate::backend).
//!
//! The public functions of the modules are queries, for [`Transaction::query`].

pub mod alarms;
pub mod catalog;
mod changes;
mod command;
pub mod direct;
mod entries;
pub mod export;
pub mod group;
mod import;
pub mod log;
pub mod map;
mod policy;
pub mod pool;
mod publish;
pub mod requests;
pub mod sessions;
mod step;
mod tables;

use ponos_model::error::Result;
use ponos_model::policy::PolicyRecord;

pub use self::command::{
    Answer, Command, GroupCommand, ImportCommand, Joining, MapLimits, Membership, StreamCommand,
};
use crate::notice::Notice;
use crate::object::{Kind, Object};
use crate::rows::{Buffer, Snapshot};
use crate::transaction::{Moment, Transaction};

/// Runs a command on a snapshot and the buffered writes of earlier commands, and adds its own writes to the buffer.
/// Without a snapshot, the buffer is the whole store.
///
/// # Errors
/// If a read fails, or the command cannot be used on its object. The buffer is unchanged then.
pub fn apply(
    base: Option<&dyn Snapshot>,
    buffer: &mut Buffer,
    moment: Moment,
    command: &Command,
) -> Result<(Answer, Vec<Notice>)> {
    Transaction::run(base, buffer, moment, |tx| match command {
        Command::Map(map, request, limits) => map::write(tx, map, request, *limits).map(Answer::from),
        Command::Stream(stream, command) => publish::apply(tx, stream, command),
        Command::Group(stream, name, command) => group::apply(tx, stream, name, command),
        Command::Pool(pool, command) => pool::apply(tx, pool, command).map(Answer::from),
        Command::RenewWorker(pool, worker, beat) => pool::renew(tx, pool, *worker, *beat).map(Answer::from),
        Command::DestroyPool(pool) => Ok(catalog::destroy(tx, pool, 0).into()),
        Command::Step(step, limits) => step::apply(tx, step, *limits).map(Answer::from),
        Command::Import(scope, id, command) => import::apply(tx, scope, *id, command).map(Answer::from),
        Command::Reply(address, reply) => {
            tx.notify(Notice::Reply(address.clone(), reply.clone()));
            Ok(().into())
        }
        Command::Maintain(object, named) => match object.kind() {
            Kind::Map => map::maintain(tx, object, *named).map(Answer::from),
            Kind::Stream => publish::maintain(tx, object, *named).map(Answer::from),
            Kind::Pool => Ok(Answer::Due(None)),
        },
        Command::EditAlarms { remove, add } => {
            remove.iter().for_each(|alarm| alarms::remove(tx, alarm));
            add.iter().for_each(|alarm| alarms::add(tx, alarm));
            Ok(().into())
        }
        Command::TakeAlarms(retry_at) => Ok(alarms::take(tx, *retry_at).into()),
        Command::Ping => Ok(().into()),
        Command::Sweep => {
            import::drop_abandoned(tx);
            Ok(catalog::sweep(tx).into())
        }
    })
}

/// The stored settings of a map or stream, or its declaration.
pub fn policy_of(tx: &Transaction<'_>, object: &Object) -> Result<PolicyRecord> {
    let identity = match object.kind() {
        Kind::Map => entries::Map::find(tx, object)?.unwrap_or_default().identity(),
        _ => log::Stream::find(tx, object)?.unwrap_or_default().identity(),
    };
    Ok(policy::PolicyRow::find(tx, object, identity).record)
}

#[cfg(test)]
mod failure_tests;
#[cfg(test)]
mod log_tests;
#[cfg(test)]
mod map_tests;
#[cfg(test)]
mod testing;
