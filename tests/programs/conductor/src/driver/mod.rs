//! Drivers: programs in each language that do what a request says.
//!
//! A step names an operation and gives its arguments by the names of the description, times in milliseconds with `_ms`
//! behind the name. A value is text, `{"hex"}`, or anything if the codec is JSON. The answer has the fields of a record;
//! anything else is its `value`, bytes as `{"hex"}`. The driver gets a call as its language has it, see `forms`.

mod forms;
mod handlers;
mod program;
mod session;

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::Value;
use tokio::process::Child;
use tokio::task::JoinHandle;

use crate::tier::Tier;
use forms::Forms;
use session::{Outcome, PATIENCE, Session};

pub use forms::{from_hex, hex};
pub use program::{Program, compile_kotlin};

/// If closing a scenario's connections takes longer, a new process is cheaper. No verdict depends on it.
const WORTH_WAITING: Duration = Duration::from_millis(500);

/// The languages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Language {
    /// The crate, by path.
    Rust,
    /// The wheel, in a fresh virtual environment.
    Python,
    /// The npm tarball, in an empty folder.
    Node,
    /// The Go module, through a file-system proxy.
    Go,
    /// The jar, installed by Maven.
    Kotlin,
}

impl Language {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Rust, Self::Python, Self::Node, Self::Go, Self::Kotlin];

    /// Its name in paths and on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Rust => "rust",
            Self::Python => "python",
            Self::Node => "node",
            Self::Go => "go",
            Self::Kotlin => "kotlin",
        }
    }

    /// Whether its driver gets transactions, steps and messages as lists, and the scope as an option, as the core does.
    const fn takes_lists(self) -> bool {
        matches!(self, Self::Rust | Self::Kotlin)
    }
}

/// Asks a driver beside others.
#[derive(Clone, Debug)]
pub struct Asker(Arc<Session>);

impl Asker {
    /// Does one step and waits for the answer, or for the error.
    ///
    /// # Errors
    /// If the driver dies or is silent, or if its answer lacks something.
    pub async fn ask(&self, operation: &str, on: &str, args: &Value) -> Result<Result<Value, Value>, String> {
        self.0.ask(operation, on, args, "").await
    }

    /// As [`Asker::ask`]; the driver keeps what it makes under a name.
    ///
    /// # Errors
    /// As there.
    pub async fn make(
        &self,
        operation: &str,
        on: &str,
        args: &Value,
        name: &str,
    ) -> Result<Result<Value, Value>, String> {
        self.0.ask(operation, on, args, name).await
    }
}

/// A running driver.
#[derive(Debug)]
pub struct Driver {
    language: Language,
    child: Child,
    session: Arc<Session>,
    /// Requests of streams that wait while other steps are done.
    asked: HashMap<String, JoinHandle<Result<Outcome, String>>>,
    /// The operation that closes each client and ring of this scenario, and its name.
    connections: Vec<(&'static str, String)>,
    /// Where it waits for the next scenario, if it is used again.
    idle: Weak<Mutex<Vec<Self>>>,
}

impl Driver {
    /// Starts a driver.
    ///
    /// # Errors
    /// Why it does not start.
    pub fn start(program: &Program) -> Result<Self, String> {
        if let Some(driver) = program.idle.lock().pop() {
            return Ok(driver);
        }
        let language = program.language;
        let mut child = program.command().spawn().map_err(|error| format!("{}: {error}", language.name()))?;
        let (Some(requests), Some(answers)) = (child.stdin.take(), child.stdout.take()) else {
            return Err("a driver without pipes".to_owned());
        };
        let session = Session::new(Forms::new(language, program.operations.clone()), requests, answers);
        Ok(Self {
            language,
            child,
            session,
            asked: HashMap::new(),
            connections: Vec::new(),
            idle: Arc::downgrade(&program.idle),
        })
    }

    /// Waits until a JVM has started, or has closed the objects of its last scenario.
    ///
    /// # Errors
    /// If the driver dies or is silent.
    pub async fn reset(&mut self) -> Result<(), String> {
        if self.language == Language::Kotlin {
            self.asked.drain().for_each(|(_, asked)| asked.abort());
            self.session.reset().await.map_err(|what| format!("the kotlin driver {what}"))?;
        }
        Ok(())
    }

