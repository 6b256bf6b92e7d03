//! What operators and programs set or change: limits, and the repair of a task.

pub mod limit;
pub mod repair;
