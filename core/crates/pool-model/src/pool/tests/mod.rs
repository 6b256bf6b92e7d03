//! Tests of the machine as a whole.

mod audit;
mod format;
mod random;
mod rules;
