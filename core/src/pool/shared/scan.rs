//! A resumable scan of the index, state by state and a page at a time. All its state is in its cursor.

use std::fmt::Write;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::keys::{self, Class, Fields, Key};
use ponos_pool_model::pool::records::{State, Task};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, task};
use smol_str::SmolStr;

use super::filter::TaskFilter;
use super::{NAME_LENGTH, Shared};
use crate::pool::Pool;

/// How many entries one call reads.
pub(crate) const PAGE: usize = 250;

/// In which order tasks that have ended or are parked come. Others come in the order of their queues.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    OldestFirst,
    NewestFirst,
}

/// A scan in progress.
pub(crate) struct Scan<'a> {
    shared: &'a Shared,
    pub(crate) filter: TaskFilter,
    order: Order,
    /// The states that are left, the current one first.
    states: Vec<State>,
    /// The last entry of the current state that was looked at.
    last: Key,
    /// At which value of `scanned` this call stops.
    budget: u64,
    /// The pool's stamp at the first call.
    pub(crate) began: u64,
    pub(crate) scanned: u64,
    pub(crate) total: u64,
}

pub(crate) fn wrong_cursor(cursor: &str) -> Error {
    Error::invalid(format!(
        "cursor={} is not from this call with this filter: pass it on as it was returned, or leave it out",
        quoted(cursor)
    ))
}

impl<'a> Scan<'a> {
    /// Begins or resumes a scan of those of `states` that the filter allows.
    pub(crate) async fn open(
        pool: &'a Pool,
        filter: &TaskFilter,
        states: &[State],
        order: Order,
    ) -> Result<Self> {
        let (shared, mut filter, mut states) = (&*pool.shared, filter.clone(), states.to_vec());
        if !pool.tenant.is_empty() {
            filter.tenant.get_or_insert_with(|| pool.tenant.to_string());
        }
        states.retain(|state| filter.allows_state(*state));
        states.retain(|state| filter.worker.is_none() || matches!(state, State::Running | State::Done));
        let (cursor, (last, budget, began, scanned, total)) = (filter.cursor.clone(), Default::default());
        let mut scan = Self { shared, filter, order, states, last, budget, began, scanned, total };
        match cursor.filter(|cursor| !cursor.is_empty()) {
            Some(cursor) => scan.resume(&cursor).ok_or_else(|| wrong_cursor(&cursor))?,
            None => scan.begin().await?,
        }
        scan.budget =
            scan.filter.scan.map_or(u64::MAX, |most| scan.scanned.saturating_add(most.max(1) as u64));
        Ok(scan)
    }

    async fn begin(&mut self) -> Result<()> {
        self.shared.catch_up().await?;
        self.began = self.shared.header().await?.stamp;
        for state in &self.states {
            let (from, end) = self.bounds(*state);
            self.total += self.shared.count(&from, &end).await? as u64;
        }
        Ok(())
    }

    fn resume(&mut self, cursor: &str) -> Option<()> {
        let byte = |at: usize| u8::from_str_radix(cursor.get(at..at + 2)?, 16).ok();
        let bytes: Bytes = (0..cursor.len()).step_by(2).map(byte).collect::<Option<_>>()?;
        let ((state, last), numbers): ((State, Bytes), _) = Wire::decode(bytes)?;
        (self.began, (self.scanned, self.total)) = numbers;
        self.states.drain(..self.states.iter().position(|each| *each == state)?);
        self.last = last.into();
        (self.scanned < NEVER).then_some(())
    }

    /// Where the next call goes on; nothing at the end.
    pub(crate) fn cursor(&self) -> Option<String> {
        let position = (*self.states.first()?, Bytes::from(self.last.clone()));
        let bytes = (position, (self.began, (self.scanned, self.total))).encode();
        Some(bytes.iter().fold(String::new(), |mut text, byte| {
            let _ = write!(text, "{byte:02x}");
            text
        }))
    }

    /// The entries of a state that can match. Tasks that have ended are ordered by the time that a filter means.
    fn bounds(&self, state: State) -> (Key, Key) {
        let at = |time: u64| keys::key(state as u8).number(time.min(NEVER) * 1_000);
        if state.has_ended() {
            return (
                at(self.filter.since.unwrap_or(0)),
                at(self.filter.until.unwrap_or(NEVER).saturating_add(1)),
            );
        }
        (vec![state as u8], vec![state as u8 + 1])
    }

