//! Test tiers and skips. Plain `cargo test` runs the quick tests, and the text of an `#[ignore]` names a slower tier.

use std::io::Write;

/// Keeps a test out of plain `cargo test`, which has to pass on any machine.
///
/// # Panics
/// If plain `cargo test` runs the caller.
pub(crate) fn require_marker(reason: &str) {
    let program = std::env::current_exe().expect("a test knows its program");
    // The benchmarks and the scenarios use this crate too, and cargo takes their programs out of the folder where it builds them.
    let is_test = program.parent().is_some_and(|folder| folder.ends_with("out"));
    let runs_ignored = std::env::args().any(|word| word == "--ignored" || word == "--include-ignored");
    let is_plain_run = is_test && !runs_ignored && std::env::var_os("NEXTEST").is_none();
    assert!(!is_plain_run, "this test needs #[ignore = \"make ci-long: {reason}\"]");
}

/// Reports that the calling test, or one of its checks, cannot run. Rust's test harness has no such outcome,
/// so the runner of the tiers looks for this line.
///
/// # Panics
/// If the standard error stream is closed.
pub fn report_skip(reason: &str) {
    let thread = std::thread::current();
    let line = format!("\nSKIPPED {}: {reason}\n", thread.name().unwrap_or("a test"));
    // The harness would hide the output of `eprintln!` for a test that passes.
    std::io::stderr().write_all(line.as_bytes()).expect("a skip can be reported");
}

/// Returns `true`, and reports a skip, if this system has no `/proc` to measure a process by.
#[must_use]
pub fn skipped_without_proc() -> bool {
    let is_missing = !std::path::Path::new("/proc/self/status").exists();
    if is_missing {
        report_skip("it needs /proc");
    }
    is_missing
}
