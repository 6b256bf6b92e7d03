//! What crosses between the conductor and a driver, in the form that the driver's language has it.
//!
//! Scenarios name arguments and fields as the description does. Each language has names, times and bytes of its own, and the
//! description says which argument or field is what. So that is decided here, once for all languages, and a driver only calls.

mod answers;
mod calls;
mod go;
mod steps;

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};

use super::Language;

/// The forms of one driver.
#[derive(Debug)]
pub(super) struct Forms {
    language: Language,
    /// What operations take and give.
    table: Arc<Value>,
    /// What the driver has opened, by the names of scenarios.
    opened: Mutex<HashMap<String, Opened>>,
    /// The events that it was given: for the core they are data.
    events: Mutex<HashMap<String, Value>>,
}

/// What is known of an object.
#[derive(Clone, Debug)]
struct Opened {
    codec: String,
    /// Of a client: where it opens maps, streams and pools.
    scope: Value,
}

impl Forms {
    pub(super) fn new(language: Language, table: Arc<Value>) -> Self {
        Self { language, table, opened: Mutex::default(), events: Mutex::default() }
    }

    /// The codec of the values of a step: its own, or that of what it is on.
    pub(super) fn codec(&self, on: &str, args: &Value) -> String {
        let of = args["streams"][0].as_str().unwrap_or(on);
        // What a handler was given has that of its worker.
        let of = of.split('/').next().unwrap_or_default();
        let opened = self.opened.lock();
        let known = args["codec"].as_str().or_else(|| Some(&*opened.get(of)?.codec));
        known.unwrap_or("bytes").to_owned()
    }

    pub(super) fn clear(&self) {
        self.opened.lock().clear();
        self.events.lock().clear();
    }

    /// Notes what a step is about to open.
    pub(super) fn opens(&self, name: &str, codec: String, scope: &Value) {
        self.opened.lock().insert(name.to_owned(), Opened { codec, scope: scope.clone() });
    }

    /// Notes the events that a reader or a sink gave, because steps name them by their numbers, and keeps for itself what is for
    /// answers to them only.
    pub(super) fn gave(&self, on: &str, events: &mut [Value]) {
        for event in events {
            if let Some((_, number)) = event["id"].as_str().and_then(|id| id.split_once('-')) {
                self.events.lock().insert(format!("{on}/{number}"), event.clone());
            }
            event.as_object_mut().map(|event| event.remove("ticket"));
        }
    }

    /// Whether the codecs of this language are those of its program: then all values cross as bytes.
    const fn has_bytes_only(&self) -> bool {
        matches!(self.language, Language::Rust | Language::Go)
    }

    /// The `[name, type]` of the arguments, options or fields of something.
    fn pairs<'a>(&'a self, path: &[&str]) -> Vec<(&'a str, &'a str)> {
        let found = path.iter().fold(&*self.table, |table, name| &table[*name]);
        let pair = |pair: &'a Value| Some((pair[0].as_str()?, pair[1].as_str()?));
        found.as_array().into_iter().flatten().filter_map(pair).collect()
    }
}

/// Bytes as scenarios have them.
#[must_use]
pub fn hex(bytes: &[u8]) -> Value {
    json!({"hex": bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>()})
}

/// The bytes of `{"hex"}`.
#[must_use]
pub fn from_hex(given: &Value) -> Option<Vec<u8>> {
    let hex = given["hex"].as_str()?;
    (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok()).collect()
}

/// A value as text.
pub(super) fn text(value: &Value) -> String {
    from_hex(value).map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::program::operations;
    use super::*;

    fn forms(language: Language) -> Forms {
        let table = operations(Path::new("../../..")).expect("the table of operations");
        Forms::new(language, table)
    }

    #[test]
    fn a_call_has_the_names_times_and_bytes_of_its_language() {
        let args = json!({"key": "k", "value": "v", "ttl_ms": 200, "if_absent": true});
        let call = |language| forms(language).call("map.set", "m", &args, "")["args"].clone();
        let bytes = json!({"hex": "76"});
        assert_eq!(call(Language::Rust), json!(["k", bytes, {"if_absent": true, "ttl": 200}]));
        assert_eq!(call(Language::Python), json!(["k", bytes, {"if_absent": true, "ttl": 0.2}]));
        assert_eq!(call(Language::Node), json!(["k", bytes, {"ifAbsent": true, "ttlMs": 200}]));
        let options =
            json!([{"do": "if_absent bool", "args": []}, {"do": "ttl Duration", "args": [200_000_000]}]);
        assert_eq!(call(Language::Go), json!(["k", "dg==", options]));
    }

    #[test]
    fn an_answer_has_every_field_under_its_name() {
        let answer = |language, given| forms(language).answer("map.list_append", "bytes", &given);
        let whole = json!({"revision": 1, "changed": true, "len": 3});
        assert_eq!(answer(Language::Python, whole.clone()), Ok(whole.clone()));
        assert_eq!(answer(Language::Go, json!({"Revision": 1, "Changed": true, "Len": 3})), Ok(whole));
        assert!(answer(Language::Go, json!({"Revision": 1, "Changed": true})).is_err());
        assert!(answer(Language::Python, json!({"Revision": 1, "changed": true, "len": 3})).is_err());
    }

    #[test]
    fn what_an_operation_does_not_take_is_refused() {
        let forms = forms(Language::Python);
        assert_eq!(forms.check("map.set", &json!({"key": "k", "value": "v", "ttl_ms": 5})), Ok(()));
        assert!(forms.check("map.set", &json!({"key": "k", "value": "v", "ttl": 5})).is_err());
    }
}
