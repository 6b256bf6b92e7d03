//! Searches, the feed and bulk changes over all parts. A cursor is the list of those of the parts.

use std::cmp::Reverse;
use std::time::Duration;

use futures_util::future::try_join_all;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::why::{WaitCause, Why};
use ponos_pool_model::pool::records::State;

use super::overview::merged;
use super::{PartedPool, check_present};
use crate::pool::control::bulk::Action;
use crate::pool::inspect::find::SEARCHED;
use crate::pool::shared::after;
use crate::pool::shared::patience::Patience;
use crate::pool::shared::scan::wrong_cursor;
use crate::pool::{BulkResult, ErrorGroup, Pool, Task, TaskFilter, TaskInfo, TaskPage, TaskState};

const CURSOR_SEPARATOR: &str = ".";

/// Begins the cursor of a part whose scan has ended. The number of its scanned tasks follows.
const ENDED_MARK: char = 'z';

type Found = Vec<(Task, TaskInfo)>;

/// One part's share of a scan.
struct Share {
    part: Pool,
    filter: TaskFilter,
    /// The number of tasks that it has scanned, if it has ended.
    ended: Option<u64>,
}

impl Share {
    async fn find(&self, most: usize) -> Result<TaskPage> {
        match self.ended {
            Some(scanned) => {
                Ok(TaskPage { tasks: Vec::new(), cursor: None, scanned, total: scanned, caveat: None })
            }
            None => self.part.find(&self.filter, most).await,
        }
    }

    /// A page that was used only in part is read again, for the cursor behind its last used task.
    async fn shorten(&self, page: TaskPage, used: usize) -> Result<TaskPage> {
        if used < page.tasks.len() { self.find(used).await } else { Ok(page) }
    }
}

fn split_cursor(cursor: Option<&str>, parts: usize) -> Result<Vec<String>> {
    let Some(cursor) = cursor.filter(|cursor| !cursor.is_empty()) else {
        return Ok(vec![String::new(); parts]);
    };
    let cursors: Vec<_> = cursor.split(CURSOR_SEPARATOR).map(str::to_owned).collect();
    if cursors.len() == parts && !cursors.contains(&String::new()) {
        Ok(cursors)
    } else {
        Err(wrong_cursor(cursor))
    }
}

/// Each cursor comes with the number of scanned tasks.
fn join_cursors(cursors: Vec<(Option<String>, u64)>) -> Option<String> {
    cursors.iter().find(|(cursor, _)| cursor.is_some())?;
    let texts = cursors
        .into_iter()
        .map(|(cursor, scanned)| cursor.unwrap_or_else(|| format!("{ENDED_MARK}{scanned}")));
    Some(texts.collect::<Vec<_>>().join(CURSOR_SEPARATOR))
}

/// Merges lists by a key, and keeps the order within each. Returns, for each place in the result, the list that fills it.
fn merge_order<K: Ord>(lists: &[&Found], key: fn(&TaskInfo) -> K) -> Vec<usize> {
    let mut taken = vec![0; lists.len()];
    let next = || {
        let heads = (0..lists.len()).filter_map(|list| Some((key(&lists[list].get(taken[list])?.1), list)));
        let (_, list) = heads.min()?;
        taken[list] += 1;
        Some(list)
    };
    std::iter::from_fn(next).collect()
}

fn merge_tasks<K: Ord>(lists: Vec<Found>, key: fn(&TaskInfo) -> K) -> Found {
    let order = merge_order(&lists.iter().collect::<Vec<_>>(), key);
    let mut lists: Vec<_> = lists.into_iter().map(Vec::into_iter).collect();
    order.into_iter().filter_map(|list| lists[list].next()).collect()
}

fn merge_pages<K: Ord>(pages: Vec<TaskPage>, key: fn(&TaskInfo) -> K) -> TaskPage {
    TaskPage {
        cursor: join_cursors(pages.iter().map(|page| (page.cursor.clone(), page.scanned)).collect()),
        scanned: pages.iter().map(|page| page.scanned).sum(),
        total: pages.iter().map(|page| page.total).sum(),
        caveat: pages.iter().find_map(|page| page.caveat.clone()),
        tasks: merge_tasks(pages.into_iter().map(|page| page.tasks).collect(), key),
    }
}

fn oldest_first(info: &TaskInfo) -> impl Ord + use<> {
    (info.ended, info.due, info.enqueued)
}

/// The order of [`Pool::find`].
fn search_order(info: &TaskInfo) -> impl Ord + use<> {
    let state = SEARCHED.iter().position(|state| TaskState::of(*state) == info.state);
    (state, Reverse(info.ended), oldest_first(info))
}

