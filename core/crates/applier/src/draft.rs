//! A commit that the applier is putting together.

use std::collections::{BTreeMap, BTreeSet};

use ponos_model::hash;
use ponos_pool_model::pool::command::Notice as PoolNotice;
use ponos_store::notice::{Channel, Event, Notice, Topic};

use crate::announcement::{Announcement, Hint};
use crate::batch::{self, Header, Outcomes};
use crate::changes::{Changes, Load};
use crate::offers::Worker;
use crate::pacing::Urgency;
use crate::server::Commit;

#[derive(Default)]
pub(crate) struct Draft {
    pub(crate) changes: Changes,
    /// That of its batches. Its requests are bounded by their page.
    pub(crate) load: Load,
    /// That of its most urgent work.
    pub(crate) urgency: Urgency,
    pub(crate) notices: Vec<Notice>,
    /// The workers to wake, each with the one on standby for it.
    pub(crate) wakes: BTreeMap<Worker, Option<Notice>>,
    /// By client.
    pub(crate) outcomes: BTreeMap<u64, Outcomes>,
    /// Whether it has a request of a user's transaction. More may follow, and those ring no bell.
    pub(crate) has_silent_request: bool,
    /// The clients that need a notification of their outcomes.
    pub(crate) notified: BTreeSet<Channel>,
    pub(crate) headers: Vec<Header>,
    /// See [`Commit`] for these four.
    pub(crate) batches: Vec<u64>,
    pub(crate) requests: Vec<(u64, Option<String>)>,
    pub(crate) cursor: Option<String>,
    pub(crate) recipients: Vec<u64>,
}

impl Draft {
    pub(crate) const fn is_empty(&self) -> bool {
        self.headers.is_empty() && self.batches.is_empty() && self.requests.is_empty()
    }

    /// Adds notices. It holds back the wake-ups, because a sync in this commit makes them needless.
    pub(crate) fn add_notices(&mut self, notices: Vec<Notice>) {
        let mut notices = notices.into_iter().peekable();
        while let Some(notice) = notices.next() {
            if let Notice::Object(pool, Event::Pool(PoolNotice::Wake(worker))) = notice {
                let standby = notices
                    .next_if(|next| matches!(next, Notice::Object(_, Event::Pool(PoolNotice::Standby(_)))));
                let known = self.wakes.entry((worker, pool)).or_default();
                *known = standby.or_else(|| known.take());
            } else {
                self.notices.push(notice);
            }
        }
    }

    pub(crate) fn wake(&mut self, (worker, pool): Worker, standby: Option<Notice>) {
        self.notices.push(Notice::Object(pool, Event::Pool(PoolNotice::Wake(worker))));
        self.notices.extend(standby);
    }

    /// Its contents. The applier has the id `client` and these sorted channels.
    pub(crate) fn commit(&self, client: u64, own_channels: &[Channel]) -> Commit {
        let mut messages: BTreeMap<Channel, Vec<u8>> = BTreeMap::new();
        let mut announcement = Announcement { channels: self.notified.clone(), ..Announcement::default() };
        announcement.channels.remove(&Channel(client));
        for notice in &self.notices {
            let Some(channel) = notice.channel() else { continue };
            notice.write(messages.entry(channel).or_default());
            announce(&mut announcement, notice, channel, own_channels);
        }
        // If the answer to the commit is lost, so are its own outcomes. The callers then repeat their commands, as on any engine.
        for (other, outcomes) in self.outcomes.iter().filter(|(other, _)| **other != client) {
            messages.insert(Channel(*other), batch::append(Vec::new(), outcomes));
        }
        let mut commit = Commit {
            messages: messages.into_iter().map(|(channel, message)| (channel, message.into())).collect(),
            batches: self.batches.clone(),
            requests: self.requests.clone(),
            cursor: self.cursor.clone(),
            recipients: self.recipients.iter().copied().filter(|other| *other != client).collect(),
            announcement,
            ..Commit::default()
        };
        self.changes.add_to(&mut commit);
        commit
    }
}

fn announce(announcement: &mut Announcement, notice: &Notice, channel: Channel, own_channels: &[Channel]) {
    let Announcement { channels, result_channels, hints, .. } = announcement;
    let mut hint = |group, seq| {
        hints.retain(|earlier| earlier.channel != channel || earlier.group != group);
        hints.push(Hint { channel, group, seq });
    };
    match notice {
        Notice::Object(_, Event::Grown(last)) => hint(None, last.seq),
        Notice::Object(_, Event::Taken(taken)) => {
            hint(Some(hash::stable(taken.group.as_bytes())), taken.last.seq);
        }
        Notice::Object(_, Event::Pool(notice)) => match Topic::of(notice) {
            Topic::Callers => _ = result_channels.insert(channel),
            Topic::Worker(_) if own_channels.binary_search(&channel).is_ok() => {}
            _ => _ = channels.insert(channel),
        },
        _ => _ = channels.insert(channel),
    }
}
