//! `/v1/topics`: publishing, and subscriptions as server-sent events.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use hyper::{Method, StatusCode};
use ponos_apps::{Filter, Received, SubscribeOptions, Subscription};
use serde_json::json;

use super::call::{self, Query};
use super::reply::{self, Answer, Refusal};
use crate::http::{self, Request};
use crate::sidecar::services::Services;
use crate::view::payload::show;

/// A quiet stream gets a comment this often, so that proxies keep it open.
const KEEPALIVE: Duration = Duration::from_secs(15);
/// The most events of one write.
const BATCH: usize = 256;
/// A client sends the id back when it reconnects by itself, and then it gets a gap.
const SUBSCRIBED: &str = "event: subscribed\nid: 0\ndata: {}\n\n";

pub(super) async fn answer(services: Arc<Services>, topic: &str, request: Request) -> Answer {
    match *request.method() {
        Method::GET => subscribe(services, topic, request).await,
        Method::POST => {
            Query::parse(request.uri().query(), &[])?;
            let payload = call::body(request, services.max_value()).await?;
            let sent = services.pubsub.publish(topic, payload).await?;
            let view = json!({ "peers": sent.peers, "silent": sent.silent, "subscribers": sent.subscribers });
            Ok(reply::json(StatusCode::OK, &view))
        }
        _ => Err(Refusal::method("GET, POST")),
    }
}

async fn subscribe(services: Arc<Services>, filter: &str, request: Request) -> Answer {
    let mut options = SubscribeOptions::default();
    options.group = Query::parse(request.uri().query(), &["group"])?.text("group").map(str::to_owned);
    let subscription = services.pubsub.subscribe_with(Filter::Topics(filter.to_owned()), options).await?;
    let missed = request.headers().contains_key("last-event-id").then(|| gap(None));
    let events = stream::iter([SUBSCRIBED.to_owned()].into_iter().chain(missed))
        .chain(stream::unfold(Events { services, subscription, has_sent: false }, Events::next))
        .chain(stream::once(ready(gap(None))));
    let body = StreamBody::new(events.map(|text: String| Ok(Frame::data(text.into()))));
    Ok(http::response(StatusCode::OK, "text/event-stream", "").map(|_| body.boxed_unsync()))
}

struct Events {
    services: Arc<Services>,
    subscription: Subscription,
    has_sent: bool,
}

impl Drop for Events {
    /// Nobody knows how much of the stream its client has read.
    fn drop(&mut self) {
        if self.has_sent {
            self.subscription.report_loss();
        }
    }
}

impl Events {
    /// The text of the next events; none when the sidecar has left.
    async fn next(mut self) -> Option<(String, Self)> {
        tokio::select! {
            biased;
            () = self.subscription.ready() => {}
            () = self.services.closing() => return None,
            () = tokio::time::sleep(KEEPALIVE) => {}
        }
        let events = self.subscription.take(BATCH)?;
        self.has_sent |= !events.is_empty();
        let text: String = events.iter().map(|received| self.event(received)).collect();
        Some((if text.is_empty() { ":\n\n".to_owned() } else { text }, self))
    }

    /// JSON has no line breaks, so a payload cannot forge an event.
    fn event(&self, received: &Received) -> String {
        match received {
            Received::Message(message) => format!(
                "data: {}\n\n",
                json!({ "topic": show(&message.topic), "payload": show(&message.payload) })
            ),
            Received::Gap { count } => {
                self.services.http.gaps.count();
                gap(*count)
            }
        }
    }
}

fn gap(count: Option<u64>) -> String {
    format!("event: gap\ndata: {}\n\n", json!({ "count": count }))
}
