//! OpenTelemetry spans for tasks and events, with the feature `opentelemetry`.
//!
//! The context travels in headers, so a trace continues in any language. Set the global tracer provider and the global propagator.
//!
//! ```
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! use ponos::pool::{Handlers, Job, TaskOptions};
//! let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?;
//! let handlers = Handlers::new().on("welcome", async |_: Job| Ok::<_, String>(()));
//! let _worker = pool.work(ponos::otel::instrument(&pool, handlers)).await?;
//! let add = |options| pool.enqueue_with("welcome", "ann", options);
//! ponos::otel::enqueue(&pool, "welcome", 1, TaskOptions::default(), add).await?.result().await?;
//! # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod headers;
mod span;

use std::any::type_name;
use std::fmt::Display;

use bytes::Bytes;
use opentelemetry::KeyValue;
use ponos_model::error::{Error, Result};

use self::headers::extract;
use self::span::Span;
use crate::pool::{Done, Handlers, Job, Next, Pool, TaskOptions};
use crate::stream::{Delivery, Event, Message, PublishOptions, Stream};

const ID: &str = "messaging.message.id";
const KIND: &str = "messaging.ponos.kind";

/// Gives each handler a span, in the trace in which its task was enqueued. Each try of a step gets a span within that.
#[must_use]
pub fn instrument(pool: &Pool, handlers: Handlers) -> Handlers {
    let name = pool.name().to_owned();
    handlers.around(move |job: Job, next: Next| {
        let attributes = vec![
            KeyValue::new(ID, job.id()),
            KeyValue::new(KIND, job.kind().to_owned()),
            KeyValue::new("messaging.ponos.attempt", i64::from(job.attempt())),
        ];
        let creation = extract(job.headers()).with_value(job.uncounted());
        let span = Span::process(&name, &creation, attributes);
        job.observe_steps(|name| Box::new(Span::step(name)));
        let observed = job.uncounted();
        let work = async move {
            let done = next.run(job).await?;
            let failure = match &done {
                Done::GiveUp(reason) => Some(reason.clone()),
                Done::Result(result) => observed.failure_of_return(result.len()),
                _ => None,
            };
            failure.into_iter().for_each(span::fail_current);
            Ok::<_, String>(done)
        };
        // Middleware gets only the text of a handler's error.
        span.run(work, |_| "_OTHER")
    })
}

/// Runs a call that adds `count` tasks in a span. `call` gets `options` with a trace context: their own, or else that of the span.
///
/// # Errors
/// That of `call`.
pub async fn enqueue<T, F: Future<Output = Result<T>>>(
    pool: &Pool,
    kind: &str,
    count: usize,
    mut options: TaskOptions,
    call: impl FnOnce(TaskOptions) -> F,
) -> Result<T> {
    let attributes = vec![KeyValue::new(KIND, kind.to_owned())];
    let span = Span::send(pool.name(), count, [&mut options.headers], attributes);
    span.run(call(options), kind_of).await
}

/// Runs a publish in a span. `call` gets `options` with a trace context: their own, or else that of the span.
///
/// # Errors
/// That of `call`.
pub async fn send_with<T, F: Future<Output = Result<T>>>(
    stream: &Stream,
    mut options: PublishOptions,
    call: impl FnOnce(PublishOptions) -> F,
) -> Result<T> {
    let span = Span::send(stream.name(), 1, [&mut options.headers], Vec::new());
    span.run(call(options), kind_of).await
}

/// Runs the publish of a batch in a span. `call` gets `messages`, each with a trace context: its own, or else that of the span.
///
/// # Errors
/// That of `call`.
pub async fn send_batch<T, F: Future<Output = Result<T>>>(
    stream: &Stream,
    mut messages: Vec<Message>,
    call: impl FnOnce(Vec<Message>) -> F,
) -> Result<T> {
    let count = messages.len();
    let headers = messages.iter_mut().map(|message| &mut message.options.headers);
    let span = Span::send(stream.name(), count, headers, Vec::new());
    span.run(call(messages), kind_of).await
}

/// Runs an enqueue or a publish to the pool or stream of this name in a span. `call` gets the headers to add.
///
/// It sees neither the caller's headers nor the kind of an error: [`enqueue`], [`send_with`] and [`send_batch`] do.
///
/// # Errors
/// That of `call`.
pub async fn send<T, E: Display, F: Future<Output = Result<T, E>>>(
    name: &str,
    call: impl FnOnce(Vec<(String, Bytes)>) -> F,
) -> Result<T, E> {
    let mut headers = Vec::new();
    let span = Span::send(name, 1, [&mut headers], Vec::new());
    span.run(call(headers), |_| type_name::<E>()).await
}

/// Runs the work on an event of a reader in a span, in the trace of its publisher. For one of a group, use [`process_delivery`].
///
/// # Errors
/// That of `work`.
pub async fn process<T, E: Display>(
    stream: &Stream,
    event: &Event,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, E> {
    let span = event_span(stream, event, Vec::new());
    span.run(work, |_| type_name::<E>()).await
}

/// As [`process`], for an event of a group. The span has the name of the group.
///
/// # Errors
/// That of `work`.
pub async fn process_delivery<T, E: Display>(
    stream: &Stream,
    delivery: &Delivery,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, E> {
    let group = KeyValue::new("messaging.consumer.group.name", delivery.sink().group().to_owned());
    let span = event_span(stream, delivery, vec![group]);
    span.run(work, |_| type_name::<E>()).await
}

fn event_span(stream: &Stream, event: &Event, mut attributes: Vec<KeyValue>) -> Span {
    attributes.push(KeyValue::new(ID, event.id().to_string()));
    Span::process(stream.name(), &extract(event.headers()), attributes)
}

fn kind_of(error: &Error) -> &'static str {
    error.kind().as_str()
}
