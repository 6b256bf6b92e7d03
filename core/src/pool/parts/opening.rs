//! Opening and destroying a pool that may have parts. One without parts is opened first, so that it pays nothing for them.

use std::future::pending;
use std::sync::{Arc, Weak};

use futures_util::future::{join_all, try_join_all};
use ponos_base::time;
use ponos_engine::Engine;
use ponos_engine::pool::{PoolEngine, PoolId};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorCode, ErrorKind, Result};
use ponos_model::parts::{Part, copy_scope};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::parts::Directory;
use ponos_pool_model::pool::wire::Wire;

use super::{Parts, Role};
use crate::handle::{ClientContext, Handle};
use crate::parts::{Doubts, SHARD_PATIENCE, SLOW_PART, Spreader, ask_all, copy_of_lost, unless_missing};
use crate::pool::shared::waiters::Waiters;
use crate::pool::{Pool, PoolOptions, Shared};

/// The object under the name of a pool.
enum Found {
    Single(Arc<Shared>),
    Directory(Directory),
}

impl Pool {
    /// A new handle. It is refused if the options name other parts than the pool has.
    pub(crate) fn new(
        shared: Arc<Handle<Shared>>,
        client: &ClientContext,
        options: &PoolOptions,
    ) -> Result<Self> {
        let parts = if let Role::Parted(parts) = &shared.role { Some(parts) } else { None };
        check_parts(options, parts.map(|parts| &parts.directory))?;
        if let Some(parts) = parts {
            shared.own.get_or_init(|| {
                parts.members.iter().map(|part| Handle::apart(part.clone(), client)).collect()
            });
        }
        Ok(Self {
            shared,
            tenant: "".into(),
            names_tenant: false,
            middleware: Default::default(),
            missing_parts: Vec::new(),
        })
    }
}

fn check_parts(options: &PoolOptions, stored: Option<&Directory>) -> Result<()> {
    let count = stored.map_or(1, Directory::count);
    let (has, wanted) = match options.parts {
        _ if options.inspect => return Ok(()),
        Some(wanted) if wanted != count => (format!("parts={count}"), wanted.to_string()),
        _ if options.spread_tenants && stored.is_some_and(|stored| !stored.spreads_tenants) => {
            ("each tenant in one part".to_owned(), "spread_tenants".to_owned())
        }
        _ => return Ok(()),
    };
    Err(Error::invalid(format!(
        "the pool was created with {has}, not {wanted}: leave the option out, or change the pool by export and import"
    )))
}

#[boxed]
pub(crate) async fn open(client: &ClientContext, id: &PoolId, options: &PoolOptions) -> Result<Arc<Shared>> {
    let copy = || async { read(&*link(&*client.engine, copy_of(id)).await?).await };
    let late_copy = async {
        time::sleep_awake(time::awake() + 2 * SLOW_PART).await;
        let Ok(Some(directory)) = copy().await else { return pending().await };
        directory
    };
    let found = tokio::select! {
        biased;
        found = find(client, id, options) => found,
        directory = late_copy => Ok(Found::Directory(directory)),
    };
    let directory = match found {
        Ok(Found::Single(pool)) => return Ok(pool),
        Ok(Found::Directory(directory)) => directory,
        Err(error) if error.kind() == ErrorKind::Unavailable => {
            time::within(time::after(SLOW_PART), "opening", copy()).await.ok().flatten().ok_or(error)?
        }
        Err(error) => return Err(error),
    };
    open_parts(client, id, options, directory).await
}

async fn find(client: &ClientContext, id: &PoolId, options: &PoolOptions) -> Result<Found> {
    let engine = &*client.engine;
    if let Some(copy) = lost_directory(engine, id).await {
        if options.inspect {
            return Ok(Found::Directory(copy));
        }
        let restoring = async { create(&*link(engine, id.clone()).await?, &copy).await };
        if let Some(stored) = time::within(time::after(client.timeout), "opening", restoring).await? {
            return Ok(Found::Directory(stored));
        }
    }
    if let Some(parts) = options.parts.filter(|parts| *parts > 1 && !options.inspect) {
        let wanted = Directory {
            settings: options.settings(),
            parts: parts as u32,
            spreads_tenants: options.spread_tenants,
        };
        let creating = async {
            // This refuses a pool of format 2, which has no header that would refuse the directory.
            engine.inspect_pool(id.clone(), Weak::<Waiters>::new()).await?;
            let link = engine.pool(id.clone(), Weak::<Waiters>::new()).await?;
            if let Some(stored) = read(&*link).await? {
                return Ok(Some(stored));
            }
            check_rights(engine, id, parts).await?;
            create(&*link, &wanted).await
        };
        if let Some(stored) = time::within(time::after(client.timeout), "opening", creating).await? {
            return Ok(Found::Directory(stored));
        }
    }
    match Shared::open(client, id.clone(), options.clone()).await {
        Err(error) if error.has_code(ErrorCode::HasParts) => {
            let link = link(engine, id.clone()).await?;
            time::within(time::after(client.timeout), "opening", read(&*link))
                .await?
                .map(Found::Directory)
                .ok_or(error)
        }
        opened => opened.map(Found::Single),
    }
}

