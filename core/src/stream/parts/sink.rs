//! A consumer of a group in all parts. The parts take turns, and share one `max_in_flight`.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use futures_util::future::{FutureExt, join_all, select_all};
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::name;
use ponos_model::stream::settings::{Order, Settings, Start};
use tokio::sync::Notify;

use super::deletions::Deletions;
use super::starts::{note_start, time_of};
use super::{Parted, reachable, refusal, when_back};
use crate::stream::acks::AckKind;
use crate::stream::buffer::part_of_membership;
use crate::stream::sink::{LogSink, no_stream_for_sink};
use crate::stream::{Delivery, Item, SinkOptions, Stream, Ticket};

/// `prefetch` is divided among the parts, but not below this: small claims cost the server more for each event.
const MIN_PREFETCH_EVENTS: usize = 64;

/// How often a full sink looks for capacity. The end of a lease makes some, and nothing reports that.
const LEASE_CHECK_INTERVAL: Duration = Duration::from_secs(1);

pub(in crate::stream) struct PartedSink {
    /// Keeps the stream open in its client.
    parted: Stream,
    /// That of a missing part is set when the part is back. At least one is set from the start.
    sinks: Vec<OnceLock<LogSink>>,
    max_in_flight: usize,
    state: Mutex<State>,
    /// Told when events may have left a part, or a part has joined or ended.
    changed: Arc<Notify>,
    /// They join the missing parts.
    joins: Tasks,
}

#[derive(Default)]
struct State {
    next_index: usize,
    deletions: Deletions,
    has_left: bool,
    /// Why a part could not join, until a caller has got it.
    failure: Option<Error>,
}

/// The state of a group before a consumer joins it.
struct Joining {
    /// Whether each part answers.
    is_there: Vec<bool>,
    is_new_group: bool,
}

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn sink(
        &self,
        parted: &Stream,
        group: &str,
        options: &SinkOptions,
    ) -> Result<Arc<PartedSink>> {
        name::check(group)?;
        let wanted = parted.check_sink(options, &Settings::default())?;
        if wanted.order == Order::Total {
            return Err(refusal("total order", "its parts deliver independently: order by key"));
        }
        if options.if_exists && !self.exists().await? {
            return Err(no_stream_for_sink());
        }
        let began = parted.shared.engine.now();
        let Joining { is_there, is_new_group } = self.parts_for_joining(group).await?;
        let starts = match options.from {
            // The group exists. If a missing part lacks it all the same, it must not skip what is published meanwhile.
            Start::End | Start::Last(_) if options.behind.is_none() && is_there.contains(&false) => {
                vec![Start::Time(began); is_there.len()]
            }
            from => self.starts(from, options.behind.as_ref()).await?,
        };
        if !wanted.dead_letter.is_empty() {
            self.set.establish_dead_letter(&wanted.dead_letter).await?;
        }
        if self.seems_absent() {
            self.create_empty_parts().await;
        }
        let prefetch =
            options.prefetch.div_ceil(starts.len()).max(options.prefetch.clamp(1, MIN_PREFETCH_EVENTS));
        let options_of =
            |part: &Stream| options.clone().in_one_part(starts[part.shared.part_index()]).prefetch(prefetch);
        let sink = PartedSink::new(parted, options.max_in_flight)?;
        let (present, missing): (Vec<_>, Vec<_>) =
            self.streams.iter().partition(|part| is_there[part.shared.part_index()]);
        let start_time = time_of(starts[0], began).filter(|_| is_new_group);
        let join = |part: Stream, defaults: Settings| {
            let sink = &sink;
            let options = options_of(&part);
            async move {
                let settings = sink.join(&part, group, options, &defaults).await?;
                if start_time.is_some() {
                    note_start(&part, group, start_time).await.map_err(|error| part.shared.explain(error))?;
                }
                Ok::<_, Error>(settings)
            }
        };
        // One part decides first, so that consumers that race with different options leave the same ones in all.
        let settings = join(present[0].clone(), Settings::default()).await?;
        let others: Vec<_> =
            present[1..].iter().map(|part| join((*part).clone(), settings.clone())).collect();
        join_all(others).await.into_iter().try_for_each(|joined| joined.map(drop))?;
        for part in missing {
            let joining = join_later(
                Arc::downgrade(&sink),
                part.clone(),
                group.to_owned(),
                options_of(part),
                settings.clone(),
            );
            sink.joins.spawn(joining);
        }
        if self.set.has_new_generation(present[0].shared.part_index()) {
            self.after_creation().await?;
        }
        Ok(sink)
    }

    /// A new group needs all parts: nothing would remember its start in a missing one.
    async fn parts_for_joining(&self, group: &str) -> Result<Joining> {
        self.set.check_current()?;
        let find = || {
            self.each(|part| {
                time::within(part.shared.deadline(), "reading the group", part.shared.link.find_group(group))
            })
        };
        let mut found = find().await;
        let controls = found.iter().flatten().map(|group| {
            group.as_ref().map(|group| (group.control().settings.clone(), group.control().is_paused))
        });
        let is_unequal = controls.collect::<BTreeSet<_>>().len() > 1;
        if let Some(own) = found.iter().position(Result::is_ok).filter(|_| is_unequal) {
            self.set.agree(own, Some(group)).await?;
            found = find().await;
        }
        let is_new_group = found.iter().all(|group| matches!(group, Ok(None)));
        let is_there = if found.iter().any(|group| matches!(group, Ok(None))) {
            found.into_iter().map(|group| group.map(|_| true)).collect::<Result<_>>()?
        } else {
            reachable(found)?.iter().map(Option::is_some).collect()
        };
        Ok(Joining { is_there, is_new_group })
    }
}

