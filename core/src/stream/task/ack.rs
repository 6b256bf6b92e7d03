//! Sending answers: those of the program, and "it is to come again" for events whose time is over.

use std::collections::BTreeMap;

use ponos_base::time;
use ponos_engine::step::{Outcome, Settlement, Step};
use ponos_engine::stream::StreamId;
use ponos_handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::hash;
use ponos_model::stream::consumer::{self, Handed};
use ponos_model::stream::group::{Answer, PartitionId, Request, Run, Settling};
use ponos_model::stream::log::{Item, Publish, Retention};
use ponos_model::stream::record::{Draft, Record};
use ponos_model::stream::settings::Order;
use ponos_store::object::{Kind, Object};

use super::{Progress, Task};
use crate::expiry::PolicyTracker;
use crate::stream::acks::{AckKind, PendingAck};
use crate::stream::buffer::too_late;
use crate::stream::event::Event;
use crate::stream::options::OURS;

/// Why an event is given up that was delivered as often as it may be.
pub(super) const EXHAUSTED: &str = "max_deliver";
/// How many bytes of the reason, and of a handler's error, are kept with an event that is given up.
const LONGEST_TEXT: usize = 1_000;

impl Task {
    /// Sends all answers that there are.
    pub(super) async fn settle(&mut self) -> Result<Progress> {
        if self.confirm().await? == Progress::Fenced {
            return Ok(Progress::Fenced);
        }
        let acks = self.acks();
        if acks.is_empty() {
            return Ok(Progress::Idle);
        }
        let (dead, mut others): (Vec<_>, Vec<_>) =
            acks.into_iter().partition(|ack| matches!(ack.fate, AckKind::Dead { .. }));
        let mut dead = dead.into_iter();
        while let Some(ack) = dead.next() {
            match self.dead_letter(&ack).await {
                Ok(Progress::Fenced) => {
                    ack.tell(Err(too_late()));
                    others.extend(dead);
                    others.into_iter().for_each(|ack| ack.tell(Err(too_late())));
                    return Ok(Progress::Fenced);
                }
                Ok(_) => ack.tell(Ok(())),
                Err(error) => {
                    others.insert(0, ack);
                    others.extend(dead);
                    self.buffer.keep_acks(others);
                    return Err(error);
                }
            }
        }
        self.send(others).await
    }

    /// The program's answers, and those that time has given. What was delivered often enough is given up.
    fn acks(&self) -> Vec<PendingAck> {
        let mut acks = self.buffer.take_acks();
        let expired = self.buffer.expired();
        if !expired.is_empty() {
            tracing::debug!(group = self.group, events = expired.len(), "unanswered within ack_wait");
            acks.push(PendingAck { events: expired, fate: AckKind::Back(None), told: None });
        }
        let most = self.settings.max_deliver;
        if most == 0 {
            return acks;
        }
        let exhausted = |ack: &mut PendingAck| {
            let counts = matches!(ack.fate, AckKind::Back(_) | AckKind::Failed(_));
            let is_worn =
                |event: &Handed| event.count.saturating_sub(self.crashes(event.event_ref).count) >= most;
            let worn = ack.events.extract_if(.., |event| counts && is_worn(event));
            let error = if let AckKind::Failed(error) = &ack.fate { error.as_str() } else { "" };
            let fate = AckKind::Dead { reason: EXHAUSTED.to_owned(), error: error.to_owned() };
            let events: Vec<Handed> = worn.collect();
            // The caller that gave the event back learns that it is dealt with.
            let told = if ack.events.is_empty() { ack.told.take() } else { None };
            (!events.is_empty()).then_some(PendingAck { events, fate, told })
        };
        let dead: Vec<PendingAck> = acks.iter_mut().filter_map(exhausted).collect();
        acks.retain(|ack| !ack.events.is_empty() || ack.told.is_some());
        acks.extend(dead);
        acks
    }

