//! A stream in a store, and the members of its groups.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::stream::group as rules;
use ponos_model::stream::group::{ConsumerId, Edit, Group, Request, Taking};
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::{Publish, Retention, Verdict};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::settings::{Settings, Start};
use ponos_store::machine::{Answer, Command, GroupCommand, Joining, Membership, StreamCommand, group, log};
use ponos_store::object::Object;

use super::handle::{Handle, Store};
use super::hub::Listener;
use crate::Reply;
use crate::stream::{Beat, GroupEngine, Joined, StreamEngine, Tail};

pub(super) struct StoredStream {
    pub(super) handle: Handle,
    pub(super) has_leases: bool,
    /// Whether it begins a generation if the store may have lost events. An inspection does not.
    pub(super) renews: bool,
}

impl StoredStream {
    fn apply<T: TryFrom<Answer, Error = Error>>(&self, command: StreamCommand) -> Reply<'_, T> {
        self.handle.store.apply(Command::Stream(self.handle.object.clone(), command))
    }

    fn apply_to_group<T: TryFrom<Answer, Error = Error>>(
        &self,
        name: &str,
        command: GroupCommand,
    ) -> Reply<'_, T> {
        self.handle.store.apply(Command::Group(self.handle.object.clone(), name.into(), command))
    }

    async fn find_tail(&self) -> Result<Option<Tail>> {
        let mut found = self.handle.read(log::tail).await?;
        if self.renews && matches!(found, Some((_, true))) {
            self.apply::<()>(StreamCommand::Renew).await?;
            found = self.handle.read(log::tail).await?;
        }
        Ok(found.map(|(tail, _)| tail))
    }

    async fn enter(&self, name: String, settings: Settings, start: Start) -> Result<Joined> {
        let consumer = time::random_u64().max(1);
        let mut member = Member {
            store: self.handle.store.clone(),
            stream: self.handle.object.clone(),
            group: name.into(),
            membership: Membership { consumer, incarnation: None },
            has_lease: false,
            last_sent: AtomicU64::new(0),
            last_answered: AtomicU64::new(0),
        };
        let join =
            GroupCommand::Join { consumer, settings: Box::new(settings), start, has_lease: self.has_leases };
        let joining = member.send(join).await?;
        match joining {
            Joining::Member(incarnation) => member.membership.incarnation = Some(incarnation),
            Joining::Other(theirs) => return Ok(Joined::Other(*theirs)),
        }
        // Only now, so that a join that is given up is undone at once.
        member.has_lease = self.has_leases;
        Ok(Joined::Member(Arc::new(member)))
    }
}

impl StreamEngine for StoredStream {
    fn publish<'a>(&'a self, request: &'a Publish, keep: Retention) -> Reply<'a, Verdict> {
        self.apply(StreamCommand::Publish(request.clone(), keep))
    }

