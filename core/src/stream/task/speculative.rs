//! Speculative delivery: events are handed out while the group is still being asked for them. A consumer without rivals
//! knows the answer.
//!
//! It halves the way of an event to a lone consumer. What it rests on: the request leaves before the program has the
//! event; the membership is sure at that moment; and nobody else was a member when the event was published, or this
//! client would have known it first. A consumer that joins later waits a moment before it takes anything ([`NEWCOMER`]), and by
//! then an event is too old to go out early ([`EARLY`]). So nobody gets what another has acknowledged. Should both have
//! taken an event, the group has it with one of them, and only that one's acknowledgement counts.

use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_model::error::Result;
use ponos_model::handler::lease::LEASE;
use ponos_model::stream::cursor::Cursor;
use ponos_model::stream::group::{Answer, EventRef, Taking};
use ponos_model::stream::record::EventId;

use super::claim::Claim;
use super::{Progress, Task};

/// How old an event may be that is handed out before the group has given it, in milliseconds.
const EARLY: u64 = 50;

/// How long a consumer that joins others takes nothing: longer than [`EARLY`] by what two ideas of the engine's time may differ.
const NEWCOMER: Duration = Duration::from_millis(2 * EARLY);

impl Task {
    /// Takes nothing for a while, because it has joined others. If they were not told, it waits until each has renewed its lease:
    /// without that they hand out nothing early.
    pub(super) async fn hold_back(&self) {
        let longest = self.buffer.lease.read(|lease, _| lease.lengths.values().copied().max()).flatten();
        let lease = Duration::from_millis(longest.unwrap_or(LEASE).min(LEASE));
        let until = time::now() + if self.membership.is_known() { NEWCOMER } else { lease + NEWCOMER };
        while time::now() < until && !self.buffer.is_closing() {
            time::sleep(NEWCOMER).await;
        }
    }

    /// Until when a claim may go out before the group has given it; `None` if it is too old, if it was not all pushed to
    /// this client, or if something of it is special.
    pub(super) fn early_until(&self, claim: &Claim) -> Option<Instant> {
        let (first, _) = claim.unread.filter(|_| claim.events.is_empty())?;
        let before = EventId { generation: self.seen.generation, seq: first - 1 };
        let oldest = self.shared.local.recent(&Cursor::behind(before))?;
        let left = EARLY.checked_sub(self.shared.engine.now().abs_diff(oldest.at))?;
        Some(time::now() + Duration::from_millis(left))
    }

    /// Whether nobody else can have taken what this consumer is about to take, as far as it knows.
    pub(super) fn has_no_rival(&mut self) -> bool {
        let mut group_changed = pin!(self.group_changed.notified());
        let heard = group_changed.as_mut().enable();
        self.look |= heard;
        // A newcomer does not wait for a longer lease than the default.
        let is_sure =
            self.buffer.lease.read(|lease, now| lease.is_on(now) && lease.is_renewed_within(LEASE, now));
        self.alone && !self.look && self.shared.local.hears() && is_sure.unwrap_or(true)
    }

    /// Takes a claim, and hands it out as soon as the request has left, if that is before `until`.
    pub(super) async fn take_at_once(
        &mut self,
        partitions: Vec<Taking>,
        mut claim: Claim,
        until: Instant,
    ) -> Result<Progress> {
        let membership = self.membership.clone();
        let taking = membership.take(self.seen.generation, partitions.clone());
        let mut asking = pin!(time::within(self.shared.deadline(), "the group", taking));
        // An engine in the same process answers at once.
        if let Poll::Ready(answer) = poll_fn(|context| Poll::Ready(asking.as_mut().poll(context))).await {
            return self.taken(answer?, claim).await;
        }
        self.read_taken(&mut claim).await?;
        let event_refs = claim.events.iter().map(|(event_ref, ..)| *event_ref).collect();
        self.unconfirmed = Some((event_refs, partitions));
        self.buffer.not_given(until);
        let gone = self.apply_claim(claim);
        match asking.await? {
            Answer::Done => {
                self.confirmed();
                self.pass_over(gone).await
            }
            Answer::Moved(_) => {
                // It had a rival: what that one holds is taken back as far as it was not handed out.
                (self.look, self.doubt) = (true, true);
                Ok(Progress::Worked)
            }
            Answer::Fenced | Answer::Lost(_) => Ok(Progress::Fenced),
        }
    }

    /// The group has given all that was handed out.
    pub(super) fn confirmed(&mut self) {
        self.unconfirmed = None;
        self.buffer.given();
    }

    /// After a loss the group may have other events of these numbers, so the claim cannot be repeated. An answer to its events
    /// would settle nothing, and must fail.
    pub(super) fn withdraw_unconfirmed(&mut self) {
        if let Some((event_refs, _)) = &self.unconfirmed {
            self.buffer.withdraw(event_refs);
        }
        self.confirmed();
    }

    /// Finds out what became of events that were handed out before the group had given them, and asks for them once more if
    /// it has not: an answer to what it has not given would settle nothing.
    pub(super) async fn confirm(&mut self) -> Result<Progress> {
        let Some((event_refs, partitions)) = self.unconfirmed.clone() else { return Ok(Progress::Idle) };
        let group = self.read_group().await?;
        let Some(member) = group.as_ref().and_then(|group| group.members().get(&self.membership.consumer()))
        else {
            return Ok(Progress::Fenced);
        };
        let given = |(partition, seq): &EventRef| {
            member.in_flight.get(partition).is_some_and(|in_flight| in_flight.get(*seq).is_some())
        };
        if !event_refs.iter().any(given) && self.request_events(partitions).await? != Answer::Done {
            self.buffer.withdraw(&event_refs); // others have them
        }
        self.confirmed();
        (self.look, self.doubt) = (true, true);
        Ok(Progress::Worked)
    }
}
