//! What only the packages of other languages and the benchmarks need. It is no part of the public interface: it may change at any time.

pub use ponos_base::metrics::set_metering;
pub use ponos_base::rt::as_blocking_caller;
pub use ponos_handler::{Condition, Fetched};
pub use ponos_model::error::{excerpt, quoted};
pub use ponos_model::handler::call::StopReason;
pub use ponos_pool_model::pool::durable::idleness::Branches;

pub use crate::pool::durable::calls::once::{FunctionEnd, FunctionStart, NextAction};
pub use crate::pool::durable::origin::{Origin, Try};
pub use crate::pool::durable::suspension::suspended;
pub use crate::pool::hosted::HostedTask;
pub use ponos_model::error::ErrorCode;
