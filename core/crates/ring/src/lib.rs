//! The driver of a ring. The crate `ponos` re-exports it as `ponos::ring`.

mod discovery;
pub mod ring;
mod wire;

use ponos_base::{handler, lease, metrics, rt, text, time, tls, url};
pub use ponos_model::error::{Error, Result};
use ponos_model::{error, limits};

mod model {
    pub(crate) use ponos_model::{call, hash, map, name, number};
    pub(crate) use ponos_ring_model as ring;
}
