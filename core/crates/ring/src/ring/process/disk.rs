//! The disk of a process: a thread that commits all waiting batches together, and tells the peer.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_ring_model::disk::Entry;
use ponos_ring_model::disk::image::Image;
use tokio::sync::{oneshot, watch};

use crate::wire::journal::{Addresses, Batch, Replay};

/// The number of the last batch that is flushed, or why no more will be. It is closed when the folder is free again.
pub(in crate::ring) type Flushed = watch::Receiver<Result<u64, Arc<Error>>>;

/// The batches that wait for the thread. The model bounds their size.
#[derive(Default)]
struct Queue {
    batches: Vec<Batch>,
    is_closed: bool,
}

/// When it is dropped, the thread commits what is left, and ends.
pub(super) struct Disk {
    queue: Arc<(Mutex<Queue>, Condvar)>,
    pub(super) flushed: Flushed,
    last_batch: u64,
    file_id: u64,
    /// Since when it waits for the current flush.
    waiting_since: Option<Instant>,
}

impl Disk {
    /// Opens the log in a folder, and reads it.
    pub(super) async fn open(folder: &Path, ring: &str) -> Result<(Self, Replay)> {
        let (report, flushed) = watch::channel(Ok(0));
        let mut disk =
            Self { queue: Arc::default(), flushed, last_batch: 0, file_id: 0, waiting_since: None };
        let (sender, loaded) = oneshot::channel();
        let folder = folder.to_owned();
        let ring = ring.to_owned();
        let queue = disk.queue.clone();
        let work = move || {
            if let Err(error) = writer::run(&folder, &ring, sender, &queue, &report) {
                report.send_replace(Err(Arc::new(error))).ok();
            }
        };
        let spawned = std::thread::Builder::new().name("ponos-ring-disk".to_owned()).spawn(work);
        spawned.map_err(|error| Error::unavailable(format!("no thread can be started: {error}")))?;
        let Ok(replay) = loaded.await else { return Err(failure(disk.flushed.clone()).await) };
        disk.last_batch = replay.image.last_batch;
        disk.file_id = replay.image.file_id;
        Ok((disk, replay))
    }

    pub(super) fn save(&mut self, batch: Batch) {
        self.last_batch = batch.number;
        self.waiting_since.get_or_insert_with(time::awake);
        self.queue.0.lock().batches.push(batch);
        self.queue.1.notify_one();
    }

    pub(super) fn note_saved(&mut self, batch: u64) {
        self.waiting_since = (batch < self.last_batch).then(time::awake);
    }

    /// For how long the current flush has taken.
    pub(super) fn delay(&self) -> Duration {
        self.waiting_since.map_or(Duration::ZERO, |since| time::awake().saturating_duration_since(since))
    }

    /// Deletes all that it has. Returns what a new peer finds on it.
    pub(super) fn erase(&mut self) -> Image {
        let number = self.last_batch + 1;
        self.save(Batch { number, entries: vec![Entry::Trim(number)], addresses: Addresses::new() });
        let mut image = Image::default();
        image.last_batch = number;
        image.file_id = self.file_id;
        image
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.queue.0.lock().is_closed = true;
        self.queue.1.notify_one();
    }
}

/// Why the thread has ended.
pub(super) async fn failure(mut flushed: Flushed) -> Error {
    let failed = flushed.wait_for(Result::is_err).await.ok();
    let error = failed.and_then(|failed| Some(failed.as_ref().err()?.again()));
    error.unwrap_or_else(|| Error::internal("the thread that writes to data_dir has ended"))
}

#[cfg(feature = "disk")]
mod writer {
    use ponos_model::error::ErrorKind;
    use ponos_sqlite::RingLog;

    use super::{Arc, Condvar, Duration, Error, Mutex, Path, Queue, Replay, Result, oneshot, watch};
    use crate::wire::journal::Commit;

    /// A process that was killed a moment ago may still have the folder. So it tries this often, with this pause.
    const OPEN_TRIES: usize = 40;
    const OPEN_PAUSE: Duration = Duration::from_millis(50);

    pub(super) fn run(
        folder: &Path,
        ring: &str,
        loaded: oneshot::Sender<Replay>,
        (queue, has_work): &(Mutex<Queue>, Condvar),
        report: &watch::Sender<Result<u64, Arc<Error>>>,
    ) -> Result<()> {
        let mut log = open(folder, ring)?;
        let mut replay = Replay::default();
        log.read(|row| replay.add(row))?;
        let mut replay = replay.finish().map_err(|damage| log.damaged(damage))?;
        replay.image.file_id = log.file_id();
        let mut next_row = replay.next_row;
        drop(loaded.send(replay));
        loop {
            let mut waiting = queue.lock();
            has_work.wait_while(&mut waiting, |queue| queue.batches.is_empty() && !queue.is_closed);
            let batches = std::mem::take(&mut waiting.batches);
            drop(waiting);
            let Some(last) = batches.last().map(|batch| batch.number) else { return Ok(()) };
            let Commit { rows, trim } = Commit::new(next_row, batches);
            log.append(&rows, trim)?;
            next_row += rows.len() as u64;
            report.send_replace(Ok(last)).ok();
        }
    }

    fn open(folder: &Path, ring: &str) -> Result<RingLog> {
        for _ in 1..OPEN_TRIES {
            match RingLog::open(folder, ring) {
                Err(error) if error.kind() == ErrorKind::Conflict => std::thread::park_timeout(OPEN_PAUSE),
                opened => return opened,
            }
        }
        RingLog::open(folder, ring)
    }
}

#[cfg(not(feature = "disk"))]
mod writer {
    use super::{Error, Path, Replay, Result, oneshot};

    pub(super) fn run<Q, R>(_: &Path, _: &str, _: oneshot::Sender<Replay>, _: &Q, _: &R) -> Result<()> {
        Err(Error::invalid("data_dir needs the feature \"sqlite\" of the crate ponos"))
    }
}
