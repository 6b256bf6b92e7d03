//! Reads, creates and deletes the directory of a stream, and its copy.

use std::future::pending;
use std::sync::Weak;

use futures_util::future::{TryFutureExt, try_join_all};
use ponos_base::time;
use ponos_engine::stream::{StreamEngine, StreamId};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::format;
use ponos_model::parts::{self, Part};
use ponos_model::policy::{Policy, Ttl};
use ponos_model::stream::directory::Directory;
use ponos_model::stream::log::{KEEP_ALL, Publish};
use ponos_store::object::{Kind, Object};

use crate::handle::ClientContext;
use crate::parts::{SHARD_PATIENCE, ask_all, copy_of_lost, unless_missing};
use crate::stream::Shared;
use crate::stream::local::LocalStream;

/// The place of a directory: the user's scope and name.
#[derive(Clone)]
pub(crate) struct DirectoryLink {
    pub(super) client: ClientContext,
    pub(super) id: StreamId,
}

impl DirectoryLink {
    pub(crate) fn new(client: &ClientContext, id: &StreamId) -> Self {
        Self { client: client.clone(), id: id.clone() }
    }

    /// That of another stream of the same scope.
    pub(super) fn neighbour(&self, name: &str) -> Self {
        Self::new(&self.client, &StreamId { name: name.to_owned(), ..self.id.clone() })
    }

    fn copy(&self) -> Self {
        Self::new(&self.client, &StreamId { scope: parts::copy_scope(&self.id.scope), ..self.id.clone() })
    }

    /// What is stored there. An ordinary stream counts as one part.
    #[boxed]
    pub(crate) async fn read(&self) -> Result<Option<Directory>> {
        let engine = &self.client.engine;
        let reading =
            async { engine.inspect_stream(self.id.clone(), Weak::<LocalStream>::new()).await?.tail().await };
        let tail =
            time::within(time::after(self.client.timeout), "reading the number of parts", reading).await?;
        let tail = tail.filter(|tail| !tail.has_expired(engine.now()));
        Ok(tail.map(|tail| Directory::decode(&tail.codec).unwrap_or_else(|| Directory::new(1, &tail.codec))))
    }

    /// The directory, if only its copy is left.
    #[boxed]
    pub(crate) async fn lost(&self) -> Option<Directory> {
        if !self.client.engine.is_cluster() {
            return None;
        }
        let is_free = self.read().map_ok(|found| found.is_none());
        copy_of_lost(is_free, self.copy().read()).await.filter(|copy| copy.count > 1)
    }

    /// Gives the directory time to answer, and then reads its copy. It waits for ever if there is none.
    #[boxed]
    pub(super) async fn copy_after_silence(&self) -> Directory {
        time::sleep_awake(time::awake() + SHARD_PATIENCE.min(self.client.timeout / 2)).await;
        match self.copy().read().await {
            Ok(Some(copy)) if copy.count > 1 => copy,
            _ => pending().await,
        }
    }

    /// Creates the directory unless the name is taken, and returns what it has then.
    #[boxed]
    pub(super) async fn establish(&self, wanted: &Directory) -> Result<Directory> {
        let found = tokio::select! {
            biased;
            found = self.client.through_outages(|| self.read_or_create(wanted)) => found?,
            copy = self.copy_after_silence() => return Ok(copy),
        };
        if found == *wanted {
            self.try_copying(self.write_copy(wanted)).await;
        }
        Ok(found)
    }

    /// To be called after a shard may have lost its data. A stream that was destroyed gets no copy.
    #[boxed]
    pub(super) async fn restore_copy(&self, wanted: &Directory) {
        let restoring = async {
            let is_lost = self.copy().read().await?.is_none() && self.read().await?.as_ref() == Some(wanted);
            if is_lost { self.write_copy(wanted).await } else { Ok(()) }
        };
        self.try_copying(restoring).await;
    }

    async fn try_copying(&self, copying: impl Future<Output = Result<()>>) {
        if let Err(error) = time::within(time::after(SHARD_PATIENCE), "copying", copying).await {
            tracing::debug!(stream = self.id.name, %error, "the number of parts has no copy yet");
        }
    }

