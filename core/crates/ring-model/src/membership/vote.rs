//! How the members of a layout agree on the next view: one decision of Paxos (Lamport, "Paxos Made Simple", 2001) for each number.
//!
//! Guarantees: for each number, only one view is ever chosen, also if several members propose one at the same time.
//! Relies on: only members of the oldest layout vote, in the view before. Who has lost its memory is another member. On the first
//! view, those vote that would begin the ring: more than half of all that could. A majority is needed, or all voters that still have
//! their memories if these are fewer: any two such groups have a member in common, as long as a memory is left.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::view::View;
use crate::PeerId;

/// An attempt to have a view chosen. The higher one wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ballot {
    /// Rises with each attempt.
    pub round: u64,
    /// Who makes it.
    pub by: PeerId,
}

/// What a voter has agreed to.
pub type Agreed = Option<(Ballot, Arc<View>)>;

/// A member that votes on the view after its own. It starts again with each view.
#[derive(Clone, Debug, Default)]
pub struct Voter {
    /// The highest ballot that it has promised.
    pub promised: Ballot,
    /// The last proposal that it has agreed to.
    pub agreed: Agreed,
}

impl Voter {
    /// Promises to agree to nothing of lower ballots, and tells what it has agreed to; or gives the ballot that it has promised.
    ///
    /// # Errors
    /// If it has promised a higher one.
    pub fn prepare(&mut self, ballot: Ballot) -> Result<Agreed, Ballot> {
        if ballot < self.promised {
            return Err(self.promised);
        }
        self.promised = ballot;
        Ok(self.agreed.clone())
    }

    /// Agrees to a view.
    ///
    /// # Errors
    /// If it has promised a higher ballot, which is given.
    pub fn agree(&mut self, ballot: Ballot, view: Arc<View>) -> Result<(), Ballot> {
        self.prepare(ballot)?;
        self.agreed = Some((ballot, view));
        Ok(())
    }
}

/// A view that somebody wants to be the next one.
#[derive(Clone, Debug)]
pub struct Proposal {
    /// The attempt.
    pub ballot: Ballot,
    /// The view. If another may have been chosen already, it is that one.
    pub view: Arc<View>,
    voters: BTreeSet<PeerId>,
    needed: usize,
    /// If the view is to be [forced](View::forced): the number that it has before that.
    forces: Option<u64>,
    highest: Ballot,
    promised: BTreeSet<PeerId>,
    agreed: BTreeSet<PeerId>,
}

impl Proposal {
    /// Begins an attempt, for which so many of the voters are needed.
    #[must_use]
    pub fn new(ballot: Ballot, view: Arc<View>, voters: BTreeSet<PeerId>, needed: usize) -> Self {
        let (promised, agreed) = (BTreeSet::new(), BTreeSet::new());
        Self { ballot, view, voters, needed, forces: None, highest: Ballot::default(), promised, agreed }
    }

    /// The same attempt, by voters that have given up others.
    #[must_use]
    pub fn forced(self) -> Self {
        Self { forces: Some(self.view.number()), ..self }
    }

    /// Who is asked.
    #[must_use]
    pub const fn voters(&self) -> &BTreeSet<PeerId> {
        &self.voters
    }

    /// A voter has promised. Whether now is the time to have them agree: that is so once.
    pub fn promised(&mut self, voter: PeerId, agreed: Agreed) -> bool {
        if self.is_promised() {
            return false;
        }
        if let Some((ballot, view)) = agreed.filter(|(ballot, _)| *ballot > self.highest) {
            (self.highest, self.view) = (ballot, view);
        }
        self.promised.insert(voter);
        // Also a view that a voter has agreed to: the others may have chosen another one with its number.
        if self.is_promised() && self.forces == Some(self.view.number()) {
            self.view = Arc::new(self.view.forced(self.voters.len()));
        }
        self.is_promised()
    }

    /// Whether voters are to agree.
    #[must_use]
    pub fn is_promised(&self) -> bool {
        self.promised.len() >= self.needed
    }

    /// A voter has agreed. Whether the view is chosen.
    pub fn agreed(&mut self, voter: PeerId) -> bool {
        self.agreed.insert(voter);
        self.agreed.len() >= self.needed
    }
}

#[cfg(test)]
mod tests {
    use super::super::layout::{Member, Sizes};
    use super::super::placement::Seat;
    use super::*;

    fn member(id: PeerId) -> Member {
        Member { id, seat: Seat { name: id, weight: 1, zone: 0 } }
    }

    /// What a voter answers to a proposal, until one of both has no more to say.
    fn ask(proposal: &mut Proposal, id: PeerId, voter: &mut Voter) -> bool {
        let promise = voter.prepare(proposal.ballot);
        promise.is_ok_and(|agreed| proposal.promised(id, agreed))
    }

    #[test]
    fn parts_of_a_split_force_different_views_and_the_larger_part_wins() {
        let before = View::first(1, Sizes { partitions: 1, copies: 1 }, (1..=4).map(member).collect());
        let chosen = |part: &[PeerId], agreed: Agreed| {
            let next = Arc::new(before.moving(part.iter().copied().map(member).collect()));
            let voters = part.iter().copied().collect();
            let mut proposal = Proposal::new(Ballot { round: 2, by: 1 }, next, voters, part.len()).forced();
            assert!(part.iter().any(|voter| proposal.promised(*voter, agreed.clone())));
            proposal.view.id()
        };
        let [one, two, three] = [&[1][..], &[2], &[3, 4]].map(|part| chosen(part, None));
        assert!(one != two && three > one.max(two));
        let agreed = Arc::new(before.moving(vec![member(9)]));
        assert!(chosen(&[1], Some((Ballot { round: 1, by: 2 }, agreed.clone()))) > agreed.id());
    }

    #[test]
    fn what_may_have_been_chosen_is_chosen_again() {
        let before = View::first(1, Sizes { partitions: 1, copies: 1 }, (1..=3).map(member).collect());
        let [one, other] = [4, 5].map(|id| Arc::new(before.moving(vec![member(id)])));
        let mut voters = [Voter::default(), Voter::default(), Voter::default()];
        let all = BTreeSet::from([1, 2, 3]);
        let mut first = Proposal::new(Ballot { round: 1, by: 1 }, one.clone(), all.clone(), 2);
        assert!(!ask(&mut first, 1, &mut voters[0]));
        assert!(ask(&mut first, 2, &mut voters[1]), "two of three are a majority");
        assert!(!first.agreed(2) && voters[1].agree(first.ballot, one.clone()).is_ok());

        let mut second = Proposal::new(Ballot { round: 1, by: 2 }, other, all, 2);
        ask(&mut second, 3, &mut voters[2]);
        assert!(ask(&mut second, 2, &mut voters[1]));
        assert_eq!(second.view, one, "the second voter had agreed to it, so others may have too");
        assert_eq!(
            voters[1].agree(first.ballot, one),
            Err(second.ballot),
            "the first attempt comes too late"
        );
        assert!(!second.agreed(2) && !second.agreed(2), "a voter counts once");
        assert!(second.agreed(3));
    }
}
