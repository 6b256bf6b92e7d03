//! Steps of scenarios as calls of a language: `{"do", "on", "args"}`, with the arguments in their order and the options behind
//! them.
//!
//! What a call is on, and its arguments, may be calls themselves. `{"object": "m"}` stands for what a step has opened,
//! `{"object": "k/7"}` for the event of this number that it gave, and `{"handler": "w"}` for a handler.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ponos_bindings_core::language::Language as Named;
use serde_json::{Value, json};

use super::{Forms, from_hex, hex};
use crate::driver::Language;

/// What a call is made with.
#[derive(Clone, Copy)]
pub(super) struct With<'a> {
    /// The object that it is on: it gave the events that are named by their numbers.
    pub(super) on: &'a str,
    pub(super) codec: &'a str,
}

impl Forms {
    /// What a driver is asked to do; what it makes, and what calls its handlers, is called `name`.
    pub(in crate::driver) fn call(&self, operation: &str, on: &str, args: &Value, name: &str) -> Value {
        let operation = operation.replace("snapshot.", "map.");
        let codec = self.codec(on, args);
        let with = With { on, codec: &codec };
        if operation == "map.txn" && !self.language.takes_lists() {
            return self.then(self.txn(args, with), "txn.commit", vec![]);
        }
        let mut given = self.arguments(&operation, args, with);
        self.add_handlers(&operation, &mut given, name);
        let first = self.pairs(&["operations", &operation, "arguments"]).first().map(|(_, kind)| *kind);
        // Events and steps have methods; only the core has operations on what has given them.
        let is_method =
            first == Some("Ticket") || operation == "step.commit" && self.language != Language::Kotlin;
        let on = match self.language {
            _ if on.is_empty() && !is_method => Value::Null,
            Language::Python | Language::Node | Language::Go | Language::Kotlin if is_method => {
                given.remove(0)
            }
            _ => json!({"object": on}),
        };
        self.invoked(&operation, on, given)
    }

    /// Gives handlers to an operation that calls them. Kotlin has them after the options.
    fn add_handlers(&self, operation: &str, given: &mut Vec<Value>, name: &str) {
        let by_kind = |kinds: &Value, handler: Value| -> Value {
            let kinds = kinds.as_array().into_iter().flatten().filter_map(Value::as_str);
            kinds.map(|kind| (kind.to_owned(), handler.clone())).collect()
        };
        let has_kinds = ["pool.work", "store.register", "store.define"].contains(&operation);
        match self.language {
            Language::Rust => {}
            Language::Kotlin if operation == "stream.serve" => given[1]["handler"] = name.into(),
            Language::Kotlin if has_kinds => {
                let kinds = given.remove(0);
                given[0]["handlers"] = by_kind(&kinds, name.into());
            }
            _ if operation == "stream.serve" => given.insert(1, json!({"handler": name})),
            _ if has_kinds => given[0] = by_kind(&given[0], json!({"handler": name})),
            _ => {}
        }
    }

    /// A call with the options among the arguments.
    pub(super) fn invoked(&self, operation: &str, on: Value, args: Vec<Value>) -> Value {
        match self.language {
            Language::Go => super::go::call(operation, &on, args),
            _ => json!({"do": operation, "on": on, "args": args}),
        }
    }

    /// A call without options.
    pub(in crate::driver) fn then(&self, on: Value, operation: &str, mut args: Vec<Value>) -> Value {
        args.push(if self.language == Language::Go { json!([]) } else { json!({}) });
        self.invoked(operation, on, args)
    }

    /// Whether all that a step gives is something that the operation takes: a driver would not hear of the rest.
    ///
    /// # Errors
    /// What it does not take.
    pub(in crate::driver) fn check(&self, operation: &str, args: &Value) -> Result<(), String> {
        let operation = operation.replace("snapshot.", "map.");
        if self.table["operations"][&operation].is_null() {
            return Ok(());
        }
        let known =
            ["arguments", "options"].map(|part| self.pairs(&["operations", &operation, part])).concat();
        let is_known = |given: &str| {
            let is_it = |(name, kind): &(&str, &str)| given == key(name, kind);
            known.iter().any(is_it)
                || given == "codec"
                || given == "ends"
                || given == "when" && operation == "map.txn"
        };
        let unknown = args.as_object().and_then(|args| args.keys().find(|given| !is_known(given)));
        unknown.map_or(Ok(()), |unknown| Err(format!("is told {unknown}, which {operation} does not take")))
    }

