//! The SQLite backend of Ponos: the rows of a store in one file, which the processes of a machine share.
//!
//! A [`Database`] commits commands in turn with other processes, and passes on their notices. [`Sqlite`] runs one on a thread of its
//! own, and lets the commands that wait share a commit. `docs/internals/sqlite.md` explains the locks.

mod backup;
mod bell;
mod commits;
mod connection;
mod database;
pub mod engine;
mod errors;
mod files;
mod gathering;
mod header;
mod lock_file;
mod path;
mod ring_log;
mod rows;
mod run;
mod sibling;
mod system;
mod threads;
mod writer;

pub use database::Database;
pub use ring_log::RingLog;
pub use threads::Sqlite;

const LOG_TARGET: &str = "ponos::engine::sqlite";
