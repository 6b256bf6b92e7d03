//! What an operator changes: limits, pauses, and the tasks that are cancelled, deleted or resumed.

pub(super) mod budgets;
pub(super) mod bulk;
mod cascade;
pub(super) mod limits;
mod pause;
pub(super) mod repair;
mod resume;
pub(super) mod resume_plan;
mod task;
mod workers;