    /// The arguments of an operation, those that are left out at the end excepted, and its options.
    pub(super) fn arguments(&self, operation: &str, args: &Value, with: With<'_>) -> Vec<Value> {
        let known = self.pairs(&["operations", operation, "arguments"]);
        let mut given: Vec<Option<Value>> =
            known.iter().filter_map(|(name, kind)| self.argument(name, kind, args, with)).collect();
        if self.table["operations"][operation].is_null() {
            given = args.as_object().into_iter().flatten().map(|(_, given)| Some(given.clone())).collect();
        }
        while !self.has_bytes_only() && given.last() == Some(&None) {
            given.pop();
        }
        let given = given.into_iter().map(Option::unwrap_or_default);
        given.chain([self.options(operation, args, with)]).collect()
    }

    /// One argument, if it is one in this language, and if it is given.
    fn argument(&self, name: &str, kind: &str, args: &Value, with: With<'_>) -> Option<Option<Value>> {
        let found = found(name, kind, args).map(|given| self.read(kind, given, with));
        match (name, kind) {
            // What other languages give by themselves.
            ("untold", _) if self.language != Language::Rust => None,
            (_, "Origin") => (self.language == Language::Rust).then(|| Some("handler".into())),
            ("codec", _) => self.language.takes_lists().then(|| Some(with.codec.into())),
            ("compare", _) => Some(Some(self.read(kind, args.get("when").unwrap_or(&json!([])), with))),
            (_, "Start") if self.language == Language::Go => {
                Some(found.map(|start| super::go::options([("from", kind, start)].into_iter())[0].take()))
            }
            (_, "Part[]") => Some(found.or_else(|| Some(json!([])))),
            ("filter", _) => Some(found.or_else(|| match self.language {
                Language::Rust => Some("*".into()),
                Language::Go => Some(json!([""])),
                // What comes behind it has its place.
                Language::Node => args.get("start").map(|_| "*".into()),
                Language::Python | Language::Kotlin => None,
            })),
            _ => Some(found),
        }
    }

    /// The options that are given, by their names.
    fn options(&self, operation: &str, args: &Value, with: With<'_>) -> Value {
        self.options_among(&["operations", operation, "options"], operation, args, with)
    }

    /// The same for the options that the table lists at this path.
    fn options_among(&self, path: &[&str], operation: &str, args: &Value, with: With<'_>) -> Value {
        let mut known = self.pairs(path);
        if !self.language.takes_lists() {
            known.push(("codec", "String"));
        }
        let scope = self.opened.lock().get(with.on).map(|opened| opened.scope.clone()).unwrap_or_default();
        let found = |name, kind| match name {
            "scope" => Some(&scope).filter(|scope| self.language.takes_lists() && scope.is_string()),
            _ => found(name, kind, args),
        };
        let given = known
            .iter()
            .filter_map(|(name, kind)| Some((*name, *kind, self.read(kind, found(name, kind)?, with))));
        match self.language {
            // Some operations take a struct, and so do all that need no object.
            Language::Go
                if operation.contains('.') && self.table["operations"][operation]["go_struct"] != true =>
            {
                super::go::options(given)
            }
            _ => given.map(|(name, kind, given)| (self.name(name, kind), given)).collect(),
        }
    }

    /// An argument of this type.
    pub(super) fn read(&self, kind: &str, given: &Value, with: With<'_>) -> Value {
        if let (Some(one), Value::Array(items)) = (kind.strip_suffix("[]"), given) {
            return items.iter().map(|item| self.read(one, item, with)).collect();
        }
        match kind {
            "Value" => self.value(given, with.codec),
            "Bytes" => self.value(given, "bytes"),
            "Timestamp" if self.language == Language::Go => {
                let moment = given.as_i64().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
                moment.map(|moment| moment.to_string()).into()
            }
            "Duration" | "Timestamp" => self.time(given),
            "Sum" | "i64" if self.language == Language::Node => json!({"bigint": given.to_string()}),
            "Start" if self.language == Language::Python && given.get("time").is_some() => {
                json!({"time": self.time(&given["time"])})
            }
            "Compare" | "Part" => self.part(kind, given, with),
            "Message" => self.message(given, with),
            "Take" if self.language == Language::Go => {
                json!({"do": "part", "args": [given[0], given[1], given[2]]})
            }
            "Payloads" => self.payloads(given, with),
            "Filter" => self.filter(given),
            "Headers" => self.headers(given),
            "Defaults" => self.defaults(given, with),
            "Step" if given.is_string() => json!({"object": given}),
            "Step" => self.step(given),
            "Ticket" => self.event(with.on, given, "ticket"),
            "Tickets" => self.read("Ticket[]", given, with),
            "Asker" => self.event(given["on"].as_str().unwrap_or_default(), &given["seq"], "headers"),
            _ => given.clone(),
        }
    }

