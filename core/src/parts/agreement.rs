//! Read repair of the settings that all parts of an object share.
//!
//! No client is in charge. One that has seen a part fail, or finds it new, compares all parts before that part takes work. A new part
//! gets what the others have. Among the others, the [majority](ponos_model::parts::majority) decides, unless that would remove data.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use futures_util::future::try_join_all;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};

use super::{SHARD_PATIENCE, ask_all};

/// A difference may be a change that is on its way to all parts. It counts when it has lasted for [`SHARD_PATIENCE`], and is read
/// again this often meanwhile.
const LOOK_PAUSE: Duration = Duration::from_millis(100);

/// Differences that keep coming are the work of another program.
const MAX_LOOKS: usize = 40;

/// The parts that may differ from the others, as far as this client knows.
pub(crate) struct Doubts {
    /// Empty if parts cannot fail alone.
    parts: Vec<AtomicBool>,
    /// One comparison serves all parts.
    pub(crate) comparing: tokio::sync::Mutex<()>,
}

/// A change that makes a part agree with the others.
pub(crate) struct Correction<C> {
    pub(crate) index: usize,
    pub(crate) change: C,
    /// Whether the part is new and lacks something, or would remove data meanwhile. Then it need not wait.
    pub(crate) is_certain: bool,
}

impl Doubts {
    pub(crate) fn new(parts: usize, has_shards: bool) -> Self {
        let count = if has_shards { parts } else { 0 };
        Self { parts: (0..count).map(|_| AtomicBool::new(false)).collect(), comparing: Default::default() }
    }

    pub(crate) fn set(&self, index: usize, is_doubtful: bool) {
        self.parts.get(index).inspect(|part| part.store(is_doubtful, Relaxed));
    }

    pub(crate) fn has(&self, index: usize) -> bool {
        self.parts.get(index).is_some_and(|part| part.load(Relaxed))
    }
}

/// Reads all parts; `None` for one that is missing. It fails if that is the part `own`.
pub(crate) async fn read_for_comparison<T, F: Future<Output = Result<T>>>(
    own: usize,
    reads: Vec<F>,
    explain: impl Fn(usize, Error) -> Error,
) -> Result<Vec<Option<T>>> {
    let answers = ask_all(SHARD_PATIENCE, reads).await;
    let tolerate = |(index, answer): (usize, Result<T>)| match answer {
        Ok(found) => Ok(Some(found)),
        Err(error) if index != own && error.is_outage() => Ok(None),
        Err(error) => Err(explain(index, error)),
    };
    answers.into_iter().enumerate().map(tolerate).collect()
}

/// Applies the corrections of the comparison `found`, and makes a new one with `look`, until none is needed. Returns the last comparison.
pub(crate) async fn correct<C: PartialEq + Clone, T, L, A>(
    mut found: T,
    look: impl Fn() -> L,
    corrections_of: impl Fn(&T) -> Vec<Correction<C>>,
    apply: impl Fn(usize, C) -> A,
) -> Result<T>
where
    L: Future<Output = Result<T>>,
    A: Future<Output = Result<()>>,
{
    let mut waiting: Vec<(usize, C, Instant)> = Vec::new();
    for _ in 0..MAX_LOOKS {
        let corrections = corrections_of(&found);
        if corrections.is_empty() {
            break;
        }
        let before = std::mem::take(&mut waiting);
        let mut writes = Vec::new();
        for Correction { index, change, is_certain } in corrections {
            let earlier = before.iter().find(|(other, known, _)| *other == index && *known == change);
            let since = earlier.map_or_else(time::awake, |(.., since)| *since);
            if is_certain || time::awake() >= since + SHARD_PATIENCE {
                writes.push(apply(index, change));
            } else {
                waiting.push((index, change, since));
            }
        }
        if try_join_all(writes).await?.is_empty() {
            time::sleep_awake(time::awake() + LOOK_PAUSE).await;
        }
        found = look().await?;
    }
    Ok(found)
}

/// The differences that `look` finds twice.
pub(crate) async fn lasting<L: Future<Output = Result<Vec<String>>>>(
    look: impl Fn() -> L,
) -> Result<Vec<String>> {
    let mut differences = look().await?;
    if !differences.is_empty() {
        time::sleep_awake(time::awake() + SHARD_PATIENCE).await;
        let later = look().await?;
        differences.retain(|difference| later.contains(difference));
    }
    Ok(differences)
}
