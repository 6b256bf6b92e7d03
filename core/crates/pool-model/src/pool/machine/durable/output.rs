//! Stores the pages of a task's [output](crate::pool::output), and its published values.

use crate::pool::command::Append;
use crate::pool::keys::{self, Fields, page_part, pages_part, part};
use crate::pool::machine::{DONE, FENCED, Machine, Notice, Reply};
use crate::pool::records::State;
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn append(&mut self, append: &Append) -> Reply {
        let Some(mut task) = self.claimed(&append.claim, State::Running) else { return FENCED };
        let page = page_part(append.generation, append.number);
        let generation: Option<u32> = self.record(&keys::parts(&task).then(part::OUTPUT_GENERATION));
        // A late repeat must not bring back older values.
        if generation > Some(append.generation) || self.get(&keys::parts(&task).then(&page)).is_some() {
            return DONE;
        }
        if generation != Some(append.generation) {
            if let Some(older) = generation {
                self.collect(&keys::parts(&task).then(pages_part(older)));
            }
            self.put_part(&mut task, part::OUTPUT_GENERATION, append.generation.encode());
        }
        self.put_part(&mut task, page, append.page.clone());
        if !append.published.is_empty() {
            self.put_part(&mut task, part::PUBLISHED, append.published.clone());
        }
        self.save(&task);
        self.notices.push(Notice::Changed(task.id));
        DONE
    }
}