    /// Does one step and waits for the answer, or for the error.
    ///
    /// # Errors
    /// If the driver dies or is silent, or if its answer lacks something.
    pub async fn ask(
        &mut self,
        operation: &str,
        on: Option<&str>,
        args: &Value,
        result: Option<&str>,
    ) -> Result<Result<Value, Value>, String> {
        let (on, name) = (on.unwrap_or_default(), result.unwrap_or_default());
        let done = match operation {
            "serving.seen" => Ok(Ok(self.session.handlers.seen(on))),
            "stream.request" | "store.apply" if !name.is_empty() => {
                self.begin(operation, on, args, name).await
            }
            "await" => match self.asked.remove(on) {
                Some(asked) => asked.await.map_err(|error| error.to_string())?,
                None => Err(format!("was not asked for {on}")),
            },
            _ if operation.ends_with(".next") => self.session.gather(operation, on, args).await,
            _ if operation.starts_with("job.") || operation.starts_with("command.") => {
                self.session.about_held(operation, on, args).await
            }
            _ => self.session.ask(operation, on, args, name).await,
        };
        if matches!(done, Ok(Ok(_))) && !name.is_empty() {
            match operation {
                "open" => self.connections.push(("client.close", name.to_owned())),
                "join_ring" | "connect_ring" => self.connections.push(("ring.close", name.to_owned())),
                _ => {}
            }
        }
        match done {
            Ok(outcome) => Ok(outcome),
            Err(what) => Err(format!("the {} driver {what}{}", self.language.name(), self.exit_note().await)),
        }
    }

    /// How its process has ended, if it has. A crash may print nothing.
    async fn exit_note(&mut self) -> String {
        match tokio::time::timeout(WORTH_WAITING, self.child.wait()).await {
            Ok(Ok(status)) => format!(" ({status})"),
            _ => String::new(),
        }
    }

    /// Begins a call whose answer another step waits for.
    async fn begin(
        &mut self,
        operation: &str,
        on: &str,
        args: &Value,
        name: &str,
    ) -> Result<Outcome, String> {
        let (session, on, args) = (self.session.clone(), on.to_owned(), args.clone());
        let operation = operation.to_owned();
        let mut asked: Pin<Box<dyn Future<Output = _> + Send>> =
            Box::pin(async move { session.ask(&operation, &on, &args, "").await });
        // So it is on its way before the next step.
        if let Ok(done) = tokio::time::timeout(Duration::from_millis(1), &mut asked).await {
            asked = Box::pin(async { done });
        }
        self.asked.insert(name.to_owned(), tokio::spawn(asked));
        Ok(Ok(Value::Null))
    }

    /// Asks it for several things at a time.
    #[must_use]
    pub fn asker(&self) -> Asker {
        Asker(self.session.clone())
    }

    /// The number of its process, as long as that runs.
    #[must_use]
    pub fn process(&self) -> Option<u32> {
        self.child.id()
    }

    /// Kills it, whatever it does.
    ///
    /// # Errors
    /// If it cannot be killed.
    pub async fn kill(mut self) -> Result<(), String> {
        self.child.kill().await.map_err(|error| format!("the {} driver: {error}", self.language.name()))
    }

    /// Closes what the scenario has opened, if the driver is to be reused. Returns whether it can play another.
    async fn clean_up(&mut self) -> Result<bool, String> {
        let connections = std::mem::take(&mut self.connections);
        match self.language {
            Language::Kotlin => self.reset().await.map(|()| true),
            Language::Python | Language::Node if !Tier::Full.is_selected() && self.asked.is_empty() => {
                let closed = tokio::time::timeout(WORTH_WAITING, self.close(&connections)).await;
                closed.unwrap_or(Ok(false))
            }
            _ => Ok(false),
        }
    }

    async fn close(&self, connections: &[(&str, String)]) -> Result<bool, String> {
        for (operation, name) in connections {
            if self.session.ask(operation, name, &Value::Null, "").await?.is_err() {
                return Ok(false);
            }
        }
        self.session.forget().await;
        Ok(true)
    }

    /// Lets it end by itself, as a program does at the end of its input. One that starts slowly is kept for the next scenario
    /// instead; in `make test-full` only a JVM is.
    ///
    /// # Errors
    /// If it hangs or fails.
    pub async fn finish(mut self) -> Result<(), String> {
        if let Some(idle) = self.idle.upgrade()
            && self.clean_up().await?
        {
            idle.lock().push(self);
            return Ok(());
        }
        self.session.end().await;
        let name = self.language.name();
        match tokio::time::timeout(PATIENCE, self.child.wait()).await {
            Ok(Ok(status)) if status.success() => Ok(()),
            Ok(status) => Err(format!("the {name} driver ended with {status:?}")),
            Err(_) => Err(format!("the {name} driver does not end")),
        }
    }
}
