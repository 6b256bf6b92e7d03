//! Reading the output of a task, and the values that it has published.

use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::output::Published;
use ponos_pool_model::pool::output::reader::{Cursor, Item, Pages};
use ponos_pool_model::pool::records::{self, State};

use super::task::within;
use crate::pool::shared::task::Task;

/// A chunk of a task's output, or the order to discard chunks.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct OutputItem {
    /// The text of the chunk; empty for a discard.
    pub text: String,
    /// Whether the chunks from `index` on do not count any more. A reader drops them, and keeps those before.
    pub is_discard: bool,
    /// The place of the chunk in the output, from 0.
    pub index: usize,
    /// The name of the step that has written the chunk, if it was inside one.
    pub step: Option<String>,
    /// Where to go on reading behind this item, in any process.
    pub cursor: String,
}

impl From<Item> for OutputItem {
    fn from(item: Item) -> Self {
        Self {
            is_discard: item.text.is_none(),
            text: String::from_utf8_lossy(&item.text.unwrap_or_default()).into_owned(),
            index: item.index as usize,
            step: item.step.map(String::from),
            cursor: item.cursor.to_string(),
        }
    }
}

impl Task {
    /// Returns the chunks that its handler has [written](crate::pool::Job::output) so far, without those that were discarded. They are
    /// kept as long as the task.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: two round trips; more for long output of a task that has not ended.
    #[boxed]
    pub async fn output(&self) -> Result<Vec<OutputItem>> {
        let output = async {
            let _pass = self.enter().await?;
            let (_, items) = self.read_output(&mut Cursor::default()).await?;
            Ok(items)
        };
        output.await.map_err(self.at("task.output"))
    }

    /// Waits for output behind the cursor of an earlier item, or from the start if `after` is empty. It returns nothing once the task
    /// is done and all is read.
    ///
    /// *Errors*: `Invalid` for a text that is no cursor; after the last output, those of [`Task::result`]. Cancel safe. *Consistency*: a
    /// reader that obeys each discard ends with the output of the tries that count, from any cursor. *Cost*: two round trips.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("chat").await?;
    /// let answer = async |job: Job| ["good ", "morning"].into_iter().try_for_each(|word| job.output(word));
    /// let _worker = pool.work(Handlers::new().on("answer", answer)).await?;
    /// let task = pool.enqueue("answer", "").await?;
    /// let mut chunks = Vec::new();
    /// let mut items = task.next_output("").await?;
    /// while let Some(last) = items.last().cloned() {
    ///     for item in items {
    ///         chunks.truncate(item.index);
    ///         chunks.extend((!item.is_discard).then_some(item.text));
    ///     }
    ///     items = task.next_output(&last.cursor).await?;
    /// }
    /// assert_eq!(chunks.concat(), "good morning");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn next_output(&self, after: &str) -> Result<Vec<OutputItem>> {
        let next = async {
            let no_cursor = |()| {
                Error::invalid(format!(
                    "{} is no cursor: give that of an item of output, or empty text",
                    quoted(after)
                ))
            };
            let position = Mutex::new(after.parse::<Cursor>().map_err(no_cursor)?);
            drop(self.enter().await?);
            let look = || async {
                let mut cursor = *position.lock();
                let (task, items) = self.read_output(&mut cursor).await?;
                *position.lock() = cursor;
                match task.head.state {
                    State::Dead | State::Cancelled if items.is_empty() => {
                        Err(Error::conflict(self.shared.explain(&task).await?))
                    }
                    state => Ok((state == State::Done || !items.is_empty()).then_some(items)),
                }
            };
            self.shared.parents.lend_during(&self.id, self.shared.wait(&self.id, look)).await
        };
        next.await.map_err(self.at("task.next_output"))
    }

    /// As [`Task::next_output`], but waits at most for this time.
    ///
    /// *Errors*: `Timeout` if there is no new output by then; those of [`Task::next_output`].
    #[boxed]
    pub async fn next_output_within(&self, after: &str, timeout: Duration) -> Result<Vec<OutputItem>> {
        let late = || {
            Error::timeout(format!("the task has written nothing within {timeout:?}; it is not cancelled"))
        };
        let items = within(timeout, self.next_output(after)).await;
        items.unwrap_or_else(|| Err(late()).map_err(self.at("task.next_output")))
    }

    /// Returns the task and the items behind a cursor, and moves that on.
    async fn read_output(&self, cursor: &mut Cursor) -> Result<(records::Task, Vec<OutputItem>)> {
        let Cursor { order, generation, page: mut first, .. } = *cursor;
        loop {
            let from = Pages { order, generation, first, pages: Vec::new() };
            let (task, mut pages) = self.shared.or_gone(self.shared.pages(&self.id, from).await?).await?;
            if task.head.state == State::Done {
                pages.require_end_by(task.head.fence);
            }
            match pages.read(*cursor) {
                Some((items, end)) => {
                    *cursor = end;
                    return Ok((task, items.into_iter().map(OutputItem::from).collect()));
                }
                None if pages.first > 0 => first = 0,
                None => return Err(Error::internal("the output of the task has a gap")),
            }
        }
    }

    /// Returns the value that its handler has [published](crate::pool::Job::publish) last under this name. It needs no worker. If there
    /// is none yet, it waits for one at most for `timeout`, or until the task has ended.
    ///
    /// *Errors*: as [`Task::info`]. Cancel safe. *Cost*: two round trips, and as many whenever the task changes while this waits.
    #[boxed]
    pub async fn published(&self, name: &str, timeout: Duration) -> Result<Option<Bytes>> {
        let look = || async {
            let (task, published) = self.read_published().await?;
            let value = published.into_iter().find(|known| known.name == name).map(|known| known.value);
            Ok((value.is_some() || task.head.state.has_ended()).then_some(value))
        };
        let value = async {
            drop(self.enter().await?);
            let found = look().await?;
            if found.is_some() || timeout.is_zero() {
                return Ok(found.flatten());
            }
            let waiting = self.shared.parents.lend_during(&self.id, self.shared.wait(&self.id, look));
            within(timeout, waiting).await.unwrap_or(Ok(None))
        };
        value.await.map_err(self.at("task.published"))
    }

    /// Returns the names under which its handler has published values, sorted.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: two round trips.
    #[boxed]
    pub async fn published_names(&self) -> Result<Vec<String>> {
        let names = async {
            let _pass = self.enter().await?;
            let (_, published) = self.read_published().await?;
            Ok(published.into_iter().map(|known| known.name.into()).collect())
        };
        names.await.map_err(self.at("task.published_names"))
    }

    async fn read_published(&self) -> Result<(records::Task, Published)> {
        let mut task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
        loop {
            let published = self.shared.published(&task).await?;
            if !published.is_empty() || !task.head.has_parts {
                return Ok((task, published));
            }
            // A task that begins again takes its values to another place.
            let later = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            if later.head.order == task.head.order {
                return Ok((task, published));
            }
            task = later;
        }
    }
}
