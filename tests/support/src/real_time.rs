//! Bounds in real time. `make test-full` checks them, one test at a time; `make test` has their twins in `sim/tests`.

use std::time::Duration;

/// Whether bounds in real time are checked in this run: `PONOS_QUIET` says that the machine does nothing else.
///
/// # Panics
/// If the test has no "soon" in its path. `make test-full` selects by that word, so the bound would never be checked.
#[must_use]
pub fn checks_real_time() -> bool {
    if let Ok(test) = std::env::var("NEXTEST_TEST_NAME") {
        assert!(test.contains("soon"), "{test} has a bound in real time: put \"soon\" into its name");
    }
    std::env::var_os("PONOS_QUIET").is_some()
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