    /// Sends answers of which none gives an event up.
    async fn send(&mut self, acks: Vec<PendingAck>) -> Result<Progress> {
        let now = self.shared.engine.now();
        let mut parts = BTreeMap::<PartitionId, Parts>::new();
        for ack in &acks {
            for Handed { event_ref: (partition, seq), count } in ack.events.iter().copied() {
                let part = parts.entry(partition).or_default();
                let backoff = &self.settings.backoff;
                let pause = match &ack.fate {
                    AckKind::Back(after) => after.unwrap_or_else(|| consumer::pause(backoff, count)),
                    AckKind::Failed(error) => {
                        part.errors.push((seq, first_line(error).to_owned()));
                        consumer::pause_after_failure(backoff, count)
                    }
                    AckKind::Interrupted => {
                        part.unread.push(seq);
                        continue;
                    }
                    AckKind::Done | AckKind::Dead { .. } => {
                        part.done.push(seq);
                        continue;
                    }
                };
                let due = if pause == 0 { 0 } else { now.saturating_add(pause) };
                // An event that has expired must not hold up the others of its key.
                part.back.push((seq, due.min(self.expiry_of((partition, seq)).unwrap_or(due))));
            }
        }
        let parts = parts.into_iter().map(|(partition, part)| part.settling(partition)).collect();
        let answer = match self.apply(Request::Settle { parts, is_atomic: false }).await {
            Ok(answer) => answer,
            Err(error) => {
                self.buffer.keep_acks(acks);
                return Err(error);
            }
        };
        match answer {
            Answer::Fenced => {
                acks.into_iter().for_each(|ack| ack.tell(Err(too_late())));
                return Ok(Progress::Fenced);
            }
            // While it is a member nobody else takes what it holds: what is not there, an earlier attempt has settled,
            // this one or a step. Which events are still to come is for the group to say.
            Answer::Lost(_) => (self.look, self.doubt) = (true, true),
            Answer::Done | Answer::Moved(_) => {}
        }
        // The other consumers are notified; this consumer does not wait for that message, which may get lost.
        self.look |= acks.iter().any(|ack| ack.fate.comes_again());
        self.forget(&acks);
        acks.into_iter().for_each(|ack| ack.tell(Ok(())));
        Ok(Progress::Worked)
    }

    /// The group has these answers.
    fn forget(&mut self, acks: &[PendingAck]) {
        let (ordered, order) = (self.settings.partitions().is_some(), self.settings.order);
        self.buffer.with(|contents| {
            for ack in acks {
                for Handed { event_ref, .. } in &ack.events {
                    match (ack.fate.comes_again(), contents.events.remove(event_ref)) {
                        // Others of its key wait for it.
                        (true, Some(event)) if ordered => {
                            contents.consumer.returned(*event_ref, Some(key(&event, order)));
                        }
                        _ => drop(contents.consumer.settled(*event_ref)),
                    }
                }
            }
        });
    }

    /// Gives events up: they go to the dead letter, and the group is done with them, in one step.
    #[boxed]
    async fn dead_letter(&mut self, ack: &PendingAck) -> Result<Progress> {
        let AckKind::Dead { reason, error } = &ack.fate else { return Ok(Progress::Worked) };
        self.refresh_dead_letter_policy().await?;
        self.shared.before_dead_letter(&self.settings.dead_letter).await?;
        for handed in &ack.events {
            let event = self.buffer.with(|contents| contents.events.get(&handed.event_ref).cloned());
            let Some(event) = event else { continue };
            tracing::warn!(group = self.group, id = %self.shared.global_id(event.id()), reason, "an event is given up");
            let step = self.burial(handed, &event, [("ponos-reason", reason), ("ponos-error", error)]);
            let burying = self.shared.engine.step(step);
            match time::within(self.shared.deadline(), "the dead letter", burying).await? {
                // Not there: an earlier attempt has done it.
                Outcome::Done { .. } | Outcome::GroupRefuses(Answer::Lost(_)) => {}
                Outcome::GroupRefuses(_) => return Ok(Progress::Fenced),
                Outcome::StreamRefuses(refusal) => {
                    return Err(crate::stream::produce::publish::refused(refusal));
                }
                Outcome::Unmatched | Outcome::MapRefuses(_) | Outcome::PoolRefuses(_) | Outcome::Unknown => {
                    return Err(Error::internal("an engine refuses what was not asked of it"));
                }
            }
            self.shared.meters.groups.get(&self.group).dead.add(1);
            if reason == EXHAUSTED && self.settings.dead_letter.is_empty() {
                self.reported.count_drop(self.shared.engine.now());
            }
            self.buffer.with(|contents| {
                contents.events.remove(&handed.event_ref);
                contents.consumer.settled(handed.event_ref);
            });
        }
        if let Some(dead_letters) = self.dead_letter_stream() {
            self.shared.note_dead_letter(dead_letters.name());
            self.shared.client.expiry_task.visit_soon(dead_letters);
        }
        Ok(Progress::Worked)
    }

    fn dead_letter_stream(&self) -> Option<Object> {
        let name = &self.settings.dead_letter;
        (!name.is_empty()).then(|| Object::new(&self.shared.id.scope, Kind::Stream, name, ""))
    }

    /// Reads the settings of the stream of dead letters. If they have ended with its time to live, its next incarnation gets them again.
    #[boxed]
    pub(super) async fn refresh_dead_letter_policy(&mut self) -> Result<()> {
        let Some(stream) = self.dead_letter_stream() else { return Ok(()) };
        let known = self.dead_letter_policies.entry(self.settings.dead_letter.clone()).or_default();
        let tracker =
            PolicyTracker::new(stream, self.shared.engine.clone(), self.shared.client.expiry_task.clone());
        *known = time::within(self.shared.deadline(), "the dead letter", tracker.fill_in(*known)).await?;
        Ok(())
    }

