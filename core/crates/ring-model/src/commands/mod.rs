//! Commands: functions of the program that run on the owners of a key.

pub mod command;
pub mod ledger;
pub mod replaced;
pub mod replies;
pub mod stateful;
pub mod tenure;
