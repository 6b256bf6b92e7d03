//! The nodes of a pool as the engine knows them, each with a count that it keeps raising.
//!
//! Guarantees: a node that was taken for dead never comes back under its id, so what it asks for afterwards is refused;
//! nobody is taken for dead whose count has moved since it was looked at.
//! Relies on: ids are drawn by chance for each start.

use std::collections::{BTreeMap, BTreeSet};

use super::assign::Candidate;
use super::job::Kinds;
use super::pack::fields;
use super::{NodeId, Refused};

/// A node of the pool.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Member {
    /// Its count: whoever sees it move knows that the node lives.
    pub beat: u64,
    /// How much it can do beside others; 0 for a node that only asks.
    pub weight: u32,
    /// The groups of workers that it belongs to.
    pub groups: BTreeSet<String>,
    /// Which kinds of jobs it has handlers for.
    pub kinds: Kinds,
    /// Whether it is about to go: it gets no more slots.
    pub leaving: bool,
}

/// The nodes of a pool.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Members {
    nodes: BTreeMap<NodeId, Member>,
}

impl Members {
    /// Each with what is known of it.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &Member)> {
        self.nodes.iter().map(|(node, member)| (*node, member))
    }

    /// Whether it is one of them: nobody has taken it for dead.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        self.nodes.contains_key(&node)
    }

    /// Whether it is about to go.
    #[must_use]
    pub fn is_leaving(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|member| member.leaving)
    }

    /// A node comes, or says something else of itself.
    pub fn join(&mut self, node: NodeId, member: Member) {
        self.nodes.insert(node, member);
    }

    /// A node raises its count, for all its slots at once.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if it is none of them any more.
    pub fn renew(&mut self, node: NodeId, beat: u64) -> Result<(), Refused> {
        let member = self.nodes.get_mut(&node).ok_or(Refused::Fenced)?;
        member.beat = member.beat.max(beat);
        Ok(())
    }

    /// The counts of all, for [`super::life::Life::see`].
    #[must_use]
    pub fn beats(&self) -> Vec<(NodeId, u64)> {
        self.iter().map(|(node, member)| (node, member.beat)).collect()
    }

    /// A node is about to go: others should have its slots from now on.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if it is none of them any more.
    pub fn retire(&mut self, node: NodeId) -> Result<(), Refused> {
        self.nodes.get_mut(&node).ok_or(Refused::Fenced)?.leaving = true;
        Ok(())
    }

    /// A node has gone. What it still owns is free.
    pub fn leave(&mut self, node: NodeId) {
        self.nodes.remove(&node);
    }

    /// Takes a node for dead whose count has stood still at `beat`.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it has moved since: the node lives.
    pub fn evict(&mut self, node: NodeId, beat: u64) -> Result<(), Refused> {
        match self.nodes.get(&node) {
            Some(member) if member.beat != beat => Err(Refused::Conflict),
            _ => {
                self.leave(node);
                Ok(())
            }
        }
    }

    /// Who may own slots of a group, of those whose kinds will do.
    #[must_use]
    pub fn candidates(&self, group: &str, will_do: impl Fn(&Kinds) -> bool) -> Vec<Candidate> {
        let stays = |member: &Member| !member.leaving && member.groups.contains(group);
        let able = self.iter().filter(|(_, member)| stays(member) && will_do(&member.kinds));
        able.map(|(node, member)| Candidate { node, weight: member.weight }).collect()
    }
}

fields!(Member { beat, weight, groups, kinds, leaving });

#[cfg(test)]
#[path = "member_tests.rs"]
mod tests;
