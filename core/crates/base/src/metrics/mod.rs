//! Metrics: counters and histograms that each open object keeps, and their text for Prometheus.

mod exposition;
mod meters;
pub mod names;

pub use exposition::{Exposition, Labels};
pub use meters::set_metering;
pub use meters::{Calls, Counter, Histogram, Named};

/// How many pools, streams or maps get series, and how many kinds, tenants, schedules or groups of each.
pub const NAMES: usize = 200;
