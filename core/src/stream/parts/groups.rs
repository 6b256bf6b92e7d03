//! Reads of a group over all parts: its consumers, its pending events, and why it waits.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::stream::bookmark::total;
use ponos_model::stream::record::EventId;
use ponos_model::stream::why::urgency;
use ponos_model::why::{WaitCause, Why};

use super::Parted;
use crate::stream::{ConsumerInfo, GroupDetails, PendingEvent, Stream};

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn group(&self, group: &str) -> Result<GroupDetails> {
        let parts = self.read_all(|part| part.group(group)).await?;
        let mut by_cause = BTreeMap::<_, Vec<Why>>::new();
        for (part, details) in self.streams.iter().zip(&parts) {
            for why in &details.causes {
                by_cause.entry((urgency(why.cause), why.cause)).or_default().push(placed(part, why.clone()));
            }
        }
        Ok(GroupDetails {
            paused: parts.iter().all(|part| part.paused),
            position: total(parts.iter().map(|part| part.position.seq).sum()),
            causes: by_cause.into_values().map(most_urgent).collect(),
            oldest: parts.iter().map(|part| part.oldest).max().unwrap_or_default(),
            consumers: consumers(&parts),
            ..parts[0].clone()
        })
    }

    #[boxed]
    pub(in crate::stream) async fn pending(&self, group: &str, max: usize) -> Result<Vec<PendingEvent>> {
        let lists = self.read_all(|part| part.pending(group, max)).await?;
        let mut all = Vec::new();
        for (part, events) in self.streams.iter().zip(lists) {
            all.extend(
                events.into_iter().map(|event| PendingEvent { id: part.shared.global_id(event.id), ..event }),
            );
        }
        all.sort_by_key(|event| Reverse(event.age));
        all.truncate(max);
        Ok(all)
    }

    #[boxed]
    pub(in crate::stream) async fn why(&self, group: &str, event: Option<EventId>) -> Result<Why> {
        let Some(id) = event else {
            let answers = self.read_all(|part| part.why(group, None)).await?;
            return Ok(most_urgent(
                self.streams.iter().zip(answers).map(|(part, why)| placed(part, why)).collect(),
            ));
        };
        let (part, id) =
            self.locate(id)?.ok_or_else(|| Error::not_found(format!("the stream has no event {id}")))?;
        let why = part.why(group, Some(id)).await.map_err(|error| part.shared.explain(error))?;
        Ok(placed(part, why))
    }
}

/// The answer of a part with the ids of the whole stream. It names the part if its sentence has numbers of that alone.
fn placed(part: &Stream, mut why: Why) -> Why {
    if let Some(subject) = &mut why.subject
        && let Ok(id) = subject.parse()
    {
        let global_id = part.shared.global_id(id).to_string();
        why.reason = why.reason.replacen(subject.as_str(), &global_id, 1);
        *subject = global_id;
    }
    if let Some(part) = part.shared.part
        && !matches!(why.cause, WaitCause::Nothing | WaitCause::Paused | WaitCause::NoWorker)
    {
        why.reason = format!("in {part}, {}", why.reason);
    }
    why
}

/// The answer to act on first, with the count of all.
fn most_urgent(answers: Vec<Why>) -> Why {
    let count = answers.iter().filter_map(|why| why.count).reduce(|sum, count| sum + count);
    let first = answers.into_iter().min_by_key(|why| (urgency(why.cause), Reverse(why.count)));
    let mut why = first.expect("at least one part has answered");
    why.count = count;
    why
}

/// A consumer has another id in each part, so its members are matched by their process. One without events has not named that.
fn consumers(parts: &[GroupDetails]) -> Vec<ConsumerInfo> {
    let mut sums = BTreeMap::<_, ConsumerInfo>::new();
    for part in parts {
        let mut counts = BTreeMap::<_, usize>::new();
        for member in part.consumers.iter().filter(|member| member.pid > 0) {
            let process = (&member.host, member.pid);
            let ordinal = counts.entry(process).or_default();
            *ordinal += 1;
            let add = |sum: &mut ConsumerInfo| {
                sum.running += member.running;
                sum.pace += member.pace;
                sum.dropped += member.dropped;
                sum.last_dropped = sum.last_dropped.max(member.last_dropped);
                sum.blocked_since = sum.blocked_since.or(member.blocked_since);
            };
            sums.entry((process, *ordinal)).and_modify(add).or_insert_with(|| member.clone());
        }
    }
    let fullest =
        parts.iter().map(|part| &part.consumers[..]).max_by_key(|members| members.len()).unwrap_or_default();
    let unnamed =
        fullest.iter().filter(|member| member.pid == 0).take(fullest.len().saturating_sub(sums.len()));
    sums.into_values().chain(unnamed.cloned()).collect()
}
