//! Limits, budgets and holds, and the commands of an operator.

pub(super) mod budgets;
pub(super) mod holds;
pub(super) mod limits;
pub(super) mod moves;
pub(super) mod operator;
pub(super) mod rates;