    /// An event that was given; for the core, what it needs of that.
    fn event(&self, by: &str, number: &Value, part: &str) -> Value {
        let name = format!("{by}/{number}");
        let events = self.events.lock();
        let found = events.get(&name).map_or(&Value::Null, |event| &event[part]);
        match (self.language, part) {
            (Language::Rust, "ticket") => found.clone(),
            (Language::Rust, _) => self.headers(found),
            // What a sink gives has an item inside, as readers give it.
            (Language::Go, "headers") => json!({"headers": super::go::headers(&self.headers(found))}),
            _ => json!({"object": name}),
        }
    }

    /// An event to be published: what it has by names, in Rust as a call has it.
    fn message(&self, given: &Value, with: With<'_>) -> Value {
        if self.language.takes_lists() {
            return self.arguments("stream.publish", given, with).into();
        }
        let known = ["arguments", "options"].map(|part| self.pairs(&["operations", "stream.publish", part]));
        let fields = known.concat().into_iter().filter_map(|(name, kind)| {
            let given = found(name, kind, given)?;
            let read = self.read(kind, given, with);
            let is_header = kind == "Headers" && self.language == Language::Go;
            Some((self.name(name, kind), if is_header { super::go::headers(&read) } else { read }))
        });
        fields.collect()
    }

    /// Which keys are wanted: a pattern, a prefix, or one of several keys.
    fn filter(&self, given: &Value) -> Value {
        let keys = given.as_array().into_iter().flatten();
        match (self.language, given) {
            (Language::Go, _) => super::go::filters(given),
            (Language::Node | Language::Rust, Value::Array(_)) => {
                keys.map(|key| json!({"key": key})).collect()
            }
            _ => given.clone(),
        }
    }

    /// Options of tasks by their kind; Go has one option for each kind.
    fn defaults(&self, given: &Value, with: With<'_>) -> Value {
        let kinds = given.as_object().into_iter().flatten();
        let options_of = |given| self.options_among(&["kind_options"], "pool.work", given, with);
        let kinds = kinds.map(|(kind, options)| (kind.clone(), options_of(options)));
        if self.language == Language::Go { kinds.map(|pair| json!(pair)).collect() } else { kinds.collect() }
    }

    /// A payload for each key; the core takes them as pairs.
    fn payloads(&self, given: &Value, with: With<'_>) -> Value {
        let payloads = given.as_object().into_iter().flatten();
        let pairs = payloads.map(|(key, payload)| (key.clone(), self.value(payload, with.codec)));
        if self.language == Language::Rust {
            pairs.map(|pair| json!(pair)).collect()
        } else {
            pairs.collect()
        }
    }

    fn headers(&self, given: &Value) -> Value {
        let headers = given.as_object().into_iter().flatten();
        headers.map(|(name, value)| json!([name, self.value(value, "text")])).collect()
    }

    /// A value of a map or a payload: bytes, or what the codec of the language takes.
    pub(in crate::driver) fn value(&self, given: &Value, codec: &str) -> Value {
        let bytes = match (from_hex(given), given) {
            (Some(bytes), _) => bytes,
            (None, Value::String(text)) if codec != "json" => text.clone().into_bytes(),
            _ => given.to_string().into_bytes(),
        };
        match self.language {
            Language::Go => STANDARD.encode(bytes).into(),
            Language::Rust => hex(&bytes),
            Language::Kotlin if codec == "bytes" || from_hex(given).is_some() => hex(&bytes),
            Language::Kotlin => json!({ codec: given }),
            _ if codec == "bytes" && given.is_string() => hex(&bytes),
            _ => given.clone(),
        }
    }

    /// A time in the unit of the language; none is one that never ends.
    fn time(&self, given: &Value) -> Value {
        match (self.language, given.as_i64()) {
            (Language::Go, ms) => ms.map_or(i64::MAX, |ms| ms * 1_000_000).into(),
            (Language::Python, Some(ms)) => (ms as f64 / 1e3).into(),
            _ => given.clone(),
        }
    }

    /// What an option is called; Go's JSON finds a field by its letters.
    fn name(&self, name: &str, kind: &str) -> String {
        match self.language {
            Language::Rust => name.to_owned(),
            Language::Python => Named::Python.option(name),
            Language::Node if kind == "bool" => Named::Node.flag(&Named::Node.spelled(name)),
            Language::Node => Named::Node.spelled(name),
            Language::Kotlin => Named::Kotlin.spelled(name),
            Language::Go => name.replace('_', ""),
        }
    }
}

/// What is given for an argument.
fn found<'a>(name: &str, kind: &str, args: &'a Value) -> Option<&'a Value> {
    args.get(key(name, kind))
}

/// What steps call an argument: times have their unit behind their names.
fn key(name: &str, kind: &str) -> String {
    if kind.starts_with("Duration") { format!("{name}_ms") } else { name.to_owned() }
}