#[boxed]
async fn join_later(
    parted: Weak<PartedSink>,
    part: Stream,
    group: String,
    options: SinkOptions,
    settings: Settings,
) {
    let join = || async {
        part.shared.doubt();
        part.shared.agree_with_other_parts().await?;
        part.open_sink(&group, options.clone(), &settings).await
    };
    let joined = when_back(join).await;
    let Some(parted) = parted.upgrade() else { return };
    match joined {
        Ok((sink, _)) => parted.add(part.shared.part_index(), sink),
        Err(error) => {
            parted.state.lock().failure = Some(error).filter(|error| error.kind() != ErrorKind::Closed);
            parted.leave();
        }
    }
}

impl PartedSink {
    fn new(parted: &Stream, max_in_flight: usize) -> Result<Arc<Self>> {
        Ok(Arc::new(Self {
            parted: parted.clone(),
            sinks: (0..parted.parts()).map(|_| OnceLock::new()).collect(),
            max_in_flight,
            state: Mutex::default(),
            changed: Arc::default(),
            joins: Tasks::new().ok_or_else(|| parted.shared.closed())?,
        }))
    }

    async fn join(
        self: &Arc<Self>,
        part: &Stream,
        group: &str,
        options: SinkOptions,
        defaults: &Settings,
    ) -> Result<Settings> {
        let (sink, settings) =
            part.open_sink(group, options, defaults).await.map_err(|error| part.shared.explain(error))?;
        self.add(part.shared.part_index(), sink);
        Ok(settings)
    }

    fn add(self: &Arc<Self>, index: usize, sink: LogSink) {
        sink.belong_to(self);
        sink.buffer().report_changes_to(self.changed.clone());
        let sink = self.sinks[index].get_or_init(|| sink);
        if self.state.lock().has_left {
            sink.leave();
        }
        self.changed.notify_waiters();
    }

    pub(super) fn parts(&self) -> usize {
        self.parted.parts()
    }

    pub(super) fn joined(&self) -> impl Iterator<Item = &LogSink> {
        self.sinks.iter().filter_map(OnceLock::get)
    }

    pub(in crate::stream) fn first(&self) -> &LogSink {
        self.joined().next().expect("a sink begins with at least one part")
    }

