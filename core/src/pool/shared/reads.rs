//! Reads of a pool's store. They are plain commands, a page at a time, so none keeps the server busy.

use bytes::Bytes;
use ponos_base::retry::Attempts;
use ponos_base::time;
use ponos_engine::Reply;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::keys::{self, Fields, Key};
use ponos_pool_model::pool::records::{Extension, Header, State, Task};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::DEFAULT_GROUP;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{FORMAT, TaskId, history};

use super::Shared;
use crate::pool::Pool;

/// How many entries or records one call reads.
pub(crate) const PAGE: usize = 500;

/// The error for a task whose record this release cannot read.
pub(crate) fn unreadable(id: &str) -> Error {
    let release = env!("CARGO_PKG_VERSION");
    Error::internal(format!(
        "the task {id:?} is damaged, or newer than format {FORMAT} of ponos {release}: upgrade ponos, or cancel it"
    ))
}

pub(crate) fn of_several_tenants(name: &str) -> Error {
    Error::invalid(format!("several tenants have {name:?}: name the tenant"))
}

fn decode(id: &TaskId, head: Option<Bytes>) -> Result<Option<Task>> {
    head.map(|head| Task::decode(id.clone(), head).ok_or_else(|| unreadable(id))).transpose()
}

/// The records about a whole pool, read at one moment.
pub(crate) struct Overview {
    pub(crate) header: Option<Header>,
    pub(crate) extension: Extension,
    /// Whether release 0.2.0 has made the last write.
    pub(crate) has_old_write: bool,
    /// The record that the caller has asked for with them.
    pub(crate) other: Option<Bytes>,
}

impl Shared {
    pub(crate) async fn overview(&self, other: Option<Key>) -> Result<Overview> {
        let own = [keys::HEADER, keys::EXTENSION, history::KEY, history::COPY].map(<[u8]>::to_vec);
        let wanted: Vec<_> = own.into_iter().chain(other).collect();
        let mut records = self.get(&wanted).await?.into_iter();
        let mut next = || records.next().flatten();
        Ok(Overview {
            header: next().and_then(Header::decode),
            extension: next().and_then(Extension::decode).unwrap_or_default(),
            has_old_write: next() != next(),
            other: next(),
        })
    }

