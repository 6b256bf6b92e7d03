//! Access control and routing.

use std::sync::Arc;

use hyper::header::WWW_AUTHENTICATE;
use hyper::{HeaderMap, Method, StatusCode};
use ponos_macros::boxed;

use super::call::decoded;
use super::reply::{self, Answer, Refusal, Response};
use super::{limits, stores, topics};
use crate::http::{Request, header, host_name, is_loopback};
use crate::sidecar::agreement;
use crate::sidecar::services::Services;
use crate::view;

pub(super) async fn answer(services: Arc<Services>, request: Request) -> Response {
    services.http.requests.count();
    route(services, request).await.unwrap_or_else(|refusal| *refusal.0)
}

#[boxed]
async fn route(services: Arc<Services>, request: Request) -> Answer {
    admit(&services, request.headers())?;
    let uri = request.uri().clone();
    let path = uri.path().strip_prefix("/v1/").unwrap_or_default();
    let (kind, rest) = path.split_once('/').unwrap_or((path, ""));
    match (kind, rest.split_once('/')) {
        ("stores", Some((name, key))) => {
            stores::key(&services, &decoded(name)?, &decoded(key)?, request).await
        }
        ("stores", None) => stores::list(&services, &decoded(rest)?, request).await,
        ("limits", Some((name, key))) => {
            limits::answer(&services, &decoded(name)?, &decoded(key)?, request).await
        }
        ("topics", _) => topics::answer(services, &decoded(rest)?, request).await,
        ("status", _) if request.method() != Method::GET => Err(Refusal::method("GET")),
        ("status", _) if rest.is_empty() => {
            Ok(reply::json(StatusCode::OK, &view::ring::status(&agreement::status(&services.ring).await?)))
        }
        _ => Err(Refusal::new(
            StatusCode::NOT_FOUND,
            "this port has /v1/stores/STORE/KEY, /v1/limits/NAME/KEY, /v1/topics/TOPIC and /v1/status",
        )),
    }
}

/// A page in a browser on this machine can reach loopback. The browser marks its requests, unless the page has pointed its own host
/// name at this port (DNS rebinding).
fn admit(services: &Services, headers: &HeaderMap) -> Answer<()> {
    if headers.contains_key("origin") || headers.get("sec-fetch-site").is_some_and(|site| site != "none") {
        return Err(Refusal::new(
            StatusCode::FORBIDDEN,
            "web pages may not use the sidecar: call it from your server",
        ));
    }
    match &services.password {
        Some(password) if bearer(headers).is_some_and(|guess| password.matches(guess)) => Ok(()),
        Some(_) => {
            Err(Refusal::new(StatusCode::UNAUTHORIZED, "send the password as Authorization: Bearer PASSWORD")
                .with(WWW_AUTHENTICATE, "Bearer"))
        }
        None if header(headers, "host").and_then(host_name).is_some_and(|host| is_loopback(&host)) => Ok(()),
        None => Err(Refusal::new(
            StatusCode::FORBIDDEN,
            "without a password, the host has to be localhost or a loopback address",
        )),
    }
}

fn bearer(headers: &HeaderMap) -> Option<&[u8]> {
    let (scheme, token) = headers.get("authorization")?.as_bytes().split_at_checked("bearer ".len())?;
    scheme.eq_ignore_ascii_case(b"bearer ").then_some(token)
}
