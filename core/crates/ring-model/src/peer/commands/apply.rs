//! The caller's side of [commands with state](crate::commands::stateful): which peer is asked, and when it is asked again.

use std::collections::{BTreeMap, BTreeSet};

use crate::commands::stateful::{Applied, Apply, Ending, Failure};
use crate::data::record::Key;
use crate::data::stamp::AHEAD;
use crate::liveness::BEAT;
use crate::membership::quorum::{Owners, Peers};
use crate::message::Body;
use crate::peer::{Output, Peer};
use crate::{AGAIN, PeerId};
use ponos_model::hash::stable;

/// The calls that wait for their answers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Applying {
    calls: BTreeMap<u64, Box<Call>>,
    /// Their numbers, by the hashes of their keys.
    by_key: BTreeSet<(u64, u64)>,
    /// As of the last tick: a call has no time to look at all members.
    has_old_member: bool,
}

#[derive(Clone, Debug)]
struct Call {
    apply: Apply,
    hash: u64,
    end: u64,
    /// The peer whose answer is due, and when it was asked.
    asked: Option<(PeerId, u64)>,
    /// The peers that do not have the step, or do not reach most owners.
    passed: Peers,
    /// Whether one of them does have the step.
    is_defined: bool,
}

impl Applying {
    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }
}

impl Peer {
    pub(crate) fn apply(&mut self, mut apply: Apply) {
        let (number, hash, end) = (apply.call, stable(&apply.key), self.now.here + apply.patience);
        apply.until = self.clock.now(self.now.time).ms() + apply.patience + AHEAD;
        self.applying.by_key.insert((hash, number));
        if let Some(owners) = self.exact_owners(&apply) {
            self.probe(&owners, self.partition_of(&apply.key));
        }
        let call = Call { apply, hash, end, asked: None, passed: Peers::default(), is_defined: false };
        self.applying.calls.insert(number, Box::new(call));
        self.send_apply(number);
    }

    /// The owners of the key of a command that is known to be exact. Any of them may run it, while a fast one needs the same runner for all
    /// its callers.
    fn exact_owners(&self, apply: &Apply) -> Option<Owners> {
        let view = self.view.as_ref().filter(|_| self.runner.is_exact(&apply.command))?;
        Some(Owners::of(view, self.partition_of(&apply.key)))
    }

    /// A caller that has just met the ring gives each member time for its first heartbeat. Otherwise it would choose another runner than
    /// all other callers.
    fn may_run(&self, peer: PeerId) -> bool {
        let is_expected = self.liveness.heard(peer).is_none() && self.silence(peer) <= 2 * BEAT;
        self.is_responsive(peer) || is_expected
    }

    fn runner_for(&self, call: &Call) -> Result<PeerId, Failure> {
        let view = self.view.as_ref().ok_or(Failure::NoRing)?;
        if self.applying.has_old_member {
            return Err(Failure::OldMember);
        }
        let partition = self.partition_of(&call.apply.key);
        let owners = self.exact_owners(&call.apply);
        let asked_last = owners.map(|owners| self.poor_runners(view, &owners)).unwrap_or_default();
        let ranked =
            view.layouts().flat_map(|layout| layout.owners(partition).chain(layout.others(partition)));
        let prompt = ranked.filter(|peer| !view.lost().contains(peer) && !asked_last.contains(peer));
        let mut left = prompt.chain(asked_last.iter().copied()).chain([self.me.id]);
        left.find(|peer| self.may_run(*peer) && !call.passed.contains(peer)).ok_or_else(|| {
            let is_any_member_asked = call.passed.iter().any(|peer| view.has(*peer));
            if is_any_member_asked && !call.is_defined { Failure::Undefined } else { Failure::NoMajority }
        })
    }

    /// Sends a call to its runner, unless that one was asked a moment ago.
    fn send_apply(&mut self, number: u64) {
        let now = self.now.here;
        let Some(call) = self.applying.calls.get(&number) else { return };
        let runner = match self.runner_for(call) {
            _ if now >= call.end => return self.end_apply(number, Err(Failure::Late), false),
            Ok(runner) => runner,
            Err(failure) => return self.end_apply(number, Err(failure), false),
        };
        let Applying { calls, by_key, .. } = &mut self.applying;
        let oldest = calls.keys().next().copied().unwrap_or(number);
        let Some(call) = calls.get_mut(&number) else { return };
        if call.asked.is_some_and(|(peer, at)| peer == runner && now < at + AGAIN) {
            return;
        }
        call.apply.is_repeat |= call.asked.replace((runner, now)).is_some();
        let oldest_of_key = by_key.range((call.hash, 0)..).next().map_or(number, |(_, oldest)| *oldest);
        let apply = Apply { patience: call.end - now, oldest, oldest_of_key, ..call.apply.clone() };
        if runner == self.me.id {
            self.take_apply(runner, apply);
        } else {
            self.send(runner, Body::Apply(apply));
        }
    }

    pub(crate) fn apply_again(&mut self) {
        self.applying.has_old_member = self.view.as_ref().is_some_and(|view| self.has_old_member(view));
        for number in self.applying.calls.keys().copied().collect::<Vec<_>>() {
            self.send_apply(number);
        }
    }

    pub(crate) fn take_applied(&mut self, from: PeerId, Applied { call: number, ending, is_final }: Applied) {
        let Some(call) = self.applying.calls.get_mut(&number) else { return };
        // Such a result has changed nothing, but another attempt still may. The next repeat gets it into the ledger.
        let is_outdated = call.apply.is_repeat && matches!(ending, Ok(_) | Err(Failure::Step(_)));
        if !is_final && (is_outdated || call.asked.take_if(|(peer, _)| *peer == from).is_none()) {
            return;
        }
        let key = call.apply.key.clone();
        // In a partial split, the runner may miss owners that this peer reaches.
        let is_runner_cut_off = ending == Err(Failure::NoMajority) && self.reaches_most_owners(&key);
        if (is_runner_cut_off || ending == Err(Failure::Undefined))
            && let Some(call) = self.applying.calls.get_mut(&number)
        {
            call.is_defined |= is_runner_cut_off;
            call.passed.insert(from);
            return self.send_apply(number);
        }
        self.end_apply(number, ending, is_final);
    }

    fn reaches_most_owners(&self, key: &Key) -> bool {
        self.view.as_ref().is_some_and(|view| !self.is_cut_off(&Owners::of(view, self.partition_of(key))))
    }

    fn end_apply(&mut self, number: u64, ending: Ending, is_final: bool) {
        let Some(call) = self.applying.calls.remove(&number) else { return };
        self.applying.by_key.remove(&(call.hash, number));
        let is_final = is_final || (!call.apply.is_repeat && call.asked.is_none());
        self.out.push(Output::Applied(Applied { call: number, ending, is_final }));
    }
}
