//! Transactions and steps: put together call by call, in Rust and Kotlin given as lists.

use serde_json::{Value, json};

use super::Forms;
use super::calls::With;
use crate::driver::Language;

impl Forms {
    /// A transaction of a map that is yet to be committed.
    pub(super) fn txn(&self, given: &Value, with: With<'_>) -> Value {
        let parts = |branch: &str| given[branch].as_array().into_iter().flatten();
        let add = |txn: Value, part: &Value| {
            let operation = format!("txn.{}", part["do"].as_str().unwrap_or("when"));
            let mut args = self.arguments(&operation, part, with);
            if operation == "txn.when" && self.language == Language::Go {
                // There, a condition is an argument by itself.
                args[0] = args[0][0].take();
            }
            args.insert(0, part["key"].clone());
            self.invoked(&operation, txn, args)
        };
        let begun = self.then(json!({"object": with.on}), "map.txn", vec![]);
        let txn = parts("when").chain(parts("then")).fold(begun, add);
        if parts("otherwise").next().is_none() {
            return txn;
        }
        parts("otherwise").fold(self.then(txn, "txn.otherwise", vec![]), add)
    }

    /// A part of a transaction, as the core has it.
    pub(super) fn part(&self, kind: &str, given: &Value, with: With<'_>) -> Value {
        let name = given["do"].as_str().unwrap_or("when");
        let rest = self.arguments(&format!("txn.{name}"), given, with);
        let first = if kind == "Part" { vec![name.into()] } else { vec![] };
        [first, vec![given["key"].clone()], rest].concat().into()
    }

    /// A step on maps and streams: of each map a transaction, of each stream its messages.
    pub(super) fn step(&self, given: &Value) -> Value {
        let parts = |kind: &str, name: &str| {
            let parts = given[kind].as_array().cloned().unwrap_or_default().into_iter();
            let named = |part: Value| (part[name].as_str().unwrap_or_default().to_owned(), part);
            parts.map(named).collect::<Vec<_>>()
        };
        let (mut maps, mut streams) = (Vec::new(), Vec::new());
        for (on, part) in parts("maps", "map") {
            let codec = self.codec(&on, &Value::Null);
            let with = With { on: &on, codec: &codec };
            maps.push(match self.language {
                Language::Rust | Language::Kotlin => {
                    let branches = [("Compare[]", "when"), ("Part[]", "then"), ("Part[]", "otherwise")];
                    let branch = |(kind, name)| self.read(kind, part.get(name).unwrap_or(&json!([])), with);
                    [vec![json!({"object": on})], branches.map(branch).to_vec()].concat().into()
                }
                _ => self.txn(&part, with),
            });
        }
        for (on, part) in parts("streams", "stream") {
            let codec = self.codec(&on, &Value::Null);
            let messages = self.read("Message[]", &part["messages"], With { on: &on, codec: &codec });
            streams.push((json!({"object": on}), messages));
        }
        match self.language {
            Language::Rust | Language::Kotlin => {
                let streams = streams.into_iter().map(|(on, messages)| json!([on, messages]));
                maps.into_iter().chain(streams).collect()
            }
            Language::Go => {
                let streams = streams
                    .into_iter()
                    .map(|(on, messages)| self.then(on, "stream.messages", vec![messages]));
                let parts = maps.into_iter().chain(streams).collect();
                self.then(Value::Null, "new_step", vec![parts])
            }
            _ => {
                let begun = self.then(Value::Null, "step", vec![]);
                let step = maps.into_iter().fold(begun, |step, txn| self.then(step, "step.map", vec![txn]));
                streams.into_iter().fold(step, |step, (on, messages)| {
                    let messages = messages.as_array().cloned().unwrap_or_default();
                    self.then(step, "step.publish", [vec![on], messages].concat())
                })
            }
        }
    }
}
