//! Handlers as other languages have them: they are called for what is fetched, and end when a request says how.

use ponos::stream::{CancelLevel, Item};
use ponos_bindings_core::api::{Serving, Worker};
use ponos_bindings_core::args::{CallEnd, Max};
use ponos_bindings_core::items::Given;
use ponos_bindings_core::{Object, Plain};
use ponos_tests::driver::from_hex;
use serde_json::{Value, json};

use super::{OBJECTS, values};

/// Says which handlers are called, if this has any.
pub(crate) fn attend(of: Object, name: String) {
    drop(tokio::spawn(async move {
        while turn(&of, &name, 64, Vec::new()).is_some() {
            match of.clone() {
                Object::Serving(group) => group.ready().await,
                Object::Worker(worker) => drop(Worker(worker).wait().await),
                _ => {}
            }
        }
    }));
}

/// Reports handler results and fetches a batch of up to `most` calls; `None` after shutdown.
fn turn(of: &Object, name: &str, most: usize, ends: Vec<CallEnd>) -> Option<()> {
    let mut told = match of.clone() {
        Object::Serving(group) => {
            let fetched = Serving(group).turn(Max(most), ends).ok()??;
            for (call, event) in (fetched.first..).zip(fetched.begins) {
                let event = values::item(Item::Event(Given::Delivery(event)));
                println!("{}", json!({"called": format!("{name}/{call}"), "event": event}));
            }
            fetched.ends
        }
        Object::Worker(worker) => {
            let fetched = Worker(worker).turn(Max(most), ends).ok()??;
            for (call, job) in (fetched.first..).zip(fetched.begins) {
                let name = format!("{name}/{call}");
                OBJECTS.lock().insert(name.clone(), Object::Job(job.into()));
                println!("{}", json!({"called": name}));
            }
            fetched.ends
        }
        _ => return None,
    };
    // A handler may finish while what has called it is closing.
    told.retain(|(_, reason)| reason.level() != CancelLevel::Draining);
    let cancelled = told.iter().map(|(call, _)| CallEnd(*call, Err("it was cancelled".to_owned())));
    if told.is_empty() { Some(()) } else { turn(of, name, 0, cancelled.collect()) }
}

/// Ends a call with a result or a failure.
pub(crate) fn end(call: &str, args: &Value) -> Plain {
    let (of, call) = call.trim_end_matches("/end").split_once('/').unwrap_or_default();
    let (call, result) = (call.parse().unwrap_or_default(), from_hex(&args[0]).unwrap_or_default());
    let end = args[1].as_str().map_or(Ok(result.into()), |failure| Err(failure.to_owned()));
    let object = OBJECTS.lock().get(of).cloned();
    object.and_then(|object| turn(&object, of, 0, vec![CallEnd(call, end)]));
    Plain::Nil
}
