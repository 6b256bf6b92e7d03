//! The contract of a server. Each call is one round trip and one transaction. No guarantee rests on the state of a connection.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::error::Error;
use ponos_model::hash;
use ponos_store::backend::Reply;
use ponos_store::machine::direct::LimitId;
use ponos_store::machine::requests::Request;
use ponos_store::notice::Channel;
use ponos_store::rows::{Key, Table};

use crate::announcement::Announcement;

/// After this long without a commit, the turn is vacant: a client with work takes it at once.
pub const VACANT: Duration = Duration::from_secs(2);

/// The least time for which a server keeps the messages of a commit.
pub const KEPT: Duration = Duration::from_secs(10);

/// For how long after the last commit a server that works for the applier keeps others from stepping in.
pub const MAX_BUSY_TIME: Duration = Duration::from_secs(3);

/// An applier polls by itself when this time has passed since its commit began. Until then, a new request need not wake it.
pub const COMMIT_INTERVAL: Duration = Duration::from_millis(4);

/// A call waits behind so many requests at most. No direct request is stored behind more, because the next read has to wait for it.
pub const MAX_AWAITED_REQUESTS: u64 = 4_096;

/// The applier of a commit after which the turn is vacant.
pub const NOBODY: u64 = 0;

/// A server. It connects again by itself, and a call that hangs fails after a while.
pub trait Server: Send + Sync {
    /// Adds batches to the inbox in their order. It need not flush them. If it `wakes`, it rings the [bell](crate::Bell) of an idle applier.
    fn submit(&self, batches: Vec<Submitted>, wakes: bool) -> Reply<'_, ()>;

    /// Whether it has [`Server::insert`], and the two calls behind it.
    fn takes_direct_requests(&self) -> bool;

    /// Stores and flushes requests in their order, all or none. It rings the bell of an applier that would not find them soon.
    /// After an error they may be stored.
    fn insert<'a>(&'a self, insert: &'a Insert) -> Reply<'a, Inserted>;

    /// Whether an insert whose answer was lost is stored. If not, it never will be. The answer holds until the deadline of the insert.
    fn settle<'a>(&'a self, insert: &'a Insert) -> Reply<'a, bool>;

    /// The numbers of the first and the last of some requests that wait.
    fn waiting_requests<'a>(&'a self, which: &'a Requests) -> Reply<'a, Option<(u64, u64)>>;

    /// Reads what has happened since a commit, at one moment.
    fn poll<'a>(&'a self, poll: &'a Poll) -> Reply<'a, Polled>;

    /// Stores and flushes a commit, rings the bells of its channels, and polls. Returns `None` if the last commit is not the one that
    /// it was made for, or one of its [recipients](Commit::recipients) is gone. After an error the commit may be stored.
    fn commit<'a>(&'a self, commit: &'a Commit, then: &'a Poll) -> Reply<'a, Option<Polled>>;

    /// Reads rows, at one moment.
    fn fetch<'a>(&'a self, needs: &'a [Need], purpose: Purpose) -> Reply<'a, Fetched>;

    /// Whether it can read while a commit is under way.
    fn can_overlap(&self) -> bool;

    /// See [`Backend::write_position`](ponos_store::backend::Backend::write_position).
    fn write_position(&self) -> Reply<'_, u64> {
        Box::pin(async { Ok(self.fetch(&[], Purpose::Turn).await?.head.token) })
    }

    /// See [`Backend::clock_lead`](ponos_store::backend::Backend::clock_lead).
    fn clock_lead(&self) -> u64 {
        0
    }

    /// Whether its clock follows the test clock of this process.
    fn has_test_clock(&self) -> bool {
        false
    }

    /// Why calls make no progress, if it knows.
    fn outage(&self) -> Option<Error> {
        None
    }
}

/// See [`Server::insert`].
#[derive(Clone, Debug, Default)]
pub struct Insert {
    /// The [run](Polled::run) that the client knows.
    pub run: u64,
    /// They are refused after this time, because their callers may have tried again by then.
    pub deadline: u64,
    /// A random number by which the server remembers it.
    pub receipt: u64,
    /// Each has to [let all tasks wait](ponos_store::machine::direct::lets_all_wait).
    pub limits: Vec<LimitId>,
    /// The requests.
    pub requests: Vec<Request>,
}