    /// Makes a call that changes nothing, again if the connection is lost meanwhile.
    pub(crate) async fn read<'a, T>(&'a self, call: impl Fn() -> Reply<'a, T>) -> Result<T> {
        let mut attempts = Attempts::until(time::now() + self.timeout);
        loop {
            let answer = attempts.make("the answer", call()).await;
            if let Some(answer) =
                answer.map_err(|error| self.role.note_failure(error).with_maybe_applied(false))?
            {
                return Ok(answer);
            }
        }
    }

    /// To be called once by each operation that counts or searches tasks, so that it finds all that were enqueued before.
    pub(crate) async fn catch_up(&self) -> Result<()> {
        self.read(|| self.link.catch_up()).await
    }

    /// Reads records. The header is read with them, so that those of a later format are not misread.
    #[boxed]
    pub(crate) async fn get(&self, keys: &[Key]) -> Result<Vec<Option<Bytes>>> {
        let mut values = Vec::with_capacity(keys.len() + 1);
        for keys in keys.chunks(PAGE) {
            let keys = [keys, &[keys::HEADER.to_vec()]].concat();
            values.extend(self.read(|| self.link.get(&keys)).await?);
            let format = values.pop().flatten().and_then(|header| header.first().copied());
            if let Some(format) = format.filter(|format| *format > FORMAT) {
                return Err(ponos_engine::pool::unreadable(format.into()));
            }
        }
        Ok(values)
    }

    pub(crate) async fn table(&self, table: Table) -> Result<Vec<(Bytes, Bytes)>> {
        self.read(|| self.link.table(table)).await
    }

    #[boxed]
    pub(crate) async fn rows(&self, table: Table, keys: &[Key]) -> Result<Vec<Option<Bytes>>> {
        let mut values = Vec::with_capacity(keys.len());
        for keys in keys.chunks(PAGE) {
            values.extend(self.read(|| self.link.rows(table, keys)).await?);
        }
        Ok(values)
    }

    pub(crate) async fn header(&self) -> Result<Header> {
        Ok(self
            .get(&[keys::HEADER.to_vec()])
            .await?
            .pop()
            .flatten()
            .and_then(Header::decode)
            .unwrap_or_default())
    }

    /// Fails if the pool is behind a stamp that it had. A listing would take that for the end of its tasks.
    pub(crate) async fn check_reached(&self, stamp: u64) -> Result<()> {
        if self.header().await?.stamp < stamp {
            return Err(ponos_engine::paged::interrupted(
                "the pool was deleted or has lost writes meanwhile",
            ));
        }
        Ok(())
    }

    /// How many entries there are from `from` to before `end`.
    #[boxed]
    pub(crate) async fn count(&self, from: &[u8], end: &[u8]) -> Result<usize> {
        self.read(|| self.link.count(from, end)).await
    }

    /// A page of the entries with a prefix, beginning at `from`.
    #[boxed]
    pub(crate) async fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Key>> {
        self.read(|| self.link.range(prefix, from, limit)).await
    }

    /// All entries with a prefix.
    pub(crate) async fn entries(&self, prefix: &[u8]) -> Result<Vec<Key>> {
        self.entries_from(prefix, Key::new()).await
    }

    /// Those of them that are not below `start`.
    #[boxed]
    pub(crate) async fn entries_from(&self, prefix: &[u8], start: Key) -> Result<Vec<Key>> {
        let mut entries: Vec<Key> = Vec::new();
        loop {
            let from = entries.last().map_or_else(|| start.clone(), |last| last.clone().then([0]));
            let page = self.range(prefix, &from, PAGE).await?;
            let is_last = page.len() < PAGE;
            entries.extend(page);
            if is_last {
                return Ok(entries);
            }
        }
    }

    pub(crate) async fn task(&self, id: &TaskId) -> Result<Option<Task>> {
        decode(id, self.get(&[keys::head(&**id)]).await?.pop().flatten())
    }

    /// A task with its body, or with its result if it is done.
    pub(crate) async fn task_with_body(&self, id: &TaskId) -> Result<Option<(Task, Bytes)>> {
        let mut records = self.get(&[keys::head(&**id), keys::body(&**id)]).await?;
        let body = records.pop().flatten().unwrap_or_default();
        Ok(decode(id, records.pop().flatten())?.map(|task| (task, body)))
    }

    /// Those of these tasks that exist. An unreadable one is left out, with a warning.
    pub(crate) async fn tasks(&self, ids: &[TaskId]) -> Result<Vec<Task>> {
        let heads = self.get(&ids.iter().map(|id| keys::head(&**id)).collect::<Vec<_>>()).await?;
        let warn =
            |error: &Error| tracing::warn!(pool = self.id.name, %error, "an unreadable record is left out");
        Ok(ids.iter().zip(heads).filter_map(|(id, head)| decode(id, head).inspect_err(warn).ok()?).collect())
    }

    /// These tasks with the groups that will run them. A task that is not ready yet has stored the group that its tenant had.
    #[boxed]
    pub(crate) async fn with_groups(&self, tasks: &[Task]) -> Result<Vec<Task>> {
        let mut tasks = tasks.to_vec();
        let is_early = |task: &&mut Task| match task.head.state {
            State::Ready => false,
            state => state.waits() || state == State::Waiting,
        };
        let early: Vec<_> = tasks.iter_mut().filter(is_early).collect();
        let keys: Vec<_> = early.iter().map(|task| keys::assignment(&*task.spec.tenant)).collect();
        for (task, group) in early.into_iter().zip(self.get(&keys).await?) {
            task.head.group = group.map_or_else(|| DEFAULT_GROUP.into(), |group| keys::text(&group));
        }
        Ok(tasks)
    }

    /// Visits the tasks in a state in the order of the index, until `visit` returns false.
    pub(crate) async fn each_task(&self, state: State, visit: impl FnMut(Task) -> bool) -> Result<()> {
        self.each_task_up_to(state, PAGE, visit).await
    }

    /// The same, if the visitor probably wants only `wanted` tasks.
    pub(crate) async fn each_task_up_to(
        &self,
        state: State,
        wanted: usize,
        mut visit: impl FnMut(Task) -> bool,
    ) -> Result<()> {
        let (prefix, limit, mut from) = ([state as u8], wanted.min(PAGE), Key::new());
        if limit == 0 {
            return Ok(());
        }
        loop {
            let entries = self.range(&prefix, &from, limit).await?;
            let ids: Vec<TaskId> = entries.iter().filter_map(|entry| keys::task_of(entry)).collect();
            let goes_on =
                self.tasks(&ids).await?.into_iter().filter(|task| task.head.state == state).all(&mut visit);
            match entries.get(limit - 1).filter(|_| goes_on) {
                Some(last) => from = last.clone().then([0]),
                None => return Ok(()),
            }
        }
    }
}

impl Pool {
    /// Calls `call` with the key of this tenant's resident or schedule. If the caller names no tenant and there is none without
    /// one, it means that of the only tenant that has this name.
    pub(crate) async fn with_key<T, F: Future<Output = Result<T>>>(
        &self,
        prefix: &[u8],
        name: &str,
        call: impl Fn(Key) -> F,
    ) -> Result<T> {
        crate::pool::options::check_name("tenant", &self.tenant)?;
        let deadline = time::now() + self.shared.timeout;
        let own = keys::of_tenant(prefix, name, &self.tenant);
        let missing = match call(own.clone()).await {
            Err(error)
                if error.kind() == ErrorKind::NotFound && !self.names_tenant && !error.maybe_applied() =>
            {
                error
            }
            found => return found,
        };
        let others = self.shared.range(&own, &own, 2);
        match &time::within(deadline, "the answer", others).await?[..] {
            [] => Err(missing),
            [only] => time::within(deadline, "the answer", async { Ok(call(only.clone()).await) })
                .await
                .map_err(|late| late.with_maybe_applied(true))?,
            _ => Err(of_several_tenants(name)),
        }
    }

    /// The key and the record of this tenant's resident or schedule.
    #[boxed]
    pub(crate) async fn find_record(&self, prefix: &[u8], name: &str) -> Result<(Key, Bytes)> {
        let read = |key: Key| async move {
            let record = self.shared.get(std::slice::from_ref(&key)).await?.pop().flatten();
            record.map(|record| (key, record)).ok_or_else(|| Error::not_found("there is none"))
        };
        self.with_key(prefix, name, read).await.map_err(|error| error.with_maybe_applied(false))
    }
}
