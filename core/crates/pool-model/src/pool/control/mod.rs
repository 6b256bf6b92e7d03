//! Limits, budgets and holds, and the repair of a task.

pub mod budget;
pub mod hold;
pub mod limit;
pub mod repair;
