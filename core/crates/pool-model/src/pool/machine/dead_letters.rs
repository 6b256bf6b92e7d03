//! `on_dead`: a task for each dead letter.
//!
//! Guarantees: a death gets one task, because that is added in the step that moves the cursor past it. The cursor follows the index
//! of dead letters, so it also finds those that an earlier release has made.

use bytes::Bytes;
use smol_str::{SmolStr, format_smolstr};

use super::super::command::Add;
use super::super::constants::{DEFAULT_CRASHES, PAGE_ENTRIES};
use super::super::keys::{self, Fields, Timer, part};
use super::super::records::{Spec, State, Task};
use super::super::wire::Wire;
use super::{DONE, Machine, Reply};
use crate::pool::produce::origin::{DEAD_LETTER_INFIX, DeadLetter, OnDead, Origin, Relation};

impl Machine<'_> {
    pub(super) fn set_on_dead(&mut self, kind: &str, follower: &SmolStr) -> Reply {
        let key = keys::on_dead(kind);
        if follower.is_empty() {
            self.delete(&key);
            return DONE;
        }
        let since = self.record::<OnDead>(&key).map_or(self.header.stamp, |before| before.since);
        self.put(&key, OnDead { since, kind: follower.clone() }.encode());
        if self.get(keys::DEAD_CURSOR).is_none() {
            self.put(keys::DEAD_CURSOR, since.encode());
        }
        DONE
    }

    pub(super) fn note_death(&mut self) {
        if self.get(keys::DEAD_CURSOR).is_some() {
            self.set_timer(self.now, Timer::DeadLetters, "");
        }
    }

    /// Moves the cursor by a page. Returns whether it has reached the end.
    pub(super) fn follow_dead_letters(&mut self) -> bool {
        let Some(cursor) = self.record::<u64>(keys::DEAD_CURSOR) else { return true };
        let prefix = [State::Dead as u8];
        let entries = self.store.range(&prefix, &prefix.to_vec().number(cursor + 1), PAGE_ENTRIES);
        for entry in &entries {
            let (stamp, id) = keys::split(&prefix, entry);
            self.put(keys::DEAD_CURSOR, stamp.encode());
            if let Some(dead) = self.task(id) {
                self.follow_dead_letter(&dead);
            }
        }
        if entries.len() == PAGE_ENTRIES {
            self.note_death();
        }
        entries.len() < PAGE_ENTRIES
    }

    fn follow_dead_letter(&mut self, dead: &Task) {
        let Some(OnDead { since, kind }) = self.record(&keys::on_dead(&*dead.spec.kind)) else { return };
        // The death of such a task adds nothing, or two kinds could follow each other without end.
        if dead.head.at <= since || self.get(&keys::parts(dead).then(part::DEAD_LETTER)).is_some() {
            return;
        }
        let Spec { version, tenant, priority, .. } = dead.spec.clone();
        let spec =
            Spec { kind, version, tenant, priority, crashes: DEFAULT_CRASHES, at_once: 1, ..Spec::default() };
        let origin = Origin { relation: Relation::OnDead, id: dead.id.clone() };
        let id = format_smolstr!("{}{DEAD_LETTER_INFIX}{}", dead.id, dead.head.at);
        let body = self.get(&keys::body(&*dead.id)).unwrap_or_default();
        self.add(
            &Add { spec: (spec, origin).encode(), tasks: vec![(id.clone(), body)], ..Add::default() },
            false,
        );
        let Some(mut task) = self.task(&*id) else { return };
        let error: Bytes = self.get(&keys::parts(dead).then(part::ERROR)).unwrap_or_default();
        self.put_part(&mut task, part::DEAD_LETTER, DeadLetter { head: dead.head.encode(), error }.encode());
        self.save(&task);
    }
}
