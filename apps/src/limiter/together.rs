//! Tokens of several keys, all or nothing. The keys have different owners, so no single step can take them.

use futures_util::future::{join_all, try_join_all};
use ponos::{Error, Result};

use super::Limiter;
use super::gcra::{Action, Decision};
use crate::rt;

const NAME: &str = "ring.take_all";

/// A limiter, a key and a cost.
type Part<'a> = (&'a Limiter, &'a str, u64);

/// Takes tokens of several keys and limiters, all or nothing. It looks at all first, so a call that one of them refuses takes nothing from the
/// others. If another caller gets the last token in between, the others are refunded; they stay taken if this call is cancelled just then.
///
/// *Errors*: as [`Limiter::take`]; `Invalid` for an empty list. *Cost*: one round trip for a refusal, and else three.
pub async fn take_all(calls: &[(&Limiter, &str, u64)]) -> Result<Decision> {
    match calls {
        [] => return Err(Error::invalid("give at least one limiter and key").at(NAME, "")),
        [(limiter, key, cost)] => return limiter.take_as(NAME, key, *cost).await,
        _ => {}
    }
    let looks: Vec<_> = calls.iter().map(|part| look(*part)).collect();
    let looks = try_join_all(looks).await?;
    let together = looks.iter().copied().reduce(Decision::and).unwrap_or_default();
    if !together.allowed {
        return Ok(together);
    }
    let mut parts: Vec<(Part<'_>, Decision)> = calls.iter().copied().zip(looks).collect();
    // The tightest one goes first: of many callers that have seen its last token, only one comes to the others.
    parts.sort_by_key(|((.., cost), seen)| seen.remaining.checked_div(*cost).unwrap_or(u64::MAX));
    let first = take(parts[0]).await?;
    if !first.allowed {
        return Ok(first);
    }
    let takes: Vec<_> = parts[1..].iter().map(|part| take(*part)).collect();
    let mut results = join_all(takes).await;
    results.insert(0, Ok(first));
    let mut refunds = Vec::new();
    for (((limiter, key, cost), _), result) in parts.iter().zip(&results) {
        if result.as_ref().is_ok_and(|decision| decision.allowed) {
            refunds.push(limiter.ask(NAME, key, limiter.request(Action::Refund, *cost)));
        }
    }
    if refunds.len() < calls.len() {
        join_all(refunds).await;
    }
    results.into_iter().try_fold(first, |together, result| Ok(together.and(result?)))
}

async fn look((limiter, key, cost): Part<'_>) -> Result<Decision> {
    if let Some(leased) = limiter.leases().and_then(|leases| leases.lock().peek(key, cost, rt::now())) {
        return Ok(leased);
    }
    Ok(limiter.ask(NAME, key, limiter.request(Action::Peek, cost)).await?.decision)
}

async fn take(((limiter, key, cost), seen): (Part<'_>, Decision)) -> Result<Decision> {
    // The ring has not answered a moment ago, and the call would wait for its timeout again.
    if seen.degraded {
        return Ok(limiter.decide_alone(key, limiter.request(Action::Take, cost))?.decision);
    }
    limiter.take_as(NAME, key, cost).await
}
