//! Rings: peers that keep data together, in the processes of their users, without a server.

use std::sync::Arc;
use std::time::Duration;

use ponos::border::quoted;
use ponos::model::map::value::Deadline;
use ponos::ring::{Condition, Level, Owners, RingEvent, RingStatus, Version};
use ponos::{Bytes, Error, Result, Shape};

use super::{DashboardOptions, IncrOptions, Multistore, Worker};
use crate::args::{File, Needed, Sum, Value};
use crate::hosted::HostedWorker;

/// Makes this process a peer of a ring. "ring://127.0.0.1:7400/name" says where the peer listens, and the name of the ring. Give all
/// peers the same list of `peers`: the ring begins when more than half of them are there.
///
/// A peer without a list begins a ring alone, unless others contact it within two seconds that know its ring: so the first peer can be
/// restarted as it was started. At port 0 it does not wait. If two rings of one name meet, they become one: the ring that began first
/// takes in the peers of the other, with all that they have. Of a key that both have, the later "set" counts; what an "incr" or a condition
/// has created in the later ring does not replace what the other one has.
///
/// The list can also have "dns:peers.example:7400" for all addresses of a host name, "srv:_ring._tcp.peers.example" for the hosts and
/// ports of a service by its SRV records ("…@10.0.0.1:8600" names a name server that knows them, such as Consul's), and "file:/etc/peers"
/// for a file with an address in each line; they are looked up every two seconds. Then "min_members" in the URL says how many peers begin
/// the ring: more than half of all.
///
/// With a registry in the list, the ring also replaces dead members by itself: "k8s:app=shop" for the pods with these labels,
/// "etcd:10.0.0.9:2379" or "zk:10.0.0.9:2181". The guide has their logins, and the parameters "lost" and "evict".
///
/// The URL can have parameters after "?": "peers=10.0.0.5:7400,10.0.0.6:7400", "min_members", "secret", "old_secret", "advertise", "copies" (on how many
/// peers each key is kept, default 3), "partitions", "id" (the name of this peer, if its address can change),
/// "zone", "weight", "timeout", "join_timeout", "leave_timeout", "max_value" and "max_memory" (about how
/// much the keys of this peer may take before writes are refused, such as "512MB"). With "ca", "cert" and "key" (PEM files) connections are encrypted,
/// and each peer shows a certificate that the authority "ca" has signed.
///
/// *Errors*: `Invalid` for a bad URL or file of peers, or if the address is in use; `Unavailable` if the peer is not in a ring after 30 seconds: the message
/// says who was not there, or why it has refused. *Consistency*: when this returns, the peer is a member and takes calls; it gets the keys that it has to keep
/// later: see `ready` of its status. *Cost*: a connection to and from each peer.
pub async fn join_ring(url: String, options: JoinOptions) -> Result<Ring> {
    let ring = ponos::ring::Ring::join_with(&url, options.core()).await?;
    ponos_apps::install(&ring)?;
    Ok(Ring(ring))
}

/// Connects to a ring as a client, which holds no data and does not listen. It is no member: nothing moves when it comes or goes.
/// "ring://10.0.0.5:7400/name" names any member and the ring; `peers` may name more, or take its place: "ring:///name?peers=k8s:app=shop".
/// It needs the secret or the certificates of the ring.
///
/// *Errors*: `Invalid` for a bad URL; `Unavailable` if no ring is found within 30 seconds, unless it has `start_when_down`. *Consistency*: its calls are as those of a peer.
/// *Cost*: a connection to each member.
pub async fn connect_ring(url: String, options: JoinOptions) -> Result<Ring> {
    ponos::ring::Ring::connect_with(&url, options.core()).await.map(Ring)
}

