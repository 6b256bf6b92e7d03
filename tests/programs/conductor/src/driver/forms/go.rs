//! What Go has in a form of its own: names of methods, and options, each a call of the function that makes it.

use serde_json::{Value, json};

/// Operations whose option is an argument, and what they are called with it.
const ARGUMENTS: [(&str, &str); 3] =
    [("sink.nack", "NackAfter"), ("stream.request", "Request"), ("task.result", "ResultWithin")];

/// A call of a method, or of a function of the driver.
pub(super) fn call(operation: &str, on: &Value, mut args: Vec<Value>) -> Value {
    let options = args.last().and_then(Value::as_array).cloned().unwrap_or_default();
    if let (Some((_, name)), [option]) = (ARGUMENTS.iter().find(|(known, _)| *known == operation), &*options)
    {
        let last = args.len() - 1;
        args[last] = option["args"][0].clone();
        return json!({"do": name, "on": on, "args": args});
    }
    match operation {
        "map.watch" => {
            json!({"do": "Watch", "args": [on, args[0], options.first()]})
        }
        _ => json!({"do": method(operation), "on": on, "args": args}),
    }
}

/// What a method is called; of a list or set, only an entry tells the items.
fn method(operation: &str) -> String {
    match operation.rsplit('.').next().unwrap_or_default() {
        "id" => "ID".to_owned(),
        "ttl" => "TTL".to_owned(),
        "pubsub" => "PubSub".to_owned(),
        "ended" => "Wait".to_owned(),
        "get" if operation == "map.get" => "Entry".to_owned(),
        name => {
            let words = name.split('_').map(|word| word[..1].to_uppercase() + &word[1..]);
            words.collect()
        }
    }
}

/// Options, each by the function of its name and type.
pub(super) fn options<'a>(given: impl Iterator<Item = (&'a str, &'a str, Value)>) -> Value {
    given.flat_map(|(name, kind, given)| option(name, kind, given)).collect()
}

fn option(name: &str, kind: &str, given: Value) -> Vec<Value> {
    let made = |what: &str, args: Value| json!({"do": format!("{name} {what}"), "args": args});
    match (kind, given) {
        ("bool", keep) if name == "keep_result" => vec![made(kind, json!([keep]))],
        ("bool", Value::Bool(true)) => vec![made(kind, json!([]))],
        ("bool", _) => vec![],
        ("Headers" | "Defaults", Value::Array(pairs)) => {
            pairs.into_iter().map(|pair| made(kind, pair)).collect()
        }
        ("Start", Value::Object(start)) => {
            start.iter().map(|(place, given)| made(place, json!([given]))).collect()
        }
        ("Start", word) => vec![made(word.as_str().unwrap_or_default(), json!([]))],
        ("From", Value::String(place)) => match place.split_once('-') {
            None => vec![made(&place, json!([]))],
            Some((generation, revision)) => {
                let [generation, revision] = [generation, revision].map(|part| part.parse().unwrap_or(0_u64));
                vec![made("position", json!([{"generation": generation, "revision": revision}]))]
            }
        },
        ("From", revision) => vec![made("revision", json!([revision]))],
        (_, given) => vec![made(kind, json!([given]))],
    }
}

/// The headers of a message, which are fields there.
pub(super) fn headers(pairs: &Value) -> Value {
    let pairs = pairs.as_array().into_iter().flatten();
    pairs.map(|pair| json!({"name": pair[0], "value": pair[1]})).collect()
}

/// The filters of a watch: a key passes if one of them matches.
pub(super) fn filters(given: &Value) -> Value {
    let made = |what: &str, text: &Value| json!({"do": format!("filter {what}"), "args": [text]});
    match given {
        Value::Array(keys) => keys.iter().map(|key| made("key", key)).collect(),
        Value::Object(parts) => parts.iter().map(|(kind, text)| made(kind, text)).collect(),
        pattern => json!([pattern]),
    }
}
