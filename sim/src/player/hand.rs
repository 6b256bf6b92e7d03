//! The steps of a client, one after the other.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::time::Duration;

use ponos::StepBuilder;
use ponos::stream::{Message, PublishOptions, Published};
use ponos::{Condition, Error, ErrorKind, Map, Result, SetOptions, Written};
use tokio::time::sleep_until;

use super::errand::resident;
use super::{HANDS, Player};
use crate::case::{Act, Step};
use crate::history::{Call, Done, Outcome, View};

/// How long a request waits for its reply.
const REPLY: Duration = Duration::from_secs(4);

impl Player {
    /// Does every third step of this client.
    pub(super) async fn hand(self, hand: u64, from: u64, to: u64) {
        let stage = self.stage.clone();
        let steps = stage.case.steps.iter().filter(|step| step.client == self.number);
        for step in steps.filter(|step| step.id % HANDS == hand && (from..to).contains(&step.at)) {
            sleep_until(stage.instant(step.at)).await;
            let began = stage.ms();
            let call = Call {
                client: self.number,
                id: step.id,
                act: step.act,
                began,
                ended: 0,
                outcome: None,
                hidden: None,
            };
            let place = {
                let mut history = stage.history.lock();
                history.calls.push(call);
                history.calls.len() - 1
            };
            let what = format!("step {} of client {}: {:?}", step.id, self.number, step.act);
            let outcome = stage.ends(&what, self.act(step)).await;
            let hidden = match &outcome {
                Some(Outcome::Done(done)) => self.hides(step, done),
                _ => None,
            };
            let ended = stage.ms();
            let call = &mut stage.history.lock().calls[place];
            (call.ended, call.outcome, call.hidden) = (ended, outcome, hidden);
        }
    }

    async fn act(&self, step: &Step) -> Outcome {
        match self.try_act(step).await {
            Ok(done) => Outcome::Done(done),
            Err(error) => failure(&error),
        }
    }

    async fn try_act(&self, step: &Step) -> Result<Done> {
        let (map, value) = (&self.map, step.id.to_string());
        let by = step.id as i64;
        match step.act {
            Act::Set(place) => map.set(&key(place), value).await.map(written),
            Act::SetAbsent(place) => {
                map.set_with(&key(place), value, SetOptions::default().if_absent()).await.map(written)
            }
            Act::Replace(place) => {
                let held = map.entry(&key(place));
                let when = held.map_or(Condition::Absent, |entry| Condition::Revision(entry.revision));
                map.set_with(&key(place), value, SetOptions { when, ..SetOptions::default() })
                    .await
                    .map(written)
            }
            Act::Delete(place) => map.delete(&key(place)).await.map(written),
            Act::Count(place) => {
                let counted = map.incr(&counter(place), by).await?;
                Ok(Done {
                    revision: counted.revision,
                    changed: true,
                    sum: Some(counted.value),
                    ..Done::default()
                })
            }
            Act::Move(place) => {
                let (from, to) = (account(place), account((place + 1) % 3));
                let done = map.txn().incr(&from, -by).incr(&to, by).commit().await?;
                Ok(Done { revision: done.revision, changed: done.changed, ..Done::default() })
            }
            Act::Append(place) => {
                let edited = map.list_append(&list(place), vec![value.into()]).await?;
                Ok(Done { revision: edited.revision, changed: edited.changed, ..Done::default() })
            }
            Act::Look => {
                self.look();
                Ok(Done::default())
            }
            Act::Ask(place) => {
                let entry = map.get_latest(&key(place)).await?;
                Ok(Done { revision: entry.map_or(0, |entry| entry.revision), ..Done::default() })
            }
            Act::Sync => Ok(Done { revision: map.sync().await?, ..Done::default() }),
            Act::Both(place) => {
                let step = StepBuilder::new().map(map.txn().set(&key(place), value.clone()));
                let message = Message::new("both", value);
                step.publish(&self.streams[0], [message]).commit().await.map(|()| Done::default())
            }
            Act::Task(errand) => self.ask_for(step, errand).await,
            Act::Notify(place) => self.pool.notify(&resident(place), value).await.map(|()| Done::default()),
            Act::Publish(..) | Act::Twice(_) | Act::Later(_) | Act::Request => self.publish(step).await,
        }
    }

