//! How pauses between attempts grow.

/// The pause after so many failures: `first`, then twice as long each time, up to `longest`.
#[must_use]
pub fn doubled(first: u64, longest: u64, failures: u32) -> u64 {
    let times = 1_u64.checked_shl(failures.saturating_sub(1)).unwrap_or(u64::MAX);
    first.saturating_mul(times).min(longest)
}