    async fn write_copy(&self, wanted: &Directory) -> Result<()> {
        let copy = self.copy();
        // It is left of an earlier stream, whose directory was lost.
        if copy.read_or_create(wanted).await? != *wanted {
            copy.remove().await?;
            copy.read_or_create(wanted).await?;
        }
        Ok(())
    }

    #[boxed]
    async fn read_or_create(&self, wanted: &Directory) -> Result<Directory> {
        if let Some(found) = self.read().await? {
            return Ok(found);
        }
        if parts::owner_of(&self.id.scope).is_none() {
            self.check_rights(wanted.count).await?;
        }
        match time::within(
            time::after(self.client.timeout),
            "storing the number of parts",
            self.create(wanted),
        )
        .await
        {
            // Another program was first, so the engine has refused the codec.
            Err(error) if error.kind() == ErrorKind::Invalid => self.read().await?.ok_or(error),
            created => created.map(|()| wanted.clone()),
        }
    }

    /// Refuses a user who could create the directory and not its parts. Without parts, that user could not open the stream any more.
    async fn check_rights(&self, count: usize) -> Result<()> {
        let ids = [self.id.clone(), self.copy().id]
            .into_iter()
            .chain(Part::all(count).map(|part| self.id_of(part)));
        let checks: Vec<_> =
            ids.map(|id| self.client.engine.stream(id, Weak::<LocalStream>::new())).collect();
        let checking = async { Ok(ask_all(SHARD_PATIENCE, checks).await) };
        let checks = time::within(time::after(self.client.timeout), "opening", checking).await?;
        checks.into_iter().try_for_each(|checked| unless_missing(checked).map(drop))
    }

    pub(super) fn id_of(&self, part: Part) -> StreamId {
        StreamId { scope: part.scope(&self.id.scope), ..self.id.clone() }
    }

    async fn remove(&self) -> Result<bool> {
        self.client.engine.stream(self.id.clone(), Weak::<LocalStream>::new()).await?.destroy().await
    }

    async fn create(&self, wanted: &Directory) -> Result<()> {
        let engine = &*self.client.engine;
        let id = StreamId { codec: wanted.encode(), ..self.id.clone() };
        create_empty(&*engine.stream(id, Weak::<LocalStream>::new()).await?).await?;
        // A handle without parts may have declared a time to live. The change also wakes its readers, which then get their error.
        let for_ever = Policy { ttl: Some(Ttl::Unlimited), ..Policy::default() };
        engine
            .maintain(Object::new(&self.id.scope, Kind::Stream, &self.id.name, ""), for_ever)
            .await
            .map(drop)
    }

    /// Refuses a stream that has another number of parts or another codec.
    pub(super) fn check(&self, found: &Directory, wanted: &Directory) -> Result<()> {
        if found.count != wanted.count {
            return Err(Error::invalid(format!(
                "the stream {} was created with parts={}, not {}",
                quoted(&self.id.name),
                found.count,
                wanted.count
            )));
        }
        format::check_codec("stream", &found.codec, &wanted.codec)
    }

    /// Destroys the parts and the copy; returns whether a part existed. The directory has to go last, so that the call can be repeated.
    #[boxed]
    pub(in crate::stream) async fn destroy_parts(&self, count: usize) -> Result<bool> {
        // It ends before the caller's time does, so that the error names the part.
        let deadline = time::after(self.client.timeout * 3 / 4);
        let destroy = |part: Part| {
            time::within(deadline, "destroying", Shared::destroy(&self.client, self.id_of(part)))
                .map_err(move |error| part.explain(error))
        };
        let partly = |error: Error| error.with_maybe_applied(true);
        let existed = try_join_all(Part::all(count).map(destroy)).await.map_err(partly)?;
        self.copy().remove().await.map_err(partly)?;
        Ok(existed.contains(&true))
    }
}

/// Creates a stream without events, unless it exists. The engine refuses that if it exists with another codec.
pub(super) async fn create_empty(link: &dyn StreamEngine) -> Result<()> {
    // The script for publishes without a condition needs at least one event.
    let nothing = Publish { expect_last: Some(0), ..Publish::default() };
    link.publish(&nothing, KEEP_ALL).await.map(drop)
}
