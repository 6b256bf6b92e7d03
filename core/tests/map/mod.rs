//! What maps promise, on real engines.

mod calls;
mod faults;
mod history;
