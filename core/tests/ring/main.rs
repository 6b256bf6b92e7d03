//! What rings promise, with real peers.

mod beginnings;
mod calls;
mod changes;
mod commands;
mod faults;
mod processes;
mod slow_lines;
mod strangers;
mod values;
