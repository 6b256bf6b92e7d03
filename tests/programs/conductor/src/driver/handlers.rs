//! What handlers do, whatever their language: a payload or the kind of a task says it.
//!
//! An event `fail` fails once, and `hang` is never done with. A task `hold` is kept until a step ends it, `fail` fails once,
//! and `room` is a resident that knows the last message; any other gives back its payload. A command with state `hold` is kept too;
//! any other keeps its payload and returns the state before, but `fail` fails after that.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::Notify;

use super::forms::text;
use super::session::{Outcome, PATIENCE, Session};

/// What handlers have been called for.
#[derive(Debug, Default)]
pub(super) struct Handlers {
    /// The payloads of events, by the group that is served.
    seen: Mutex<HashMap<String, Vec<String>>>,
    /// The tasks that are kept, by their worker.
    held: Mutex<HashMap<String, VecDeque<String>>>,
    holds: Notify,
    /// The workers whose handlers get commands with state.
    pub(super) stateful: Mutex<HashSet<String>>,
}

impl Handlers {
    /// The payloads that a group was called for, in the order of the alphabet.
    pub(super) fn seen(&self, group: &str) -> Value {
        let mut seen = self.seen.lock().get(group).cloned().unwrap_or_default();
        seen.sort();
        json!({"value": seen})
    }

    pub(super) fn clear(&self) {
        self.seen.lock().clear();
        self.held.lock().clear();
        self.stateful.lock().clear();
    }

    fn hold(&self, worker: &str, job: &str) {
        self.held.lock().entry(worker.to_owned()).or_default().push_back(job.to_owned());
        self.holds.notify_waiters();
    }

    /// The task of a worker that steps are about, until one ends it.
    pub(super) async fn held(&self, worker: &str) -> String {
        loop {
            let holds = self.holds.notified();
            if let Some(job) = self.held.lock().get(worker).and_then(VecDeque::front) {
                return job.clone();
            }
            holds.await;
        }
    }
}

impl Session {
    /// Does what a handler was called for, and says how it ends.
    pub(super) async fn handle(self: Arc<Self>, said: Value) {
        let call = said["called"].as_str().unwrap_or_default();
        let (of, _) = call.split_once('/').unwrap_or_default();
        let is_stateful = self.handlers.stateful.lock().contains(of);
        let end = match self.forms.item(&said["event"], "bytes") {
            Ok(event) => self.see(of, &event),
            Err(_) if is_stateful => self.swap(of, call).await,
            Err(_) => self.run(of, call).await,
        };
        if let Some(end) = end {
            // The driver may have ended, or cancelled the call.
            let _ = self.ended(call, end).await;
        }
    }

    /// Does a step on the task that a worker keeps, and perhaps lets its handler return.
    pub(super) async fn about_held(
        &self,
        operation: &str,
        worker: &str,
        args: &Value,
    ) -> Result<Outcome, String> {
        let held = tokio::time::timeout(PATIENCE, self.handlers.held(worker)).await;
        let job = held.map_err(|_| format!("has no task for {operation}"))?;
        let done = self.ask(operation, &job, args, "").await?;
        if done.is_ok() && args["ends"] == true {
            self.handlers.held.lock().get_mut(worker).and_then(VecDeque::pop_front);
            self.ended(&job, Ok(Value::Null)).await?;
        }
        Ok(done)
    }

    /// Ends a call, with its result or with what it says of its failure.
    async fn ended(&self, call: &str, end: Result<Value, &str>) -> Result<(), String> {
        let (result, failure) =
            end.map_or_else(|failure| (Value::Null, Some(failure)), |result| (result, None));
        let result = if result.is_null() {
            result
        } else {
            self.forms.value(&result, &self.forms.codec(call, &Value::Null))
        };
        let request = self.forms.then(
            json!({"object": format!("{call}/end")}),
            "call.end",
            vec![result, failure.into()],
        );
        self.request(request).await?.map(drop).map_err(|error| error.to_string())
    }

    /// How the handler of an event ends.
    fn see(&self, group: &str, event: &Value) -> Option<Result<Value, &'static str>> {
        let payload = text(&event["value"]);
        self.handlers.seen.lock().entry(group.to_owned()).or_default().push(payload.clone());
        match (&*payload, event["count"].as_u64()) {
            ("fail", Some(1)) => Some(Err("as it was told")),
            ("hang", _) => None,
            _ => Some(Ok(Value::Null)),
        }
    }

    /// How the handler of a task ends.
    async fn run(&self, worker: &str, job: &str) -> Option<Result<Value, &'static str>> {
        let kind = self.about(job, "job.kind", &Value::Null).await?;
        let attempt = self.about(job, "job.attempt", &Value::Null).await?;
        match (kind.as_str()?, attempt.as_u64()?) {
            ("fail", 1) => Some(Err("as it was told")),
            ("hold", _) => {
                self.handlers.hold(worker, job);
                None
            }
            ("room", _) => self.reside(job).await.or(Some(Err("it was interrupted"))),
            _ => Some(Ok(self.about(job, "job.payload", &Value::Null).await?)),
        }
    }

    /// How the handler of a command with state ends.
    async fn swap(&self, worker: &str, command: &str) -> Option<Result<Value, &'static str>> {
        let name = self.about(command, "command.name", &Value::Null).await?;
        if name == "hold" {
            self.handlers.hold(worker, command);
            return None;
        }
        let before = self.about(command, "command.state", &Value::Null).await?;
        let payload = self.about(command, "command.payload", &Value::Null).await?;
        self.about(command, "command.keep", &json!({"state": payload})).await?;
        Some(if name == "fail" { Err("as it was told") } else { Ok(before) })
    }

    /// A resident that knows the last message; nothing if it is interrupted.
    async fn reside(&self, job: &str) -> Option<Result<Value, &'static str>> {
        while self.about(job, "job.receive", &Value::Null).await? == true {
            if self.about(job, "job.asks", &Value::Null).await? == true {
                let kept = self.about(job, "job.kept", &Value::Null).await?;
                self.about(job, "job.answer", &json!({"payload": kept})).await?;
            } else {
                let message = self.about(job, "job.message", &Value::Null).await?;
                self.about(job, "job.keep", &json!({"state": message})).await?;
            }
        }
        Some(Ok(Value::Null))
    }

    /// What a task says, or does; nothing if it cannot.
    async fn about(&self, job: &str, operation: &str, args: &Value) -> Option<Value> {
        let mut answer = self.ask(operation, job, args, "").await.ok()?.ok()?;
        Some(answer["value"].take())
    }
}
