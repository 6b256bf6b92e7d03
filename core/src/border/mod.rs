//! What only the packages of other languages and the benchmarks need. It is no part of the public interface: it may change at any time.

#[cfg(feature = "ring")]
mod worker;

#[cfg(feature = "ring")]
pub use self::worker::{FetchedJobs, HostedJob, HostedWorker};
pub use crate::error::{excerpt, quoted};
pub use crate::metrics::set_metering;
pub use crate::pool::worker::HostedTask;
pub use crate::stream::serve::{Fetched, Handlers};
