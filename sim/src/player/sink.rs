//! Consumers of groups: they acknowledge, refuse, forget, and count what they have done in the same step.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use ponos::StepBuilder;
use ponos::stream::{Delivery, Item, Order, Sink, SinkOptions, Start};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::hand::answer_to;
use super::{Player, chance_for};
use crate::fault::Climate;
use crate::history::{Acked, Delivered, Shared};

/// A group, and what it is set to.
pub(crate) struct Group {
    pub(crate) name: &'static str,
    order: Order,
    /// How often an event is delivered before it is given up; 0 for any number of times.
    pub(crate) most: u32,
}

/// The groups of the first stream.
pub(crate) const GROUPS: &[Group] = &[
    Group { name: "any", order: Order::None, most: 0 },
    Group { name: "keys", order: Order::ByKey(4), most: 0 },
    Group { name: "total", order: Order::Total, most: 0 },
    Group { name: "few", order: Order::None, most: 3 },
];

/// The stream of the events that are given up.
pub(crate) const DEAD: &str = "dead";

/// How long an event may stay unanswered.
const ACK_WAIT: Duration = Duration::from_secs(5);

/// Counts a consumer as long as it lives, however it ends.
struct Living(Shared, &'static str);

impl Living {
    fn begin(history: &Shared, group: &'static str) -> Self {
        *history.lock().living.entry(group).or_default() += 1;
        Self(history.clone(), group)
    }
}

impl Drop for Living {
    fn drop(&mut self) {
        if let Some(living) = self.0.lock().living.get_mut(self.1) {
            *living -= 1;
        }
    }
}

impl Player {
    pub(super) fn spawn_sinks(self, tasks: &mut JoinSet<()>) {
        let mut chance = chance_for(&self.stage, 300 + self.number as u64 + 16 * self.life);
        for group in GROUPS {
            // The first client is in all of them, so that each has somebody.
            if self.number == 0 || chance.percent(60) {
                tasks.spawn(self.clone().consume(group));
            }
        }
        tasks.spawn(self.reply());
    }

    async fn sink(&self, group: &Group) -> Option<Sink> {
        let mut options = SinkOptions::default().from(Start::First).order(group.order).ack_wait(ACK_WAIT);
        if group.most > 0 {
            options = options.max_deliver(group.most).dead_letter(DEAD);
        }
        let open = || self.streams[0].sink_with(group.name, options.clone());
        self.at_last(open).await
    }

    async fn consume(self, group: &'static Group) {
        static SINKS: AtomicU64 = AtomicU64::new(0);
        let Some(sink) = self.sink(group).await else { return };
        let consumer = SINKS.fetch_add(1, Ordering::Relaxed);
        let _living = Living::begin(&self.stage.history, group.name);
        while let Some(next) = sink.next().await {
            match next {
                Ok(Item::Event(delivery)) => {
                    let event = Delivered {
                        group: group.name,
                        consumer,
                        event: delivery.id(),
                        payload: String::from_utf8_lossy(&delivery.payload()).into_owned(),
                        key: delivery.key().unwrap_or_default().to_owned(),
                        count: delivery.count(),
                        at: self.stage.ms(),
                    };
                    self.stage.history.lock().delivered.push(event);
                    self.answer(group, &delivery).await;
                }
                // The stream ends if its server loses it.
                Ok(_) if self.stage.case.climate == Climate::Lossy => {}
                Ok(item) => self.stage.wrong(format!("{} gets {item:?} in {}", self.name(), group.name)),
                Err(error) => {
                    self.stage.wrong(format!("a sink of {} fails: {error}", self.name()));
                    sleep(Duration::from_millis(200)).await;
                }
            }
        }
    }

    async fn answer(&self, group: &Group, delivery: &Delivery) {
        let name = format!("{}:{}", group.name, String::from_utf8_lossy(&delivery.payload()));
        let place = delivery.id().seq * 64 + u64::from(delivery.count());
        let mut chance = chance_for(&self.stage, place * 8 + group.name.len() as u64);
        let calm = self.stage.ms() >= self.stage.case.active;
        let answer = chance.below(100);
        match answer {
            0..8 if !calm => return drop(delivery.nack().await),
            8..12 if !calm => return drop(delivery.nack_after(Duration::from_millis(700)).await),
            12..16 if !calm => return, // forgotten
            30..40 => sleep(Duration::from_millis(chance.below(300))).await,
            _ => {}
        }
        // Written down before: a client may end in the middle of it.
        let place = {
            let acked = &mut self.stage.history.lock().acked;
            let (began, failed) = (self.stage.ms(), Some("it did not return".to_owned()));
            acked.push(Acked { group: group.name, event: delivery.id(), began, ended: began, failed });
            acked.len() - 1
        };
        let done = if answer < 30 {
            let count = self.done.txn().incr(&name, 1);
            delivery.ack_with(StepBuilder::new().map(count)).await
        } else {
            delivery.ack().await
        };
        let ended = self.stage.ms();
        let acked = &mut self.stage.history.lock().acked[place];
        (acked.ended, acked.failed) = (ended, done.err().map(|error| error.to_string()));
    }

    /// Replies to questions.
    async fn reply(self) {
        let open = || self.asks.sink("repliers");
        let Some(sink) = self.at_last(open).await else { return };
        while let Some(next) = sink.next().await {
            let Ok(Item::Event(question)) = next else { continue };
            let answer = answer_to(&question.payload());
            // Whoever has asked may be gone.
            drop(self.asks.reply(&question, answer).await);
            drop(question.ack().await);
        }
    }
}