/// Options for joining a ring. Each has the same meaning as the parameter of the URL with its name, and may not be given in both.
#[derive(Default)]
pub struct JoinOptions {
    /// Where the other peers are: addresses such as "10.0.0.5:7400".
    pub peers: Vec<String>,
    /// A secret that all peers of the ring have. It is needed if other machines can reach this peer.
    pub secret: Option<String>,
    /// Where others reach this peer, if it listens at "0.0.0.0".
    pub advertise: Option<String>,
    /// The secret that some peers still have, while the ring changes to `secret`.
    pub old_secret: Option<String>,
    /// The password of "registry_user" in etcd or ZooKeeper.
    pub registry_password: Option<String>,
    /// A client starts although it finds no ring within two seconds. It keeps looking, and until then its calls fail, or limiters answer as
    /// their "when_down" says.
    pub start_when_down: bool,
    /// A folder in which the peer also keeps its keys. A write is acknowledged when it is flushed, so the ring survives the end of all peers.
    /// Each peer needs its own. A client has no use for it.
    pub data_dir: Option<File>,
}

impl JoinOptions {
    fn core(self) -> ponos::ring::JoinOptions {
        let mut options = ponos::ring::JoinOptions::default();
        (options.peers, options.secret, options.advertise) = (self.peers, self.secret, self.advertise);
        (options.old_secret, options.registry_password) = (self.old_secret, self.registry_password);
        options.callers = crate::blocking::callers();
        options.start_when_down = self.start_when_down;
        options.data_dir = self.data_dir.map(Into::into);
        options
    }
}

/// This process as a peer of a ring. Each key is kept on several peers, and any peer takes any call. Peers can come, go and die while the
/// ring works: the others make new copies.
#[doc(alias = "ring")]
#[cfg_attr(apigen, uncoded, shown_by = "address")]
pub struct Ring(pub ponos::ring::Ring);

/// How many of the peers that keep a key have to answer, however many there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(apigen, go_prefix = "Level")]
pub enum Consistency {
    /// One of them.
    One,
    /// More than half of them.
    Quorum,
    /// All of them.
    All,
}

pub(super) fn level_of(answers: Option<usize>, level: Option<Consistency>) -> Result<Option<Level>> {
    match (answers, level) {
        (answers, None) => Ok(answers.map(Level::Count)),
        (Some(_), Some(_)) => Err(Error::invalid("answers and level say the same thing: give one")),
        (None, Some(Consistency::One)) => Ok(Some(Level::Count(1))),
        (None, Some(Consistency::Quorum)) => Ok(Some(Level::Quorum)),
        (None, Some(Consistency::All)) => Ok(Some(Level::All)),
    }
}

/// Options of a store.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "StoreOption")]
pub struct StoreOptions {
    /// How many peers have to answer each call that says nothing else. Default: most of those that keep the key.
    pub answers: Option<usize>,
    /// How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
    pub level: Option<Consistency>,
    /// On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores of one name with different
    /// numbers have no keys in common.
    #[cfg_attr(apigen, opening_only)]
    pub copies: Option<usize>,
}

impl StoreOptions {
    fn core(&self) -> Result<ponos::ring::StoreOptions> {
        let mut options = ponos::ring::StoreOptions::default();
        (options.answers, options.copies) = (level_of(self.answers, self.level)?, self.copies);
        Ok(options)
    }
}

/// The limits of a counter of a store, and how long it lives.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "Bound")]
pub struct CounterOptions {
    /// Its limits.
    pub bounds: IncrOptions,
    /// How long the counter lives, from the increment that creates it. A counter that expires already keeps its time. Default: for ever.
    pub ttl: Option<Duration>,
}

/// Options of a read.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ReadOption")]
pub struct ReadOptions {
    /// How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
    pub answers: Option<usize>,
    /// How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
    pub level: Option<Consistency>,
    /// How long it may take. Default: the "timeout" of the ring, 5 s.
    pub timeout: Option<Duration>,
}

