//! The pure models. They are crates of their own, so that a rule is tested without building the drivers.

pub use ponos_model::handler::{activity, call, lease, suspect};
pub use ponos_model::{
    backoff, clock, format, hash, map, number, op_id, parts, samples, stream, topology, why,
};
pub use ponos_pool_model::pool;
pub use ponos_ring_model as ring;