impl PartedPool<'_> {
    /// The only part that a filter can match in, if there is one.
    fn part_of_filter(self, filter: &TaskFilter) -> Option<usize> {
        self.parts.directory.part_of_tenant(filter.tenant.as_deref().unwrap_or(&self.pool.tenant))
    }

    async fn shares(self, filter: &TaskFilter) -> Result<Vec<Share>> {
        let members = self.members(self.part_of_filter(filter));
        let cursors = split_cursor(filter.cursor.as_deref(), members.len())?;
        check_present(&members).await?;
        let scan = filter.scan.map(|most| most.div_ceil(members.len()));
        let share = |(part, cursor): (Pool, String)| Share {
            part,
            ended: cursor
                .strip_prefix(ENDED_MARK)
                .and_then(|scanned| scanned.parse::<u32>().ok())
                .map(u64::from),
            filter: TaskFilter { cursor: Some(cursor), scan, ..filter.clone() },
        };
        Ok(members.into_iter().zip(cursors).map(share).collect())
    }

    #[boxed]
    pub(crate) async fn find(&self, filter: &TaskFilter, most: usize) -> Result<TaskPage> {
        let shares = self.shares(filter).await?;
        let pages = try_join_all(shares.iter().map(|share| share.find(most))).await?;
        let mut order = merge_order(&pages.iter().map(|page| &page.tasks).collect::<Vec<_>>(), search_order);
        order.truncate(most);
        let used = |position: usize| order.iter().filter(|list| **list == position).count();
        let shortened = pages
            .into_iter()
            .enumerate()
            .map(|(position, page)| shares[position].shorten(page, used(position)));
        Ok(merge_pages(try_join_all(shortened).await?, search_order))
    }

    #[boxed]
    pub(crate) async fn events(&self, cursor: Option<&str>, wait: Duration) -> Result<TaskPage> {
        let members = self.members(self.part_of_filter(&TaskFilter::default()));
        let mut cursors = match cursor {
            // A stamp is a time, so one such as "0" holds for all parts.
            Some(stamp) if stamp.parse::<u64>().is_ok() => vec![stamp.to_owned(); members.len()],
            _ => split_cursor(cursor, members.len())?,
        };
        let mut patience = Patience::new(wait);
        loop {
            let reads =
                members.iter().zip(&cursors).map(|(part, cursor)| part.events(Some(cursor), Duration::ZERO));
            let page = merge_pages(try_join_all(reads).await?, oldest_first);
            if !page.tasks.is_empty() || !patience.pause().await {
                return Ok(page);
            }
            cursors = split_cursor(page.cursor.as_deref(), members.len())?;
        }
    }

    #[boxed]
    pub(crate) async fn tasks(&self, state: TaskState, most: usize) -> Result<Found> {
        let lists = self.gather(None, |part| async move { part.tasks(state, most).await }).await?;
        Ok(merge_tasks(lists, oldest_first).into_iter().take(most).collect())
    }

    #[boxed]
    pub(crate) async fn resume_all(&self, state: TaskState, most: usize) -> Result<usize> {
        let mut resumed = 0;
        for part in self.members(None) {
            resumed += part
                .resume_all(state, most.saturating_sub(resumed))
                .await
                .map_err(|error| after(resumed, error))?;
        }
        Ok(resumed)
    }

    /// One part after the other, so that each knows how much of `at_most` is left.
    #[boxed]
    pub(crate) async fn sweep(
        &self,
        action: Action,
        filter: &TaskFilter,
        states: &[State],
        dry_run: bool,
    ) -> Result<BulkResult> {
        let mut sum = BulkResult { matched: 0, changed: 0, scanned: 0, total: 0, cursor: None, followers: 0 };
        let mut cursors = Vec::new();
        for mut share in self.shares(filter).await? {
            share.filter.at_most = filter.at_most.map(|most| most.saturating_sub(sum.matched));
            let done = match share.ended {
                Some(scanned) => {
                    BulkResult { matched: 0, changed: 0, scanned, total: scanned, cursor: None, followers: 0 }
                }
                None => share
                    .part
                    .sweep(action, &share.filter, states, dry_run)
                    .await
                    .map_err(|error| after(sum.changed as usize, error))?,
            };
            sum.matched += done.matched;
            sum.changed += done.changed;
            sum.scanned += done.scanned;
            sum.total += done.total;
            sum.followers += done.followers;
            cursors.push((done.cursor, done.scanned));
        }
        Ok(BulkResult { cursor: join_cursors(cursors), ..sum })
    }

    #[boxed]
    pub(crate) async fn error_groups(&self, filter: &TaskFilter) -> Result<Vec<ErrorGroup>> {
        let lists = self
            .gather(self.part_of_filter(filter), |part| async move { part.error_groups(filter).await })
            .await?;
        let likeness =
            |group: &ErrorGroup| (group.kind.clone(), group.state.as_str(), group.error_pattern.clone());
        let mut groups = merged(lists, likeness, |sum, mut other| {
            if other.latest > sum.latest {
                std::mem::swap(sum, &mut other);
            }
            sum.tasks += other.tasks;
        });
        groups.sort_by_key(|group| Reverse(group.tasks));
        Ok(groups)
    }

    /// Without a tenant, the key may be that of any tenant.
    #[boxed]
    pub(crate) async fn why_key(&self, key: &str) -> Result<Why> {
        let own = self.part_of_key(key).why_key(key).await?;
        if own.cause != WaitCause::Nothing || !self.pool.tenant.is_empty() {
            return Ok(own);
        }
        let answers = self.gather(None, |part| async move { part.why_key(key).await }).await?;
        Ok(answers.into_iter().find(|answer| answer.cause != WaitCause::Nothing).unwrap_or(own))
    }
}
