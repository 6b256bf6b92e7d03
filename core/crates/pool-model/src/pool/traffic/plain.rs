//! Random commands of which most suit the fast path of the script, and some miss it by one detail.

use ponos_model::hash;
use smol_str::format_smolstr;

use super::Traffic;
use crate::pool::NEVER;
use crate::pool::command::{Add, Claim, Command, Ending, Sync, Write};
use crate::pool::keys::{self, part};
use crate::pool::records::{Bounds, Extension, Member, OWN_ID, Served, Spec, State};
use crate::pool::store::Table;
use crate::pool::wire::Wire;

impl Traffic {
    /// As [`Traffic::plain_step`], under limits that last. They are far, near or reached.
    pub fn limited_step(&mut self) -> Vec<Command> {
        if self.steps < 20 || !self.one_in(12) {
            return self.mostly_plain_step(true);
        }
        let names = [keys::tenant_limit(&*self.name("t", 2)), keys::kind_limit(&*self.name("kind", 3))];
        let interval = self.pick(&[0, 0, 0, 100, 5_000, 300_000]);
        let bounds = Bounds {
            running: self.pick(&[NEVER, 1_000, 1_000, 30, 8, 2]),
            waiting: self.pick(&[NEVER, NEVER, 1_000, 6]),
            interval,
            tolerance: interval * self.pick(&[0, 2, 30, 1_000]),
            share: self.pick(&[1, 1, 2, 5]),
            paused: self.one_in(30),
        };
        let of_pool = Bounds { running: NEVER, waiting: self.pick(&[1_000, 1_000, 20]), ..Bounds::default() };
        vec![match self.below(12) {
            0 => Command::Limit((keys::POOL.into(), of_pool.encode())),
            1 => Command::Pause((self.pick(&[&names[..], &[keys::POOL.to_vec()]].concat()).into(), true)),
            _ => Command::Limit((self.pick(&names).into(), bounds.encode())),
        }]
    }

    /// As [`Traffic::limited_step`], but workers mostly keep up with single tasks.
    pub fn quiet_step(&mut self) -> Vec<Command> {
        let is_idle = self.entries(&[State::Ready as u8]).is_empty();
        match self.below(10) {
            _ if self.steps < 20 || self.store.heartbeats.is_empty() => self.limited_step(),
            0..2 => self.limited_step(),
            2..7 if is_idle => {
                let mut add = self.plain_add();
                add.tasks.truncate(1);
                vec![Command::Add(add)]
            }
            // No worker may be there for it.
            2 => vec![Command::Cancel(self.id_in(b"r"))],
            _ => vec![Command::Sync(self.plain_sync())],
        }
    }

    /// As [`Traffic::step`], but most tasks have no key and succeed, and limits do not last.
    pub fn plain_step(&mut self) -> Vec<Command> {
        self.mostly_plain_step(false)
    }

    fn mostly_plain_step(&mut self, keeps_limits: bool) -> Vec<Command> {
        if self.one_in(if self.steps < 20 { 2 } else { 15 }) {
            return self.step();
        }
        self.now += self.pick(&[0, 0, 1, 7, 300]);
        // Pauses and grants always leave the call to the machine.
        let may_go = |row: &[u8]| {
            !keeps_limits
                || Bounds::decode(row.to_vec().into()).is_none_or(|it| it.paused || it.encode() != row)
        };
        if let Some((limit, _)) =
            self.store.tables[Table::Limits as usize].iter().find(|(_, row)| may_go(row))
            && let limit = limit.clone()
            && self.one_in(4)
        {
            return vec![Self::lift(&limit)];
        }
        if self.one_in(40) {
            return vec![self.archive_limit()];
        }
        // This ends merged classes, under which the fast path is not used.
        if self.record::<Extension>(keys::EXTENSION).is_some_and(|it| it.epoch > 0) && self.one_in(3) {
            return vec![Command::OldWrite(())];
        }
        match self.below(46) {
            0 | 1 if self.store.heartbeats.len() < 5 => {
                let kinds =
                    (0..3).map(|kind| Served { kind: format_smolstr!("kind{kind}"), lowest: 0, highest: 2 });
                let member = Member { kinds: kinds.collect(), ..self.member() };
                vec![Command::Join((hash::mix(self.draws) | 2, member))]
            }
            0 | 1 => vec![self.route()],
            2 => vec![Command::Cancel(self.id_in(b"r"))],
            3 => vec![Command::Add(self.plain_add()); 2],
            4..16 => (0..self.pick(&[1, 1, 3])).map(|_| Command::Add(self.plain_add())).collect(),
            16..22 => (0..self.pick(&[1, 1, 2])).map(|_| Command::Write(self.plain_write())).collect(),
            22 => vec![self.for_retention()],
            _ => vec![Command::Sync(self.plain_sync())],
        }
    }

    fn plain_add(&mut self) -> Add {
        let (other, spec, tenant) = (self.add(), self.spec(), self.name("t", 2));
        let crashes = if self.one_in(20) { 0 } else { 3 };
        let spec = Spec { kind: spec.kind, priority: spec.priority, crashes, tenant, ..Spec::default() };
        let count = if self.one_in(30) { 40 } else { self.pick(&[1, 1, 1, 3]) };
        let tasks = (0..count).map(|_| (self.name("t.", 1 << 40), self.value())).collect();
        let mut add = Add { spec: spec.encode(), tasks, ..Add::default() };
        match self.below(50) {
            0 => add.parent = Claim { id: self.id_in(b"u"), fence: 1 },
            1 => add.due = self.now + self.below(2),
            2 => add.deadline = self.now + 5_000,
            3 => add.after = vec![self.id_in(b"ruo")],
            4 => (add.last, add.last_spec) = (other.last, other.last_spec),
            5 | 6 => (add.spec, add.tasks, add.until) = (other.spec, other.tasks, other.until),
            // The alias of an imported task, if the pool has any.
            7..10 => add.tasks[0].0 = self.name("t:t0.own", 20),
            10 if self.seed == 0 => {
                add.tasks.iter_mut().take(3).for_each(|task| task.1 = vec![b'v'; 600_000].into());
            }
            11..16 => add.spec = [&add.spec[..], &[OWN_ID]].concat().into(),
            _ => {}
        }
        add
    }

    fn plain_write(&mut self) -> Write {
        let part = if self.one_in(8) { self.pick(&[part::PROGRESS, b"tsone"]) } else { part::LOG };
        let value =
            if self.one_in(6) { vec![b'v'; 20_000 + self.below(9) as usize].into() } else { self.value() };
        Write { claim: self.claim(State::Running), part: part.into(), value }
    }

    fn plain_sync(&mut self) -> Sync {
        let mut sync = self.sync();
        for end in &mut sync.ends {
            if !self.one_in(40) {
                end.claim.fence = self.task(end.claim.id.clone()).map_or(0, |task| task.head.fence);
                (end.ending, end.lingers) = (self.pick(&[Ending::Done, Ending::Discard]), false);
            }
        }
        sync
    }
}
