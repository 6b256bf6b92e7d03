//! The commands that add tasks.

pub(super) mod add;
pub(super) mod followers;
pub(super) mod names;
pub(super) mod schedules;