    fn listen(&self) -> Reply<'_, bool> {
        let mut is_new = false;
        self.handle.update(|listener| {
            if let Listener::Stream { listens, .. } = listener {
                is_new = !std::mem::replace(listens, true);
            }
        });
        Box::pin(ready(Ok(is_new)))
    }

    fn tail(&self) -> Reply<'_, Option<Tail>> {
        Box::pin(self.find_tail())
    }

    fn read(&self, from: u64, most: usize) -> Reply<'_, Vec<Batch>> {
        self.handle.read(move |tx, object| log::read(tx, object, from, most))
    }

    fn since(&self, at: u64) -> Reply<'_, u64> {
        self.handle.read(move |tx, object| log::since(tx, object, at))
    }

    fn lineage(&self) -> Reply<'_, Lineage> {
        self.handle.read(log::lineage)
    }

    fn remove(&self, id: EventId) -> Reply<'_, bool> {
        self.apply(StreamCommand::Remove(id))
    }

    fn release(&self, keep: Retention) -> Reply<'_, ()> {
        self.apply(StreamCommand::Release(keep))
    }

    fn destroy(&self) -> Reply<'_, bool> {
        self.apply(StreamCommand::Destroy)
    }

    fn groups(&self) -> Reply<'_, Vec<(String, Arc<Group>)>> {
        self.handle.read(|tx, object| {
            Ok(group::list(tx, object)?.into_iter().map(|(name, group)| (name, Arc::new(group))).collect())
        })
    }

    fn find_group<'a>(&'a self, name: &'a str) -> Reply<'a, Option<Arc<Group>>> {
        let name = name.to_owned();
        self.handle.read(move |tx, object| Ok(group::find(tx, object, &name, None)?.map(Arc::new)))
    }

    fn edit_group<'a>(&'a self, name: &'a str, generation: u64, edit: Edit) -> Reply<'a, Option<bool>> {
        self.apply_to_group(name, GroupCommand::Edit(generation, edit))
    }

    fn purge(&self) -> Reply<'_, u64> {
        self.apply(StreamCommand::Purge)
    }

    fn delete_group(&self, name: String) -> Reply<'_, bool> {
        self.apply_to_group(&name, GroupCommand::Delete)
    }

    fn join(&self, name: String, settings: Settings, start: Start) -> Reply<'_, Joined> {
        Box::pin(self.enter(name, settings, start))
    }
}

/// A consumer of a group. Without a lease, it leaves when it is dropped.
struct Member {
    store: Store,
    stream: Object,
    group: Arc<str>,
    membership: Membership,
    has_lease: bool,
    /// The numbers of its requests. A store applies those in order, so none is applied after a later one has its answer.
    last_sent: AtomicU64,
    last_answered: AtomicU64,
}

impl Member {
    fn send<T: TryFrom<Answer, Error = Error>>(&self, command: GroupCommand) -> Reply<'_, T> {
        self.store.apply(Command::Group(self.stream.clone(), self.group.clone(), command))
    }

    fn send_request(&self, command: GroupCommand) -> Reply<'_, rules::Answer> {
        let number = self.last_sent.fetch_add(1, Ordering::SeqCst) + 1;
        let reply = self.send(command);
        Box::pin(async move {
            let answer = reply.await?;
            self.last_answered.fetch_max(number, Ordering::SeqCst);
            Ok(answer)
        })
    }

    /// A request may be applied after its caller has given up, and a read would overtake it. An empty request does not.
    async fn wait_for_requests(&self) -> Result<()> {
        if self.last_answered.load(Ordering::SeqCst) < self.last_sent.load(Ordering::SeqCst) {
            self.apply(Request::Settle { parts: Vec::new(), is_atomic: false }).await?;
        }
        Ok(())
    }
}

impl GroupEngine for Member {
    fn consumer(&self) -> ConsumerId {
        self.membership.consumer
    }

    fn generation(&self) -> u64 {
        self.membership.incarnation.unwrap_or(0)
    }

    fn has_heartbeats(&self) -> bool {
        self.has_lease
    }

    fn renew(&self) -> Reply<'_, Beat> {
        Box::pin(async {
            let counts: Option<Vec<_>> = self.send(GroupCommand::Renew(self.membership)).await?;
            // A backend reports each lost notice, so a member has missed no change of its group.
            Ok(Beat { has_updates: counts.is_none(), counts })
        })
    }

    fn state(&self) -> Reply<'_, Option<Arc<Group>>> {
        let stream = self.stream.clone();
        let name = self.group.clone();
        let incarnation = self.membership.incarnation;
        Box::pin(async move {
            self.wait_for_requests().await?;
            self.store.read(move |tx| Ok(group::find(tx, &stream, &name, incarnation)?.map(Arc::new))).await
        })
    }

    fn apply(&self, request: Request) -> Reply<'_, rules::Answer> {
        self.send_request(GroupCommand::Request(self.membership, request))
    }

    fn take(&self, generation: u64, partitions: Vec<Taking>) -> Reply<'_, rules::Answer> {
        self.send_request(GroupCommand::Take(self.membership, generation, partitions))
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        if !self.has_lease {
            drop(self.apply(Request::Leave));
        }
    }
}
