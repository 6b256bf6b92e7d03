//! What keeps tasks within the quota of a provider: budgets and holds.

pub mod budget;
pub mod hold;
