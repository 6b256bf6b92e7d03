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
    "../crates/ring/src/ring/channel",
    "../crates/ring/src/ring/command",
    "../crates/ring/src/ring/key_state",
    "../crates/ring/src/ring/leave",
    "../crates/ring/src/ring/metrics",
    "../crates/ring/src/ring/mod",
    "../crates/ring/src/ring/stateful",
    "../crates/ring/src/ring/stores/entries",
    "../crates/ring/src/ring/stores/multistore",
    "../crates/ring/src/ring/stores/store",
    "client",
    "client/backup",
    "client/destroy",
    "client/inspect",
    "client/metrics",
    "map/conditional",
    "map/handle",
    "map/read",
    "map/snapshot",
    "map/typed",
    "map/watch",
    "map/write",
    "pool/control/budgets",
    "pool/control/bulk",
    "pool/control/limits",
    "pool/control/pause",
    "pool/control/resume",
    "pool/control/task",
    "pool/control/workers",
    "pool/durable/branches",
    "pool/durable/calls/budgets",
    "pool/durable/calls/children",
    "pool/durable/calls/dead_letter",
    "pool/durable/calls/effects",
    "pool/durable/calls/inputs",
    "pool/durable/calls/messages",
    "pool/durable/calls/once",
    "pool/durable/calls/output",
    "pool/durable/calls/step_retries",
    "pool/durable/calls/tokens",
    "pool/durable/calls/versions",
    "pool/durable/calls/waits",
    "pool/durable/compensation",
    "pool/durable/mailbox",
    "pool/durable/signals",
    "pool/inspect/attempts",
    "pool/inspect/backlog",
    "pool/inspect/checkpoints",
    "pool/inspect/errors",
    "pool/inspect/find",
    "pool/inspect/history",
    "pool/inspect/info",
    "pool/inspect/limits",
    "pool/inspect/log",
    "pool/inspect/overview",
    "pool/inspect/replay_check",
    "pool/inspect/why",
    "pool/inspect/workers",
    "pool/mod",
    "pool/produce/batch",
    "pool/produce/enqueue",
    "pool/produce/schedule",
    "pool/produce/statements",
    "pool/produce/output",
    "pool/produce/task",
    "pool/resident/dispatch",
    "pool/resident/handler",
    "pool/resident/readiness",
    "pool/resident/reconcile",
    "pool/shared/checkpoints",
    "pool/shared/members",
    "pool/shared/task",
    "pool/worker/handlers",
    "pool/worker/gather",
    "pool/worker/job",
    "pool/worker/mod",
    "step/ack",
    "step/mod",
    "stream/control/edit",
    "stream/control/redrive",
    "stream/handle",
    "stream/inspect/history",
    "stream/inspect/info",
    "stream/inspect/reads",
    "stream/merge",
    "stream/mod",
    "stream/produce/publish",
    "stream/produce/reply",
    "stream/reader",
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
