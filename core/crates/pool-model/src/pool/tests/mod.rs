//! Tests of the machine as a whole.

mod audit;
mod format;
mod merged;
mod random;
mod repartition;
mod rules;
