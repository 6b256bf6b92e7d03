//! Keeps suspects apart across all workers and consumers of a client, because they die together.

use std::any::Any;
use std::sync::Arc;

use ponos_model::suspect::Suspicion;
use tokio::sync::RwLock;

/// The last run of a suspect excludes all others that were in several crashes.
#[derive(Clone, Debug, Default)]
pub struct Quarantine(Arc<RwLock<()>>);

/// The right of a suspect to run, until this is dropped.
pub type Admission = Box<dyn Any + Send + Sync>;

impl Quarantine {
    /// `None` if it has to be tried later.
    #[must_use]
    pub fn admit(&self, suspicion: Suspicion) -> Option<Admission> {
        Some(match suspicion {
            Suspicion { is_last: true, .. } => Box::new(self.0.clone().try_write_owned().ok()?),
            Suspicion { is_repeated: true, .. } => Box::new(self.0.clone().try_read_owned().ok()?),
            _ => Box::new(()),
        })
    }
}
