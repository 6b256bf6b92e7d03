//! Bounds in real time. `make test-full` checks them, one test at a time; `make ci` has their twins in `sim/tests`.

use std::time::Duration;

use crate::tiers::{report_skip, require_marker};

/// tools/test/rust_tests.py selects by these words.
const REASON: &str = "it has a bound in real time";

/// Whether bounds in real time are checked in this run: `PONOS_QUIET` says that the machine does nothing else.
/// Otherwise it reports a skip.
///
/// # Panics
/// If the test is not marked for it. `make test-full` selects by the marker, so the bound would never be checked.
#[must_use]
pub fn checks_real_time() -> bool {
    if let (Ok(test), Ok(marked)) =
        (std::env::var("NEXTEST_TEST_NAME"), std::env::var("PONOS_REAL_TIME_TESTS"))
    {
        let is_marked = marked.split(' ').any(|name| name == test);
        assert!(is_marked, "the #[ignore] of {test} has to give the reason \"{REASON}\"");
    }
    require_marker(REASON);
    let is_quiet = std::env::var_os("PONOS_QUIET").is_some();
    if !is_quiet {
        report_skip("its bound in real time is for the quiet stage of make test-full");
    }
    is_quiet
}

/// Asserts that `took` is within `bound`, in runs that [check real time](checks_real_time).
///
/// # Panics
/// If it is not.
#[track_caller]
pub fn real_time_bound(took: Duration, bound: Duration) {
    if checks_real_time() {
        assert!(took <= bound, "it took {took:?}, and the bound is {bound:?}");
    }
}
