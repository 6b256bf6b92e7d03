//! A server in memory. It does what the functions of the SQL schema do, so tests and simulations need no database.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::error::Result;
use ponos_store::machine::direct;
use ponos_store::machine::requests::Request;
use ponos_store::notice::Channel;
use ponos_store::rows::{Key, Range, Snapshot, Table, Visitor};
use ponos_store::transaction::{Moment, Transaction};

use crate::server::{
    COMMIT_INTERVAL, Commit, Continuity, Fetched, Flags, Head, Inbox, Insert, Inserted, KEPT,
    MAX_AWAITED_REQUESTS, MAX_BUSY_TIME, NOBODY, Need, Part, Poll, Polled, Purpose, Requests, Submitted,
    VACANT, Wanted,
};

/// The most batches and requests of one poll. They are few, so that tests fill a page.
const PAGE: usize = 16;
/// A batch up to this size is also read behind a full page.
const SMALL_BATCH_BYTES: usize = 8 << 10;

#[derive(Clone, Debug, Default)]
struct Stored {
    head: Head,
    /// The server's time when it was stored.
    committed: u64,
    messages: Vec<(Channel, Bytes)>,
}

/// The tables of a server. A clone of it is a replica at this moment.
#[derive(Clone, Debug)]
pub struct Model {
    rows: BTreeMap<(Table, Key), Bytes>,
    commits: VecDeque<Stored>,
    batches: BTreeMap<u64, Submitted>,
    requests: BTreeMap<u64, Request>,
    /// The times of the direct ones.
    inserted_at: BTreeMap<u64, u64>,
    /// Whether the insert with a receipt is stored.
    receipts: BTreeMap<u64, bool>,
    /// The last commit of each era, but for the head.
    eras: BTreeMap<u64, u64>,
    last_number: u64,
    run: u64,
    /// The number of commits that it is storing.
    pub commits_in_progress: usize,
    /// The requests that were refused, with the reasons.
    pub refused: Vec<(Request, String)>,
}

impl Default for Model {
    fn default() -> Self {
        Self {
            rows: BTreeMap::new(),
            commits: [Stored::default()].into(),
            batches: BTreeMap::new(),
            requests: BTreeMap::new(),
            inserted_at: BTreeMap::new(),
            receipts: BTreeMap::new(),
            eras: BTreeMap::new(),
            last_number: 0,
            run: 2,
            commits_in_progress: 0,
            refused: Vec::new(),
        }
    }
}

impl Snapshot for Model {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        Ok(self.rows.get(&(table, key.into())).cloned())
    }

    fn scan(&self, _: Table, _: Range<'_>, _: Visitor<'_>) -> Result<()> {
        unreachable!("an insert reads only by keys")
    }
}

impl Model {
    /// Begins another run, without the batches: they are not flushed.
    pub fn restart(&mut self) {
        self.run += 1;
        self.batches.clear();
    }

    /// A user's transaction commits a request.
    pub fn request(&mut self, request: Request) {
        self.last_number += 1;
        self.requests.insert(self.last_number, request);
    }

    /// See [`Server::insert`](crate::server::Server::insert). It also returns whether the applier has to be woken.
    pub fn insert(&mut self, now: u64, insert: &Insert) -> (Inserted, bool) {
        let head = self.head(now);
        let is_busy = self.commits_in_progress > 0 && head.age < MAX_BUSY_TIME;
        let is_vacant = head.applier == NOBODY || (head.age >= VACANT && !is_busy);
        let is_late = now > insert.deadline || self.receipts.contains_key(&insert.receipt);
        if is_vacant || is_late || insert.run != self.run || self.requests.len() as u64 > MAX_AWAITED_REQUESTS
        {
            return (Inserted::Declined, false);
        }
        let is_bounding = |limit| {
            let moment = Moment { now, run: self.run };
            !Transaction::query(self, moment, |tx| Ok(direct::lets_all_wait(tx, limit))).unwrap_or(false)
        };
        if let Some(index) = insert.limits.iter().position(is_bounding) {
            return (Inserted::Limited(index), false);
        }
        let is_own =
            |oldest: &Request| insert.requests.iter().any(|new| new.object_key() == oldest.object_key());
        let oldest =
            self.requests.first_key_value().filter(|(_, oldest)| oldest.is_direct() || is_own(oldest));
        let lag_ms = oldest
            .and_then(|(number, _)| self.inserted_at.get(number))
            .map_or(0, |at| now.saturating_sub(*at));
        let wakes = self.requests.is_empty() && head.age >= COMMIT_INTERVAL;
        self.receipts.insert(insert.receipt, true);
        for request in &insert.requests {
            self.request(request.clone());
            self.inserted_at.insert(self.last_number, now);
        }
        (
            Inserted::Stored {
                now,
                head: head.mark,
                lag: Duration::from_millis(lag_ms),
                waiting: self.requests.len() as u64,
            },
            wakes,
        )
    }

