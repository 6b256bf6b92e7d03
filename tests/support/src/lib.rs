//! What the tests of Ponos attack it with: a real redis-server of one's own, and a proxy that cuts connections.

#[cfg(feature = "tls")]
mod authority;
mod chance;
mod heap;
mod isolation;
mod line;
mod log;
pub mod network;
mod ports;
mod postgres;
mod programs;
mod proxy;
mod real_time;
mod relay;
mod saved;
mod saved_text;
mod server;
mod sqlite;
mod stats;
mod tiers;
mod topology;
mod victim;
mod wait;

#[cfg(feature = "tls")]
pub use authority::Authority;
pub use chance::Chance;
pub use heap::give_back;
pub use isolation::{ran_in_own_process, test_clock_url};
pub use line::Line;
pub use log::Log;
pub use ports::{free_address, free_port};
pub use postgres::PostgresServer;
pub use proxy::Proxy;
pub use real_time::{checks_real_time, real_time_bound};
pub use relay::{Words, relay};
pub use saved::SavedServer;
pub use saved_text::{saved_forms, saved_settings};
pub use server::{RedisServer, pause};
pub use sqlite::SqliteFile;
pub use stats::{Cost, Spent, spent, thread_time};
pub use tiers::{report_skip, skipped_without_proc};
pub use topology::{Cluster, STEADY, Sentinels, SlotMove};
pub use victim::Victim;
pub use wait::{HANG_TIMEOUT, patient, soon, until};