    async fn publish(&self, step: &Step) -> Result<Done> {
        let value = step.id.to_string();
        let key = format!("key{}", step.id % 7);
        let options = PublishOptions::default().key(&key);
        match step.act {
            Act::Publish(stream, count) => {
                let message = |part: u64| Message {
                    options: options.clone(),
                    ..Message::new("some.topic", format!("{value}.{part}"))
                };
                let messages = (0..count).map(message).collect();
                Ok(events(&self.streams[stream as usize].publish_batch(messages).await?))
            }
            Act::Twice(stream) => {
                let stream = &self.streams[stream as usize];
                let options = options.dedup_id(&value);
                let first = stream.publish_with("twice", format!("{value}.0"), options.clone()).await;
                let second = stream.publish_with("twice", format!("{value}.0"), options).await;
                // If one of them is sure, the event is there once; if one of them is open, so is that.
                let either = match (first, second) {
                    (Err(first), Err(second)) if first.maybe_applied() => Err(first.with_source(second)),
                    (first, second) => first.or(second),
                };
                Ok(events(&[either?]))
            }
            Act::Later(stream) => {
                let delay = Duration::from_millis(step.id * 7 % 3_000 + 1);
                let stream = &self.streams[stream as usize];
                Ok(events(&[stream
                    .publish_with("later", format!("{value}.0"), options.delay(delay))
                    .await?]))
            }
            _ => {
                let reply = self.asks.request("question", value.clone(), REPLY).await?;
                if reply != answer_to(value.as_bytes()) {
                    self.stage.wrong(format!("the question {value} was answered by {reply:?}"));
                }
                Ok(Done::default())
            }
        }
    }

    /// Writes down how the copy is.
    pub(super) fn look(&self) {
        let view = view(&self.map, self.number, self.stage.ms());
        self.stage.history.lock().views.push(view);
    }

    /// Why the copy does not show a write that has just returned.
    fn hides(&self, step: &Step, done: &Done) -> Option<String> {
        let wrote = match step.act {
            Act::Set(place) | Act::SetAbsent(place) | Act::Replace(place) => Some(key(place)),
            Act::Count(place) => Some(counter(place)),
            Act::Delete(_) | Act::Move(_) | Act::Append(_) | Act::Sync => None,
            _ => return None,
        };
        let shown = self.map.revision();
        if shown < done.revision {
            return Some(format!("the copy is at {shown}"));
        }
        let key = wrote.filter(|_| done.changed && shown == done.revision)?;
        let entry = self.map.entry(&key);
        let expected = done.sum.map_or_else(|| step.id.to_string(), |sum| sum.to_string());
        (entry.as_ref().is_none_or(|entry| entry.value != expected.as_bytes()))
            .then(|| format!("the copy shows {entry:?} instead of {expected}"))
    }
}

pub(crate) fn view(map: &Map, client: usize, at: u64) -> View {
    let snapshot = map.snapshot();
    let entries = snapshot.iter().map(|(key, entry)| (key.to_string(), entry.value.to_vec())).collect();
    View { client, at, position: snapshot.position(), entries }
}

/// What a question is answered with.
pub(super) fn answer_to(question: &[u8]) -> Vec<u8> {
    question.iter().rev().copied().collect()
}

fn key(place: u64) -> String {
    format!("key{place}")
}

fn counter(place: u64) -> String {
    format!("count{place}")
}

fn account(place: u64) -> String {
    format!("account{place}")
}

fn list(place: u64) -> String {
    format!("list{place}")
}

fn written(written: Written) -> Done {
    Done { revision: written.revision, changed: written.changed, ..Done::default() }
}

fn events(published: &[Published]) -> Done {
    Done { events: published.iter().filter_map(|published| published.id).collect(), ..Done::default() }
}

fn failure(error: &Error) -> Outcome {
    if error.maybe_applied() {
        Outcome::Unknown(error.to_string())
    } else if error.kind() == ErrorKind::Conflict {
        Outcome::Refused
    } else {
        Outcome::Failed(error.to_string())
    }
}
