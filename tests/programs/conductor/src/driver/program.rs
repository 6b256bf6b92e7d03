//! What starts the driver of each language.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::Value;
use tokio::process::Command;

use super::{Driver, Language};

/// The driver of a language, built against the installed package.
#[derive(Clone, Debug)]
pub struct Program {
    /// The language.
    pub language: Language,
    /// The program, and its file if it has an interpreter.
    command: Vec<PathBuf>,
    /// What operations take and give.
    pub(super) operations: Arc<Value>,
    /// Drivers that have played a scenario, and can play another.
    pub(super) idle: Arc<Mutex<Vec<Driver>>>,
}

impl Program {
    /// Makes the driver of a language ready to be started many times.
    ///
    /// # Errors
    /// What is missing, or that it does not build.
    pub fn prepare(language: Language, root: &Path) -> Result<Self, String> {
        let installed =
            std::env::var_os("PONOS_INSTALLED").map_or_else(|| root.join("target/installed"), PathBuf::from);
        let here = std::env::current_exe().map_err(|error| error.to_string())?;
        let command = match language {
            Language::Rust => vec![existing(here.with_file_name("driver"))?],
            Language::Python => {
                let interpreter = existing(installed.join("python/bin/python"))?;
                vec![interpreter, existing(root.join("tests/programs/drivers/python/driver.py"))?]
            }
            Language::Node => {
                build(root, &installed, language)?;
                vec!["node".into(), installed.join("node/programs/driver/driver.mjs")]
            }
            Language::Go => {
                build(root, &installed, language)?;
                vec![installed.join("go/programs/driver/driver")]
            }
            Language::Kotlin => {
                let options = compile_kotlin(root)?;
                vec!["java".into(), options.into(), "driver.DriverKt".into()]
            }
        };
        let operations = operations(root)?;
        Ok(Self { language, command, operations, idle: Arc::default() })
    }

    /// The same one, started by another command.
    #[must_use]
    pub fn after(&self, words: &[&str]) -> Self {
        let command = words.iter().map(PathBuf::from).chain(self.command.iter().cloned()).collect();
        Self { command, idle: Arc::default(), ..self.clone() }
    }

    /// Kills its idle drivers and waits for them, so that their processor time counts as this program's.
    pub async fn end(&self) {
        let idle = std::mem::take(&mut *self.idle.lock());
        for driver in idle {
            drop(driver.kill().await);
        }
    }

    /// The command that starts it, with pipes.
    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.command[0]);
        command.args(&self.command[1..]);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        command
    }
}

/// The arguments and results of each operation, and the fields of records.
pub(super) fn operations(root: &Path) -> Result<Arc<Value>, String> {
    let table = std::fs::read(root.join("tests/programs/drivers/operations.json"))
        .map_err(|error| error.to_string())?;
    serde_json::from_slice(&table).map(Arc::new).map_err(|error| error.to_string())
}

fn existing(path: PathBuf) -> Result<PathBuf, String> {
    let is_there = path.exists();
    is_there
        .then_some(path.clone())
        .ok_or_else(|| format!("{} is missing; `make package` makes it", path.display()))
}

/// Builds the driver of a language against its installed package, unless it is up to date.
fn build(root: &Path, installed: &Path, language: Language) -> Result<(), String> {
    let name = language.name();
    existing(installed.join(name))?;
    // The script changes its working directory.
    let installed = std::path::absolute(installed).map_err(|error| error.to_string())?;
    let status = std::process::Command::new(root.join("tools/test/programs.sh"))
        .args([name, "driver"])
        .env("PONOS_INSTALLED", installed)
        .status()
        .map_err(|error| format!("tools/test/programs.sh: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("the programs in {name} do not build")) }
}

/// Compiles Kotlin's tests, driver and docs' programs unless that is done, and returns the argument by which `java` finds them.
///
/// # Errors
/// If the jar is not installed, or they do not compile.
pub fn compile_kotlin(root: &Path) -> Result<String, String> {
    let installed = root.join("target/installed");
    build(root, &installed, Language::Kotlin)?;
    Ok(format!("@{}", installed.join("kotlin/tests/options").display()))
}
