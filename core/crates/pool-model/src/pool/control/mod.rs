//! Limits, and the repair of a task.

pub mod limit;
pub mod repair;