/// Options for reading one key.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "LookupOption")]
pub struct LookupOptions {
    /// A version of the key that a write or a read has returned: this read shows that one or a newer one, also with few `answers`. If the
    /// peers that answer are behind, most peers are asked, and then all: up to three reads. If none has it the error is `quorum`, unless
    /// the version is more than five minutes old: the key may have been deleted since, and the read returns what the peers have.
    pub min_version: Option<String>,
    /// As for every read.
    pub read: ReadOptions,
}

/// Which of the peers that keep a key are wanted.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "OwnersOption")]
pub struct OwnersOptions {
    /// Only those that have sent a heartbeat in the last two seconds. Default: false.
    pub live: Option<bool>,
}

/// The value of a key, and what it takes to change it only if nobody else has.
pub struct StoreEntry {
    /// The key.
    pub key: String,
    /// The value.
    pub value: Bytes,
    /// How the value is read.
    pub shape: Shape,
    /// The version of the key: another one after each write. Give it as `if_version`.
    pub version: String,
    /// When the value expires.
    pub expires: Option<Deadline>,
}

impl StoreEntry {
    /// What was found, if the key is there.
    fn new(key: String, found: ponos::ring::Found) -> Option<Self> {
        let (value, version) = found.value.zip(found.version)?;
        let (version, expires) = (version.to_string(), found.expires.and_then(Deadline::new));
        Some(Self { key, value, shape: Shape::Plain, version, expires })
    }

    /// One of several values.
    pub(super) fn beside(key: String, sibling: ponos::ring::Sibling) -> Self {
        let (version, expires) = (sibling.version.to_string(), sibling.expires.and_then(Deadline::new));
        Self { key, value: sibling.value, shape: Shape::Plain, version, expires }
    }
}

/// The result of a write to a store.
pub struct Kept {
    /// The version that the write has given to the key.
    pub version: String,
    /// How many of the peers that keep the key have acknowledged the write. The others get it soon.
    pub acks: usize,
    /// How many other peers keep it for peers that did not answer.
    pub hinted: usize,
    /// Whether the write has asked for a majority of the peers that keep the key, and has reached it without hints. Then every later read
    /// from a majority sees it.
    pub strong: bool,
}

impl From<ponos::ring::Kept> for Kept {
    fn from(kept: ponos::ring::Kept) -> Self {
        Self { version: kept.version.to_string(), acks: kept.acks, hinted: kept.hinted, strong: kept.strong }
    }
}

/// How a key was set together with others.
pub struct SetResult {
    /// The key.
    pub key: String,
    /// The version that the write has given to the key; nothing if it has failed.
    pub version: Option<String>,
    /// Why it has failed; nothing if it has not.
    pub error: Option<String>,
    /// Whether the write may have been applied although it has failed.
    pub maybe_applied: bool,
}

impl SetResult {
    fn new(key: String, kept: Result<ponos::ring::Kept>) -> Self {
        match kept {
            Ok(kept) => {
                Self { key, version: Some(kept.version.to_string()), error: None, maybe_applied: false }
            }
            Err(error) => {
                let (why, maybe_applied) = (error.message().to_owned(), error.maybe_applied());
                Self { key, version: None, error: Some(why), maybe_applied }
            }
        }
    }
}

/// What a key of a store has to be like, and how it is written. Only one condition can be given.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "WriteOption")]
pub struct WriteOptions {
    /// Only if the key is present.
    pub if_present: bool,
    /// Only if nobody has written the key since it had this version.
    pub if_version: Needed<String>,
    /// Only if the key has exactly this value.
    pub if_value: Option<Value>,
    /// How many peers have to have it. Default: as the store says.
    pub answers: Option<usize>,
    /// How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
    pub level: Option<Consistency>,
    /// Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while,
    /// and an earlier write may win over it.
    pub stand_in: bool,
    /// How long it may take. Default: the "timeout" of the ring, 5 s.
    pub timeout: Option<Duration>,
}

/// Options for setting a key of a store.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "PutOption")]
pub struct PutOptions {
    /// Only if the key is absent.
    pub if_absent: bool,
    /// The time to live. Default: for ever.
    pub ttl: Option<Duration>,
    /// As for every write.
    pub write: WriteOptions,
}

