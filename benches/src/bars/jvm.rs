//! Calls through the Kotlin package, beside the JVM's Redis clients in the same program.

use super::{Bar, RATE, reference};

const KOTLIN: &str = "ponos kotlin";

const fn alone(theirs: &'static str) -> Bar {
    reference("Kotlin: set, 1 caller, p50", (KOTLIN, "set callers=1", "p50_us"), (KOTLIN, theirs, "p50_us"))
}

const fn together(theirs: &'static str) -> Bar {
    reference("Kotlin: set, 64 callers", (KOTLIN, "set callers=64", RATE), (KOTLIN, theirs, RATE))
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    alone("lettuce callers=1").called("Lettuce, HSET"),
    alone("jedis callers=1").called("Jedis, HSET"),
    together("lettuce callers=64").called("Lettuce, HSET"),
    together("jedis callers=64").called("Jedis, HSET"),
];
