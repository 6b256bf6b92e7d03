//! Messages to the [mailboxes](crate::pool::durable::mailbox) of a task.
//!
//! Guarantees: the messages of a mailbox have the numbers from 1 on, in the order of their arrival. A run that has closed its
//! mailboxes has seen all that were accepted.

use crate::pool::command::{Notify, Signal};
use crate::pool::durable::mailbox::checkpoint_name;
use crate::pool::keys::{self, Fields, part};
use crate::pool::machine::{CONFLICT, Machine, NOT_FOUND, Reply, UPGRADE_DELAY_MS};
use crate::pool::records::State;
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn post_to_mailbox(&mut self, Notify { signal, start }: &Notify) -> Reply {
        if let Some(reply) = self.repeated(&signal.token) {
            return reply;
        }
        if let Some(add) = start.first() {
            if !self.upgrade(UPGRADE_DELAY_MS) {
                return Reply::OldRelease(());
            }
            match self.add(add, true) {
                Reply::Done(()) | Reply::Existing(_) => {}
                refusal => return refusal,
            }
        }
        let Some(task) = self.task(&*signal.id) else { return NOT_FOUND };
        let closed_by = self.record(&keys::parts(&task).then(part::CLOSED));
        if task.head.state == State::Running && closed_by == Some(task.head.fence) {
            return CONFLICT;
        }
        // Its sender wants a task that reads it, and replaces this one when it has ended.
        if !start.is_empty() && (task.head.cancelled || self.cancel_signal(&task).is_some()) {
            return CONFLICT;
        }
        let counter = keys::parts(&task).then(part::MAILBOX).then(&*signal.name);
        let mut number: u64 = self.record(&counter).unwrap_or(0);
        loop {
            number += 1;
            let name = checkpoint_name(&signal.name, number);
            match self.send_signal(&Signal { name, ..signal.clone() }) {
                // A task that has begun again has taken messages along, but not the counter.
                Reply::Stored(_) => {}
                reply @ Reply::Existing(_) => {
                    self.put_listed(counter, number.encode());
                    return reply;
                }
                refusal => return refusal,
            }
        }
    }
}
