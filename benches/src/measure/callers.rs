//! Many callers at once, each of which makes one call after the other.

use std::time::{Duration, Instant};

use ponos::Result;
use serde_json::json;

use crate::sample::Sample;

/// How long they call.
pub(super) const TIME: Duration = Duration::from_secs(2);

/// The calls they have made.
pub(super) struct Calls {
    callers: usize,
    nanos: Vec<u64>,
    took: Duration,
}

impl Calls {
    /// How many there were.
    pub(super) fn count(&self) -> u64 {
        self.nanos.len() as u64
    }

    /// Their rate and how long they took.
    pub(super) fn sample(self, bench: &str) -> Sample {
        let ops_per_s = Some(self.nanos.len() as f64 / self.took.as_secs_f64());
        let sample = Sample::new(bench, &[("callers", json!(self.callers))]);
        Sample { ops_per_s, ..sample.latencies(self.nanos) }
    }
}

/// Has so many callers repeat a call, which gets the number of its caller and its own.
///
/// # Errors
/// Those of the calls.
pub(super) async fn repeat<F>(
    callers: usize,
    call: impl Fn(usize, usize) -> F + Clone + Send + Sync + 'static,
) -> Result<Calls>
where
    F: Future<Output = Result<()>> + Send,
{
    let start = Instant::now();
    let caller = |caller| {
        let call = call.clone();
        tokio::spawn(async move {
            let mut nanos = Vec::new();
            while start.elapsed() < TIME {
                let sent = Instant::now();
                call(caller, nanos.len()).await?;
                nanos.push(sent.elapsed().as_nanos() as u64);
            }
            Ok::<_, ponos::Error>(nanos)
        })
    };
    let tasks: Vec<_> = (0..callers).map(caller).collect();
    let mut nanos = Vec::new();
    for task in tasks {
        nanos.extend(task.await.unwrap_or_else(|_| Ok(Vec::new()))?);
    }
    Ok(Calls { callers, nanos, took: start.elapsed() })
}
