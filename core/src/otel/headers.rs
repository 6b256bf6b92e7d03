//! A trace context in the headers of a task or an event.

use std::collections::HashMap;

use bytes::Bytes;
use opentelemetry::{Context, global};

pub(super) type Headers = Vec<(String, Bytes)>;

/// The context in these headers, and nothing of the current one.
pub(super) fn extract<'a>(headers: impl Iterator<Item = (&'a str, impl AsRef<[u8]>)>) -> Context {
    let mut carrier = HashMap::<String, String>::new();
    for (name, value) in headers {
        let text = String::from_utf8_lossy(value.as_ref());
        carrier.entry(name.to_owned()).or_insert_with(|| text.into_owned());
    }
    global::get_text_map_propagator(|propagator| propagator.extract_with_context(&Context::new(), &carrier))
}

/// Writes a context into headers that have no valid one. The caller's baggage needs no span, so it stays.
pub(super) fn inject(context: &Context, headers: &mut Headers) {
    let mut carrier = HashMap::<String, String>::new();
    global::get_text_map_propagator(|propagator| propagator.inject_context(context, &mut carrier));
    if headers.iter().any(|(name, _)| name == "baggage") {
        carrier.remove("baggage");
    }
    headers.retain(|(name, _)| !carrier.contains_key(name));
    headers.extend(carrier.into_iter().map(|(name, value)| (name, value.into())));
}
