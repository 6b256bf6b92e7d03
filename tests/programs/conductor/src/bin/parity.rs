//! Compares the names of the operations (docs/api.md) with those of the installed packages: `parity [language…]`.
#![allow(clippy::print_stdout, reason = "a program prints")]

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, ExitCode};

use ponos_tests::driver::{Language, compile_kotlin};
use ponos_tests::parity::{self, Table};
use ponos_tests::report::Report;

fn main() -> ExitCode {
    let wanted: Vec<String> = std::env::args().skip(1).collect();
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    let root = std::fs::canonicalize(root).expect("PONOS_ROOT is a folder");
    let read = |file| std::fs::read_to_string(root.join(file)).expect("it is there");
    let table = Table::read(&read("tests/programs/drivers/operations.json"), &read("docs/names.toml"))
        .expect("the names");
    let mut report = Report::default();
    for language in Language::ALL {
        if !wanted.is_empty() && !wanted.iter().any(|name| name == language.name()) {
            continue;
        }
        let compared = names(language, &root, &table).and_then(|names| {
            println!("{}: {} public names", language.name(), names.len());
            let found = parity::differences(language.name(), &table, &names);
            if found.is_empty() { Ok(()) } else { Err(found.join("\n")) }
        });
        report.add(language.name(), compared);
    }
    report.end()
}

/// The files with the public methods of Rust, from `core/src`.
const RUST_FILES: &[&str] = &[
    "../../apps/src/limiter/mod",
    "../../apps/src/limiter/together",
    "../../apps/src/limiter/wait",
    "../../apps/src/pubsub/mod",
    "../../cli/src/dashboard/mod",
    "../../cli/src/exporter",
    "client",
    "client/backup",
    "client/destroy",
    "client/inspect",
    "client/metrics",
    "map/read",
    "map/snapshot",
    "map/typed",
    "map/watch",
    "map/write",
    "map/conditional",
    "map/handle",
    "pool/attempts",
    "pool/backlog",
    "pool/bulk",
    "pool/errors",
    "pool/find",
    "pool/history",
    "pool/log",
    "pool/overview",
    "pool/pause",
    "pool/why",
    "pool/batch",
    "pool/checkpoints",
    "pool/enqueue",
    "pool/info",
    "pool/limits",
    "pool/mailbox",
    "pool/mod",
    "pool/readiness",
    "pool/reconcile",
    "pool/resident",
    "pool/resume",
    "pool/schedule",
    "pool/statements",
    "pool/task",
    "pool/worker/children",
    "pool/worker/compensation",
    "pool/worker/dead_letters",
    "pool/worker/job",
    "pool/worker/messages",
    "pool/worker/mod",
    "pool/worker/once",
    "pool/worker/resident",
    "pool/worker/step_retries",
    "pool/worker/waits",
    "pool/workers",
    "../crates/ring/src/ring/channel",
    "../crates/ring/src/ring/command",
    "../crates/ring/src/ring/entries",
    "../crates/ring/src/ring/key_state",
    "../crates/ring/src/ring/metrics",
    "../crates/ring/src/ring/leave",
    "../crates/ring/src/ring/mod",
    "../crates/ring/src/ring/multistore",
    "../crates/ring/src/ring/stateful",
    "../crates/ring/src/ring/store",
    "step/ack",
    "step/mod",
    "stream/edit",
    "stream/handle",
    "stream/info",
    "stream/history",
    "stream/inspect",
    "stream/redrive",
    "stream/merge",
    "stream/mod",
    "stream/publish",
    "stream/reader",
    "stream/reply",
    "stream/serve",
    "stream/sink",
];

/// The public names of a language's package.
fn names(language: Language, root: &Path, table: &Table) -> Result<BTreeSet<String>, String> {
    let installed = root.join("target/installed");
    let lines = |text: String| text.lines().map(str::to_owned).collect();
    match language {
        Language::Rust => {
            let texts = RUST_FILES
                .iter()
                .map(|file| std::fs::read_to_string(root.join("core/src").join(format!("{file}.rs"))));
            let texts = texts.collect::<Result<Vec<_>, _>>().map_err(|error| error.to_string())?;
            Ok(parity::rust(&texts.concat()))
        }
        Language::Python => {
            let program = installed.join("python/bin/python");
            said(Command::new(program).arg(root.join("tests/programs/names/names.py"))).map(lines)
        }
        Language::Node => {
            // An import is looked for upwards from the file that has it.
            let copy = installed.join("node/names.mjs");
            std::fs::copy(root.join("tests/programs/names/names.mjs"), &copy)
                .map_err(|error| error.to_string())?;
            said(Command::new("node").arg(copy)).map(lines)
        }
        // Its classes are generated whole, so only the names of the table can be wrong.
        Language::Kotlin => {
            let options = compile_kotlin(root)?;
            let names = said(Command::new("java").args([&options, "driver.AnswersKt"])).map(lines)?;
            Ok(&names & &table.names.values().filter_map(|row| row.get("kotlin").cloned()).collect())
        }
        Language::Go => {
            let mut doc = Command::new("go");
            doc.args(["doc", "-all", "github.com/ponos-dev/ponos-go"]);
            doc.current_dir(installed.join("go")).env("GOENV", installed.join("go/goenv"));
            // The scenarios' driver is built with all options of the description.
            let options = std::fs::read_to_string(root.join("tests/programs/drivers/go/options.go"));
            let options = parity::go_options(&options.map_err(|error| error.to_string())?);
            said(&mut doc).map(|text| &parity::go(&text) - &options)
        }
    }
}

fn said(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| format!("{command:?}: {error}"))?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into_owned());
    }
    String::from_utf8(output.stdout).map_err(|error| error.to_string())
}
