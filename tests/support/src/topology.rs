//! Several redis-servers on loopback: a primary with replicas behind sentinels, or a cluster.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::{Duration, Instant};

use crate::ports::free_port;
use crate::server::RedisServer;

/// Replicas get their data at once, and keep none of it on disk.
const REPLICATION: [&str; 6] =
    ["--repl-diskless-sync-delay", "0", "--repl-diskless-load", "swapdb", "--repl-ping-replica-period", "1"];

/// After how many milliseconds of silence a server is replaced, in a test that has no failovers: a busy machine must cause none.
pub const STEADY: u32 = 60_000;

fn wait(what: &str, mut holds: impl FnMut() -> bool) {
    let start = Instant::now();
    while !holds() {
        assert!(start.elapsed() < Duration::from_secs(90), "{what} does not happen");
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn addresses(servers: &[RedisServer]) -> String {
    servers.iter().map(RedisServer::address).collect::<Vec<_>>().join(",")
}

impl RedisServer {
    /// Starts one that can have replicas, or become one.
    #[must_use]
    pub fn replicating(arguments: &[&str]) -> Self {
        Self::with(&[&REPLICATION, arguments].concat())
    }

    /// Becomes a replica, and waits until it has the data.
    pub fn follow(&self, primary: &Self) {
        self.run(&format!("REPLICAOF 127.0.0.1 {}", primary.port()));
        self.catch_up(primary);
    }

    /// Waits until this replica has all that the primary has now.
    pub fn catch_up(&self, primary: &Self) {
        let (online, offset) = (format!("port={},state=online", self.port()), |server: &Self| {
            server.info("replication", "master_repl_offset")
        });
        wait("the sync of a replica", || {
            primary.run("INFO replication").contains(&online)
                && self.run("INFO replication").contains("link_status:up")
        });
        // The stream of writes begins after the sync, with a ping at the latest.
        let wanted = offset(primary) + 1.0;
        wait("replication", || offset(self) >= wanted);
    }

    /// Whether it takes itself for a primary.
    #[must_use]
    pub fn is_primary(&self) -> bool {
        self.run("ROLE").contains("master")
    }

    fn node_id(&self) -> String {
        self.run("CLUSTER MYID").lines().nth(1).expect("an id").to_owned()
    }
}

/// A primary named `main`, one replica, and three sentinels.
#[derive(Debug)]
pub struct Sentinels {
    /// The first one begins as the primary.
    pub servers: Vec<RedisServer>,
    /// Two of them can begin a failover.
    pub sentinels: Vec<RedisServer>,
}

impl Sentinels {
    /// Starts them. A primary is replaced that is silent for `down_after` milliseconds.
    #[must_use]
    pub fn start(down_after: u32) -> Self {
        let servers = vec![RedisServer::replicating(&[]), RedisServer::replicating(&[])];
        servers[1].follow(&servers[0]);
        let port = servers[0].port();
        let config = format!(
            "sentinel monitor main 127.0.0.1 {port} 2\nsentinel down-after-milliseconds main {down_after}\nsentinel failover-timeout main 3000\n"
        );
        let sentinels: Vec<_> = (0..3).map(|_| RedisServer::sentinel(&config)).collect();
        for sentinel in &sentinels {
            sentinel.run("SENTINEL DEBUG info-period 500 publish-period 300");
        }
        let started = Self { servers, sentinels };
        started.settle();
        started
    }

    /// Their URL.
    #[must_use]
    pub fn url(&self) -> String {
        format!("redis+sentinel://{}/main", addresses(&self.sentinels))
    }

    /// Which server the last sentinel names.
    #[must_use]
    pub fn primary(&self) -> usize {
        let named = self.sentinels[2].run("SENTINEL GET-MASTER-ADDR-BY-NAME main");
        usize::from(named.contains(&self.servers[1].port().to_string()))
    }

    /// Begins a manual failover.
    pub fn fail_over(&self) {
        wait("a failover", || {
            self.sentinels[2].command(&["SENTINEL", "FAILOVER", "main"]).starts_with("+OK")
        });
    }

    /// Waits until another server than `old` is named.
    pub fn wait_for_successor(&self, old: usize) {
        wait("a promotion", || self.primary() != old);
    }

    /// Waits until all is ready for the next failover.
    pub fn settle(&self) {
        let primary = self.primary();
        self.servers[1 - primary].catch_up(&self.servers[primary]);
        let known = format!("status=ok,address={},slaves=1,sentinels=3", self.servers[primary].address());
        for sentinel in &self.sentinels {
            wait("agreement of the sentinels", || {
                sentinel.run("INFO sentinel").contains(&known)
                    && sentinel.run("SENTINEL REPLICAS main").contains("status\r\n$2\r\nok")
            });
        }
    }
}

/// A cluster of three shards. The others go on when one has failed.
#[derive(Debug)]
pub struct Cluster {
    /// Node `n` belongs to shard `n % shards`; the first of each begin as primaries.
    pub nodes: Vec<RedisServer>,
    shards: usize,
}

impl Cluster {
    /// Starts one with so many replicas for each shard. A primary is replaced that is silent for `node_timeout` milliseconds.
    #[must_use]
    pub fn start(replicas: usize, node_timeout: u32) -> Self {
        Self::with_shards(3, replicas, node_timeout)
    }

    /// The same with any number of shards.
    #[must_use]
    pub fn with_shards(shards: usize, replicas: usize, node_timeout: u32) -> Self {
        let buses: Vec<u16> = (0..shards * (1 + replicas)).map(|_| free_port()).collect();
        let start = |bus: &u16| {
            let arguments = format!(
                "--cluster-enabled yes --cluster-port {bus} --cluster-node-timeout {node_timeout} --cluster-require-full-coverage no \
                 --cluster-allow-replica-migration no --cluster-replica-validity-factor 0"
            );
            RedisServer::replicating(&arguments.split(' ').collect::<Vec<_>>())
        };
        let nodes: Vec<_> = buses.iter().map(start).collect();
        for (number, node) in nodes.iter().enumerate() {
            node.run(&format!("CLUSTER SET-CONFIG-EPOCH {}", number + 1));
            if number < shards {
                node.run(&format!(
                    "CLUSTER ADDSLOTSRANGE {} {}",
                    16_384 * number / shards,
                    16_384 * (number + 1) / shards - 1
                ));
            }
            for (other, bus) in nodes[..number].iter().zip(&buses) {
                node.run(&format!("CLUSTER MEET 127.0.0.1 {} {bus}", other.port()));
            }
        }
        for (number, replica) in nodes.iter().enumerate().skip(shards) {
            let primary = nodes[number % shards].node_id();
            wait("the start of a replica", || {
                replica.command(&["CLUSTER", "REPLICATE", &primary]).starts_with("+OK")
            });
        }
        let started = Self { nodes, shards };
        started.settle();
        started
    }

    /// A URL with the first primaries as seeds.
    #[must_use]
    pub fn url(&self) -> String {
        format!("redis://{}", addresses(&self.nodes[..self.shards]))
    }

    /// Waits until each node knows all others as healthy, and the replicas follow.
    pub fn settle(&self) {
        for node in &self.nodes {
            wait("a healthy cluster", || {
                let (info, list) = (node.run("CLUSTER INFO"), node.run("CLUSTER NODES"));
                let roles = ["master", "slave", "fail"].map(|word| list.matches(word).count());
                let follows = || node.is_primary() || node.run("INFO replication").contains("link_status:up");
                info.contains("state:ok")
                    && info.contains("slots_ok:16384")
                    && roles == [self.shards, self.nodes.len() - self.shards, 0]
                    && follows()
            });
        }
    }

    fn slot(&self, scope: &str) -> String {
        self.nodes[0].run(&format!("CLUSTER KEYSLOT {scope}"))[1..].trim().to_owned()
    }

    /// Which node serves a scope.
    ///
    /// # Panics
    /// If none does.
    #[must_use]
    pub fn primary(&self, scope: &str) -> usize {
        let serves = |node: &RedisServer| !node.command(&["EXISTS", scope]).starts_with("-MOVED");
        self.nodes.iter().position(serves).expect("a primary")
    }

    /// Waits until a replica has become a primary. If it is `manual`, the replica asks for that every few seconds.
    pub fn wait_for_promotion(&self, node: usize, manual: bool) {
        let mut next_request = Instant::now();
        wait("a promotion", || {
            if manual && Instant::now() >= next_request {
                next_request += Duration::from_secs(11);
                drop(self.nodes[node].command(&["CLUSTER", "FAILOVER"]));
            }
            self.nodes[node].is_primary()
        });
    }

    /// The primary of the shard after that of a scope.
    fn next_primary(&self, scope: &str) -> &RedisServer {
        let mut next_shard =
            self.nodes.iter().skip((self.primary(scope) + 1) % self.shards).step_by(self.shards);
        next_shard.find(|node| node.is_primary()).expect("a primary")
    }

    /// Whether its servers can move a slot atomically, as Redis 8.4 and Valkey 9 can.
    #[must_use]
    pub fn has_atomic_moves(&self) -> bool {
        self.has_command("cluster|migration") || self.has_command("cluster|migrateslots")
    }

    fn has_command(&self, name: &str) -> bool {
        self.nodes[0].command(&["COMMAND", "INFO", name]).contains(name)
    }

    /// Moves the slot of a scope to the next shard, atomically.
    ///
    /// # Panics
    /// If the servers [cannot](Self::has_atomic_moves).
    pub fn move_atomically(&self, scope: &str) {
        let (slot, from, to) = (self.slot(scope), &self.nodes[self.primary(scope)], self.next_primary(scope));
        if self.has_command("cluster|migration") {
            to.run(&format!("CLUSTER MIGRATION IMPORT {slot} {slot}"));
        } else {
            from.run(&format!("CLUSTER MIGRATESLOTS SLOTSRANGE {slot} {slot} NODE {}", to.node_id()));
        }
        let redirect = format!("-MOVED {slot} 127.0.0.1:{}\r\n", to.port());
        let others = || self.nodes.iter().filter(|node| node.port() != to.port());
        wait("the news of a move", || others().all(|node| node.command(&["EXISTS", scope]) == redirect));
        // A server refuses to take a slot whose old keys it is still deleting.
        wait("the end of a move", || from.run(&format!("CLUSTER COUNTKEYSINSLOT {slot}")).starts_with(":0"));
    }

    /// Begins to move the slot of a scope to the next shard, key by key.
    ///
    /// # Panics
    /// If that shard has no primary.
    #[must_use]
    pub fn begin_move(&self, scope: &str) -> SlotMove<'_> {
        let (slot, from, to) = (self.slot(scope), &self.nodes[self.primary(scope)], self.next_primary(scope));
        to.run(&format!("CLUSTER SETSLOT {slot} IMPORTING {}", from.node_id()));
        from.run(&format!("CLUSTER SETSLOT {slot} MIGRATING {}", to.node_id()));
        SlotMove { cluster: self, slot, from, to }
    }
}

/// A slot that is being moved.
#[derive(Debug)]
pub struct SlotMove<'a> {
    cluster: &'a Cluster,
    slot: String,
    from: &'a RedisServer,
    to: &'a RedisServer,
}

impl SlotMove<'_> {
    /// Moves all keys; the slot stays where it is.
    pub fn move_keys(&self) {
        while let Some(key) = self.from.run(&format!("CLUSTER GETKEYSINSLOT {} 1", self.slot)).lines().nth(2)
        {
            self.from.run(&format!("MIGRATE 127.0.0.1 {} {key} 0 20000", self.to.port()));
        }
    }

    /// Moves all keys, and then the slot.
    pub fn finish(self) {
        self.move_keys();
        let target = self.to.node_id();
        for node in [self.to, self.from] {
            node.run(&format!("CLUSTER SETSLOT {} NODE {target}", self.slot));
        }
        // The next move must get a higher epoch than this one.
        let slots_of_target = |node: &RedisServer| {
            let list = node.run("CLUSTER NODES");
            list.lines()
                .find_map(|line| Some(line.strip_prefix(&target)?.split(' ').skip(6).collect::<String>()))
        };
        wait("the news of a move", || {
            self.cluster.nodes.iter().all(|node| slots_of_target(node) == slots_of_target(self.to))
        });
    }
}
