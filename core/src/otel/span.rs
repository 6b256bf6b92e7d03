//! A messaging span: its kind, links, attributes and outcome.

use std::fmt::Display;

use opentelemetry::trace::{FutureExt, Link, SpanContext, SpanKind, Status, TraceContextExt, Tracer};
use opentelemetry::{Context, KeyValue, global};

use super::headers::{Headers, extract, inject};
use crate::pool::{Job, ObservedStep};

/// A span that ends when it is dropped.
pub(super) struct Span {
    context: Context,
    has_returned: bool,
}

impl Span {
    /// Starts the span of `count` messages. It links to the headers that have a context, and writes its own into the others.
    pub(super) fn send<'a>(
        destination: &str,
        count: usize,
        all: impl IntoIterator<Item = &'a mut Headers>,
        mut attributes: Vec<KeyValue>,
    ) -> Self {
        let mut links = Vec::new();
        let mut untraced = Vec::new();
        for headers in all {
            let given = extract(headers.iter().map(|(name, value)| (name.as_str(), value)));
            match valid_span(&given) {
                Some(link) => links.push(link),
                None => untraced.push(headers),
            }
        }
        if count != 1 {
            let count = i64::try_from(count).unwrap_or(i64::MAX);
            attributes.push(KeyValue::new("messaging.batch.message_count", count));
        }
        // Only a span whose context travels with a message is a producer.
        let kind = if untraced.is_empty() { SpanKind::Client } else { SpanKind::Producer };
        let span = Self::start("send", kind, destination, &Context::current(), links, attributes);
        for headers in untraced {
            inject(&span.context, headers);
        }
        span
    }

    /// Starts a child of the context that a message was created in. A link keeps the current span, which is not its parent.
    pub(super) fn process(destination: &str, creation: &Context, attributes: Vec<KeyValue>) -> Self {
        let links = [creation, &Context::current()].into_iter().filter_map(valid_span).collect();
        Self::start("process", SpanKind::Consumer, destination, creation, links, attributes)
    }

    /// Starts a child of the current span.
    pub(super) fn step(name: &str) -> Self {
        let tracer = global::tracer("ponos");
        let builder = tracer.span_builder(format!("step {name}"));
        let span =
            builder.with_attributes([KeyValue::new("messaging.ponos.step", name.to_owned())]).start(&tracer);
        Self { context: Context::current_with_span(span), has_returned: false }
    }

    fn start(
        operation: &'static str,
        kind: SpanKind,
        destination: &str,
        parent: &Context,
        links: Vec<SpanContext>,
        mut attributes: Vec<KeyValue>,
    ) -> Self {
        attributes.extend([
            KeyValue::new("messaging.system", "ponos"),
            KeyValue::new("messaging.operation.name", operation),
            KeyValue::new("messaging.operation.type", operation),
            KeyValue::new("messaging.destination.name", destination.to_owned()),
        ]);
        let tracer = global::tracer("ponos");
        let span = tracer
            .span_builder(format!("{operation} {destination}"))
            .with_kind(kind)
            .with_links(links.into_iter().map(Link::with_context).collect())
            .with_attributes(attributes)
            .start_with_context(&tracer, parent);
        Self { context: parent.with_span(span), has_returned: false }
    }

    pub(super) async fn run<T, E: Display>(
        mut self,
        work: impl Future<Output = Result<T, E>>,
        error_type: impl FnOnce(&E) -> &'static str,
    ) -> Result<T, E> {
        let outcome = work.with_context(self.context.clone()).await;
        self.has_returned = true;
        if let Err(error) = &outcome {
            self.fail(error_type(error), error.to_string());
        }
        outcome
    }

    fn fail(&self, error_type: &'static str, message: String) {
        // A task that waits has not failed.
        if self.context.get::<Job>().is_some_and(|job| job.check_awake().is_err()) {
            return;
        }
        let span = self.context.span();
        span.set_attribute(KeyValue::new("error.type", error_type));
        span.set_status(Status::error(message));
    }
}

impl ObservedStep for Span {
    fn enter(&mut self, part: &mut dyn FnMut()) {
        let _current = self.context.clone().attach();
        part();
    }

    fn end(&mut self, error: Option<String>) {
        self.has_returned = true;
        if let Some(error) = error {
            self.fail("_OTHER", error);
        }
    }
}

impl Drop for Span {
    fn drop(&mut self) {
        // A worker drops a handler whose time is over, so that one never returns its error.
        if !self.has_returned {
            let error_type = if std::thread::panicking() { "panic" } else { "canceled" };
            self.fail(error_type, String::new());
        }
        self.context.span().end();
    }
}

/// The pool counts the attempt of the current span as failed, although its handler has returned.
pub(super) fn fail_current(reason: String) {
    let context = Context::current();
    context.span().set_attribute(KeyValue::new("error.type", "task_failed"));
    context.span().set_status(Status::error(reason));
}

fn valid_span(context: &Context) -> Option<SpanContext> {
    Some(context.span().span_context().clone()).filter(SpanContext::is_valid)
}
