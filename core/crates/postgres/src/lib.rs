//! Postgres as the [server](ponos_applier::server::Server) of a store.
//!
//! The functions in `sql/` keep rows, commits and two inboxes in one schema. This crate connects as libpq does, and calls them.
//! The statements in `questions/` read the server's catalog.

mod announcement;
mod calls;
mod check;
mod connection;
mod connector;
mod database;
pub mod engine;
mod errors;
mod keys;
mod libpq;
mod link;
mod listener;
mod migration;
mod obstacles;
pub mod schema;
mod server;
mod sessions;
mod socket;
mod system;
mod target;
mod test_clock;
mod vacuum;

const LOG_TARGET: &str = "ponos::engine::postgres";