/// The answer to an [`Insert`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inserted {
    /// The requests are stored.
    Stored {
        /// See [`Polled::now`].
        now: u64,
        /// The newest commit.
        head: Mark,
        /// The age of the oldest request that waits for the applier. A transaction of a user counts only for its own pool.
        lag: Duration,
        /// About how many requests wait.
        waiting: u64,
    },
    /// The limit at this index may refuse them, or its pool does not exist.
    Limited(usize),
    /// They need a batch for another reason: the turn is vacant, the server has another run, the deadline is over, or too many requests wait.
    Declined,
}

/// See [`Server::waiting_requests`].
#[derive(Clone, Debug)]
pub struct Requests {
    /// The key of their pool.
    pub pool: Bytes,
    /// None has a lower number.
    pub lowest: u64,
    /// Whether those of users' transactions are left out.
    pub only_direct: bool,
}

/// A batch in the inbox.
#[derive(Clone, Debug)]
pub struct Submitted {
    /// Its header and its commands.
    pub data: Bytes,
    /// Absent if its client or the schema is of release 0.3.0.
    pub flags: Option<Flags>,
}

/// Facts about a batch that are not in its header, which all releases share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Flags(pub u8);

impl Flags {
    /// It has only heartbeats, so it is in each page of the inbox.
    pub const HEARTBEATS: Self = Self(1);
    /// Its client polls for the answer, and needs no notification.
    pub const POLLED: Self = Self(2);
    /// Its client can be a [recipient](Commit::recipients).
    pub const TAKES_PUSHES: Self = Self(4);
    /// It wakes the applier only if a client waits for results.
    pub const UNHURRIED: Self = Self(8);

    /// Whether a flag is set.
    #[must_use]
    pub const fn has(self, flag: Self) -> bool {
        self.0 & flag.0 != 0
    }

    pub(crate) const fn with(self, flag: Self, is_set: bool) -> Self {
        if is_set { Self(self.0 | flag.0) } else { self }
    }
}

/// Names a commit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mark {
    /// Its place in the history.
    pub number: u64,
    /// After a failover, another commit may have the same place, but has another token. Its high half is its [era](Mark::era), and
    /// the rest is random.
    pub token: u64,
}

impl Mark {
    /// Stands for the run of the server in which it was made. A server keeps the last number of each era for ever, so it can tell
    /// whether it has lost a commit that it would have trimmed by now.
    #[must_use]
    pub const fn era(self) -> u64 {
        self.token >> 32
    }

    pub(crate) fn new_token(run: u64) -> u64 {
        hash::stable(&run.to_be_bytes()) << 32 | time::random_u64() >> 32
    }
}

/// See [`Server::poll`].
#[derive(Clone, Debug)]
pub struct Poll {
    /// The last commit that the client has read; absent to begin with the newest.
    pub after: Option<Mark>,
    /// The client.
    pub client: u64,
    /// The channels whose messages it wants.
    pub channels: Vec<Channel>,
    /// It gets the inbox if it is the applier, or if there was no commit for this long.
    pub patience: Option<Duration>,
    /// The notifications that it needs from now on.
    pub interest: Interest,
    /// When the server reads.
    pub mode: PollMode,
}

/// The notifications that a client needs. Each level includes the lower ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Interest {
    /// None: it only makes calls.
    Nothing,
    /// Those of maps, streams and workers.
    Notices,
    /// Also the ends of tasks.
    Results,
}

/// When a poll reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PollMode {
    /// At once.
    Short,
    /// When there is a message for the client, or after about this time. See [`Polled::can_wait`].
    Long(Duration),
    /// At once, while a commit of this client is under way.
    Overlapped,
}

/// The relation of the commits that were read to those that the client had.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Continuity {
    /// Without a gap.
    Whole,
    /// Some between them are not kept any more.
    Trimmed,
    /// The server has lost the client's last commit. No messages were read.
    Forked,
}

/// The answer to a [`Poll`].
#[derive(Clone, Debug)]
pub struct Polled {
    /// The server's clock, in milliseconds since 1970.
    pub now: u64,
    /// See [`Moment::run`](ponos_store::transaction::Moment::run).
    pub run: u64,
    /// The newest commit.
    pub head: Head,
    /// The last commit whose messages were read. It is behind the head if they were many.
    pub reached: Mark,
    /// Whether any were missed.
    pub continuity: Continuity,
    /// The messages, in the order of their commits.
    pub messages: Vec<(Channel, Bytes)>,
    /// Whether requests wait, although there was no commit lately.
    pub has_requests: bool,
    /// Whether the server is storing a commit or fetching rows for the applier, within [`MAX_BUSY_TIME`].
    pub is_busy: bool,
    /// Whether the last commit has left batches in the inbox.
    pub is_backlogged: bool,
    /// Whether a long poll would wait for the next commit. Otherwise it is a short one.
    pub can_wait: bool,
    /// Whether it is sure that no other client waits for the end of a task.
    pub has_no_waiters: bool,
    /// The time that the server has spent on this poll.
    pub server_time: Duration,
    /// The front of the inbox, if the client may apply it.
    pub inbox: Option<Inbox>,
}

