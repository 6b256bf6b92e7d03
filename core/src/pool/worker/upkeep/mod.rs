//! What a worker does beside running tasks: routes, schedules, retention, repairs and reports.

mod chores;
mod dead_letters;
mod losses;
mod report;
mod retention;
