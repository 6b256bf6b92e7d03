//! Process isolation, for tests that change or measure the state of their whole process.

use std::process::{Command, Stdio};

/// Set for a test that has been started in a process of its own.
const ISOLATED: &str = "PONOS_TEST_ISOLATED";

fn is_isolated() -> bool {
    std::env::var_os("NEXTEST").is_some() || std::env::var_os(ISOLATED).is_some()
}

/// The URL of a memory engine whose clock can be set forward.
///
/// # Panics
/// If the test shares its process. The clock is that of the whole process, so other tests would fail at random.
#[must_use]
pub fn test_clock_url() -> &'static str {
    assert!(is_isolated(), "a test that sets the clock has to begin with `ran_in_own_process`");
    "memory://?clock=test"
}

/// Runs the calling test in a child process if it may share this one with other tests, as under `cargo test`.
/// Returns `true` if it has done so, and the caller then returns. Under nextest each test has its own process already.
///
/// # Panics
/// If the test fails in the child process.
#[must_use]
pub fn ran_in_own_process() -> bool {
    if is_isolated() {
        return false;
    }
    let thread = std::thread::current();
    let test = thread.name().expect("a test's thread has the name of the test");
    let program = std::env::current_exe().expect("a test knows its program");
    let mut command = Command::new(program);
    command.args(["--exact", test, "--include-ignored"]).env(ISOLATED, "1");
    // A skip is reported there.
    command.stderr(Stdio::inherit());
    let output = command.output().expect("a test can be run again");
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && report.contains(" 1 passed"), "{report}");
    true
}
