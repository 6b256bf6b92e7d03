//! The parts of a request: names in its path, parameters of its query, and its body.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::Display;

use bytes::Bytes;
use http_body_util::BodyExt;
use hyper::StatusCode;
use hyper::body::{Body, Incoming};
use hyper::header::EXPECT;
use ponos::{Error, Result};

use super::reply::{Answer, Refusal};
use crate::http::{READ_TIMEOUT, Request};

pub(super) fn decoded(segment: &str) -> Result<Cow<'_, str>> {
    percent_encoding::percent_decode_str(segment)
        .decode_utf8()
        .map_err(|_| Error::invalid("a name in the path is not UTF-8"))
}

pub(super) struct Query(BTreeMap<String, String>);

impl Query {
    /// Refuses other parameters than the `known` ones: a misspelt `ttl` must not keep a key for ever.
    pub(super) fn parse(query: Option<&str>, known: &[&str]) -> Result<Self> {
        let mut parameters = BTreeMap::new();
        for (name, value) in url::form_urlencoded::parse(query.unwrap_or_default().as_bytes()) {
            if !known.contains(&&*name) {
                return Err(Error::invalid(format!(
                    "this request takes the parameters {known:?}, not {name:?}"
                )));
            }
            if parameters.insert(name.to_string(), value.into_owned()).is_some() {
                return Err(Error::invalid(format!("{name} is given twice")));
            }
        }
        Ok(Self(parameters))
    }

    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    pub(super) fn parsed<T, E: Display>(
        &self,
        name: &str,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>> {
        self.text(name).map(parse).transpose().map_err(|mistake| Error::invalid(format!("{name}: {mistake}")))
    }
}

/// Refuses a body above the limit without keeping it.
pub(super) async fn body(request: Request, most: usize) -> Answer<Bytes> {
    let too_large = || {
        let message =
            format!("the body has more than {most} bytes, which is the limit: raise it with max_value=");
        Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, &message)
    };
    let waits_for_consent = request.headers().contains_key(EXPECT);
    let mut body = request.into_body();
    let mut bytes = Vec::new();
    if body.size_hint().lower() > most as u64 {
        if !waits_for_consent {
            discard(body);
        }
        return Err(too_large());
    }
    // Frames are copied: a stored slice would keep the whole read buffer alive.
    let read = async {
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|error| Error::invalid(format!("the body cannot be read: {error}")))?;
            bytes.extend_from_slice(&frame.into_data().unwrap_or_default());
            if bytes.len() > most {
                discard(body);
                return Err(too_large());
            }
        }
        Ok(bytes.into_boxed_slice().into())
    };
    let late = |_| {
        Refusal::new(StatusCode::REQUEST_TIMEOUT, &format!("the body has not come within {READ_TIMEOUT:?}"))
    };
    tokio::time::timeout(READ_TIMEOUT, read).await.map_err(late)?
}

/// Many clients send their whole body before they read. If the connection were closed, they would never see the refusal.
fn discard(mut body: Incoming) {
    let read = async move { while body.frame().await.is_some_and(|frame| frame.is_ok()) {} };
    drop(tokio::spawn(tokio::time::timeout(READ_TIMEOUT, read)));
}
