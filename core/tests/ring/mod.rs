//! What rings promise, with real peers.

mod beginnings;
mod calls;
mod changes;
mod commands;
mod deployments;
mod faults;
mod healing;
mod memory;
mod processes;
mod settings;
mod slow_lines;
mod strangers;
mod values;
