//! What is kept or computed only for people who look at a pool.

pub mod archive;
pub mod attempts;
pub mod error_pattern;
pub mod load;
pub mod log;
pub mod oldest;
pub mod tally;
pub mod why;
