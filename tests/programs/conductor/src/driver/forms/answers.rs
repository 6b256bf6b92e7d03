//! Answers as scenarios have them: bytes as `{"hex"}`, records with the names of the description.
//!
//! A record has to have every field of the description, whatever a scenario expects of it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use jiff::Timestamp;
use ponos::{Entry, Shape};
use serde_json::{Value, json};

use super::{Forms, from_hex, hex};
use crate::driver::Language;

/// Fields that Go has under another name, because all kinds of items are one type there.
const ITEM: [(&str, &str, &str); 3] =
    [("StreamEvent", "value", "payload"), ("Gap", "first_missing", "id"), ("Gap", "count", "missing")];

/// What Go has for no time.
const NEVER: &str = "0001-01-01T00:00:00Z";

impl Forms {
    /// What a driver has answered: the fields of a record, or a value.
    ///
    /// # Errors
    /// What it lacks.
    pub(in crate::driver) fn answer(
        &self,
        operation: &str,
        codec: &str,
        given: &Value,
    ) -> Result<Value, String> {
        let operation = operation.replace("snapshot.", "map.");
        let kind = self.table["operations"][&operation]["result"].as_str().unwrap_or("Value");
        let mut answer = self.shown(kind, given, codec)?;
        if let ("map.keys" | "map.entries", Some(keys)) = (&*operation, answer.as_array_mut()) {
            // They have no order.
            keys.sort_by_key(|key| key.as_str().or_else(|| key[0].as_str()).unwrap_or_default().to_owned());
        }
        let is_record = answer.is_object() && !self.pairs(&["records", kind]).is_empty();
        Ok(if is_record { answer } else { json!({"value": answer}) })
    }

    /// What is known of an error.
    ///
    /// # Errors
    /// What it lacks.
    pub(in crate::driver) fn error(&self, given: &Value) -> Result<Value, String> {
        let part = |name: &str| {
            let found = self.field(given, name).ok_or_else(|| lacks(name, given))?;
            Ok((name.to_owned(), found.clone()))
        };
        ["kind", "message", "maybe_applied"].into_iter().map(part).collect()
    }

    /// A result or a field of this type.
    fn shown(&self, kind: &str, given: &Value, codec: &str) -> Result<Value, String> {
        match (kind.strip_suffix("[]"), given) {
            (Some(one), Value::Array(items)) => {
                return items.iter().map(|item| self.shown(one, item, codec)).collect();
            }
            // Entries by their keys.
            (Some(one), Value::Object(entries)) => {
                let entries = entries.iter().map(|(key, entry)| json!([key, entry]));
                return entries.map(|pair| self.shown(one, &pair, codec)).collect();
            }
            _ => {}
        }
        let word = given.get(0).or_else(|| self.field(given, "kind")).and_then(Value::as_str);
        let form = format!("{kind}.{}", word.unwrap_or_default());
        if self.table["records"].get(&form).is_some() {
            return self.fields(&form, given, codec);
        }
        match (kind.rsplit("::").next().unwrap_or_default(), given) {
            (_, Value::Null) => Ok(Value::Null),
            // What Go has for none.
            ("CancelLevel", Value::String(word)) if word.is_empty() => Ok(Value::Null),
            ("Item", _) => self.item(given, codec),
            ("Merged", _) => {
                let mut item = self.item(given, codec)?;
                for name in ["stream", "late"] {
                    item[name] = self.field(given, name).ok_or_else(|| lacks(name, given))?.clone();
                }
                Ok(item)
            }
            // Of a list or set, Go tells the items with the whole entry only.
            ("(Bytes,Shape)", _) if self.language == Language::Go => Ok(self.entry(given, codec)),
            ("Bytes" | "Value" | "(Bytes,Shape)", _) => Ok(self.read_value(given, None, codec)),
            ("(Key,Entry)", Value::Array(pair)) => Ok(json!([pair[0], self.entry(&pair[1], codec)])),
            ("Moment" | "Deadline" | "Timestamp", _) => Ok(self.moment(given)),
            ("Position", Value::String(_)) => Ok(given.clone()),
            ("Position", _) => {
                let parts = self.fields(kind, given, codec)?;
                Ok(format!("{}-{}", parts["generation"], parts["revision"]).into())
            }
            ("Headers", Value::Array(headers)) => {
                Ok(headers.iter().filter_map(|header| self.header(header)).collect())
            }
            (record, Value::Array(_) | Value::Object(_)) if self.table["records"].get(record).is_some() => {
                self.fields(record, given, codec)
            }
            _ => Ok(given.clone()),
        }
    }

    /// The value of an entry, if that is given whole.
    fn entry(&self, given: &Value, codec: &str) -> Value {
        let value =
            self.field(given, "value").filter(|_| matches!(self.language, Language::Go | Language::Kotlin));
        self.read_value(value.unwrap_or(given), self.field(given, "shape"), codec)
    }