impl ReadOptions {
    pub(super) fn core(self) -> Result<ponos::ring::ReadOptions> {
        let mut options = ponos::ring::ReadOptions::default();
        (options.answers, options.timeout) = (level_of(self.answers, self.level)?, self.timeout);
        Ok(options)
    }
}

impl LookupOptions {
    fn core(self) -> Result<ponos::ring::ReadOptions> {
        let mut options = self.read.core()?;
        options.min_version = version_of("min_version", self.min_version)?;
        Ok(options)
    }
}

fn version_of(option: &str, text: Option<String>) -> Result<Option<Version>> {
    let parse = |text: String| {
        let why = |_| format!("{option} must be a version that a store has returned, not {}", quoted(&text));
        text.parse().map_err(why).map_err(Error::invalid)
    };
    text.map(parse).transpose()
}

impl WriteOptions {
    fn core(self, if_absent: bool) -> Result<ponos::ring::WriteOptions> {
        let version = version_of("if_version", self.if_version)?.map(Condition::Version);
        let (present, absent) =
            (self.if_present.then_some(Condition::Present), if_absent.then_some(Condition::Absent));
        let mut given = [present, version, self.if_value.map(Condition::Value), absent].into_iter().flatten();
        let mut options = ponos::ring::WriteOptions::default();
        options.when = given.next().unwrap_or_default();
        if given.next().is_some() {
            return Err(Error::invalid("a write has one condition at most"));
        }
        (options.answers, options.stand_in) = (level_of(self.answers, self.level)?, self.stand_in);
        options.timeout = self.timeout;
        Ok(options)
    }
}

impl Ring {
    /// Opens a store of this name: a part of the ring's keys with names of its own.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces). *Cost*: none.
    pub async fn store(self, name: String, _codec: String, options: StoreOptions) -> Result<Store> {
        self.0.store_with(&name, options.core()?).map(Store)
    }

    /// Serves the dashboard of the ring, and returns its URL. It shows members, partitions and hand-overs, until
    /// this peer has ended.
    ///
    /// *Errors*: `Invalid` if the address is in use, if other machines could reach it without a password, or
    /// for a bad option; `Closed`. *Cost*: none while no page is open.
    pub async fn dashboard(self, options: DashboardOptions) -> Result<String> {
        Ok(ponos_cli::ring_dashboard(&self.0, options.core()).await?.url().to_owned())
    }

    /// Opens a store of this name whose keys can have several values. It has nothing in common with a `store` of the same name.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces). *Cost*: none.
    pub async fn multistore(self, name: String, _codec: String, options: StoreOptions) -> Result<Multistore> {
        self.0.multistore_with(&name, options.core()?).map(Multistore)
    }

    /// Where others reach this peer: with the port that it has got, if the URL has port 0. A client has none: "".
    pub fn address(&self) -> Result<String> {
        Ok(self.0.address().to_owned())
    }

    /// Returns who is in the ring, and how much this peer has.
    ///
    /// *Errors*: `Closed`. *Cost*: none.
    pub async fn status(self) -> Result<RingStatus> {
        self.0.status().await
    }

    /// Returns the events whose numbers are above `after`, and waits if there is none yet. Give 0 first, and then the number of the last
    /// event that you have got.
    ///
    /// *Errors*: `Closed`. *Consistency*: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the numbers have a
    /// gap, read the status. *Cost*: none.
    pub async fn events(self, after: u64) -> Result<Vec<RingEvent>> {
        self.0.events(after).await
    }

    /// Returns the owners of each partition, in the order of the partitions. During a hand-over these are the new owners.
    ///
    /// *Errors*: `Closed`. *Consistency*: as this peer knows the ring. *Cost*: none.
    pub async fn layout(self) -> Result<Vec<Owners>> {
        self.0.layout()
    }