    fn burial(&self, handed: &Handed, event: &Event, why: [(&str, &String); 2]) -> Step {
        let Handed { event_ref, count } = *handed;
        let settle = Settlement {
            stream: self.shared.id.name.clone(),
            group: self.group.clone(),
            consumer: self.membership.consumer(),
            event: event_ref,
        };
        let mut publishes = Vec::new();
        if !self.settings.dead_letter.is_empty() {
            let about = [
                ("ponos-stream", self.shared.id.name.clone()),
                ("ponos-group", self.group.clone()),
                ("ponos-id", self.shared.global_id(event.id()).to_string()),
                ("ponos-deliveries", count.to_string()),
            ];
            // What was said when it was given up before is over.
            let theirs = event.headers().filter(|(name, _)| !name.starts_with(OURS));
            let headers = theirs.map(|(name, value)| (name.to_owned(), value));
            let why = why.into_iter().filter(|(_, text)| !text.is_empty());
            let why =
                why.map(|(name, text)| (name, text[..text.floor_char_boundary(LONGEST_TEXT)].to_owned()));
            let about = why.chain(about);
            let about = about.map(|(name, value)| (name.to_owned(), value.into_bytes().into()));
            let headers: Vec<_> = headers.chain(about).collect();
            let draft = Draft {
                id: self.shared.next_ids(1),
                topic: event.topic(),
                key: event.key().unwrap_or_default(),
                headers: &headers,
                payload: &event.payload(),
            };
            let item = Item { record: Record::pack(draft), dedup: "".into(), delay: 0 };
            let id = StreamId { name: self.settings.dead_letter.clone(), ..self.shared.id.clone() };
            let request = Publish { items: [item].into(), ..Publish::default() };
            publishes.push((id, request, Retention::default()));
        }
        Step {
            scope: self.shared.id.scope.clone(),
            settle: Some(settle),
            pool: None,
            maps: Vec::new(),
            publishes,
        }
    }

    /// Lets others have what lies ready here and the program does not get to.
    pub(super) async fn share(&mut self) -> Result<Progress> {
        let partitions: Vec<PartitionId> = self.partitions.keys().copied().collect();
        // Taken from here first: nobody is to get what is on its way to others.
        let parts = self.buffer.with(|contents| {
            contents.consumer.slow_down();
            let take = |partition| {
                let seqs: Vec<u64> = contents.consumer.unread(partition).collect();
                for seq in &seqs {
                    contents.consumer.settled((partition, *seq));
                    contents.events.remove(&(partition, *seq));
                }
                Settling { partition, unread: runs(seqs), ..Settling::default() }
            };
            partitions.into_iter().map(take).filter(Settling::returns).collect::<Vec<_>>()
        });
        if !parts.is_empty() {
            self.apply(Request::Settle { parts, is_atomic: false }).await?;
        }
        (self.look, self.pace.1) = (true, time::now());
        Ok(Progress::Worked)
    }

    /// Gives back what nobody has seen.
    pub(super) async fn give_back_unread(&self) -> Result<()> {
        let partitions: Vec<PartitionId> = self.partitions.keys().copied().collect();
        let unread = |partition| {
            let seqs = self.buffer.with(|contents| contents.consumer.unread(partition).collect());
            Settling { partition, unread: runs(seqs), ..Settling::default() }
        };
        let parts: Vec<Settling> = partitions.into_iter().map(unread).filter(Settling::returns).collect();
        if !parts.is_empty() {
            self.apply(Request::Settle { parts, is_atomic: false }).await?;
        }
        Ok(())
    }
}

/// What is settled of one partition, as it was handed in.
#[derive(Default)]
struct Parts {
    done: Vec<u64>,
    back: Vec<(u64, u64)>,
    unread: Vec<u64>,
    errors: Vec<(u64, String)>,
}

impl Parts {
    fn settling(self, partition: PartitionId) -> Settling {
        Settling {
            partition,
            done: runs(self.done),
            back: self.back,
            unread: runs(self.unread),
            errors: self.errors,
        }
    }
}

/// What must not be overtaken in a group with order: the hash of an event's key, where those without a key have one in
/// common; with total order all events have.
pub(super) fn key(event: &Event, order: Order) -> u64 {
    let key = if order == Order::Total { "" } else { event.key().unwrap_or_default() };
    hash::stable(key.as_bytes())
}

/// Numbers as runs.
pub(super) fn runs(mut seqs: Vec<u64>) -> Vec<Run> {
    seqs.sort_unstable();
    let mut runs: Vec<Run> = Vec::new();
    for seq in seqs {
        match runs.last_mut() {
            Some((_, last)) if *last + 1 == seq => *last = seq,
            _ => runs.push((seq, seq)),
        }
    }
    runs
}
