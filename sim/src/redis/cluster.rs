//! A node of a cluster: what it knows of the slots, and which calls it redirects.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ponos::model::ring::membership::placement::slot;
use ponos::model::topology::Slot;

use super::commands::{Answer, Call, Run};
use super::store::{Mode, Store};
use super::table::{Command, Row};
use super::{HOST, Reply, Server, port};

const SLOTS: usize = 16_384;

pub(super) const ROWS: &[Row] = &[
    ("cluster|slots", 2, 0, "", "@slow", Run::Data(list_slots)),
    ("cluster|nodes", 2, 0, "", "@slow", Run::Data(list_nodes)),
    ("cluster|info", 2, 0, "", "@slow", Run::Data(info)),
];

/// Which servers have which slots. Servers and shards go by their numbers.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// The primary and the replica of each shard. The shards begin with equal ranges of slots.
    pub shards: Vec<[usize; 2]>,
    /// The shards of the slots that have moved since.
    pub moved: BTreeMap<Slot, usize>,
}

/// What one node knows of its cluster.
#[derive(Clone, Debug, Default)]
pub struct ClusterView {
    /// It may be out of date.
    pub layout: Layout,
    /// A slot that moves key by key, and the server that imports it. Only that server and the owner know.
    pub moving: Option<(Slot, usize)>,
}

impl Layout {
    /// The shard of a slot.
    #[must_use]
    pub fn shard(&self, slot: Slot) -> usize {
        let initial = ((usize::from(slot) + 1) * self.shards.len() - 1) / SLOTS;
        self.moved.get(&slot).copied().unwrap_or(initial)
    }

    pub(crate) fn servers(&self, slot: Slot) -> [usize; 2] {
        self.shards[self.shard(slot)]
    }
}

impl Store {
    pub(super) fn cluster(&self) -> Result<&ClusterView, Reply> {
        let Mode::Cluster(view) = &self.mode else {
            return Err(Reply::error("ERR This instance has cluster support disabled"));
        };
        Ok(view)
    }

    /// Why this node does not serve the keys or sharded channels of a call.
    pub(super) fn redirect(&mut self, command: &Command, words: &[Bytes], asking: bool) -> Option<Reply> {
        let Mode::Cluster(view) = &self.mode else { return None };
        let (names, keys) = (command.routed_by(words), command.keys(words));
        let wanted = slot(names.first()?);
        if names[1..].iter().any(|name| slot(name) != wanted) {
            return Some(Reply::error("CROSSSLOT Keys in request don't hash to the same slot"));
        }
        if self.settings.cluster_down && !keys.is_empty() {
            return Some(Reply::error("CLUSTERDOWN The cluster is down"));
        }
        let [primary, replica] = view.layout.servers(wanted);
        let to = |code: &str, server| Reply::error(format!("{code} {wanted} {HOST}:{}", port(server)));
        if let Some((_, importer)) = view.moving.filter(|(moving, _)| *moving == wanted) {
            let try_again = Reply::error("TRYAGAIN Multiple keys request during rehashing of slot");
            let now = self.now_ms();
            let missing = keys.iter().filter(|key| self.databases[0].get(key, now).is_none()).count();
            if self.number == primary && missing > 0 {
                return Some(if missing < keys.len() { try_again } else { to("ASK", importer) });
            }
            if self.number == importer && asking {
                return (missing > 0 && keys.iter().any(|key| *key != keys[0])).then_some(try_again);
            }
        }
        let serves = self.number == primary || (self.number == replica && keys.is_empty());
        (!serves).then(|| to("MOVED", primary))
    }

    /// As [`Store::redirect`], for a command of a script. Unlike Redis, it allows no script a second slot.
    pub(super) fn check_script_slot(&mut self, command: &Command, words: &[Bytes]) -> Result<(), Reply> {
        let Mode::Cluster(_) = self.mode else { return Ok(()) };
        if self.redirect(command, words, self.running.asking).is_some() {
            return Err(Reply::error("ERR Script attempted to access a non local key in a cluster node"));
        }
        let wanted = command.routed_by(words).first().map(|name| slot(name));
        if wanted.is_some_and(|wanted| *self.running.slot.get_or_insert(wanted) != wanted) {
            return Err(Reply::error(
                "ERR Script attempted to access keys that do not hash to the same slot",
            ));
        }
        Ok(())
    }
}

impl Server {
    /// Makes it a cluster node that knows this. Subscriptions end unasked if their slot has another primary.
    pub fn set_view(&mut self, view: ClusterView) {
        let layout = view.layout.clone();
        let before = std::mem::replace(&mut self.store.borrow_mut().mode, Mode::Cluster(view));
        let Mode::Cluster(before) = before else { return };
        let channels = self.store.borrow().channels.clone();
        for (channel, subscribers) in channels {
            let slot = slot(&channel.name);
            if channel.sharded && layout.servers(slot) != before.layout.servers(slot) {
                for id in subscribers {
                    let notices = self.unsubscribe(id, true, std::slice::from_ref(&channel.name));
                    notices.iter().for_each(|notice| self.say(id, notice));
                }
            }
        }
    }

    pub(crate) fn keys_in_slot(&self, wanted: Slot) -> Vec<Bytes> {
        self.store.borrow().databases[0].names(0).into_iter().filter(|key| slot(key) == wanted).collect()
    }

    /// Moves a key to another server, at a time in microseconds since 1970.
    pub(crate) fn migrate(&self, key: &Bytes, target: &Self, now: u64) {
        let (source, target) = (&mut self.store.borrow_mut(), &mut target.store.borrow_mut());
        source.databases[0].move_to(key, &mut target.databases[0], now / 1_000);
    }
}

fn list_slots(call: &mut Call<'_>) -> Answer {
    let layout = &call.store.cluster()?.layout;
    let count = layout.shards.len();
    let mut borders: BTreeSet<Slot> = (0..=count).map(|shard| (SLOTS * shard / count) as Slot).collect();
    borders.extend(layout.moved.keys().flat_map(|slot| [*slot, slot + 1]));
    let describe = |server: usize| {
        let id = Reply::bulk(format!("{server:040x}"));
        Reply::Array(vec![Reply::bulk(HOST), Reply::Int(port(server).into()), id, Reply::Map(Vec::new())])
    };
    let range = |(first, next): (&Slot, &Slot)| {
        let slots = [*first, next - 1].map(|slot| Reply::Int(slot.into()));
        Reply::Array([slots, layout.servers(*first).map(describe)].concat())
    };
    Ok(Reply::Array(borders.iter().zip(borders.iter().skip(1)).map(range).collect()))
}

/// With the ids, the flags and a slot that moves away; without epochs and ranges.
fn list_nodes(call: &mut Call<'_>) -> Answer {
    let view = call.store.cluster()?;
    let describe = |server: &usize| {
        let is_own = *server == call.store.number;
        let leaving = view.moving.filter(|(_, importer)| is_own && importer != server);
        let leaving =
            leaving.map(|(slot, importer)| format!(" [{slot}->-{importer:040x}]")).unwrap_or_default();
        let flags = if is_own { "myself" } else { "noflags" };
        format!("{server:040x} {HOST}:{} {flags} - 0 0 0 connected{leaving}\n", port(*server))
    };
    Ok(Reply::Text(view.layout.shards.iter().flatten().map(describe).collect()))
}

fn info(call: &mut Call<'_>) -> Answer {
    call.store.cluster()?;
    let state = if call.store.settings.cluster_down { "fail" } else { "ok" };
    Ok(Reply::Text(format!("cluster_state:{state}\r\n")))
}