/// The directory of a pool, if only its copy is left.
#[boxed]
pub(crate) async fn lost_directory(engine: &dyn Engine, id: &PoolId) -> Option<Directory> {
    if !engine.is_cluster() {
        return None;
    }
    let is_free =
        async { Ok(link(engine, id.clone()).await?.get(&[keys::HEADER.to_vec()]).await? == [None]) };
    copy_of_lost(is_free, async { read(&*link(engine, copy_of(id)).await?).await }).await
}

/// The number of parts that is stored under the name of a pool; 1 if there is no directory.
#[boxed]
pub(crate) async fn stored_part_count(engine: &dyn Engine, id: PoolId) -> Result<usize> {
    Ok(read(&*link(engine, id).await?).await?.as_ref().map_or(1, Directory::count))
}

async fn open_parts(
    client: &ClientContext,
    id: &PoolId,
    options: &PoolOptions,
    directory: Directory,
) -> Result<Arc<Shared>> {
    check_parts(options, Some(&directory))?;
    let options = if options.inspect {
        PoolOptions::inspecting(directory.settings.clone())
    } else {
        options.or_stored(&directory.settings)
    };
    options.check_stored(&directory.settings)?;
    let engine = &*client.engine;
    let links = [link(engine, id.clone()).await?, link(engine, copy_of(id)).await?];
    let mut parted = Shared::new(client, id.clone(), options.clone(), links[0].clone(), Arc::default());
    let mut members = Vec::new();
    for part in Part::all(directory.count()) {
        let id = part_of(id, part);
        let waiters = Arc::new(Waiters::default());
        let link = engine.unchecked_pool(id.clone(), Arc::<Waiters>::downgrade(&waiters)).await?;
        members.push((part, Shared::new(client, id, options.clone(), link, waiters)));
    }
    let parts = Arc::new_cyclic(|parts| {
        let adopt = |(part, mut member): (Part, Shared)| {
            member.role = Role::Part(part, parts.clone());
            member.meters = parted.meters.clone();
            member.parents = parted.parents.clone();
            Arc::new(member)
        };
        Parts {
            spreader: Spreader::new(directory.count(), engine.has_shards()),
            doubts: Doubts::new(directory.count(), engine.has_shards()),
            sightings: Default::default(),
            asks: Default::default(),
            balancing: Default::default(),
            members: members.into_iter().map(adopt).collect(),
            making_capacity: Arc::default(),
            directory,
            links,
        }
    });
    if !options.inspect {
        parts.create().await?;
    }
    parted.role = Role::Parted(parts);
    Ok(Arc::new(parted))
}

/// Returns whether it was absent. A part that is down is created by its first command.
async fn create_part(part: &Shared) -> Result<Option<bool>> {
    let creating = async {
        // Each shard has rights and settings of its own, which this checks.
        let checking = part.engine.pool(part.id.clone(), Weak::<Waiters>::new());
        let (_, header) = tokio::try_join!(biased; checking, part.header())?;
        part.create_alone().await.map(|()| header.format == 0)
    };
    let created = time::within(time::after(part.timeout), "opening", creating).await;
    unless_missing(created.map_err(|error| part.role.note_failure(error)))
}

/// Refuses a user who could create the directory and not its parts. Without parts, that user could not open the pool any more.
async fn check_rights(engine: &dyn Engine, id: &PoolId, count: usize) -> Result<()> {
    let ids = [id.clone(), copy_of(id)].into_iter().chain(Part::all(count).map(|part| part_of(id, part)));
    let checks: Vec<_> = ids.map(|id| engine.pool(id, Weak::<Waiters>::new())).collect();
    ask_all(SHARD_PATIENCE, checks)
        .await
        .into_iter()
        .try_for_each(|checked| unless_missing(checked).map(drop))
}

