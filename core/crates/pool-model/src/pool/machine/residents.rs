//! The messages of residents.
//!
//! Guarantees: a resident gets its messages in order, each until a turn with it is accepted. A turn counts whole, with its kept
//! state, or not at all. After a request to stop no message is taken, so none is lost in silence.

use bytes::Bytes;

use super::super::command::{Accept, Post, Receive, Received};
use super::super::constants::{
    MAX_INBOX_BYTES, MAX_INBOX_MESSAGES, MAX_RECEIVED_BYTES, MAX_RECEIVED_MESSAGES,
};
use super::super::keys::{self, Fields, Key, part};
use super::super::records::{Cause, Inbox, State, Task};
use super::super::wire::Wire;
use super::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, Reply};

fn message(task: &Task, number: u64) -> Key {
    keys::parts(task).then(part::MESSAGE).number(number)
}

impl Machine<'_> {
    /// Nothing if it is damaged: to take it for empty would lose messages in silence.
    fn inbox(&self, task: &Task) -> Option<Inbox> {
        self.get(&keys::parts(task).then(part::INBOX)).map_or_else(|| Some(Inbox::default()), Inbox::decode)
    }

    fn save_inbox(&mut self, task: &mut Task, inbox: &Inbox) {
        self.put_part(task, part::INBOX, inbox.encode());
        self.save(task);
    }

    /// Whether it is a resident that was asked to stop, and has no messages left.
    pub(super) fn has_stopped(&self, task: &Task) -> bool {
        task.is_resident()
            && self.inbox(task).is_some_and(|inbox| inbox.stopping && inbox.first == inbox.next)
    }

    pub(super) fn post(&mut self, post: &Post) -> Reply {
        if let Some(reply) = self.repeated(&post.token) {
            return reply;
        }
        let Some(mut task) = self.get(&post.resident).and_then(|id| self.task(id)) else { return NOT_FOUND };
        let Some(mut inbox) = self.inbox(&task) else { return Reply::Unreadable(0) };
        let size = post.message.len() as u64;
        if post.stop {
            inbox.stopping = true;
        } else if inbox.stopping {
            return CONFLICT;
        } else if inbox.next - inbox.first >= MAX_INBOX_MESSAGES || inbox.bytes + size > MAX_INBOX_BYTES {
            return Reply::Limited(Bytes::new());
        } else {
            self.put_listed(message(&task, inbox.next), post.message.clone());
            (inbox.next, inbox.bytes) = (inbox.next + 1, inbox.bytes + size);
        }
        let (reply, is_running) = (self.note(&post.token, &task), task.head.state == State::Running);
        if is_running && !std::mem::replace(&mut inbox.signalled, true) {
            self.signal(&task);
        }
        self.save_inbox(&mut task, &inbox);
        if !is_running && self.has_stopped(&task) {
            match task.head.starts {
                0 => self.end(task, State::Cancelled, Cause::Failed),
                _ => self.succeed(task, &Bytes::new()),
            }
        }
        reply
    }

    pub(super) fn receive(&mut self, receive: &Receive) -> Reply {
        let Some(mut task) = self.claimed(&receive.claim, State::Running) else { return FENCED };
        let Some(mut inbox) = self.inbox(&task) else { return Reply::Unreadable(0) };
        if std::mem::take(&mut inbox.signalled) {
            self.save_inbox(&mut task, &inbox);
        }
        let (mut messages, mut bytes) = (Vec::new(), 0);
        for number in receive.from.max(inbox.first)..inbox.next {
            if messages.len() >= MAX_RECEIVED_MESSAGES || bytes >= MAX_RECEIVED_BYTES {
                break;
            }
            let message = self.get(&message(&task, number)).unwrap_or_default();
            bytes += message.len();
            messages.push(message);
        }
        let kept = self.get(&keys::parts(&task).then(part::KEPT)).filter(|_| receive.is_first);
        Reply::Received(Received {
            cancelled: task.head.cancelled,
            inbox,
            kept: kept.into_iter().collect(),
            messages,
        })
    }

    pub(super) fn accept(&mut self, accept: &Accept) -> Reply {
        let Some(mut task) = self.claimed(&accept.claim, State::Running) else { return FENCED };
        let Some(mut inbox) = self.inbox(&task) else { return Reply::Unreadable(0) };
        let first = inbox.first + u64::from(accept.messages);
        if accept.turn != inbox.turns || first > inbox.next {
            return CONFLICT;
        }
        (inbox.first..first).for_each(|number| self.delete_listed(&message(&task, number)));
        (inbox.first, inbox.turns) = (first, inbox.turns + 1);
        inbox.bytes = inbox.bytes.saturating_sub(accept.bytes);
        if let Some(kept) = accept.kept.first() {
            self.put_part(&mut task, part::KEPT, kept.clone());
        }
        // It does its work, so it is not what has killed its workers.
        task.head.crashes = 0;
        self.save_inbox(&mut task, &inbox);
        DONE
    }
}