    /// The matches of the next page, at most `most`; nothing when this call has to return.
    #[boxed]
    pub(crate) async fn next(&mut self, most: usize) -> Result<Option<Vec<Task>>> {
        let Some(&state) = self.states.first().filter(|_| most > 0 && self.scanned < self.budget) else {
            return Ok(None);
        };
        if let Some(found) = self.look_up(most).await? {
            (self.states, self.scanned) = (Vec::new(), self.total);
            return Ok(Some(found));
        }
        let entries = self.page(state).await?;
        let mut ids: Vec<_> = entries.iter().filter_map(|entry| keys::task_of(entry)).collect();
        ids.retain(|id| self.filter.matches_id(id));
        let mut tasks = self.shared.tasks(&ids).await?;
        tasks.retain(|task| task.head.state == state);
        let mut tasks = self.shared.matching(&self.filter, tasks).await?;
        let is_left_out =
            |entry: &Key| tasks.get(most).is_some_and(|task| keys::task_of(entry).as_ref() == Some(&task.id));
        let seen = entries.iter().position(is_left_out).unwrap_or(entries.len());
        tasks.truncate(most);
        self.scanned += seen as u64;
        if seen == entries.len() && seen < PAGE {
            self.states.remove(0);
            self.last.clear();
            if self.states.is_empty() {
                self.shared.check_reached(self.began).await?;
            }
        } else {
            self.last.clone_from(&entries[seen.saturating_sub(1)]);
            self.skip_other_kind(state).await?;
        }
        self.total = self.total.max(self.scanned);
        // A store in memory answers at once, and a long scan would keep workers of this thread from their heartbeats.
        tokio::task::yield_now().await;
        Ok(Some(tasks))
    }

    async fn page(&self, state: State) -> Result<Vec<Key>> {
        let ((from, end), link) = (self.bounds(state), &self.shared.link);
        if self.order == Order::NewestFirst && (state.has_ended() || state == State::Parked) {
            let end = if self.last.is_empty() { &end } else { &self.last };
            return self.shared.read(|| link.range_back(&from, end, PAGE)).await;
        }
        let from = from.max(self.last.clone().then([0]));
        let mut entries = self.shared.range(&[state as u8], &from, PAGE).await?;
        entries.retain(|entry| *entry < end);
        Ok(entries)
    }

    /// Ready tasks are ordered by their classes, so a long queue of another kind need not be read.
    async fn skip_other_kind(&mut self, state: State) -> Result<()> {
        let is_other = |class: &Class| self.filter.kind.as_ref().is_some_and(|kind| *kind != class.kind);
        if let Some(class) =
            Class::parse(&self.last[1..]).filter(|class| state == State::Ready && is_other(class))
        {
            let end = keys::key(state as u8).then(class.key).then(keys::LAST);
            self.scanned += self.shared.count(&self.last.clone().then([0]), &end).await? as u64;
            self.last = end;
        }
        Ok(())
    }

    /// Finds tasks by their id or their own id, if that needs no scan.
    async fn look_up(&self, most: usize) -> Result<Option<Vec<Task>>> {
        let Some(id) = self.filter.id.as_deref().filter(|_| self.scanned == 0) else { return Ok(None) };
        let mut tasks = self.shared.tasks(&Vec::from_iter(task::is_id(id).then(|| id.into()))).await?;
        if tasks.is_empty() {
            let is_listed = self.are_own_ids_listed().await?;
            let tenants = match &self.filter.tenant {
                Some(tenant) => vec![tenant.into()],
                None if is_listed => self.tenants_with(id).await?,
                None => return Ok(None),
            };
            let ids: Vec<_> = tenants.iter().map(|tenant| task::id(tenant, id)).collect();
            tasks = self.shared.tasks(&ids).await?;
            let is_complete = match self.filter.tenant {
                Some(_) => is_listed || !tasks.is_empty(),
                None => !may_be_generated(id) || tasks.iter().any(Task::has_own_id),
            };
            if !is_complete || tasks.len() > most {
                return Ok(None);
            }
        }
        tasks.retain(|task| self.states.contains(&task.head.state));
        self.shared.matching(&self.filter, tasks).await.map(Some)
    }

    /// Earlier releases have not listed them.
    async fn are_own_ids_listed(&self) -> Result<bool> {
        let pool = self.shared.overview(None).await?;
        Ok(!pool.has_old_write
            && pool.extension.old_write == 0
            && !pool.header.unwrap_or_default().has_aliases)
    }

    async fn tenants_with(&self, own_id: &str) -> Result<Vec<SmolStr>> {
        let prefix = keys::own_id(own_id);
        let entries = self.shared.entries(&prefix).await?;
        let listed = entries.iter().map(|entry| keys::text(&entry[prefix.len()..]));
        Ok(std::iter::once(SmolStr::default()).chain(listed).collect())
    }
}

/// Whether a name has the form of those that a schedule or chance gives. Those are not listed.
fn may_be_generated(name: &str) -> bool {
    name.contains('@') || name.split('-').next().is_some_and(|random| random.len() == NAME_LENGTH as usize)
}
