//! Monitoring data and diagnoses of a pool.

pub mod archive;
pub mod attempts;
pub mod error_pattern;
pub mod load;
pub mod log;
pub mod oldest;
pub mod tally;
pub mod why;
