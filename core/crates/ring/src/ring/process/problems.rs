//! The warnings, problems and join errors of a peer. No text names a cause without evidence for it.

use std::collections::BTreeSet;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, ErrorKind};
use ponos_ring_model::membership::layout::{Sizes, Tiers};
use ponos_ring_model::message::{Beat, FIRST_PROTOCOL};

use super::Process;
use crate::wire::Contact;

/// How often a peer warns of a trouble that lasts.
const WARN: Duration = Duration::from_secs(60);

/// How often it looks for troubles. With a silent member that goes through all partitions.
const LOOK: Duration = Duration::from_secs(1);

/// How long a connection may be open before the heartbeats of its other end have to arrive.
const CALL_BACK: Duration = Duration::from_secs(3);

/// How long a join waits for the other members after a start from a disk. They may come much later, or only after this one.
pub(super) const RESTORE_WAIT: Duration = Duration::from_secs(5);

/// How many addresses a problem names.
const NAMED: usize = 5;

const OVERDUE_WRITES: &str = "this peer has been cut off for long, and holds multistore writes with stand_in: \
    when it returns, they may bring back deleted values or count twice; reconnect it soon, or restart it to drop them";

/// When a peer may warn again.
pub(super) struct Warnings {
    members: Instant,
    /// When it looks next at what the ring waits for, and what it has found last.
    obstacle: (Instant, Option<String>),
    /// Also how many ignored messages it has reported.
    clocks: (Instant, u64),
    /// When it looks for problems next, those that it found last, and those that it has logged.
    problems: (Instant, Vec<String>, Vec<String>),
}

impl Warnings {
    pub(super) fn new() -> Self {
        let now = time::now();
        Self {
            members: now,
            obstacle: (now, None),
            clocks: (now, 0),
            problems: (now, Vec::new(), Vec::new()),
        }
    }
}

pub(super) fn named(addresses: impl IntoIterator<Item = String>) -> Option<String> {
    let all: Vec<String> = addresses.into_iter().collect();
    let more = if all.len() > NAMED { format!(" and {} more", all.len() - NAMED) } else { String::new() };
    (!all.is_empty()).then(|| format!("{}{more}", all[..all.len().min(NAMED)].join(", ")))
}

impl Process {
    /// Logs what does not end without an operator.
    pub(super) fn warn(&mut self) {
        let now = time::now();
        let skew = self.peer.skew();
        if now >= self.warnings.clocks.0 && skew.ignored > self.warnings.clocks.1 {
            let peer = self.wire.address_of(skew.peer);
            let count = skew.ignored - self.warnings.clocks.1;
            self.warnings.clocks = (now + WARN, skew.ignored);
            tracing::warn!(
                target: "ponos::ring", peer, ahead_ms = skew.ahead, count,
                "messages are ignored because clocks differ by more than ten seconds: set the clocks of both machines"
            );
        }
        if now >= self.warnings.obstacle.0 {
            self.announce_troubles();
            self.warnings.obstacle = (now + LOOK, self.obstacle());
        }
        self.note_clock_steps();
        self.warn_of_problems();
        if now < self.warnings.members {
            return;
        }
        let awaited = self.awaited();
        self.warnings.members = now + if awaited.is_empty() { LOOK } else { WARN };
        if !awaited.is_empty() && self.clock_obstacle().is_none() {
            tracing::warn!(
                target: "ponos::ring", peers = awaited.join(","),
                "the ring cannot go on without silent members: reconnect or restart them, or call declare_lost"
            );
        }
    }

    /// Adds to the error of a call what the ring waits for, if it does.
    pub(in super::super) fn explain(&self, error: Error) -> Error {
        let is_outage = matches!(error.kind(), ErrorKind::Quorum | ErrorKind::Timeout);
        let Some(obstacle) = self.warnings.obstacle.1.as_ref().filter(|_| is_outage) else { return error };
        Error::new(error.kind(), format!("{}; {obstacle}", error.message()))
            .with_maybe_applied(error.maybe_applied())
    }

    pub(super) fn awaited(&self) -> Vec<String> {
        let mut awaited: Vec<String> =
            self.peer.awaited().into_iter().filter_map(|id| self.wire.address_of(id)).collect();
        awaited.sort_unstable();
        awaited
    }

    /// Logs a problem once, when it was found twice in a row.
    fn warn_of_problems(&mut self) {
        if time::now() < self.warnings.problems.0 {
            return;
        }
        let found = self.problems();
        let (next, before, logged) = &mut self.warnings.problems;
        logged.retain(|problem| found.contains(problem));
        for problem in found.iter().filter(|problem| before.contains(problem)) {
            if !logged.contains(problem) {
                tracing::warn!(target: "ponos::ring", "{problem}");
                logged.push(problem.clone());
            }
        }
        *next = time::now() + 2 * LOOK;
        *before = found;
    }