    /// See [`Server::settle`](crate::server::Server::settle).
    pub fn settle(&mut self, receipt: u64) -> bool {
        *self.receipts.entry(receipt).or_insert(false)
    }

    /// See [`Server::waiting_requests`](crate::server::Server::waiting_requests).
    #[must_use]
    pub fn span_of(&self, which: &Requests) -> Option<(u64, u64)> {
        let is_meant = |it: &Request| it.object_key() == which.pool && (it.is_direct() || !which.only_direct);
        let mut numbers =
            self.requests.range(which.lowest..).filter(|(_, it)| is_meant(it)).map(|(number, _)| *number);
        let first = numbers.next()?;
        Some((first, numbers.next_back().unwrap_or(first)))
    }

    /// The number of requests that wait.
    #[must_use]
    pub fn waiting_requests(&self) -> usize {
        self.requests.len()
    }

    /// See [`Server::submit`](crate::server::Server::submit).
    pub fn submit(&mut self, batches: Vec<Submitted>) {
        for batch in batches {
            self.last_number += 1;
            self.batches.insert(self.last_number, batch);
        }
    }

    /// The newest commit.
    #[must_use]
    pub fn head(&self, now: u64) -> Head {
        let last = self.commits.back().expect("the last commit is never trimmed");
        Head { age: Duration::from_millis(now.abs_diff(last.committed)), ..last.head }
    }

    fn last_of(&self, era: u64) -> Option<u64> {
        let head = self.head(0).mark;
        if head.era() == era { Some(head.number) } else { self.eras.get(&era).copied() }
    }

    /// See [`Server::poll`](crate::server::Server::poll).
    #[must_use]
    pub fn poll(&self, now: u64, poll: &Poll) -> Polled {
        let head = self.head(now);
        let after = poll.after.unwrap_or(head.mark);
        let continuity = match self.commits.iter().find(|commit| commit.head.mark.number == after.number) {
            Some(commit) if commit.head.mark == after => Continuity::Whole,
            None if self.last_of(after.era()).is_some_and(|last| after.number <= last) => Continuity::Trimmed,
            _ => Continuity::Forked,
        };
        let is_new =
            |commit: &&Stored| commit.head.mark.number > after.number && continuity != Continuity::Forked;
        let messages = self.commits.iter().filter(is_new).flat_map(|commit| &commit.messages);
        let is_busy = self.commits_in_progress > 0 && head.age < MAX_BUSY_TIME;
        let is_due = |patience: Duration| {
            head.applier == NOBODY || patience.is_zero() || (head.age >= patience && !is_busy)
        };
        let inbox = (head.applier == poll.client || poll.patience.is_some_and(is_due)).then(|| self.inbox());
        Polled {
            now,
            run: self.run,
            head,
            reached: head.mark,
            continuity,
            messages: messages.filter(|(channel, _)| poll.channels.contains(channel)).cloned().collect(),
            has_requests: !self.requests.is_empty() && is_due(Duration::from_millis(100)),
            is_busy,
            is_backlogged: self.batches.len() > PAGE,
            can_wait: ![NOBODY, poll.client].contains(&head.applier) && head.age < VACANT,
            has_no_waiters: false,
            server_time: Duration::ZERO,
            inbox,
        }
    }

