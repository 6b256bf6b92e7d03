//! Reads of the stored output and the published values of a task.

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::keys::{self, Fields, page_part, part};
use ponos_pool_model::pool::output::Published;
use ponos_pool_model::pool::output::reader::Pages;
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::wire::Wire;

use super::Shared;
use super::reads::unreadable;

/// A reader that keeps up needs its last page and the next one. Further reads take more pages, up to the second number.
const FIRST_READ_PAGES: usize = 4;
const MAX_READ_PAGES: usize = 256;

fn damaged_output() -> Error {
    Error::internal("the output of the task is unreadable")
}

impl Shared {
    /// A task, with its pages from `found.first` on. If the order or the generation of `found` is outdated, it returns all pages.
    /// The task is read with the last of them, so if it has ended, no page follows.
    #[boxed]
    pub(crate) async fn pages(&self, id: &TaskId, mut found: Pages) -> Result<Option<(Task, Pages)>> {
        loop {
            let parts = keys::parts_at(found.order, id);
            let count = (2 * found.pages.len()).clamp(FIRST_READ_PAGES, MAX_READ_PAGES);
            let numbers = (u64::from(found.first) + found.pages.len() as u64..).take(count);
            let mut wanted = vec![keys::head(&**id), parts.clone().then(part::OUTPUT_GENERATION)];
            wanted
                .extend(numbers.map(|number| parts.clone().then(page_part(found.generation, number as u32))));
            let mut records = self.get(&wanted).await?.into_iter();
            let Some(head) = records.next().flatten() else { return Ok(None) };
            let task = Task::decode(id.clone(), head).ok_or_else(|| unreadable(id))?;
            let generation = records.next().flatten().and_then(u32::decode).unwrap_or(0);
            if task.head.order != found.order || generation != found.generation {
                found = Pages { order: task.head.order, generation, ..Pages::default() };
                continue;
            }
            let before = found.pages.len();
            for page in records.map_while(|page| page) {
                found.pages.push(Wire::decode(page).ok_or_else(damaged_output)?);
            }
            if found.pages.len() < before + count {
                return Ok(Some((task, found)));
            }
        }
    }

    pub(crate) async fn published(&self, task: &Task) -> Result<Published> {
        let stored = self.get(&[keys::parts(task).then(part::PUBLISHED)]).await?.pop().flatten();
        stored.map_or(Ok(Published::new()), |stored| Wire::decode(stored).ok_or_else(damaged_output))
    }
}
