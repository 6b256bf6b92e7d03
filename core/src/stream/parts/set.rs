//! The parts that all handles of a stream in one client share, and the task that keeps them in line with the directory.
//!
//! Handles outlive a `destroy`, and a server may lose the directory. So it is written again whenever a part exists without it. If the
//! name has gone to a stream with other parts meanwhile, all calls of these handles fail.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use ponos_base::time;
use ponos_engine::stream::{StreamId, StreamListener};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::parts::Part;
use ponos_model::stream::directory::{Directory, EVENTS_PER_TURN};

use super::DirectoryLink;
use super::lazy_link::LazyLink;
use super::strays::StrayCursor;
use crate::handle::{Handle, OpenObject};
use crate::parts::{Doubts, Spreader};
use crate::stream::local::LocalStream;
use crate::stream::{Shared, Stream};

/// How often the directory is read.
const CHECK_INTERVAL: Duration = Duration::from_secs(3);

/// A turn takes at most this fraction of what a part keeps, so that the parts together keep about the newest events.
const TURNS_PER_MAX_LEN: u64 = 8;

pub(in crate::stream) struct PartSet {
    pub(super) link: DirectoryLink,
    pub(super) directory: Directory,
    parts: Vec<OpenPart>,
    pub(super) spreader: Spreader,
    pub(super) doubts: Doubts,
}

struct OpenPart {
    object: Arc<OpenObject<Shared>>,
    /// Keeps the part open while the handles of the program come and go.
    anchor: Arc<Handle<Shared>>,
    /// The generation in which the directory was last checked for it.
    confirmed_generation: AtomicU64,
}

impl DirectoryLink {
    /// Opens the whole stream, without a call to the engine.
    pub(crate) fn open_parts(&self, directory: &Directory, is_inspected: bool) -> Result<Arc<Shared>> {
        let id = StreamId { codec: directory.codec.clone(), ..self.id.clone() };
        let mut parted = self.unattached(id.clone(), is_inspected)?;
        let open = |part: Part| {
            let mut shared =
                self.unattached(StreamId { scope: part.scope(&id.scope), ..id.clone() }, is_inspected)?;
            shared.part = Some(part);
            shared.meters = parted.meters.clone();
            let object = OpenObject::new(shared.started(), &self.client);
            let anchor = object.handle().expect("a new object is open");
            Ok(OpenPart { object, anchor, confirmed_generation: 0.into() })
        };
        let parts = Part::all(directory.count).map(open).collect::<Result<_>>()?;
        let has_shards = self.client.engine.has_shards();
        let set = Arc::new(PartSet {
            link: self.clone(),
            directory: directory.clone(),
            parts,
            spreader: Spreader::new(directory.count, has_shards),
            doubts: Doubts::new(directory.count, has_shards && !is_inspected),
        });
        for part in set.iter() {
            part.set.get_or_init(|| Arc::downgrade(&set));
        }
        parted.tasks.spawn(keep_checking(Arc::downgrade(&set)));
        parted.parts = Some(set);
        Ok(Arc::new(parted))
    }

    fn unattached(&self, id: StreamId, is_inspected: bool) -> Result<Shared> {
        let local = Arc::new(LocalStream::default());
        let sink: Arc<dyn StreamListener> = local.clone();
        let link = LazyLink {
            engine: self.client.engine.clone(),
            id: id.clone(),
            sink: Arc::downgrade(&sink),
            is_inspected,
            link: OnceLock::new(),
            attaching: Default::default(),
        };
        Shared::new(&self.client, id, is_inspected, Arc::new(link), local)
    }
}

impl PartSet {
    pub(in crate::stream) fn iter(&self) -> impl Iterator<Item = &Shared> {
        self.parts.iter().map(|part| &*part.object.shared)
    }

    /// `None` if it is closed.
    pub(super) fn new_handles(&self) -> Option<Vec<Stream>> {
        self.parts.iter().map(|part| Some(Stream { shared: part.object.handle()? })).collect()
    }

    #[boxed]
    pub(in crate::stream) async fn close(&self) {
        join_all(self.parts.iter().map(|part| part.object.close())).await;
    }

