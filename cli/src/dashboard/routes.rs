//! Routing: from a request to a file, a read or an action. Every rule of access is enforced here.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use http_body_util::{BodyExt, Limited};
use hyper::header::{
    AUTHORIZATION, CONTENT_SECURITY_POLICY, HeaderValue, LOCATION, REFERRER_POLICY, RETRY_AFTER,
    WWW_AUTHENTICATE,
};
use hyper::{Method, StatusCode};
use parking_lot::Mutex;
use ponos::{Error, ErrorKind, Ponos, Result};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::access::{Access, is_same_origin};
use super::logins::{WINDOW, WrongLogins};
use super::options::DashboardOptions;
use super::parameters::Parameters;
use super::source::Source;
use super::{actions, assets, reads};
use crate::failure::explain;
use crate::http::{READ_TIMEOUT, Request, Response, response};

/// Only its own files, no inline code, no frames around it, and no way from a string to markup.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";
/// Room for a payload of 1 MiB whose every byte is percent-encoded.
const LARGEST_BODY: usize = 4 << 20;
/// The fields of views that have users' data.
const PAYLOADS: [&str; 7] = ["payload", "result", "output", "progress", "headers", "value", "text"];
const HEALTH_PATHS: [&str; 3] = ["healthz", "livez", "readyz"];

pub(super) struct Site {
    /// The path prefix, with a slash at both ends.
    pub(super) root: String,
    access: Access,
    wrong_logins: Mutex<WrongLogins>,
    read_only: bool,
    hide_payloads: bool,
    source: Source,
}

impl Site {
    pub(super) fn new(client: Option<Ponos>, options: DashboardOptions, address: SocketAddr) -> Result<Self> {
        let access = Access::new(&options, address)?;
        let DashboardOptions { read_only, hide_payloads, path_prefix, ring, .. } = options;
        let root = root(&path_prefix.unwrap_or_default())?;
        Ok(Self {
            root,
            access,
            wrong_logins: Mutex::default(),
            read_only,
            hide_payloads,
            source: Source::new(client, ring),
        })
    }

