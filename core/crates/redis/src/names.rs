//! How things are called at the server.
//!
//! A key is `prefix{scope}:kind:name:part`. No part has a colon, so the name is what stands before the last one. A group's
//! keys have kinds of their own and end with two names: the length of the first is in front. So no two objects share a
//! key. All keys of a scope are in one hash slot. Channels are the same for all databases of a server, so that of an object
//! names its database.

use ponos_engine::MapId;
use ponos_engine::pool::PoolId;
use ponos_engine::stream::StreamId;
use ponos_pool_model::pool::store::Table;

/// Where this client's keys are.
#[derive(Clone, Debug)]
pub(super) struct Namespace {
    /// With what every key and channel begins.
    pub(super) prefix: String,
    pub(super) database: i64,
}

/// The names of a map.
pub(super) struct MapKeys {
    /// The hash and the log.
    pub(super) names: [Vec<u8>; 2],
    pub(super) channel: Vec<u8>,
}

/// The names of a stream.
#[derive(Clone)]
pub(super) struct StreamKeys {
    /// Info, log, delayed events, ids of this window, ids of the one before, marks.
    pub(super) publish: [Vec<u8>; 6],
    pub(super) removed: Vec<u8>,
    /// The codec that this client uses it with.
    pub(super) codec: String,
    pub(super) channel: Vec<u8>,
    /// With what all names of the scope begin.
    scope: String,
    name: String,
}

/// The names of a group.
#[derive(Clone)]
pub(super) struct GroupKeys {
    /// The stream's info, the group's parts, its consumers.
    pub(super) names: [Vec<u8>; 3],
    pub(super) channel: Vec<u8>,
}

/// The names of a pool.
#[derive(Clone)]
pub(super) struct PoolKeys {
    /// The four tables in their order, the index, and the heartbeats.
    pub(super) names: [Vec<u8>; 6],
    /// The channel of all workers. Those of single workers and of callers begin with it.
    pub(super) channel: Vec<u8>,
    /// With what all its keys begin.
    prefix: String,
}

impl PoolKeys {
    pub(super) const fn table(&self, table: Table) -> &Vec<u8> {
        &self.names[table as usize]
    }

    pub(super) const fn index(&self) -> &Vec<u8> {
        &self.names[4]
    }

    pub(super) const fn heartbeats(&self) -> &Vec<u8> {
        &self.names[5]
    }

    /// A key of format 2, or of its migration.
    pub(super) fn in_format_2(&self, part: &str) -> Vec<u8> {
        format!("{}{part}", self.prefix).into_bytes()
    }
}

impl Namespace {
    pub(super) fn pool(&self, id: &PoolId) -> PoolKeys {
        let prefix = format!("{}{{{}}}:w:{}:", self.prefix, id.scope, id.name);
        let key = |part: &str| format!("{prefix}{part}").into_bytes();
        let names = ["t", "m", "l", "r", "i", "h"].map(key);
        PoolKeys { names, channel: key(&format!("e{}", self.database)), prefix }
    }

    pub(super) fn map(&self, id: &MapId) -> MapKeys {
        let key = |part: &str| format!("{}{{{}}}:m:{}:{part}", self.prefix, id.scope, id.name).into_bytes();
        MapKeys { names: [key("h"), key("log")], channel: key(&self.channel()) }
    }

    pub(super) fn stream(&self, id: &StreamId) -> StreamKeys {
        let scope = format!("{}{{{}}}", self.prefix, id.scope);
        let key = |part: &str| format!("{scope}:s:{}:{part}", id.name).into_bytes();
        let publish = ["i", "log", "z", "d0", "d1", "b"].map(key);
        let (removed, channel) = (key("x"), key(&self.channel()));
        StreamKeys { publish, removed, channel, codec: id.codec.clone(), name: id.name.clone(), scope }
    }

    /// A key of a scope that no object has.
    pub(super) fn spare_key(&self, scope: &str) -> String {
        format!("{}{{{scope}}}:none", self.prefix)
    }

    /// The sorted set of the alarms of all scopes.
    pub(super) fn alarms(&self) -> Vec<u8> {
        format!("{}alarms{{all}}", self.prefix).into_bytes()
    }

    /// A key in its slot that never exists.
    pub(super) fn spare_key_of_alarms(&self) -> Vec<u8> {
        [&self.alarms()[..], b":none"].concat()
    }

    /// The channel of a client's replies, in the slot of a scope or in any.
    pub(super) fn replies(&self, scope: Option<&str>, client: u64) -> String {
        format!(
            "{}r:{client:016x}{}",
            self.prefix,
            scope.map(|scope| format!("{{{scope}}}")).unwrap_or_default()
        )
    }

    fn channel(&self) -> String {
        format!("c{}", self.database)
    }
}

/// Whether a key, without its prefix and scope, shows that its object exists: a log outlasts its object. Pools of format 2 have a board.
pub(super) fn is_head(key: &str) -> bool {
    matches!(
        key.split(':').next().zip(key.rsplit(':').next()),
        Some(("m", "h") | ("s", "i") | ("w", "t" | "b"))
    )
}