    /// The number of events without a key that a part takes in a row. It also chooses the first such part.
    pub(super) fn events_per_turn(&self) -> u64 {
        let max_len =
            self.iter().find_map(|part| Some(part.tracker.reading()).filter(|read| read.generation > 0));
        let max_len = max_len.and_then(|reading| reading.record.policy.max_len).unwrap_or(u64::MAX);
        let length = (max_len / TURNS_PER_MAX_LEN).clamp(1, EVENTS_PER_TURN);
        self.spreader.begin_with(|| {
            // So programs that publish one event and end also take turns.
            let published: u64 = self.iter().map(|part| part.local.known().last.seq).sum();
            ((published / length) as usize % self.parts.len(), published % length)
        });
        length
    }

    /// Takes in what is stored under the name now.
    pub(super) fn learn(&self, found: &Directory) {
        self.iter().for_each(|part| part.set_replaced(*found != self.directory));
    }

    /// Fails if the name has gone to another stream.
    pub(super) fn check_current(&self) -> Result<()> {
        self.parts[0].anchor.check_part_is_current()
    }

    /// To be called when the directory has just been read.
    pub(super) fn confirm_existing_parts(&self) {
        for part in &self.parts {
            part.confirmed_generation.store(part.anchor.tracker.reading().generation, Relaxed);
        }
    }

    /// Whether a part has begun a generation since then.
    pub(super) fn has_new_generation(&self, index: usize) -> bool {
        let part = &self.parts[index];
        part.confirmed_generation.load(Relaxed) != part.anchor.tracker.reading().generation
    }

    /// Reads the directory, and writes it again if a part exists without it.
    #[boxed]
    pub(super) async fn verify(&self) -> Result<()> {
        let stored = tokio::select! {
            biased;
            stored = self.link.read() => stored?,
            copy = self.link.copy_after_silence() => Some(copy),
        };
        let found = match stored {
            Some(found) => found,
            None if self.needs_directory().await => self.link.establish(&self.directory).await?,
            None => return Ok(()),
        };
        self.learn(&found);
        self.check_current()
    }

    async fn needs_directory(&self) -> bool {
        // What is known here may be older than a `destroy`, so those parts are asked.
        let may_exist = |part: &&Shared| !part.is_inspected && part.local.known().last.generation > 0;
        let asked: Vec<_> = self.iter().filter(may_exist).map(Shared::ask).collect();
        join_all(asked).await.iter().any(|tail| matches!(tail, Ok(Some(_))))
    }

    #[boxed]
    async fn look_after(&self, part: &OpenPart) {
        if let Err(error) = part.anchor.agree_with_other_parts().await {
            tracing::debug!(stream = self.link.id.name, %error, "the parts are compared again later");
        }
        let written = std::mem::take(&mut *part.anchor.written_dead_letters.lock());
        for name in written {
            let restoring = async {
                self.establish_dead_letter(&name).await?;
                self.complete_dead_letter(&name, part.anchor.part_index(), false).await
            };
            match restoring.await {
                Ok(()) => {}
                Err(error) if error.passes() => part.anchor.note_dead_letter(&name),
                Err(error) => {
                    tracing::warn!(%error, "dead letters cannot be read by the name of their stream");
                }
            }
        }
    }
}

#[boxed]
async fn keep_checking(set: Weak<PartSet>) {
    let mut strays = StrayCursor::default();
    loop {
        time::sleep_awake(time::awake() + CHECK_INTERVAL).await;
        let Some(set) = set.upgrade().filter(|set| !set.link.client.gate.is_closed()) else { return };
        let parts = join_all(set.parts.iter().map(|part| set.look_after(part)));
        let directory = async {
            set.verify().await?;
            let deadline = time::after(CHECK_INTERVAL);
            time::within(deadline, "moving events into their parts", strays.move_into(&set)).await
        };
        if let (Err(error), _) = tokio::join!(directory, parts) {
            tracing::debug!(stream = set.link.id.name, %error, "the directory is checked again later");
        }
    }
}