    /// What is wrong with discovery, the network and the settings.
    pub(super) fn problems(&self) -> Vec<String> {
        let mut problems = self.discovery_errors();
        if self.rules.is_client {
            problems.extend(self.errors_of_members());
        }
        if self.peer.is_fenced() {
            problems.push("this peer answers no calls: it has lost its registry and a member at once, so the others may have given it up".to_owned());
        }
        if self.peer.has_overdue_writes() {
            problems.push(OVERDUE_WRITES.to_owned());
        }
        problems.extend(self.obstacle());
        problems.extend(self.network_problems());
        problems.extend(self.clock_problems());
        problems.extend(self.disk_problems());
        let members = self.peer.view().map(|view| view.members()).unwrap_or_default();
        let relayed = members.iter().filter(|id| self.peer.relay_to(**id).is_some());
        problems.extend(named(relayed.filter_map(|id| self.wire.address_of(*id))).map(|peers| {
            let own = self.wire.address();
            let here = if self.rules.is_client { "this client".to_owned() } else { format!("this peer at {own}") };
            format!("the link between {here} and {peers} is broken, so another member relays their messages: check what the network allows")
        }));
        let full = members.into_iter().filter(|id| self.peer.is_full(*id));
        problems.extend(named(full.filter_map(|id| self.wire.address_of(id))).map(|full| {
            format!("{full} have reached max_memory: writes of their keys are refused, and limiters answer as their when_down says; raise it, or add peers")
        }));
        problems.extend(self.differences());
        problems
    }

    fn network_problems(&self) -> Vec<String> {
        let address = |beat: &Beat| self.wire.address_of(beat.member.id);
        let callers: BTreeSet<String> = self.peer.callers().filter_map(address).collect();
        let mut all = self.finder.found().addresses.clone();
        all.extend(self.wire.known().into_iter().map(|(_, address)| address));
        let own = self.wire.address();
        let heard = self.heard_addresses();
        let mut problems = Vec::new();
        let mut unreachable = Vec::new();
        let mut stalled = Vec::new();
        let mut old = Vec::new();
        let mut deaf = Vec::new();
        let known = self.wire.known();
        let was_heard =
            |address: &str| known.iter().any(|(id, at)| at == address && self.peer.last_beat(*id).is_some());
        for address in all.into_iter().filter(|address| !heard.contains(address)) {
            match self.wire.contact(&address) {
                Contact::Refused(why) if problems.len() < NAMED => problems.push(format!("{address}: {why}")),
                Contact::Open(since, remote) => {
                    // Only a peer of the first protocol does not say its address.
                    let is_old = remote.is_none();
                    let remote = remote.as_ref().unwrap_or(&address);
                    if time::since(since) < CALL_BACK || callers.contains(remote) || remote == own {
                        continue;
                    }
                    match (self.rules.is_client, was_heard(remote)) {
                        (true, _) if is_old => old.push(address),
                        (true, _) | (_, true) => stalled.push(address),
                        _ => deaf.push(address),
                    }
                }
                _ if callers.contains(&address) => unreachable.push(address),
                _ => {}
            }
        }
        problems.extend(
            named(stalled).map(|peers| format!("{peers} are connected, but no heartbeats come from them")),
        );
        problems.extend(
            named(old).map(|peers| format!("{peers} run Ponos 0.1, and a client needs 0.2 or later")),
        );
        problems.extend(named(deaf).map(|peers| {
            format!("{peers} can be reached, but do not reach this peer at {own}: unless they are paused, check advertise, and what the network allows")
        }));
        problems.extend(named(unreachable).map(|peers| {
            format!("{peers} call this peer, but cannot be reached there: check their advertise, and what the network allows")
        }));
        problems
    }

