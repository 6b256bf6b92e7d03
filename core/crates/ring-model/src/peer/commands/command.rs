//! Commands: those of the program, and those that other peers ask this one to run.

use std::sync::Arc;

use crate::PeerId;
use crate::commands::command::{Command, Missed, Order, Outcome, Reach};
use crate::membership::quorum::Owners;
use crate::message::Body;
use crate::peer::{Output, Peer};

/// How many commands of others may be here: those that run, and those that wait for that.
const MOST: usize = 1_024;

impl Peer {
    pub(crate) fn execute(&mut self, call: u64, order: Order, reach: Reach, patience: u64) {
        let command = Command::new(Arc::new(order), reach, self.now.here + patience);
        self.commands.insert(call, command);
        self.go_on_with(call);
    }

    /// Sends a command to the owners that still have to run it, or tells the program how it has ended.
    pub(crate) fn go_on_with(&mut self, call: u64) {
        let now = self.now.here;
        let Some(mut command) = self.commands.remove(&call) else { return };
        let Some(view) = self.view.clone() else {
            return self.out.push(Output::Results(call, Err(Missed::NoRing)));
        };
        // Those that have the key for sure.
        let partition = self.partition_of(&command.order().key);
        let mut owners: Vec<PeerId> = view.oldest().owners(partition).collect();
        if let Some(results) = command.results(&owners, now) {
            return self.out.push(Output::Results(call, results));
        }
        let all = Owners::of(&view, partition);
        self.probe(&all, partition);
        let asked_last = self.poor_runners(&view, &all);
        owners.sort_by_key(|owner| asked_last.contains(owner));
        for owner in command.asks(&owners, now, |owner| self.hears(owner)) {
            self.send(owner, Body::Execute(call, command.order().clone(), command.patience(now)));
        }
        self.commands.insert(call, command);
    }

    /// Has the program run a command, unless it already does. The question comes again until the answer has come.
    pub(crate) fn run(&mut self, from: PeerId, call: u64, order: Arc<Order>, patience: u64) {
        if !self.may_answer(self.partition_of(&order.key)) || self.running.contains(&(from, call)) {
            return;
        }
        if self.running.len() >= MOST {
            return self.send(from, Body::Executed(call, Outcome::Busy));
        }
        self.running.insert((from, call));
        self.out.push(Output::Run { from, call, order, patience });
    }

    /// The program has run a command.
    pub(crate) fn ran(&mut self, from: PeerId, call: u64, outcome: Option<Outcome>) {
        self.running.remove(&(from, call));
        if let Some(outcome) = outcome {
            self.send(from, Body::Executed(call, outcome));
        }
    }

    pub(crate) fn executed(&mut self, from: PeerId, call: u64, outcome: Outcome) {
        if let Some(command) = self.commands.get_mut(&call) {
            command.ended(from, outcome);
            self.go_on_with(call);
        }
    }
}