    /// Replaces the addresses in `peers`, for a program that finds the other peers by itself. Join with the
    /// first list, and call this when it changes. Names, files and registries in `peers` stay. The list only
    /// says where to look: a member that it lacks stays until it leaves or is silent.
    ///
    /// *Errors*: `Invalid` if an entry is not an address such as "10.0.0.5:7400": the list stays as it was;
    /// `Closed`. *Consistency*: new addresses are called within five seconds. If another ring of this name is
    /// there, the two become one. *Cost*: a connection to each address.
    pub async fn set_peers(self, peers: Vec<String>) -> Result<()> {
        self.0.set_peers(&peers)
    }

    /// Declares peers permanently lost, by their addresses, so that a ring goes on without those that its status lists in `waiting_for`. Otherwise
    /// it waits for them: they could still be there, in another part of a split network. If you can, start a lost peer again at its address
    /// instead: then the ring goes on by itself.
    ///
    /// Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two for one key only the later one
    /// will count.
    ///
    /// *Errors*: `Invalid` if one of them is no member, or has sent a heartbeat in the last two seconds; `Unavailable` if the other members do not agree
    /// within 30 seconds: all that are left have to answer; `Closed`. *Consistency*: when this returns, the ring takes calls again. Keys that
    /// only the lost peers had are lost. *Cost*: as long as the others need to copy what they lack.
    pub async fn declare_lost(self, peers: Vec<String>) -> Result<()> {
        self.0.declare_lost(&peers).await
    }

    /// Leaves the ring: first, other peers get all that only this one has, so nothing is lost. The last peer of a ring takes the data with
    /// it, or keeps it in its `data_dir`; any other empties that. With "lost=silent", the last peer waits for members that may only be cut off.
    /// The peer takes calls until the others have its keys. Then new reads and writes fail, and it waits for those in flight.
    ///
    /// *Errors*: `Closed` if it has left already; `Timeout` after 25 seconds without progress, or after "leave_timeout" of the URL: the peer has ended then,
    /// as if it had died. *Cost*: as long as the others need to copy the keys of this peer. It does not wait for a dead peer that the ring
    /// can do without.
    pub async fn leave(self) -> Result<()> {
        self.0.leave().await
    }

    /// Leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is logged. A peer with a `data_dir` stays a
    /// member instead: it waits for its calls in flight, and ends.
    pub async fn quit(self) -> Result<()> {
        self.0.quit().await;
        Ok(())
    }

    /// Ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds, or after ten minutes if they
    /// have a `data_dir`. A second call does nothing.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }
}

/// Keys and values that the peers of a ring keep together.
///
/// A write returns when most of the peers that keep the key have it, and a read asks as many. So each read shows the last write that had
/// returned in any process, and a write survives as long as one peer that has it does.
#[doc(alias = "store")]
pub struct Store(pub ponos::ring::Store);

impl Store {
    /// Returns the value of a key; nothing if it is absent.
    ///
    /// *Errors*: `Invalid` for a bad key (empty, over 64 KiB); `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: shows
    /// every write that had returned. *Cost*: one round trip to the peers that keep the key.
    #[cfg_attr(apigen, lookup)]
    pub async fn get(self, key: String, options: LookupOptions) -> Result<Option<Value>> {
        self.0.get_with(&key, options.core()?).await.map(|found| found.value)
    }

    /// Returns the value of a key with its version; nothing if it is absent.
    ///
    /// *Errors*: as `get`. *Consistency*: as `get`. *Cost*: as `get`.
    pub async fn entry(self, key: String, options: LookupOptions) -> Result<Option<StoreEntry>> {
        let found = self.0.get_with(&key, options.core()?).await?;
        Ok(StoreEntry::new(key, found))
    }

    /// Returns which peers keep a key, or will do so as soon as they have their copies. The key need not be there.
    ///
    /// *Errors*: `Invalid` for a bad key; `Closed`. *Consistency*: as this peer knows the ring. *Cost*: none.
    pub async fn owners(self, key: String, options: OwnersOptions) -> Result<Owners> {
        self.0.owners(&key, options.live.unwrap_or(false))
    }