    /// The settings of this peer that are not those of the ring.
    fn differences(&self) -> Vec<String> {
        let Some(view) = self.peer.view() else { return Vec::new() };
        let Sizes { partitions, copies } = view.oldest().sizes();
        let own = self.rules.sizes;
        let sizes = [
            ("copies", self.url.names_sizes.0, own.copies, copies),
            ("partitions", self.url.names_sizes.1, own.partitions.into(), partitions.into()),
        ];
        let differ = sizes.into_iter().filter(|(_, is_named, own, rings)| *is_named && own != rings);
        let mut problems: Vec<String> = differ
            .map(|(name, _, own, rings)| {
                format!("{name}={own} has no effect: the ring has begun with {name}={rings}, and keeps that")
            })
            .collect();
        let others = |differs: &dyn Fn(&Beat) -> bool| {
            let peers =
                self.peer.callers().filter(|beat| !self.rules.is_client && !beat.is_client && differs(beat));
            named(peers.filter_map(|beat| self.wire.address_of(beat.member.id)))
        };
        let policies = [
            ("lost", others(&|beat| beat.loss != self.rules.loss)),
            ("evict", others(&|beat| beat.horizon.is_some() != self.rules.evicts)),
        ];
        for (name, peers) in policies {
            problems.extend(peers.map(|peers| {
                format!("{peers} have another value of {name} than this peer: give all the same")
            }));
        }
        let has_tiers = view.newest().tiers() != Tiers::default();
        problems.extend(others(&|beat| has_tiers && beat.protocol == FIRST_PROTOCOL).map(|peers| {
            format!(
                "{peers} cannot join: the ring has a store with fewer copies, which needs Ponos 0.2 or later"
            )
        }));
        problems
    }

    /// Whether the join has ended. A client also waits for most members.
    pub(in super::super) fn has_joined(&self) -> bool {
        self.peer.view().is_some_and(|view| {
            // One that is there to declare members lost may wait no longer than for the first heartbeats.
            let has_met = || self.peer.is_ready() || self.clock.uptime() >= 2 * LOOK;
            let is_awaited = self.peer.is_restoring() && self.clock.uptime() < RESTORE_WAIT;
            if self.rules.is_client { has_met() } else { view.newest().has(self.peer.id()) && !is_awaited }
        })
    }

    /// How many partitions the current hand-over has still to move.
    pub(in super::super) fn moving_partitions(&self) -> usize {
        let is_moving = self.peer.view().is_some_and(|view| view.is_moving());
        if is_moving { self.peer.unmoved() } else { 0 }
    }

    /// Why the join has not ended.
    pub(in super::super) fn missing(&self) -> String {
        let mut why = self.problems();
        if self.peer.view().is_some() {
            let cause = match self.moving_partitions() {
                0 => "most of its members have to be there".to_owned(),
                count => format!(
                    "an earlier hand-over has {count} partitions still to move (raise join_timeout if it is only slow)"
                ),
            };
            why.insert(0, format!("the ring has not taken this peer in: {cause}"));
            let silent = self.status().members.into_iter().filter(|member| !member.live);
            // The obstacle names them too, with the cure that fits.
            let silent = silent.filter(|_| self.obstacle().is_none());
            why.extend(named(silent.map(|member| member.address)).map(|silent| {
                format!("these do not answer: {silent}; if they have ended, call declare_lost, or see lost= in the guide")
            }));
            return why.join("; ");
        }
        let mut listed = self.finder.found().addresses.clone();
        listed.remove(self.wire.address());
        if listed.is_empty() && why.is_empty() {
            let files = self.url.ring.peers.iter().filter_map(|entry| entry.strip_prefix("file:"));
            why.extend(files.map(|file| format!("the file {file:?} names no other peer")));
        }
        let is_explained =
            |address: &String| why.iter().any(|text| text.starts_with(&format!("{address}: ")));
        listed.retain(|address| !is_explained(address));
        let silent = listed.iter().filter(|address| !matches!(self.wire.contact(address), Contact::Open(..)));
        why.extend(named(silent.cloned()).map(|silent| format!("these do not answer: {silent}")));
        let unheard = named(self.unheard().into_iter().map(|(address, _)| self.name_at(&address)));
        why.extend(
            unheard
                .filter(|_| self.peer.doubts() && !self.rules.is_client)
                .map(|unheard| format!("no new ring begins while {unheard} may still hold the old one")),
        );
        if self.peer.skew().ignored > 0 {
            why.push(format!("the clock of another peer differs by {} ms", self.peer.skew().ahead));
        }
        let others = listed.len();
        if why.is_empty() && others > 0 && others + 1 >= self.rules.min_members && !self.rules.is_client {
            return format!(
                "{others} others are there, but none has taken this peer in: one may hold an earlier ring that waits for its members, so read their logs"
            );
        }
        let why = if why.is_empty() { format!("{others} others are there") } else { why.join("; ") };
        if self.rules.is_client {
            return format!("no ring named {:?} was found; {why}", self.url.ring.name);
        }
        format!(
            "no ring was found, and {} peers have to be there to begin one; {why}",
            self.rules.min_members
        )
    }
}