    /// All fields of a record, which are in their order or have names.
    fn fields(&self, kind: &str, given: &Value, codec: &str) -> Result<Value, String> {
        let one = |(place, (name, of)): (usize, &(&str, &str))| {
            let other = ITEM.iter().find(|(known, field, _)| (*known, *field) == (kind, *name));
            let called = other.filter(|_| self.language == Language::Go).map_or(*name, |(.., other)| other);
            // JavaScript leaves out what it has none of.
            let none = (self.language == Language::Node).then_some(&Value::Null);
            let found = given.get(place).or_else(|| self.field(given, called)).or(none);
            let found = found.ok_or_else(|| lacks(name, given))?;
            let shape = if *name == "value" { "shape".to_owned() } else { format!("{name}_shape") };
            let shown = match *of {
                "Bytes" | "Value" => self.read_value(found, self.field(given, &shape), codec),
                "Headers" if found.is_null() => json!({}),
                _ if self.language == Language::Go && is_none(of, found) => Value::Null,
                _ => self.shown(of, found, codec)?,
            };
            Ok(((*name).to_owned(), shown))
        };
        self.pairs(&["records", kind]).iter().enumerate().map(one).collect()
    }

    /// What a reader or a sink gave.
    pub(in crate::driver) fn item(&self, given: &Value, codec: &str) -> Result<Value, String> {
        let kind = self.field(given, "kind").ok_or_else(|| lacks("kind", given))?;
        let record = match kind.as_str() {
            Some("event") => "StreamEvent",
            Some("gap") => "Gap",
            _ => "Deleted",
        };
        let mut item = self.fields(record, given, codec)?;
        if let (Some("event"), Some(count)) = (kind.as_str(), self.field(given, "count")) {
            item["count"] = count.clone();
        }
        if let Some(ticket) = self.field(given, "ticket") {
            item["ticket"] = ticket.clone();
        }
        item["kind"] = kind.clone();
        Ok(item)
    }

    /// A moment in milliseconds since 1970; JSON has dates as text.
    fn moment(&self, given: &Value) -> Value {
        let date = given.as_str().and_then(|date| date.parse::<Timestamp>().ok());
        match (date, given.as_f64()) {
            (Some(date), _) => date.as_millisecond().into(),
            (None, Some(seconds)) if self.language == Language::Python => {
                ((seconds * 1e3).round() as i64).into()
            }
            _ => given.clone(),
        }
    }

    /// The field of this name as the language writes it: `first_missing`, `firstMissing` or `FirstMissing`.
    fn field<'a>(&self, given: &'a Value, name: &str) -> Option<&'a Value> {
        let is_it = |called: &str| match self.language {
            Language::Rust | Language::Python => called == name,
            // With the unit of a time behind it.
            Language::Node => snake(called.strip_suffix("Ms").unwrap_or(called)) == name,
            Language::Kotlin => snake(called) == name,
            Language::Go => called.eq_ignore_ascii_case(&name.replace('_', "")),
        };
        given.as_object()?.iter().find(|(called, _)| is_it(called)).map(|(_, found)| found)
    }

    fn header(&self, given: &Value) -> Option<(String, Value)> {
        let part = |place: usize, name: &str| given.get(place).or_else(|| self.field(given, name));
        Some((part(0, "name")?.as_str()?.to_owned(), self.read_value(part(1, "value")?, None, "bytes")))
    }

    /// A value or the items of a list or set, as bytes, or as JSON if that is the codec.
    fn read_value(&self, given: &Value, shape: Option<&Value>, codec: &str) -> Value {
        let bytes = match given {
            Value::Array(items) => {
                return items.iter().map(|item| self.read_value(item, None, codec)).collect();
            }
            Value::String(text) if self.language == Language::Go => STANDARD.decode(text).ok(),
            _ => from_hex(given),
        };
        let Some(bytes) = bytes.filter(|_| self.has_bytes_only()) else { return given.clone() };
        let shape = match shape.or_else(|| given.get("shape")).and_then(Value::as_str) {
            Some("list") => Shape::List,
            Some("set") => Shape::Set,
            _ => Shape::Plain,
        };
        let decoded = |bytes: &Bytes| match codec {
            "json" => serde_json::from_slice(bytes).unwrap_or_default(),
            _ => hex(bytes),
        };
        let entry = Entry { value: bytes.into(), shape, revision: 0, expires: None };
        entry.items().map_or_else(|| decoded(&entry.value), |items| items.iter().map(decoded).collect())
    }
}

/// Whether a field of this type is what Go has for none.
fn is_none(kind: &str, given: &Value) -> bool {
    given == "" || given == NEVER || kind == "Duration" && given == 0
}

/// A name in camel case as the description has it.
fn snake(name: &str) -> String {
    name.chars().fold(String::new(), |mut snake, letter| {
        if letter.is_ascii_uppercase() {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
        snake
    })
}

fn lacks(name: &str, given: &Value) -> String {
    format!("the answer has no {name}: {given}")
}
