//! The Rust driver of the scenarios: does what a request says with the operations that all languages call, and asserts
//! nothing.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "a program speaks by printing")]

use std::collections::HashMap;
use std::sync::LazyLock;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::{Error, ErrorKind, Result, Shape};
use ponos_bindings_core::{Language, Object, Plain, Submitted, speak, submit};
use serde_json::{Value, json};
use tokio::sync::oneshot;

mod handlers;
mod values;

/// What requests have made, by its names; what needs no object is done on nothing.
static OBJECTS: LazyLock<Mutex<HashMap<String, Object>>> = LazyLock::new(Mutex::default);

#[tokio::main]
async fn main() {
    // Options have the names of the description, and times are in milliseconds.
    speak(Language::Go);
    for line in std::io::stdin().lines() {
        let request: Value = serde_json::from_str(&line.expect("a line")).expect("a request");
        tokio::spawn(async move {
            let answer = match run(&request).await {
                Ok(done) => json!({"id": request["id"], "ok": done}),
                Err(error) => json!({"id": request["id"], "error": {
                    "kind": error.kind().as_str(), "message": error.to_string(), "maybe_applied": error.maybe_applied()}}),
            };
            println!("{answer}");
        });
    }
}

async fn run(request: &Value) -> Result<Value> {
    let text = |field: &Value| field.as_str().unwrap_or_default().to_owned();
    let [operation, on, name] = [&request["do"], &request["on"]["object"], &request["as"]].map(text);
    let of = OBJECTS.lock().get(&on).cloned().unwrap_or_default();
    let within = Duration::from_millis(request["within_ms"].as_u64().unwrap_or(3_600_000));
    let args = values::list(&request["args"]);
    let done = match &*operation {
        "call.end" => handlers::end(&on, &request["args"]),
        // Whatever is opened there says so by an option.
        "client.scope" => Plain::Object(of),
        "map.revision" => match ask(&of, "map.position", args, within).await? {
            Plain::List(mut position) => position.pop().unwrap_or_default(),
            other => other,
        },
        "map.items_of" => match ask(&of, "map.get", args, within).await? {
            Plain::Value(_, Shape::Plain) => Plain::Nil,
            items => items,
        },
        _ => ask(&of, &operation, args, within).await?,
    };
    if let Plain::Object(made) = &done {
        OBJECTS.lock().insert(name.clone(), made.clone());
        handlers::attend(made.clone(), name);
    }
    Ok(values::show(done))
}

/// Does an operation of the description, if that takes no longer.
async fn ask(on: &Object, operation: &str, args: Vec<Plain>, within: Duration) -> Result<Plain> {
    let (sender, mut receiver) = oneshot::channel();
    let cancel = match submit(on, operation, args, move |result| drop(sender.send(result))) {
        Submitted::Ready(result) => return result,
        Submitted::Pending(cancel) => cancel,
    };
    let late = |_| Error::new(ErrorKind::Timeout, "nothing came in time");
    if let Ok(result) = tokio::time::timeout(within, &mut receiver).await {
        return result.map_err(|_| Error::closed("nobody answers"))?;
    }
    cancel.cancel();
    receiver.await.map_err(|_| Error::closed("nobody answers"))?.map_err(late)
}
