//! Keeps suspects apart across all workers and consumers of a client, because they die together.

use std::collections::BTreeMap;

use ponos_model::handler::suspect::Suspicion;
use tokio::sync::watch;

/// How many suspects of each degree run.
#[derive(Clone, Debug, Default)]
pub struct Quarantine(watch::Sender<BTreeMap<Suspicion, usize>>);

/// The right of a task or event to run, until this is dropped.
#[derive(Debug)]
pub struct Admission(Option<(Quarantine, Suspicion)>);

impl Quarantine {
    /// `None` if it has to be tried later.
    #[must_use]
    pub fn admit(&self, suspicion: Suspicion) -> Option<Admission> {
        if suspicion.crashes == 0 {
            return Some(Admission(None));
        }
        let fits = self.0.send_if_modified(|running| {
            let fits = !running.keys().any(|other| other.excludes(suspicion) || suspicion.excludes(*other));
            if fits {
                *running.entry(suspicion).or_default() += 1;
            }
            fits
        });
        fits.then(|| Admission(Some((self.clone(), suspicion))))
    }

    /// Whether no new work may be taken, because a suspect has its last run.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        has_last_run(&self.0.borrow())
    }

    /// Waits until it is closed, or open.
    pub async fn until(&self, is_closed: bool) {
        drop(self.0.subscribe().wait_for(|running| has_last_run(running) == is_closed).await);
    }
}

fn has_last_run(running: &BTreeMap<Suspicion, usize>) -> bool {
    running.keys().any(|suspicion| suspicion.is_last)
}

impl Drop for Admission {
    fn drop(&mut self) {
        let Some((Quarantine(running), own)) = &self.0 else { return };
        running.send_modify(|running| {
            running.entry(*own).and_modify(|count| *count -= 1);
            running.retain(|_, count| *count > 0);
        });
    }
}
