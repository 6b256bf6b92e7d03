//! Loading a whole map while others write: `model/map/join.rs` has the rules.

use ponos_engine::paged::{self, Cursor, EntryPage};
use ponos_engine::{Log, MapEngine, MapId, Scanned, Tip};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::format;
use ponos_model::map::change::Batch;
use ponos_model::map::join::Join;
use ponos_model::map::replica::Snapshot;
use ponos_model::map::value::Position;
use ponos_model::op_id::OpId;

use crate::expiry::PolicyTracker;

/// After how many entries a load lets other tasks run, above all the one that reads the next page from the socket: the
/// thread that takes entries in may be the only one that would notice that it is there.
const BREATH: usize = 256;
/// The same for the last page, which is all of a small embedded map. No page is awaited then, and in a busy runtime each
/// pause lasts until all other tasks have had their turn.
const LAST_BREATH: usize = 16_384;

/// Reads the whole map. Its log alone is enough if it reaches back to the first change and does not have many
/// more effects than there are keys: the server reads it in a tenth of the time that a scan takes.
#[boxed]
pub(super) async fn load(link: &dyn MapEngine, id: &MapId, tracker: &PolicyTracker) -> Result<Snapshot> {
    paged::consistent(|| load_once(link, id, tracker)).await
}

async fn load_once(link: &dyn MapEngine, id: &MapId, tracker: &PolicyTracker) -> Result<Snapshot> {
    let (tip, replayable) = tokio::try_join!(checked_tip(link, id, tracker), link.replayable())?;
    let Some(tip) = tip else { return Ok(Snapshot::default()) };
    if tip.position.revision <= replayable {
        let birth = Position { revision: 0, ..tip.position };
        let replayed = catch_up(link, Join::start(birth, OpId::default()), replayable).await?;
        if let Some(join) = replayed.filter(|join| join.position() >= tip.position) {
            return Ok(join.finish());
        }
    }
    let join = scan(link, &tip).await?;
    match catch_up(link, join, u64::MAX).await? {
        Some(join) if join.is_complete() => Ok(join.finish()),
        Some(_) => Err(paged::interrupted("the loaded keys do not match the server's count")),
        None => Err(paged::interrupted(
            "the map changes faster than it can be loaded (open it with a larger log_len)",
        )),
    }
}

/// The newest position; `None` if the map does not exist. One whose time to live has ended is destroyed first.
#[boxed]
pub(super) async fn unexpired_tip(link: &dyn MapEngine, tracker: &PolicyTracker) -> Result<Option<Tip>> {
    let now = tracker.now();
    let mut tip = link.tip().await?;
    if tip.as_ref().is_some_and(|tip| tip.record.is_due(now)) {
        tip =
            if tracker.expire().await? { link.tip().await? } else { tip.filter(|tip| !tip.has_expired(now)) };
    }
    tracker.learn(tip.as_ref().map(|tip| (tip.position.generation, tip.record)), now);
    tracker.set_alarms();
    Ok(tip)
}

/// The newest position of a map that has the caller's codec.
pub(super) async fn checked_tip(
    link: &dyn MapEngine,
    id: &MapId,
    tracker: &PolicyTracker,
) -> Result<Option<Tip>> {
    let tip = unexpired_tip(link, tracker).await?;
    tip.iter().try_for_each(|tip| format::check_codec("map", &tip.codec, &id.codec))?;
    Ok(tip)
}

/// Reads the entries, while writes may overlap.
async fn scan(link: &dyn MapEngine, tip: &Tip) -> Result<Join> {
    let mut join = Join::start(tip.position, tip.id);
    let mut page = link.page(Cursor::default(), None).await?;
    // Stored fields that are no readable entries.
    let mut skipped = 0;
    let census = loop {
        let EntryPage { entries, fields, next, census } = page;
        let Some(cursor) = next else {
            skipped += fields.saturating_sub(take_page(&mut join, entries, LAST_BREATH).await?);
            break census;
        };
        // The engine works on the next page while this one is taken in.
        let (next, taken) = tokio::join!(link.page(cursor, None), take_page(&mut join, entries, BREATH));
        skipped += fields.saturating_sub(taken?);
        page = next?;
    };
    if let Some(census) = census {
        join.expect(census.positions, census.keys.min(census.fields.saturating_sub(skipped)));
    }
    Ok(join)
}

/// Returns how many entries the page had.
async fn take_page(join: &mut Join, entries: Scanned, breath: usize) -> Result<u64> {
    let mut taken = 0_usize;
    for entry in entries {
        join.page([entry?]);
        taken += 1;
        if taken.is_multiple_of(breath) {
            tokio::task::yield_now().await;
        }
    }
    Ok(taken as u64)
}

/// Reads the changes that `join` lacks; `None` if the log does not reach back to them, or has more than so many effects.
#[boxed]
async fn catch_up(link: &dyn MapEngine, mut join: Join, mut most: u64) -> Result<Option<Join>> {
    let from = join.position();
    let mut page = link.replay(from).await?;
    let mut reaches = false;
    loop {
        let Log { batches, next } = page;
        let breath = if next.is_some() { BREATH } else { LAST_BREATH };
        let take = take_log(&mut join, batches, &mut most, breath);
        let (taken, following) = match next {
            None => (take.await, None),
            Some(next) => {
                let (following, taken) = tokio::join!(link.replay(next), take);
                (taken, Some(following))
            }
        };
        match taken {
            Taken::Some => reaches = true,
            Taken::Nothing => {}
            Taken::Broken => return Ok(None),
        }
        match following {
            Some(following) => page = following?,
            None if reaches => return Ok(Some(join)),
            None => {
                let still = link.tip().await?.is_some_and(|tip| tip.position == from);
                return Ok(still.then_some(join));
            }
        }
    }
}

/// What became of a page of the log.
enum Taken {
    Some,
    Nothing,
    /// Something is missing before it, or it is too much.
    Broken,
}

async fn take_log(join: &mut Join, batches: Vec<Batch>, most: &mut u64, breath: usize) -> Taken {
    let mut taken = Taken::Nothing;
    let mut since_pause = 0;
    for batch in batches {
        let effects: usize = batch.changes.iter().map(|change| change.effects.len()).sum();
        match most.checked_sub(effects as u64) {
            Some(left) if join.catch_up(batch).is_ok() => *most = left,
            _ => return Taken::Broken,
        }
        taken = Taken::Some;
        since_pause += effects;
        if since_pause >= breath {
            since_pause = 0;
            tokio::task::yield_now().await;
        }
    }
    taken
}
