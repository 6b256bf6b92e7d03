//! Responses, and the status of each error.

use std::convert::Infallible;

use bytes::Bytes;
use http_body_util::BodyExt;
use http_body_util::combinators::UnsyncBoxBody;
use hyper::StatusCode;
use hyper::header::{ALLOW, HeaderName};
use ponos::{Error, ErrorKind};
use serde_json::{Value, json};

use crate::failure::explain;
use crate::http;

pub(super) type Response = hyper::Response<UnsyncBoxBody<Bytes, Infallible>>;

/// The response to a request that has failed.
pub(super) struct Refusal(pub(super) Box<Response>);

pub(super) type Answer<T = Response> = Result<T, Refusal>;

impl Refusal {
    pub(super) fn new(status: StatusCode, message: &str) -> Self {
        Self(Box::new(json(status, &json!({ "error": message, "maybe_applied": false }))))
    }

    pub(super) fn method(allowed: &str) -> Self {
        Self::new(StatusCode::METHOD_NOT_ALLOWED, &format!("this path takes {allowed}")).with(ALLOW, allowed)
    }

    pub(super) fn with(self, name: HeaderName, value: &str) -> Self {
        Self(Box::new(with_header(*self.0, name, value)))
    }
}

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        let status = match error.kind() {
            // Clients and proxies repeat a request after 502, 503 and 504.
            _ if error.maybe_applied() => StatusCode::INTERNAL_SERVER_ERROR,
            ErrorKind::Internal => StatusCode::INTERNAL_SERVER_ERROR,
            ErrorKind::Invalid => StatusCode::BAD_REQUEST,
            ErrorKind::NotFound => StatusCode::NOT_FOUND,
            ErrorKind::Conflict => StatusCode::PRECONDITION_FAILED,
            _ => StatusCode::SERVICE_UNAVAILABLE,
        };
        Self(Box::new(json(
            status,
            &json!({ "error": explain(&error), "maybe_applied": error.maybe_applied() }),
        )))
    }
}

pub(super) fn bytes(status: StatusCode, body: Bytes) -> Response {
    http::response(status, "application/octet-stream", body).map(BodyExt::boxed_unsync)
}

pub(super) fn no_content() -> Response {
    bytes(StatusCode::NO_CONTENT, Bytes::new())
}

pub(super) fn json(status: StatusCode, view: &Value) -> Response {
    http::response(status, "application/json", format!("{view}\n")).map(BodyExt::boxed_unsync)
}

pub(super) fn with_header(mut response: Response, name: HeaderName, value: &str) -> Response {
    response.headers_mut().insert(name, value.parse().expect("the sidecar's own headers are ASCII"));
    response
}