impl Parts {
    /// Creates the parts that are absent. The copy comes last: see [`was_created`](ponos_pool_model::pool::parts::was_created).
    #[boxed]
    async fn create(&self) -> Result<()> {
        let creations: Vec<_> = self.members.iter().map(|member| create_part(member)).collect();
        let were_absent = try_join_all(creations).await?;
        let new: Vec<_> = (0..were_absent.len()).filter(|index| were_absent[*index] == Some(true)).collect();
        if let Some(first) = new.first().filter(|_| were_absent.contains(&Some(false))) {
            unless_missing(self.adopt(*first, &new).await)?;
        }
        let patience = if were_absent.contains(&None) { SHARD_PATIENCE } else { self.members[0].timeout };
        unless_missing(time::within(time::after(patience), "opening", self.store_copy()).await).map(drop)
    }

    async fn store_copy(&self) -> Result<()> {
        let link = &*self.links[1];
        if create(link, &self.directory).await?.as_ref() != Some(&self.directory) {
            link.destroy().await?;
            create(link, &self.directory).await?;
        }
        Ok(())
    }

    /// To be called after a lost part was created again, because its shard may have had the copy too.
    #[boxed]
    pub(super) async fn restore_copy(&self) {
        if let Err(error) = time::within(time::after(SHARD_PATIENCE), "copying", self.store_copy()).await {
            tracing::debug!(%error, "the number of parts has no copy yet");
        }
    }

    /// To be called before a lost part is created again. Without its directory, other programs would make a second pool of this name.
    #[boxed]
    pub(crate) async fn restore_directory(&self) -> Result<()> {
        match create(&*self.links[0], &self.directory).await? {
            Some(stored) if stored == self.directory => Ok(()),
            _ => Err(Error::invalid(
                "the pool was created again with other parts: close it, and open it again",
            )),
        }
    }
}

/// Destroys a pool without opening it; returns whether it existed.
#[boxed]
pub(crate) async fn destroy(engine: &dyn Engine, id: PoolId) -> Result<bool> {
    let parted = engine.pool(id.clone(), Weak::<Waiters>::new()).await?;
    // A damaged pool has to be destroyed too.
    let directory =
        read(&*parted).await.or_else(|error| if error.is_outage() { Err(error) } else { Ok(None) })?;
    let lost = if directory.is_none() { lost_directory(engine, &id).await } else { None };
    let had_parts = lost.is_some();
    if let Some(directory) = directory.or(lost) {
        let id = &id;
        let destroy_part = |part: Part| async move {
            link(engine, part_of(id, part)).await?.destroy().await.map_err(|error| part.explain(error))
        };
        for outcome in join_all(Part::all(directory.count()).map(destroy_part)).await {
            outcome.map_err(|error| error.with_maybe_applied(true))?;
        }
        link(engine, copy_of(id)).await?.destroy().await?;
    }
    // The directory goes last, so that a second call finds the parts that are left.
    Ok(parted.destroy().await? || had_parts)
}

fn part_of(id: &PoolId, part: Part) -> PoolId {
    PoolId { scope: part.scope(&id.scope), name: id.name.clone() }
}

fn copy_of(id: &PoolId) -> PoolId {
    PoolId { scope: copy_scope(&id.scope), name: id.name.clone() }
}

async fn link(engine: &dyn Engine, id: PoolId) -> Result<Arc<dyn PoolEngine>> {
    engine.unchecked_pool(id, Weak::<Waiters>::new()).await
}

async fn read(link: &dyn PoolEngine) -> Result<Option<Directory>> {
    let mut records = link.get(&[keys::HEADER.to_vec(), keys::SETTINGS.to_vec()]).await?.into_iter();
    Ok(Directory::of_records(records.next().flatten(), records.next().flatten()))
}

/// Returns the directory that is stored afterwards; none if there is a pool without parts.
async fn create(link: &dyn PoolEngine, wanted: &Directory) -> Result<Option<Directory>> {
    if let Some(stored) = read(link).await? {
        return Ok(Some(stored));
    }
    link.apply(Arc::new(Command::CreateDirectory(wanted.encode()))).await?;
    read(link).await
}
