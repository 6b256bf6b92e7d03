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

use super::{Parts, Role, SLOW_PART};
use crate::handle::{ClientContext, Handle};
use crate::pool::shared::spreader::Spreader;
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
        Ok(Self { shared, tenant: "".into(), names_tenant: false, middleware: Default::default() })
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
    if let Some(parts) = options.parts.filter(|parts| *parts > 1 && !options.inspect) {
        let wanted = Directory {
            settings: options.settings(),
            parts: parts as u32,
            spreads_tenants: options.spread_tenants,
        };
        let creating = async {
            // This refuses a pool of format 2, which has no header that would refuse the directory.
            engine.inspect_pool(id.clone(), Weak::<Waiters>::new()).await?;
            create(&*engine.pool(id.clone(), Weak::<Waiters>::new()).await?, &wanted).await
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
            spreader: Spreader::new(directory.count()),
            members: members.into_iter().map(adopt).collect(),
            making_capacity: Arc::default(),
            directory,
            links,
        }
    });
    if !options.inspect {
        let creating = try_join_all(parts.members.iter().map(|member| create_part(member)));
        tokio::try_join!(biased; creating, parts.store_copy())?;
    }
    parted.role = Role::Parted(parts);
    Ok(Arc::new(parted))
}

/// A part that is down is created by its first command.
async fn create_part(part: &Shared) -> Result<()> {
    let creating = async {
        // Each shard has rights and settings of its own, which this checks.
        part.engine.pool(part.id.clone(), Weak::<Waiters>::new()).await?;
        part.options.check_stored(&part.link.open(part.options.settings(), part.timeout).await?)
    };
    let created = time::within(time::after(part.timeout), "opening", creating).await;
    unless_outage(created.map_err(|error| part.role.note_failure(error)))
}

fn unless_outage(outcome: Result<()>) -> Result<()> {
    outcome.or_else(|error| if error.is_outage() { Ok(()) } else { Err(error) })
}

impl Parts {
    async fn store_copy(&self) -> Result<()> {
        let link = &*self.links[1];
        let storing = async {
            if create(link, &self.directory).await?.as_ref() != Some(&self.directory) {
                link.destroy().await?;
                create(link, &self.directory).await?;
            }
            Ok(())
        };
        unless_outage(time::within(time::after(self.members[0].timeout), "opening", storing).await)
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
    if let Some(directory) = directory {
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
    parted.destroy().await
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
