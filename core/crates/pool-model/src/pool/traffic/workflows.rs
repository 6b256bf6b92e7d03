//! Random commands about repairs, mailboxes, compensation, `on_dead` and the archive.

use bytes::Bytes;

use super::super::checkpoint::StepFailure;
use super::super::command::{Add, Claim, Command, End, Ending, Notify, Reattach, Resume, Signal, Write};
use super::super::keys::part;
use super::super::records::{Spec, State};
use super::super::wire::Wire;
use super::Traffic;

impl Traffic {
    /// Small enough that old tasks are pushed out.
    pub(super) fn archive_limit(&mut self) -> Command {
        Command::LimitArchive(self.pick(&[0, 900, 3_000, 8_000, 20_000, 20_000]))
    }

    pub(super) fn for_workflows(&mut self) -> Command {
        match self.below(16) {
            0 => self.archive_limit(),
            1 => {
                let follower = if self.one_in(5) { "".into() } else { self.any_spec().kind };
                Command::OnDead((self.any_spec().kind, follower))
            }
            2..5 => self.message(),
            5..8 => {
                let parent = self.last_claim();
                Command::Reattach(Reattach { parent, name: self.checkpoint_name(), is_own: self.one_in(2) })
            }
            8..10 => {
                let Claim { id, fence } = self.last_claim();
                let forget = (0..self.below(2)).map(|_| self.checkpoint_name()).collect();
                Command::Repair((fence, Resume { token: self.token(), id, body: Bytes::new(), forget }))
            }
            10 => Command::End(End {
                claim: self.claim(State::Running),
                ending: Ending::Compensated,
                ..End::default()
            }),
            _ => self.mark_of_run(),
        }
    }

    fn any_spec(&mut self) -> Spec {
        Spec::decode(self.add().spec).unwrap_or_default()
    }

    /// That of a task which may be repaired. Now and then it is outdated.
    fn last_claim(&mut self) -> Claim {
        let id = self.id_in(b"wxxccpu");
        let fence = self.task(id.clone()).map_or(0, |task| task.head.fence);
        Claim { id, fence: fence + u64::from(self.one_in(8)) }
    }

    fn message(&mut self) -> Command {
        let mut start = Vec::new();
        let mut id = self.id_in(b"wwuuurxo");
        if self.one_in(3) {
            let mut tasks = self.add().tasks;
            tasks.truncate(1);
            id = tasks[0].0.clone();
            let spec = Spec { kind: self.any_spec().kind, at_once: 1, ..Spec::default() };
            start.push(Add { spec: spec.encode(), tasks, ..Add::default() });
        }
        let signal = Signal { token: self.token(), id, name: self.checkpoint_name(), value: self.value() };
        Command::Notify(Notify { signal, start })
    }

    fn mark_of_run(&mut self) -> Command {
        let claim = self.claim(State::Running);
        let part = self.pick(&[
            part::COMPENSATES,
            part::COMPENSATES,
            part::CLOSED,
            part::STEP_FAILURE,
            part::SHARES_KEY,
        ]);
        let value = if part == part::STEP_FAILURE {
            let retried_step = if self.one_in(3) { "".into() } else { self.checkpoint_name() };
            StepFailure { retried_step, at: self.now, error: self.value() }.encode()
        } else if part == part::COMPENSATES && !self.one_in(3) {
            crate::pool::checkpoint::WORKFLOW.into()
        } else {
            claim.fence.encode()
        };
        Command::Write(Write { claim, part: part.into(), value })
    }
}