    /// Returns those of up to 1,000 keys that are there, with their values and versions.
    ///
    /// *Errors*: as `get`. If one key cannot be read, there is an error for all. *Consistency*: as `get` for each key; others may write some of
    /// them between the reads. *Cost*: that of one `get`: the keys are asked for together.
    pub async fn get_many(self, keys: Vec<String>, options: ReadOptions) -> Result<Vec<StoreEntry>> {
        let found = self.0.get_many(&keys, options.core()?).await?;
        Ok(keys.into_iter().zip(found).filter_map(|(key, found)| StoreEntry::new(key, found)).collect())
    }

    /// Returns how many keys the store has in the whole ring.
    ///
    /// *Errors*: `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: keys that are written meanwhile may be counted or not.
    /// *Cost*: it lists all keys, with one round trip to all peers for each 1,000.
    pub async fn count(self) -> Result<usize> {
        self.0.count().await
    }

    /// Returns how many bytes the keys and values of the store have in the whole ring. Copies are not counted.
    ///
    /// *Errors*: as `count`. *Consistency*: as `count`. *Cost*: it reads all values, with one round trip to all peers for each 1,000 keys or
    /// megabyte.
    pub async fn total_bytes(self) -> Result<usize> {
        self.0.total_bytes().await
    }

    /// Returns up to 1,000 keys with their values and versions: those that follow the key `after` in the ring's order, or the first ones if it is
    /// "". Give the last key of a page to get the next one. An empty page is the end.
    ///
    /// *Errors*: `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: each key is listed once. One that is there all the time is
    /// among them. If a key is written meanwhile, it may be shown as it was before or after. *Cost*: one round trip to all peers.
    #[cfg_attr(apigen, basis_of = "pages")]
    pub async fn page(self, after: String) -> Result<Vec<StoreEntry>> {
        let page = self.0.page(&after).await?;
        Ok(page.into_iter().filter_map(|(key, found)| StoreEntry::new(key, found)).collect())
    }
}

/// # Writes
impl Store {
    /// Sets a key.
    ///
    /// *Errors*: `Invalid` for a bad key or a value over "max_value"; `Conflict` if the condition does not hold: nothing has changed then;
    /// `Limited` if a peer that keeps the key has reached its "max_memory"; `Quorum` if not enough peers answer in time: the write may still
    /// be applied then; `Closed`. *Consistency*: of two writes at the same time, one wins, the same one on all peers. Conditions are exact:
    /// nobody else writes the key between the check and the write. *Cost*: two round trips to the peers that keep the key, one with fewer
    /// `answers` than most of them. A condition takes three, and needs most of these peers.
    pub async fn set(self, key: String, value: Value, options: PutOptions) -> Result<Kept> {
        let mut given = options.write.core(options.if_absent)?;
        given.ttl = options.ttl;
        self.0.set_with(&key, value, given).await.map(Into::into)
    }

    /// Sets up to 1,000 keys, each to the value at the same place of the other list, and returns the result of each. The options hold
    /// for each key by itself.
    ///
    /// *Errors*: `Invalid` if one of the keys or values is bad, or if there are not as many values as keys: nothing is written then. What fails
    /// for a single key is in its result. *Consistency*: as `set` for each key; they are not written in one step. *Cost*: that of one `set`:
    /// the keys are written together.
    pub async fn set_many(
        self,
        keys: Vec<String>,
        values: Vec<Value>,
        options: PutOptions,
    ) -> Result<Vec<SetResult>> {
        if keys.len() != values.len() {
            let (keys, values) = (keys.len(), values.len());
            return Err(Error::invalid(format!("there are {keys} keys and {values} values")));
        }
        let mut given = options.write.core(options.if_absent)?;
        given.ttl = options.ttl;
        let kept = self.0.set_many(keys.iter().cloned().zip(values).collect(), given).await?;
        Ok(keys.into_iter().zip(kept).map(|(key, kept)| SetResult::new(key, kept)).collect())
    }