/// The hash that has the last destroyed generation of the object with this first key: see `lua/tombstone.lua`.
pub(super) fn tombstone(head: &[u8]) -> Vec<u8> {
    [head, b"-"].concat()
}

/// The hash that has a client's [fence](crate::fence) for the object with this first key. `None` for other keys.
///
/// It begins with the object's name, so the rights for the object cover it. It ends as a [`tombstone`] does, so that the exports of
/// all releases leave it out.
pub(super) fn fence(head: &[u8], client: &str) -> Option<FenceKey> {
    let (_, key) = str::from_utf8(head).ok()?.split_once("}:")?;
    let (_, part) = key.rsplit_once(':').filter(|_| is_head(key))?;
    let mut fence = FenceKey::from_slice(head);
    for piece in [":fence-", client, ":", part, "-"] {
        fence.extend_from_slice(piece.as_bytes());
    }
    Some(fence)
}

/// Each write needs one, so it is on the stack unless the name is long.
pub(super) type FenceKey = smallvec::SmallVec<[u8; 96]>;

/// Whether a key, without its prefix and scope, is no data of an object: a [`tombstone`], a [`fence`], or the declaration of
/// `lua/policy.lua`.
pub(super) fn is_placeholder(key: &str) -> bool {
    key.strip_suffix(['-', '+']).is_some_and(is_head)
}

impl MapKeys {
    pub(super) const fn hash(&self) -> &Vec<u8> {
        &self.names[0]
    }

    pub(super) const fn log(&self) -> &Vec<u8> {
        &self.names[1]
    }
}

impl StreamKeys {
    pub(super) const fn info(&self) -> &Vec<u8> {
        &self.publish[0]
    }

    pub(super) const fn log(&self) -> &Vec<u8> {
        &self.publish[1]
    }

    pub(super) const fn delayed(&self) -> &Vec<u8> {
        &self.publish[2]
    }

    /// The command that reads the stream's head, and where its generations begin.
    pub(super) fn read_lineage(&self) -> redis::Cmd {
        let mut command = redis::cmd("HMGET");
        command.arg(self.info()).arg(b"").arg(b"\x01");
        command
    }

    /// The keys of a script that may create the stream.
    pub(super) fn all(&self) -> Vec<Vec<u8>> {
        self.publish.iter().chain([&self.removed]).cloned().collect()
    }

    /// The stream's name in its scope.
    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// Where a migration builds the new log.
    pub(super) fn migrated_log(&self) -> Vec<u8> {
        format!("{}:s:{}:log2", self.scope, self.name).into_bytes()
    }

    pub(super) fn channel_in_format_1(&self) -> String {
        format!("{}:s:{}:c", self.scope, self.name)
    }

    /// The parts and the consumers of a group. Only while the stream has format 1: these may be keys of another stream.
    pub(super) fn group_in_format_1(&self, group: &str) -> [Vec<u8>; 2] {
        ["g", "p"].map(|kind| format!("{}:s:{}:{kind}:{group}", self.scope, self.name).into_bytes())
    }

    pub(super) fn group(&self, group: &str) -> GroupKeys {
        let Self { scope, name, .. } = self;
        let key = |kind: &str| format!("{scope}:{kind}:{}:{name}:{group}", name.len()).into_bytes();
        GroupKeys { names: [self.info().clone(), key("g"), key("p")], channel: self.channel.clone() }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    /// Names that try to be taken for a part of others.
    const TRICKY: [&str; 12] =
        ["a", "g", "h", "a:h", "h:a", "g:1:a", "1:a:b", "a:g", "log", "log:a", "c0", "a:b"];

    #[test]
    fn no_two_objects_share_a_key_or_a_channel() {
        let mut owners: HashMap<Vec<u8>, String> = HashMap::new();
        let mut own = |names: Vec<Vec<u8>>, owner: String| {
            for name in names {
                let text = String::from_utf8_lossy(&name).into_owned();
                if let Some(other) = owners.insert(name, owner.clone()) {
                    panic!("{text} is of {other} and of {owner}");
                }
            }
        };
        for (scope, name) in TRICKY.iter().flat_map(|scope| TRICKY.map(|name| (*scope, name))) {
            for database in [0, 1] {
                let namespace = Namespace { prefix: "ponos:".to_owned(), database };
                let (scope, codec) = (scope.to_owned(), String::new());
                let map = namespace.map(&MapId {
                    scope: scope.clone(),
                    name: name.to_owned(),
                    codec: codec.clone(),
                });
                let stream =
                    namespace.stream(&StreamId { scope: scope.clone(), name: name.to_owned(), codec });
                own(vec![map.channel, stream.channel.clone()], format!("{scope}/{name} of {database}"));
                if database == 0 {
                    own(map.names.to_vec(), format!("map {scope}/{name}"));
                    own(
                        [&stream.publish[..], std::slice::from_ref(&stream.removed)].concat(),
                        format!("stream {scope}/{name}"),
                    );
                    for group in TRICKY {
                        let [_, parts, leases] = stream.group(group).names;
                        own(vec![parts, leases], format!("group {group} of {scope}/{name}"));
                    }
                }
            }
        }
    }
}
