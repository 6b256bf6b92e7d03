//! `/v1/stores`. The version of a key is its `ETag`.

use std::time::Duration;

use bytes::Bytes;
use hyper::header::{ETAG, HeaderName, IF_MATCH, IF_NONE_MATCH};
use hyper::{HeaderMap, Method, StatusCode};
use ponos::ring::{Condition, IncrOptions, ReadOptions, Store, Version, WriteOptions};
use ponos::{Error, Result};
use serde_json::json;

use super::call::{self, Query};
use super::reply::{self, Answer, Refusal, Response};
use crate::http::Request;
use crate::sidecar::services::Services;
use crate::times;

const MAX_TTL: Duration = Duration::from_secs(100 * 366 * 86_400);

fn open(services: &Services, name: &str, query: &Query) -> Result<Store> {
    let default = services.options.copies.filter(|_| name == services.options.name);
    services.store(name, query.parsed("copies", str::parse)?.or(default))
}

pub(super) async fn list(services: &Services, name: &str, request: Request) -> Answer {
    if request.method() != Method::GET {
        return Err(Refusal::method("GET"));
    }
    let query = Query::parse(request.uri().query(), &["after", "copies"])?;
    let page = open(services, name, &query)?.page(query.text("after").unwrap_or_default()).await?;
    let keys: Vec<String> = page.into_iter().map(|(key, _)| key).collect();
    Ok(reply::json(StatusCode::OK, &json!({ "keys": keys })))
}

pub(super) async fn key(services: &Services, name: &str, key: &str, request: Request) -> Answer {
    let known: &[&str] = match *request.method() {
        Method::GET | Method::HEAD | Method::DELETE => &["copies"],
        Method::PUT => &["ttl", "copies"],
        Method::POST => &["incr", "ttl", "copies"],
        _ => return Err(Refusal::method("GET, HEAD, PUT, POST, DELETE")),
    };
    let query = Query::parse(request.uri().query(), known)?;
    let store = open(services, name, &query)?;
    if request.method().is_safe() {
        return read(&store, key, request.headers()).await;
    }
    let mut options = WriteOptions::default();
    (options.when, options.ttl) = (condition(request.headers())?, query.parsed("ttl", ttl)?);
    match *request.method() {
        Method::PUT => {
            let kept = store.set_with(key, call::body(request, services.max_value()).await?, options).await?;
            Ok(tagged(reply::no_content(), kept.version))
        }
        Method::DELETE => Ok(store.delete_with(key, options).await.map(|_| reply::no_content())?),
        _ => {
            let by = query.parsed("incr", str::parse)?.filter(|_| options.when == Condition::Always);
            let by = by.ok_or_else(|| {
                Error::invalid("POST adds to a counter: give ?incr=1, and no condition; PUT sets a value")
            })?;
            let mut incr = IncrOptions::default();
            incr.ttl = options.ttl;
            let sum = store.incr_with(key, by, incr).await?;
            Ok(tagged(reply::json(StatusCode::OK, &sum.value.into()), sum.version))
        }
    }
}

async fn read(store: &Store, key: &str, headers: &HeaderMap) -> Answer {
    let found = store.get_with(key, ReadOptions::default()).await?;
    let (value, version) =
        found.value.zip(found.version).ok_or_else(|| Error::not_found("the key is absent"))?;
    let is_current = |tag: &str| tag == "*" || version_of(tag) == Some(version);
    if headers.contains_key(IF_MATCH) && !tags(headers, IF_MATCH).into_iter().any(is_current) {
        return Err(Error::conflict("the key has another ETag").into());
    }
    if tags(headers, IF_NONE_MATCH).iter().any(|tag| is_current(tag.trim_start_matches("W/"))) {
        return Ok(tagged(reply::bytes(StatusCode::NOT_MODIFIED, Bytes::new()), version));
    }
    Ok(tagged(reply::bytes(StatusCode::OK, value), version))
}

pub(super) fn ttl(text: &str) -> Result<Duration, String> {
    Some(times::duration(text)?)
        .filter(|ttl| !ttl.is_zero() && *ttl <= MAX_TTL)
        .ok_or_else(|| "it has to be from 1ms to 100 years".to_owned())
}

pub(super) fn condition(headers: &HeaderMap) -> Result<Condition> {
    match (&tags(headers, IF_MATCH)[..], &tags(headers, IF_NONE_MATCH)[..]) {
        ([], []) => Ok(Condition::Always),
        ([], ["*"]) => Ok(Condition::Absent),
        (["*"], []) => Ok(Condition::Present),
        ([tag], []) => version_of(tag).map(Condition::Version).ok_or_else(|| {
            Error::conflict("If-Match has no ETag of this ring: send it as it came, with its quotes")
        }),
        _ => Err(Error::invalid("a write supports If-Match with one ETag or *, or If-None-Match: *")),
    }
}

fn tags(headers: &HeaderMap, name: HeaderName) -> Vec<&str> {
    headers
        .get_all(name)
        .into_iter()
        .flat_map(|list| list.to_str().unwrap_or_default().split(','))
        .map(str::trim)
        .collect()
}

fn version_of(tag: &str) -> Option<Version> {
    tag.strip_prefix('"')?.strip_suffix('"')?.parse().ok()
}

fn tagged(response: Response, version: Version) -> Response {
    reply::with_header(response, ETAG, &format!("\"{version}\""))
}