    /// Removes a key. If it is absent, nothing changes.
    ///
    /// *Errors*: as `set`. *Cost*: as `set`.
    pub async fn delete(self, key: String, options: WriteOptions) -> Result<Kept> {
        self.0.delete_with(&key, options.core(false)?).await.map(Into::into)
    }

    /// Adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text, which the codecs "json" and "text"
    /// read in all languages.
    ///
    /// *Errors*: `Invalid` if the value is no whole number; `Conflict` if the sum would leave its bounds; `Quorum` if not enough peers answer in
    /// time; `Closed`. *Consistency*: exact, also if others add at the same time. If the error says `maybe_applied`, it may have been added.
    /// *Cost*: three round trips to the peers that keep the key. Those who add at the same time wait for each other.
    pub async fn incr(self, key: String, by: Sum, options: CounterOptions) -> Result<Sum> {
        let mut given = ponos::ring::IncrOptions::default();
        (given.min, given.max) = options.bounds.of(by);
        given.ttl = options.ttl;
        self.0.incr_with(&key, by.whole(), given).await.map(|counted| by.like(counted.value))
    }
}

/// Options of handlers for commands.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "RegisterOption")]
pub struct RegisterOptions {
    /// How many commands they run at the same time on this peer. Default: 64.
    pub concurrency: Option<usize>,
}

/// Options of a command.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ExecuteOption")]
pub struct ExecuteOptions {
    /// How many of the peers that keep the key have to answer. Default: 1, the first one that is live.
    pub answers: Option<usize>,
    /// How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
    pub level: Option<Consistency>,
    /// How many of the peers that keep the key run the command: the first live ones. A `level` counts among these. Default: 1 if one answer
    /// is enough, or else all.
    pub fanout: Option<usize>,
    /// How long it may take. Default: the "timeout" of the ring, 5 s.
    pub timeout: Option<Duration>,
}

/// # Writes
impl Store {
    /// Registers handlers for commands on keys of this store, one for each name, until what this returns is closed. Any peer can `execute`
    /// them, in any language, and they run on the peers that keep the key. Register them on all peers: those without are skipped.
    ///
    /// A handler gets an `Invocation` with the name, the key and the payload, and returns the result. It may also take a `Job`, of which
    /// nothing else works for a command. For commands with state, see `define`.
    ///
    /// *Errors*: `Invalid` without handlers, or for a bad name; `Closed`. *Cost*: none.
    pub async fn register(self, kinds: Vec<String>, options: RegisterOptions) -> Result<Worker> {
        let commands = self.0.host(kinds, None, options.concurrency).await?;
        Ok(Worker(Arc::new(HostedWorker::Ring(commands))))
    }

    /// Runs a command where a key of this store is kept, and returns the results: one, or those of all peers that have answered if
    /// several have to. The key need not exist.
    ///
    /// *Errors*: `Invalid` for a bad key, or a payload over "max_value"; `NotFound` if no peer that keeps the key has a handler of this name;
    /// `Conflict` if the handler fails, with what it says; `Limited` if too many commands wait there; `Quorum` if there are too few answers in
    /// time; `Closed`. *Consistency*: it may run more than once, if an answer is lost or a peer dies: write handlers so that this does no
    /// harm. *Cost*: a round trip, none if this peer keeps the key.
    #[cfg_attr(apigen, basis_of = "execute_reconciled")]
    pub async fn execute(
        self,
        name: String,
        key: String,
        payload: Value,
        options: ExecuteOptions,
    ) -> Result<Vec<Value>> {
        let mut given = ponos::ring::ExecuteOptions::default();
        given.answers = level_of(options.answers, options.level)?;
        (given.fanout, given.timeout) = (options.fanout, options.timeout);
        self.0.execute_with(&name, &key, payload, given).await
    }
}
