//! Where tasks come from: schedules, and other tasks.

pub mod cron;
pub mod origin;
pub mod schedule;
pub mod zone;