    /// The sink that has given a ticket. Any sink refuses one that is of none.
    pub(in crate::stream) fn sink_of(&self, ticket: Ticket) -> &LogSink {
        self.sinks
            .get(part_of_membership(ticket.membership))
            .and_then(OnceLock::get)
            .unwrap_or_else(|| self.first())
    }

    /// How many more events the program may get.
    fn capacity(&self) -> usize {
        self.max_in_flight.saturating_sub(self.joined().map(|sink| sink.buffer().in_flight()).sum())
    }

    fn is_ending(&self) -> bool {
        self.joined().any(|sink| !sink.buffer().is_open())
    }

    #[boxed]
    pub(in crate::stream) async fn ready(&self) {
        loop {
            let changed = self.changed.notified();
            if self.is_ending() {
                return;
            }
            if self.capacity() == 0 {
                tokio::select! {
                    biased;
                    () = changed => {}
                    () = time::sleep_awake(time::awake() + LEASE_CHECK_INTERVAL) => {}
                }
                continue;
            }
            let joined: Vec<_> = self.joined().collect();
            // The waits stay in place meanwhile: each new one wakes the task of its part, which reports a change.
            tokio::select! {
                biased;
                _ = select_all(joined.iter().map(|sink| sink.ready().boxed())) => return,
                () = self.until_more_than(joined.len()), if joined.len() < self.sinks.len() => {}
            }
        }
    }

    /// Waits until more parts have joined.
    pub(super) async fn until_more_than(&self, parts: usize) {
        loop {
            let changed = self.changed.notified();
            if self.joined().count() > parts {
                return;
            }
            changed.await;
        }
    }

    #[boxed]
    pub(in crate::stream) async fn next_batch(&self, max: usize) -> Result<Vec<Item<Delivery>>> {
        loop {
            match self.try_next_batch(max).transpose()? {
                Some(batch) if batch.is_empty() => self.ready().await,
                batch => return Ok(batch.unwrap_or_default()),
            }
        }
    }

    /// A batch is of one part, because an acknowledgement restarts the `ack_wait` of the rest of its batch only there.
    pub(in crate::stream) fn try_next_batch(&self, max: usize) -> Option<Result<Vec<Item<Delivery>>>> {
        if self.is_ending() {
            self.leave();
            let failure =
                self.take_failure().or_else(|| self.joined().find_map(|sink| sink.try_next_batch(1)?.err()));
            return failure.map(Err);
        }
        let mut state = self.state.lock();
        let count = self.sinks.len();
        let most = max.max(1).min(self.capacity());
        if most == 0 {
            return Some(Ok(Vec::new()));
        }
        for _ in 0..count {
            let index = state.next_index;
            state.next_index = (index + 1) % count;
            let Some(sink) = self.sinks[index].get() else { continue };
            let mut batch = match sink.try_next_batch(most)? {
                Ok(batch) => batch,
                failed => return Some(failed),
            };
            batch.retain(|item| state.deletions.admits(item, index, count));
            if !batch.is_empty() {
                return Some(Ok(batch));
            }
            // The program never waits while another part is busy.
            sink.buffer().resume_prefetching();
        }
        Some(Ok(Vec::new()))
    }

    #[boxed]
    pub(in crate::stream) async fn ack(&self, mut tickets: Vec<Ticket>) -> Result<()> {
        tickets.sort_by_key(|ticket| ticket.membership);
        let by_part = tickets.chunk_by(|one, other| one.membership == other.membership);
        let acks: Vec<_> = by_part
            .map(|some| self.sink_of(some[0]).answer("sink.ack", some.to_vec(), AckKind::Done))
            .collect();
        join_all(acks).await.into_iter().collect()
    }

    pub(super) fn take_failure(&self) -> Option<Error> {
        self.state.lock().failure.take()
    }

    pub(super) fn leave(&self) {
        self.joins.stop();
        self.state.lock().has_left = true;
        self.joined().for_each(LogSink::leave);
    }

    #[boxed]
    pub(in crate::stream) async fn close(&self) -> Result<()> {
        self.leave();
        let closes: Vec<_> = self.joined().map(LogSink::close).collect();
        join_all(closes).await.into_iter().collect()
    }
}