    #[boxed]
    pub(super) async fn answer(self: Arc<Self>, request: Request) -> Response {
        let mut answer = match self.guard(&request) {
            Some(answer) => answer,
            None => self.route(request).await,
        };
        answer.headers_mut().insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(POLICY));
        answer.headers_mut().insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
        answer
    }

    /// The answer to a request that does not get in. A health check needs no login, and learns nothing but that this server runs.
    fn guard(&self, request: &Request) -> Option<Response> {
        let path = request.uri().path();
        let path = path.strip_prefix(&self.root).or_else(|| path.strip_prefix('/'));
        if path.is_some_and(|path| HEALTH_PATHS.contains(&path)) {
            return Some(response(StatusCode::OK, "text/plain", "ok\n"));
        }
        let guesser =
            request.extensions().get::<IpAddr>().filter(|_| matches!(self.access, Access::Login { .. }));
        let mut wrong_logins = self.wrong_logins.lock();
        if guesser.is_some_and(|address| wrong_logins.is_locked(*address, Instant::now())) {
            let mut answer =
                refusal(StatusCode::TOO_MANY_REQUESTS, "too many wrong logins: try again in a minute");
            answer.headers_mut().insert(RETRY_AFTER, WINDOW.as_secs().into());
            return Some(answer);
        }
        if self.access.admits(request.headers()) {
            return None;
        }
        // A browser first asks without a login.
        if let Some(address) = guesser.filter(|_| request.headers().contains_key(AUTHORIZATION)) {
            wrong_logins.add(*address, Instant::now());
        }
        Some(self.turn_away())
    }

    fn turn_away(&self) -> Response {
        if let Access::Local { .. } = self.access {
            let message = "without a password, the dashboard answers only to localhost and to its proxy host";
            return refusal(StatusCode::FORBIDDEN, message);
        }
        let mut answer = refusal(StatusCode::UNAUTHORIZED, "log in to see the dashboard");
        let challenge = HeaderValue::from_static("Basic realm=\"Ponos\", charset=\"UTF-8\"");
        answer.headers_mut().insert(WWW_AUTHENTICATE, challenge);
        answer
    }

    #[boxed]
    async fn route(&self, request: Request) -> Response {
        let uri = request.uri().clone();
        let Some(path) = uri.path().strip_prefix(&self.root) else {
            // The pages use relative addresses, which need the slash at the end.
            return if self.root.starts_with(uri.path()) { self.redirect() } else { not_found() };
        };
        match (request.method(), path.strip_prefix("api/")) {
            (&Method::GET | &Method::HEAD, None) => assets::get(path).unwrap_or_else(not_found),
            (_, Some(_)) if !is_same_origin(request.headers()) => {
                refusal(StatusCode::FORBIDDEN, "only the dashboard's own pages may ask this")
            }
            (&Method::POST, Some(_)) if self.read_only => {
                refusal(StatusCode::FORBIDDEN, "this dashboard is read-only")
            }
            (&Method::GET | &Method::POST, Some(name)) => match self.call(name, request).await {
                Ok(view) => response(StatusCode::OK, "application/json", view.to_string()),
                Err(error) => refusal(status(&error), &explain(&error)),
            },
            _ => refusal(StatusCode::METHOD_NOT_ALLOWED, "this method is not allowed"),
        }
    }

    #[boxed]
    async fn call(&self, name: &str, request: Request) -> Result<Value> {
        let is_action = request.method() == Method::POST;
        let parameters = match is_action {
            true => Parameters::parse(&body(request).await?),
            false => Parameters::parse(request.uri().query().unwrap_or_default().as_bytes()),
        };
        // A search or a dry run would give a payload away letter by letter.
        if self.hide_payloads && parameters.optional("payload").is_some() {
            return Err(Error::invalid("payloads are hidden in this dashboard, and cannot be searched"));
        }
        let mut view = match name {
            _ if is_action => {
                let outcome = actions::act(&self.source, name, &parameters).await;
                self.source.forget_survey().await;
                outcome?
            }
            "settings" => json!({
                "version": ponos::VERSION, "read_only": self.read_only, "hide_payloads": self.hide_payloads,
                "engine": self.source.client().is_ok(), "ring": self.source.ring().is_ok(),
            }),
            _ => reads::read(&self.source, name, &parameters).await?,
        };
        if self.hide_payloads {
            hide_payloads(&mut view);
        }
        Ok(view)
    }

    fn redirect(&self) -> Response {
        let mut answer = response(StatusCode::TEMPORARY_REDIRECT, "text/plain", "");
        answer
            .headers_mut()
            .insert(LOCATION, self.root.parse().expect("the prefix has only plain characters"));
        answer
    }
}

fn root(prefix: &str) -> Result<String> {
    if !prefix.chars().all(|c| c.is_ascii_alphanumeric() || "/-_".contains(c)) {
        return Err(Error::invalid("a path prefix has only letters, digits, \"/\", \"-\" and \"_\""));
    }
    Ok(prefix.split('/').filter(|part| !part.is_empty()).fold("/".to_owned(), |root, part| root + part + "/"))
}

#[boxed]
async fn body(request: Request) -> Result<ponos::Bytes> {
    match tokio::time::timeout(READ_TIMEOUT, Limited::new(request.into_body(), LARGEST_BODY).collect()).await
    {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        _ => Err(Error::invalid(format!("the request is incomplete, or has more than {LARGEST_BODY} bytes"))),
    }
}

fn hide_payloads(view: &mut Value) {
    match view {
        Value::Array(items) => items.iter_mut().for_each(hide_payloads),
        Value::Object(fields) => {
            for (name, value) in fields.iter_mut().filter(|(_, value)| !value.is_null()) {
                if PAYLOADS.contains(&name.as_str()) {
                    *value = json!({ "hidden": true });
                } else {
                    hide_payloads(value);
                }
            }
        }
        _ => {}
    }
}

fn status(error: &Error) -> StatusCode {
    match error.kind() {
        ErrorKind::Invalid => StatusCode::BAD_REQUEST,
        ErrorKind::NotFound => StatusCode::NOT_FOUND,
        ErrorKind::Conflict | ErrorKind::Fenced | ErrorKind::Limited => StatusCode::CONFLICT,
        ErrorKind::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::SERVICE_UNAVAILABLE,
    }
}

fn refusal(status: StatusCode, message: &str) -> Response {
    response(status, "text/plain; charset=utf-8", message.to_owned())
}

fn not_found() -> Response {
    refusal(StatusCode::NOT_FOUND, "there is no such page")
}