    fn inbox(&self) -> Inbox {
        let mut inbox = Inbox::default();
        let mut passed_over = Vec::new();
        for (place, (number, batch)) in self.batches.iter().enumerate() {
            let client = postcard::take_from_bytes::<u64>(&batch.data).map_or(NOBODY, |(client, _)| client);
            let overtakes = batch.data.len() <= SMALL_BATCH_BYTES && !passed_over.contains(&client);
            if place < PAGE || overtakes || batch.flags.unwrap_or_default().has(Flags::HEARTBEATS) {
                inbox.batches.push((*number, batch.clone()));
            } else {
                passed_over.push(client);
            }
        }
        let mut counts = BTreeMap::new();
        for (number, request) in &self.requests {
            let count = counts.entry(request.object_key()).or_insert(0);
            *count += 1;
            if *count <= PAGE {
                inbox.requests.push((*number, request.clone()));
            } else if *count == PAGE + 1 {
                inbox.behind.push(request.object_key());
                inbox.unread = inbox.unread.or_else(|| Some((*number, *self.requests.keys().next_back()?)));
            }
        }
        inbox
    }

    /// See [`Server::commit`](crate::server::Server::commit). Returns whether it is stored.
    ///
    /// # Panics
    /// If it would leave two versions of a row.
    pub fn commit(&mut self, now: u64, commit: &Commit) -> bool {
        if self.head(now).mark != commit.after {
            return false;
        }
        self.eras.insert(commit.after.era(), commit.after.number);
        commit.deleted.iter().for_each(|key| drop(self.rows.remove(key)));
        for (table, key, value) in commit.inserted.iter().cloned() {
            assert!(self.rows.insert((table, key), value).is_none(), "a row has two versions");
        }
        commit.batches.iter().for_each(|number| drop(self.batches.remove(number)));
        for (number, reason) in &commit.requests {
            self.inserted_at.remove(number);
            self.refused.extend(self.requests.remove(number).zip(reason.clone()));
        }
        self.commits
            .retain(|old| old.committed + time::whole_ms(KEPT) >= now || old.head.mark == commit.after);
        let head = Head { mark: commit.mark(), applier: commit.applier, at: commit.at, age: Duration::ZERO };
        self.commits.push_back(Stored { head, committed: now, messages: commit.messages.clone() });
        true
    }

    /// See [`Server::fetch`](crate::server::Server::fetch).
    #[must_use]
    pub fn fetch(&self, now: u64, needs: &[Need], purpose: Purpose) -> Fetched {
        let head = self.head(now);
        let is_vacant = head.applier == NOBODY || head.age >= VACANT;
        let tells = purpose == Purpose::CatchUp || (purpose == Purpose::Query && is_vacant);
        let requests = self.requests.keys().next().copied().zip(self.requests.keys().next_back().copied());
        let parts = needs.iter().map(|need| self.read(need)).collect();
        Fetched { now, run: self.run, head: head.mark, requests: requests.filter(|_| tells), parts }
    }

    fn read(&self, need: &Need) -> Part {
        let end = need.end.clone().max(need.from.clone());
        let mut rows = self.rows.range((need.table, need.from.clone())..(need.table, end));
        let (is_reversed, most_rows, most_bytes) = match need.wanted {
            Wanted::Count => return Part { count: rows.count(), ..Part::default() },
            Wanted::Row => (false, 1, usize::MAX),
            Wanted::Page { is_reversed, rows, bytes } => (is_reversed, rows, bytes),
        };
        let mut part = Part::default();
        let mut bytes = 0;
        while let Some(((_, key), value)) = if is_reversed { rows.next_back() } else { rows.next() } {
            if part.rows.len() >= most_rows || bytes >= most_bytes {
                part.cut = if is_reversed {
                    part.rows.last().map(|(last, _)| last.clone())
                } else {
                    Some(key.clone())
                };
                break;
            }
            bytes += key.len() + value.len();
            part.rows.push((key.clone(), value.clone()));
        }
        part
    }
}
