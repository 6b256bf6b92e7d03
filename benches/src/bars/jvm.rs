//! Calls through the Kotlin package, beside the JVM's Redis clients in the same program.

use super::calls::SET_GOAL;
use super::{Bar, RATE, bar};

const KOTLIN: &str = "ponos kotlin";

const fn alone(theirs: &'static str) -> Bar {
    bar(
        "Kotlin: set, 1 caller, p50",
        (KOTLIN, "set callers=1", "p50_us"),
        (KOTLIN, theirs, "p50_us"),
        SET_GOAL,
        false,
    )
}

const fn together(theirs: &'static str) -> Bar {
    bar("Kotlin: set, 64 callers", (KOTLIN, "set callers=64", RATE), (KOTLIN, theirs, RATE), 1.0, true)
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    alone("lettuce callers=1").called("Lettuce, HSET"),
    alone("jedis callers=1").called("Jedis, HSET"),
    together("lettuce callers=64").called("Lettuce, HSET"),
    together("jedis callers=64").called("Jedis, HSET"),
];
