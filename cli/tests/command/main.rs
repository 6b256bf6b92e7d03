//! The command `ponos`, as an operator runs it, on real servers.
#![allow(clippy::unwrap_used, reason = "tests")]

mod changes;
mod controls;
mod dashboard;
mod data;
mod doctor;
mod durable;
mod environment;
mod extent;
mod frame;
mod groups;
mod mails;
mod metered;
mod metrics;
mod overview;
mod queues;
mod rescue;
mod ring;
mod support;
mod tasks;
mod transfer;
mod transfer_parts;
mod why;
