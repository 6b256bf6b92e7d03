//! Code for both pools and streams with parts: load spreading, reads that tolerate a missing part, and read repair of settings.

mod agreement;
mod spreader;

pub(crate) use agreement::{Correction, Doubts, correct, lasting, read_for_comparison};
pub(crate) use spreader::Spreader;

use std::time::Duration;

use futures_util::future::join_all;
use ponos_base::metrics::Labels;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use tokio::sync::watch;

/// After this time without an answer from one part, work that can do without it goes on.
pub(crate) const SLOW_PART: Duration = Duration::from_millis(250);

/// How long a call waits for a shard that it would rather have.
pub(crate) const SHARD_PATIENCE: Duration = Duration::from_secs(1);

/// On slow servers, a part counts as missing only if it is slower than the first by this factor.
pub(crate) const SLOW_PART_FACTOR: u32 = 4;

/// Makes calls to several parts at once. After the first answer, it waits only `patience` for the others.
pub(crate) async fn ask_all<T, F: Future<Output = Result<T>>>(
    patience: Duration,
    calls: impl IntoIterator<Item = F>,
) -> Vec<Result<T>> {
    let began = time::awake();
    let deadline = &watch::Sender::new(None);
    let ask = |call: F| async move {
        let late = async {
            let set = deadline.subscribe().wait_for(Option::is_some).await.ok().and_then(|set| *set);
            time::sleep_awake(set.unwrap_or(began)).await;
        };
        let outcome = tokio::select! {
            biased;
            outcome = call => outcome,
            () = late => Err(Error::timeout("it has not answered as soon as the others")),
        };
        if outcome.is_ok() && deadline.borrow().is_none() {
            deadline.send_replace(Some(began + SLOW_PART_FACTOR * (time::awake() - began) + patience));
        }
        outcome
    };
    let mut asked = Vec::new();
    for call in calls {
        asked.push(ask(call));
    }
    join_all(asked).await
}

/// The copy of a directory, if nothing is stored under its name: then the shard of the name has lost its data. Without this, a program
/// would make a second object of that name. It reports no error, because most names have no copy, and a user may have no right to it.
pub(crate) async fn copy_of_lost<T>(
    is_name_free: impl Future<Output = Result<bool>>,
    copy: impl Future<Output = Result<Option<T>>>,
) -> Option<T> {
    let deadline = || time::after(SHARD_PATIENCE);
    time::within(deadline(), "opening", is_name_free).await.ok().filter(|is_free| *is_free)?;
    time::within(deadline(), "opening", copy).await.ok().flatten()
}

/// `None` in place of the error of a part that is missing.
pub(crate) fn unless_missing<T>(outcome: Result<T>) -> Result<Option<T>> {
    match outcome {
        Err(error) if error.is_outage() => Ok(None),
        outcome => outcome.map(Some),
    }
}

/// The labels of the counters of an object. Without some parts they are series of their own, or Prometheus would see a reset.
pub(crate) fn counter_labels(labels: &Labels, missing_parts: usize) -> Labels {
    if missing_parts == 0 { labels.clone() } else { labels.with("missing_parts", &missing_parts.to_string()) }
}
