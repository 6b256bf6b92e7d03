//! Paths of earlier releases.

// Rust cannot mark a re-export as deprecated. A deprecated type alias would be another item, and so ambiguous in a program that
// imports both `ponos::*` and `ponos::stream::*`.
pub use crate::step::StepBuilder;
