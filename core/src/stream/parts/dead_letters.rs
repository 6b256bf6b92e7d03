//! The dead-letter stream of a stream with parts: its directory, and the creation of its parts.

use std::sync::Weak;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::parts::Part;
use ponos_model::policy::Policy;
use ponos_store::object::{Kind, Object};

use super::PartSet;
use super::directory::create_empty;
use crate::expiry::PolicyTracker;
use crate::parts::{SHARD_PATIENCE, ask_all, unless_missing};
use crate::stream::Shared;
use crate::stream::local::LocalStream;

impl PartSet {
    /// A dead letter is written in one step with its event, and so in the scope of the part. So its stream has the same parts.
    #[boxed]
    pub(super) async fn establish_dead_letter(&self, name: &str) -> Result<()> {
        let link = self.link.neighbour(name);
        let found = link.establish(&self.directory).await?;
        link.check(&found, &self.directory).map_err(|error| {
            Error::invalid(format!(
                "a dead-letter stream needs the parts and the codec of its source, so destroy it and open it with those: {}",
                error.message()
            ))
        })
    }

    /// Creates the other parts of a stream of dead letters, if the part `own` is about to be created by its first letter, or else if
    /// it exists. Otherwise they would look lost.
    #[boxed]
    pub(super) async fn complete_dead_letter(
        &self,
        name: &str,
        own: usize,
        is_before_letter: bool,
    ) -> Result<()> {
        let client = &self.link.client;
        let count = self.directory.count;
        let engine = &client.engine;
        if !engine.has_shards() {
            return Ok(());
        }
        let neighbour = self.link.neighbour(name);
        let id_of = |index: usize| {
            let mut id = neighbour.id_of(Part { index, count });
            id.codec.clone_from(&self.directory.codec);
            id
        };
        let object_of = |index: usize| Object::new(&id_of(index).scope, Kind::Stream, name, "");
        let link_if_absent = |index: usize| {
            let id = id_of(index);
            async move {
                let link = engine.stream(id, Weak::<LocalStream>::new()).await?;
                let is_absent = link.tail().await?.is_none_or(|tail| tail.has_expired(engine.now()));
                Ok::<_, Error>(is_absent.then_some(link))
            }
        };
        let create = |index: usize, policy: Policy| {
            let finding = link_if_absent(index);
            let object = object_of(index);
            async move {
                let Some(link) = finding.await? else { return Ok(()) };
                let tracker = PolicyTracker::new(object.clone(), engine.clone(), client.expiry_task.clone());
                tracker.fill_in(policy).await?;
                create_empty(&*link).await?;
                client.expiry_task.visit_soon(object);
                Ok(())
            }
        };
        let completing = async {
            if link_if_absent(own).await?.is_some() != is_before_letter {
                return Ok(());
            }
            let policy = engine.policy(object_of(own)).await?.policy;
            let creations: Vec<_> =
                (0..count).filter(|index| *index != own).map(|index| create(index, policy)).collect();
            ask_all(SHARD_PATIENCE, creations).await.into_iter().collect()
        };
        time::within(time::after(client.timeout), "creating the parts of the dead letters", completing).await
    }
}

impl Shared {
    /// To be called before a dead letter is written. A part that is missing does not hold it up.
    pub(in crate::stream) async fn before_dead_letter(&self, stream: &str) -> Result<()> {
        let Some(set) = self.set.get().and_then(Weak::upgrade).filter(|_| !stream.is_empty()) else {
            return Ok(());
        };
        unless_missing(set.complete_dead_letter(stream, self.part_index(), true).await).map(drop)
    }
}