/// The newest commit.
#[derive(Clone, Copy, Debug, Default)]
pub struct Head {
    /// Its name.
    pub mark: Mark,
    /// The client that is to make the next one.
    pub applier: u64,
    /// The machine's time in it.
    pub at: u64,
    /// The time since it was stored.
    pub age: Duration,
}

/// Some batches and requests, each with the number of its row. Those of one session or object are in order.
#[derive(Clone, Debug, Default)]
pub struct Inbox {
    /// Those of clients.
    pub batches: Vec<(u64, Submitted)>,
    /// Those of users' transactions, and direct ones.
    pub requests: Vec<(u64, Request)>,
    /// The keys of the objects that have more requests than these.
    pub behind: Vec<Bytes>,
    /// The numbers of the first request that is left out, and of the last one. An older schema does not tell them.
    pub unread: Option<(u64, u64)>,
    /// Where the server goes on reading, once all of these are taken. Only it understands this.
    pub cursor: Option<String>,
}

/// See [`Server::commit`].
#[derive(Clone, Debug, Default)]
pub struct Commit {
    /// The commit that it was made for.
    pub after: Mark,
    /// Its own token.
    pub token: u64,
    /// See [`Head::applier`].
    pub applier: u64,
    /// See [`Head::at`].
    pub at: u64,
    /// The keys whose rows are deleted, if they have any. All keys of `inserted` that may have a row are among them.
    pub deleted: Vec<(Table, Key)>,
    /// New rows.
    pub inserted: Vec<(Table, Key, Bytes)>,
    /// At most one message for each channel.
    pub messages: Vec<(Channel, Bytes)>,
    /// The batches that it takes out of the inbox.
    pub batches: Vec<u64>,
    /// The requests that it takes out, each with the reason if it is refused. The server keeps those for operators.
    pub requests: Vec<(u64, Option<String>)>,
    /// See [`Inbox::cursor`]; absent to keep the last one.
    pub cursor: Option<String>,
    /// The first batch before that cursor which stays in the inbox.
    pub first_left_batch: Option<u64>,
    /// The clients whose idle workers get tasks without having asked. Each has to be connected.
    pub recipients: Vec<u64>,
    /// The bells to ring.
    pub announcement: Announcement,
}

impl Commit {
    /// Its name.
    #[must_use]
    pub const fn mark(&self) -> Mark {
        Mark { number: self.after.number + 1, token: self.token }
    }
}

/// A read of one table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Need {
    /// The table.
    pub table: Table,
    /// The lowest key.
    pub from: Key,
    /// The first key that is too high.
    pub end: Key,
    /// The data that is wanted of these keys.
    pub wanted: Wanted,
}

/// The data that a [`Need`] asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wanted {
    /// The row of the only key.
    Row,
    /// The first rows, up to the one that reaches either limit. The server may give some more.
    Page {
        /// Whether it begins with the highest key.
        is_reversed: bool,
        /// The limit on rows.
        rows: usize,
        /// The limit on their bytes.
        bytes: usize,
    },
    /// The number of rows.
    Count,
}

/// Who fetches rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The applier. It does not wait behind queries.
    Turn,
    /// The applier, while its commit is under way.
    Overlap,
    /// A query. It learns of requests if the turn is vacant.
    Query,
    /// A client that wants to know of all requests.
    CatchUp,
}

/// The answer to [`Server::fetch`].
#[derive(Clone, Debug, Default)]
pub struct Fetched {
    /// See [`Polled::now`].
    pub now: u64,
    /// See [`Polled::run`].
    pub run: u64,
    /// The commit that has left these rows.
    pub head: Mark,
    /// The numbers of the first and the last request that waits, as far as the [`Purpose`] asks for them.
    pub requests: Option<(u64, u64)>,
    /// One for each need.
    pub parts: Vec<Part>,
}

/// The data that was read for a [`Need`].
#[derive(Clone, Debug, Default)]
pub struct Part {
    /// Rows, in any order.
    pub rows: Vec<(Key, Bytes)>,
    /// Where a page has ended, unless it has all rows: the lowest key that it does not cover, or the lowest that it does if it is reversed.
    pub cut: Option<Key>,
    /// The answer to [`Wanted::Count`].
    pub count: usize,
}
