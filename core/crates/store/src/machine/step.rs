//! An atomic step: its parts are applied one after the other, and all are taken back if one is refused.

use ponos_model::error::Result;
use ponos_model::stream::group::{Answer, Request};
use ponos_model::stream::log;
use ponos_pool_model::pool::command::Reply;

use super::command::{MapLimits, Membership};
use super::{group, map, pool, publish};
use crate::calls::{Outcome, Step, Verdict};
use crate::object::{Kind, Object};
use crate::transaction::Transaction;

pub(super) fn apply(tx: &mut Transaction<'_>, step: &Step, limits: MapLimits) -> Result<Outcome> {
    let outcome = apply_parts(tx, step, limits)?;
    if matches!(outcome, Outcome::Done { .. }) {
        return Ok(outcome);
    }
    tx.roll_back();
    // The first attempt may itself have settled the event or ended the task.
    let may_be_done = matches!(outcome, Outcome::GroupRefuses(_) | Outcome::PoolRefuses(_)) && is_retry(step);
    Ok(if may_be_done { Outcome::Unknown } else { outcome })
}

fn is_retry(step: &Step) -> bool {
    step.maps.iter().any(|(_, request)| request.retry_after.is_some())
        || step.publishes.iter().any(|(_, request, _)| request.retry_after.is_some())
}

fn apply_parts(tx: &mut Transaction<'_>, step: &Step, limits: MapLimits) -> Result<Outcome> {
    if let Some(settle) = &step.settle {
        let stream = Object::new(&step.scope, Kind::Stream, &settle.stream, "");
        let member = Membership { consumer: settle.consumer, incarnation: None };
        match group::request(tx, &stream, &settle.group, member, &Request::ack(settle.event))? {
            Answer::Done => {}
            refusal => return Ok(Outcome::GroupRefuses(refusal)),
        }
    }
    let mut publishes = Vec::new();
    for (id, request, keep) in &step.publishes {
        let stream = Object::new(&step.scope, Kind::Stream, &id.name, &id.codec);
        match publish::publish(tx, &stream, request, keep)? {
            log::Verdict::Refused(refusal) => return Ok(Outcome::StreamRefuses(refusal)),
            done => publishes.push(done),
        }
    }
    let mut maps = Vec::new();
    for (id, request) in &step.maps {
        match map::write(tx, &Object::new(&step.scope, Kind::Map, &id.name, &id.codec), request, limits)? {
            Verdict::Refused(refusal) => return Ok(Outcome::MapRefuses(refusal)),
            Verdict::Unknown => return Ok(Outcome::Unknown),
            Verdict::Applied { matched: false, .. } | Verdict::Unchanged { matched: false } => {
                return Ok(Outcome::Unmatched);
            }
            done => maps.push(done),
        }
    }
    if let Some((name, command)) = &step.pool {
        match pool::apply(tx, &Object::new(&step.scope, Kind::Pool, name, ""), command)? {
            Reply::Done(()) => {}
            refusal => return Ok(Outcome::PoolRefuses(refusal)),
        }
    }
    Ok(Outcome::Done { maps, publishes })
}
