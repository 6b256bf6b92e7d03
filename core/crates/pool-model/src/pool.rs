//! The rules of a worker pool.
//!
//! An engine keeps a pool in an ordered [`store`], and changes it only by [`machine::apply`]: one atomic step for a list of
//! [commands](command). [`keys`] and [`records`] are the stored format. The scripts in `lua/pool` are a copy of the machine.
//!
//! The machine decides what has to be atomic: which task starts next, and where. Clients decide the rest and send the result:
//! the pause before a [`retry`], the ticks of a [schedule](produce::schedule), the [routes](worker::routes) of keys, and whose lease has ended.
//!
//! Times are milliseconds by the engine's clock. Only leases are measured by each worker's own monotonic clock.

pub mod activity;
pub mod checkpoint;
pub mod command;
mod constants;
pub mod control;
pub mod durable;
pub mod format2;
pub mod history;
pub mod inspect;
pub mod keys;
pub mod machine;
pub mod metering;
pub mod output;
mod pack;
pub mod parts;
pub mod produce;
pub mod records;
pub mod repartition;
pub mod retention;
pub mod retry;
pub mod schema;
pub mod store;
pub mod task;
#[cfg(any(test, feature = "testkit"))]
pub mod traffic;
pub mod wire;
pub mod worker;

#[cfg(test)]
mod tests;

use smol_str::SmolStr;

/// A worker, from joining to leaving: a random number. 0 means no worker.
pub type WorkerId = u64;

/// A partition of the keys.
pub type SlotId = u32;

/// The id of a task, as users see it.
pub type TaskId = SmolStr;

/// No limit, or no time. The sum of two such numbers is still exact in a script.
pub const NEVER: u64 = 1 << 51;

/// The newest format of pools. A pool takes it with the first record that release 0.2.0 would misread.
pub const FORMAT: u8 = 4;

/// The format in which a pool begins, and which release 0.2.0 can share.
pub const BASE_FORMAT: u8 = 3;

/// The format of the [directory](parts::Directory) of a pool with parts. It takes no commands, and releases without parts refuse it.
pub const DIRECTORY_FORMAT: u8 = 128;
