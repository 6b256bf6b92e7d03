//! What is to be measured, as the command line says it.

/// A part of the comparison: each has results of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// Maps, with what reads and writes them.
    Maps,
    /// Streams, with their readers and sinks.
    Streams,
    /// Worker pools.
    Pools,
    /// Worker pools with tasks that take time, through Node and Go.
    Queues,
    /// Durable functions, through Python.
    Durable,
    /// Tasks on a SQLite file, through Python.
    Sqlite,
    /// Tasks on Postgres, on loopback and at a round trip of a millisecond, through Go and Node.
    Postgres,
    /// Rings of peers.
    Rings,
    /// The limiter, pub/sub and the sidecar of a ring.
    Apps,
    /// What one caller of a package waits for, what calls of the user's code cost, and large payloads.
    Calls,
    /// Calls through the Kotlin package.
    Jvm,
    /// Sentinel, Cluster and confirmed writes beside a single server; one caller and many copies through Go.
    Servers,
    /// The dashboard on a large pool, and the cost of metrics.
    Operator,
    /// One pool on many shards.
    Shards,
}

impl Work {
    /// All of them, in their order.
    pub const ALL: [Self; 14] = [
        Self::Maps,
        Self::Streams,
        Self::Pools,
        Self::Queues,
        Self::Durable,
        Self::Sqlite,
        Self::Postgres,
        Self::Rings,
        Self::Apps,
        Self::Calls,
        Self::Jvm,
        Self::Servers,
        Self::Operator,
        Self::Shards,
    ];

    /// What its files of results are called.
    #[must_use]
    pub fn file(self) -> &'static str {
        match self {
            Self::Maps => "map",
            Self::Streams => "stream",
            Self::Pools => "pool",
            Self::Queues => "queue",
            Self::Durable => "durable",
            Self::Sqlite => "sqlite",
            Self::Postgres => "postgres",
            Self::Rings => "ring",
            Self::Apps => "apps",
            Self::Calls => "calls",
            Self::Jvm => "jvm",
            Self::Servers => "servers",
            Self::Operator => "operator",
            Self::Shards => "shards",
        }
    }

    /// What the programs of the peers call it.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            Self::Maps => "maps",
            Self::Streams => "streams",
            Self::Pools => "pools",
            Self::Queues => "queues",
            Self::Durable => "durable",
            Self::Sqlite => "sqlite",
            Self::Postgres => "postgres",
            Self::Rings => "rings",
            Self::Apps => "apps",
            Self::Calls => "calls",
            Self::Jvm => "jvm",
            Self::Servers => "servers",
            Self::Operator => "operator",
            Self::Shards => "shards",
        }
    }
}

/// What a run does.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The parts, in their order.
    pub works: Vec<Work>,
    /// How often each program runs.
    pub rounds: usize,
    /// Whether nothing runs, and only the tables are made again from what was measured before.
    pub tables: bool,
    /// The only language whose package is measured, without any peer; without this, all are.
    pub only: Option<String>,
    /// The only applications that are measured; without any, all are.
    pub apps: Vec<String>,
}

/// The languages whose packages have programs of their own.
const LANGUAGES: [&str; 4] = ["rust", "python", "node", "go"];

/// The parts of [`Work::Apps`].
const APPS: [&str; 3] = ["limiter", "pubsub", "sidecar"];

impl Plan {
    /// Whether this application is measured.
    #[must_use]
    pub fn has(&self, app: &str) -> bool {
        self.apps.is_empty() || self.apps.iter().any(|named| named == app)
    }

    /// Reads `maps`, `streams`, `pools`, `queues`, `durable`, `sqlite`, `postgres`, `rings`, `apps` (or only its `limiter`, `pubsub` or `sidecar`), `calls`, `jvm`, `servers`, `operator` (default: all), `tables`, `rust`, `python`, `node` or `go` for that package alone, and the
    /// number of rounds (default 5), in any order.
    ///
    /// # Errors
    /// What it does not understand.
    pub fn read(arguments: impl Iterator<Item = String>) -> Result<Self, String> {
        let mut plan = Self { works: Vec::new(), rounds: 5, tables: false, only: None, apps: Vec::new() };
        for argument in arguments {
            let named = Work::ALL.into_iter().find(|work| work.word() == argument);
            match (named, argument.parse()) {
                (Some(work), _) => plan.works.push(work),
                _ if argument == "tables" => plan.tables = true,
                _ if LANGUAGES.contains(&argument.as_str()) => plan.only = Some(argument),
                _ if APPS.contains(&argument.as_str()) => plan.apps.push(argument),
                (None, Ok(rounds @ 1..)) => plan.rounds = rounds,
                _ => {
                    return Err(format!(
                        "{argument:?} is not `maps`, `streams`, `pools`, `queues`, `durable`, `sqlite`, `postgres`, `rings`, `apps` (or only its `limiter`, `pubsub` or `sidecar`), `calls`, `jvm`, `servers`, `operator`, `tables`, a language or a number of rounds"
                    ));
                }
            }
        }
        if plan.works.is_empty() {
            plan.works = if plan.apps.is_empty() { Work::ALL.to_vec() } else { vec![Work::Apps] };
        }
        Ok(plan)
    }
}
