//! What is said to a driver and by it, each a line of JSON.
//!
//! A request is `{"id", "do", "on", "args", "as"}`, with arguments as [`Forms`] have them. The driver keeps what it makes under
//! the name `as`, and answers `{"id", "ok", "error"}`. It does not wait for one request before it begins the next.
//!
//! `sink.next` and its like have `"within_ms"` too, a limit of their time, and answer a list of items, empty at the end. Events
//! are kept as `k/7`: the name of what gave them, and their number.
//!
//! When a handler is called, the driver says `{"called": "w/3", "event"}` and keeps what the handler was given under that name.
//! What lets the handler end is kept as `w/3/end`: it is asked for `call.end`, with a result or a failure.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{ChildStdin, ChildStdout};
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use super::forms::Forms;
use super::handlers::Handlers;

/// How long an answer may take.
pub(super) const PATIENCE: Duration = Duration::from_secs(300);

/// How long items may take: less than the default `ack_wait`, so that a redelivery cannot hide a lost event.
const ITEMS_WITHIN_MS: u64 = 20_000;

/// What a step has led to: its answer, or its error.
pub(crate) type Outcome = Result<Value, Value>;

/// What is going on with one driver.
#[derive(Debug)]
pub(super) struct Session {
    pub(super) forms: Forms,
    pub(super) handlers: Handlers,
    /// The calls of handlers that are being answered.
    handling: Mutex<JoinSet<()>>,
    requests: tokio::sync::Mutex<Option<ChildStdin>>,
    number: AtomicU64,
    /// Who waits for the answers, by their numbers; nobody when the driver has ended.
    waiting: Mutex<Option<HashMap<u64, oneshot::Sender<Value>>>>,
}

impl Session {
    pub(super) fn new(forms: Forms, requests: ChildStdin, answers: ChildStdout) -> Arc<Self> {
        let session = Arc::new(Self {
            forms,
            handlers: Handlers::default(),
            handling: Mutex::default(),
            requests: tokio::sync::Mutex::new(Some(requests)),
            number: AtomicU64::new(0),
            waiting: Mutex::new(Some(HashMap::new())),
        });
        tokio::spawn(session.clone().listen(answers));
        session
    }

    /// Hands out answers, and does what handlers are called for.
    async fn listen(self: Arc<Self>, answers: ChildStdout) {
        let mut lines = BufReader::new(answers).lines();
        while let Ok(Some(line)) = lines.next_line().await {
            let said: Value = serde_json::from_str(&line).unwrap_or_else(|_| json!({"error": line}));
            if said["called"].is_string() {
                let mut handling = self.handling.lock();
                while handling.try_join_next().is_some() {}
                handling.spawn(self.clone().handle(said));
                continue;
            }
            let number = said["id"].as_u64().unwrap_or_default();
            if let Some(waits) = self.waiting.lock().as_mut().and_then(|waiting| waiting.remove(&number)) {
                // Nobody waits any more for what took too long.
                let _ = waits.send(said);
            }
        }
        *self.waiting.lock() = None;
    }

    /// Lets the driver close all that it has opened, and forgets it.
    pub(super) async fn reset(&self) -> Result<(), String> {
        self.request(json!({"do": "reset"})).await?.map_err(|error| error.to_string())?;
        self.forget().await;
        Ok(())
    }

    /// Forgets the objects and handlers of a scenario.
    pub(super) async fn forget(&self) {
        let mut handling = std::mem::take(&mut *self.handling.lock());
        handling.shutdown().await;
        self.handlers.clear();
        self.forms.clear();
    }

    /// Ends the input of the driver, and so the driver.
    pub(super) async fn end(&self) {
        self.requests.lock().await.take();
    }

    /// Does one step.
    ///
    /// # Errors
    /// If the driver dies or is silent, or if its answer lacks something.
    pub(super) async fn ask(
        &self,
        operation: &str,
        on: &str,
        args: &Value,
        name: &str,
    ) -> Result<Outcome, String> {
        self.forms.check(operation, args)?;
        let codec = self.forms.codec(on, args);
        let mut request = self.forms.call(operation, on, args, name);
        if operation == "store.define" {
            self.handlers.stateful.lock().insert(name.to_owned());
        }
        if !name.is_empty() {
            let scope = if operation == "client.scope" { &args["name"] } else { &Value::Null };
            self.forms.opens(name, codec.clone(), scope);
            request["as"] = name.into();
        }
        match self.request(request).await? {
            Ok(_) if !name.is_empty() => Ok(Ok(Value::Null)),
            Ok(answer) => self.forms.answer(operation, &codec, &answer).map(Ok),
            Err(error) => Ok(Err(error)),
        }
    }

    /// Takes so many items as `events`: fewer only at the end, or when their time is over if that is expected.
    pub(super) async fn gather(&self, operation: &str, on: &str, args: &Value) -> Result<Outcome, String> {
        let (codec, mut events) = (self.forms.codec(on, args), Vec::new());
        let count = args["count"].as_u64().unwrap_or(1) as usize;
        let end =
            Instant::now() + Duration::from_millis(args["within_ms"].as_u64().unwrap_or(ITEMS_WITHIN_MS));
        while events.len() < count {
            let left = end.saturating_duration_since(Instant::now()).as_millis().max(1) as u64;
            let most = (count - events.len()).into();
            let mut request = self.forms.then(json!({"object": on}), operation, vec![most]);
            (request["as"], request["within_ms"]) = (on.into(), left.into());
            let answer = match self.request(request).await? {
                Ok(answer) => self.forms.answer(operation, &codec, &answer)?,
                Err(error) if error["kind"] == "timeout" && args["ends"] == true => break,
                Err(mut error) => {
                    error["events"] = events.into();
                    return Ok(Err(error));
                }
            };
            match answer["value"].as_array() {
                Some(items) if !items.is_empty() => events.extend(items.iter().cloned()),
                _ => break,
            }
        }
        self.forms.gave(on, &mut events);
        Ok(Ok(json!({"events": events})))
    }

    /// Sends a request and waits for its answer.
    pub(super) async fn request(&self, mut request: Value) -> Result<Outcome, String> {
        let number = self.number.fetch_add(1, Ordering::Relaxed) + 1;
        request["id"] = number.into();
        let (waits, answer) = oneshot::channel();
        let ended = || format!("ended at {}", request["do"]);
        self.waiting.lock().as_mut().ok_or_else(ended)?.insert(number, waits);
        let line = format!("{request}\n");
        if let Some(requests) = &mut *self.requests.lock().await {
            requests.write_all(line.as_bytes()).await.map_err(|error| format!("is gone: {error}"))?;
            requests.flush().await.map_err(|error| format!("is gone: {error}"))?;
        }
        let answer = tokio::time::timeout(PATIENCE, answer).await;
        let answer = answer.map_err(|_| format!("does not answer {request}"))?.map_err(|_| ended())?;
        match (answer.get("ok"), &answer["error"]) {
            (Some(ok), Value::Null) => Ok(Ok(ok.clone())),
            (_, error) => self.forms.error(error).map(Err),
        }
    }
}
