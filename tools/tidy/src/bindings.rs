//! Line limits of the scenario drivers, and of the applications that come with a binding.

use crate::expect_none;
use crate::sizes::lines_of_code;
use crate::tree;

/// The folder of `ponos.App`, its child processes and the command `ponos`, and its most lines of code. It is an application of the Python
/// binding and no part of it: `bindings-python/tests/test_app.py` checks that it uses only what every program can use.
const PYTHON_APP: (&str, usize) = ("bindings-python/python/ponos/app/", 1_900);

/// The backend for Django's tasks, and its most lines of code. It is optional, and runs on `ponos.App`: it has no worker of its own.
const DJANGO: (&str, usize) = ("bindings-python/python/ponos/django/", 560);

/// The adapters to OpenTelemetry, and the most lines of code of each. They are optional applications of a binding, which never loads them.
/// Each has the rules for links and errors itself, because it works on the types of its language's OpenTelemetry.
const TRACING: ([&str; 3], usize) =
    (["bindings-python/python/ponos/otel.py", "bindings-node/ts/otel.ts", "bindings-go/otelponos/"], 220);

/// The drivers of the scenarios, and the most lines that each may have. They call every operation by its name; what they call it
/// with, and what they answer, is brought into form once for all, in `tests/src/driver/forms`.
const DRIVERS: [(&str, usize); 4] = [
    ("tests/drivers/python/", 110),
    ("tests/drivers/node/", 100),
    ("tests/drivers/go/", 205),
    ("tests/src/bin/driver/", 200),
];

#[test]
fn drivers_know_no_operation() {
    let most = |(folder, most): &(&str, usize)| {
        let lines = lines_within(folder);
        assert!(lines > 0, "there is no driver in {folder}");
        println!("{folder}: {lines} lines");
        (lines > *most).then(|| format!("{folder}: {lines} lines, not {most}"))
    };
    let offenders: Vec<String> = DRIVERS.iter().filter_map(most).collect();
    expect_none("a driver does operations by their names, without a line for each:", &offenders);
}

#[test]
fn no_application_of_a_binding_has_too_many_lines_of_code() {
    for (folder, most) in applications() {
        let lines = lines_within(folder);
        println!("{folder}: {lines} lines");
        assert!((1..=most).contains(&lines), "{folder}: {lines} lines, not 1 to {most}");
    }
}

fn applications() -> impl Iterator<Item = (&'static str, usize)> {
    TRACING.0.into_iter().map(|path| (path, TRACING.1)).chain([PYTHON_APP, DJANGO])
}

fn lines_within(folder: &str) -> usize {
    let counts = |source: &&tree::Source| {
        let language = matches!(source.extension(), "rs" | "py" | "pyi" | "ts" | "go" | "mjs");
        let is_driver = source.path.starts_with("tests/");
        language
            && source.path.starts_with(folder)
            && (is_driver || !source.is_test())
            && !source.is_generated()
            && !source.is_deprecated()
    };
    tree::files().iter().filter(counts).map(lines_of_code).sum()
}
