//! `/v1/limits`. Only a refusal is a 429; an outage is an error of the server.

use hyper::header::RETRY_AFTER;
use hyper::{Method, StatusCode};
use ponos::ring::Mode;
use ponos::{Error, Result};
use ponos_apps::{Decision, Limit, Limiter, LimiterOptions, WhenDown};
use serde_json::json;

use super::call::Query;
use super::reply::{self, Answer, Refusal, Response};
use crate::http::Request;
use crate::sidecar::services::Services;
use crate::times;

pub(super) async fn answer(services: &Services, name: &str, key: &str, request: Request) -> Answer {
    let own: &[&str] = match *request.method() {
        Method::GET => &["cost"],
        Method::POST => &["cost", "wait", "refund"],
        Method::DELETE => &[],
        _ => return Err(Refusal::method("GET, POST, DELETE")),
    };
    let query = Query::parse(request.uri().query(), &[&["rate", "mode", "when_down"], own].concat())?;
    let limits =
        query.parsed("rate", rates)?.ok_or_else(|| Error::invalid("give the limit, as in ?rate=100/m"))?;
    let limiter = Limiter::new(&services.ring, name, &limits, options(&query)?)?;
    let cost = query.parsed("cost", str::parse)?;
    let decision =
        match (request.method(), query.parsed("refund", str::parse)?, query.parsed("wait", times::duration)?)
        {
            (&Method::DELETE, ..) => return Ok(limiter.reset(key).await.map(|()| reply::no_content())?),
            (&Method::GET, ..) => limiter.peek(key, cost.unwrap_or(1)).await,
            (_, None, None) => limiter.take(key, cost.unwrap_or(1)).await,
            (_, None, wait) => limiter.wait(key, cost.unwrap_or(1), wait).await,
            (_, Some(tokens), None) if cost.is_none() => limiter.refund(key, tokens).await,
            _ => Err(Error::invalid("refund goes without cost and wait")),
        };
    Ok(response(&decision?))
}

fn options(query: &Query) -> Result<LimiterOptions> {
    let mut options = LimiterOptions::default();
    options.mode = match query.text("mode") {
        None | Some("fast") => Mode::Fast,
        Some("exact") => Mode::Exact,
        Some(_) => return Err(Error::invalid("mode is fast or exact")),
    };
    options.when_down = match query.text("when_down") {
        None | Some("fail") => WhenDown::Fail,
        Some("allow") => WhenDown::Allow,
        Some("local") => WhenDown::Local,
        Some(_) => return Err(Error::invalid("when_down is fail, allow or local")),
    };
    Ok(options)
}

/// Reads `COUNT/TIME[:BURST]`, or several with commas between them.
pub(super) fn rates(text: &str) -> Result<Vec<Limit>, &'static str> {
    let rate = |text: &str| {
        let (count, rest) = text.split_once('/')?;
        let (per, burst) = rest.split_once(':').unwrap_or((rest, count));
        let one = if per.starts_with(char::is_alphabetic) { "1" } else { "" };
        let per = times::duration(&format!("{one}{per}")).ok()?;
        Some(Limit::new(count.parse().ok()?, per).with_burst(burst.parse().ok()?))
    };
    text.split(',')
        .map(rate)
        .collect::<Option<_>>()
        .ok_or("write 100/m, with a burst 100/m:10, or several as 10/s,500/15m")
}

fn response(decision: &Decision) -> Response {
    let view = json!({
        "allowed": decision.allowed, "limit": decision.limit, "remaining": decision.remaining,
        "retry_after_ms": times::millis(decision.retry_after), "reset_after_ms": times::millis(decision.reset_after),
        "degraded": decision.degraded,
    });
    if decision.allowed {
        return reply::json(StatusCode::OK, &view);
    }
    reply::with_header(
        reply::json(StatusCode::TOO_MANY_REQUESTS, &view),
        RETRY_AFTER,
        &decision.retry_after_seconds.to_string(),
    )
}
