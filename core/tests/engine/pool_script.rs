//! The script of pools is a copy of the machine: for the same commands at the same times, it replies, announces and stores the
//! same bytes.
#![allow(clippy::unwrap_used, reason = "a test may panic")]

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ponos::model::pool::command::{Command, Notice, Reply};
use ponos::model::pool::machine;
use ponos::model::pool::store::MemoryStore;
use ponos::model::pool::traffic::Traffic;
use ponos::model::pool::wire::Wire;
use ponos_test_support::RedisServer;

const KEYS: [&str; 6] = ["records", "accounts", "limits", "routes", "index", "heartbeats"];

type OnChannels<T> = Vec<(String, T)>;

/// The script at a real server. It appends its notices to one list, so that the test sees them in step with the replies.
struct Script {
    connection: redis::Connection,
    hash: String,
}

impl Script {
    fn load(server: &RedisServer) -> Self {
        let mut connection = redis::Client::open(server.url()).unwrap().get_connection().unwrap();
        let (_, text) =
            ponos::engine::redis::scripts().into_iter().find(|(name, _)| *name == "APPLY_POOL").unwrap();
        let text = text.replace("'PUBLISH',", "'RPUSH', 'notices',");
        let text = text.replace(
            "if is_read and replies then",
            "if is_read and replies and call('HINCRBY', 'fast', kind, 1) then",
        );
        Self { hash: redis::cmd("SCRIPT").arg("LOAD").arg(text).query(&mut connection).unwrap(), connection }
    }

    fn apply(
        &mut self,
        now: u64,
        commands: &[Command],
    ) -> redis::RedisResult<(Vec<Reply>, OnChannels<Notice>)> {
        let encoded: Vec<_> = commands.iter().map(|command| command.encode().to_vec()).collect();
        let mut calls = redis::pipe();
        calls.cmd("EVALSHA").arg(&self.hash).arg(KEYS.len()).arg(&KEYS).arg("e").arg(now).arg(encoded);
        calls.arg("").arg(0).arg(0); // no fence, and no run
        calls.cmd("LRANGE").arg("notices").arg(0).arg(-1).cmd("DEL").arg("notices").ignore();
        let (replies, published): (Vec<Vec<u8>>, OnChannels<Vec<u8>>) = calls.query(&mut self.connection)?;
        let mut notices = Vec::new();
        for (channel, message) in published {
            let mut message = bytes::Bytes::from(message);
            notices.extend(
                std::iter::from_fn(|| Notice::read(&mut message)).map(|notice| (channel.clone(), notice)),
            );
        }
        Ok((
            replies
                .into_iter()
                .take(commands.len())
                .map(|reply| Reply::decode(reply.into()).unwrap())
                .collect(),
            notices,
        ))
    }

    fn stored(&mut self) -> BTreeSet<String> {
        let mut store = MemoryStore::default();
        for (table, key) in store.tables.iter_mut().zip(KEYS) {
            let rows: BTreeMap<Vec<u8>, Vec<u8>> =
                redis::cmd("HGETALL").arg(key).query(&mut self.connection).unwrap();
            table.extend(rows.into_iter().map(|(key, value)| (key, value.into())));
        }
        // Only a server can lose writes, or be shared with an older release.
        store.tables[0].remove(ponos::model::pool::history::KEY);
        store.tables[0].remove(ponos::model::pool::history::COPY);
        store.index = redis::cmd("ZRANGE").arg(KEYS[4]).arg(0).arg(-1).query(&mut self.connection).unwrap();
        let beats: Vec<(Vec<u8>, u64)> = redis::cmd("ZRANGE")
            .arg(KEYS[5])
            .arg(0)
            .arg(-1)
            .arg("WITHSCORES")
            .query(&mut self.connection)
            .unwrap();
        store.heartbeats =
            beats.into_iter().map(|(id, beat)| (u64::from_be_bytes(id.try_into().unwrap()), beat)).collect();
        lines(&store)
    }
}

fn lines(store: &MemoryStore) -> BTreeSet<String> {
    let tables = store.tables.iter().zip(KEYS);
    let rows = tables.flat_map(|(table, name)| {
        table.iter().map(move |(key, value)| format!("{name} {} {value:?}", key.escape_ascii()))
    });
    let entries = store.index.iter().map(|entry| format!("index {}", entry.escape_ascii()));
    rows.chain(entries).chain([format!("{:?}", store.heartbeats)]).collect()
}

fn channel(notice: &Notice) -> String {
    match notice {
        Notice::Wake(worker) | Notice::Standby(worker) => format!("e-{worker:016x}"),
        Notice::Changed(_) => "ee".to_owned(),
        _ => "e".to_owned(),
    }
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |number| number.parse().unwrap())
}

#[test]
#[ignore = "make ci: it is slow"]
fn the_script_of_pools_replies_and_stores_as_the_machine_does() {
    compare(Traffic::step, seeds());
}

/// Plain `cargo test` runs only this one. Its seed is beyond those of the others.
#[test]
fn the_script_agrees_with_the_machine_on_one_seed() {
    compare(Traffic::step, 1_000..1_001);
    compare(Traffic::plain_step, 1_000..1_001);
}

#[test]
#[ignore = "make ci: it is slow"]
fn the_fast_path_of_the_script_replies_and_stores_as_the_machine_does() {
    let [adds, syncs, lines] = compare(Traffic::plain_step, seeds());
    assert!(
        adds > 100 && syncs > 100 && lines > 15,
        "of 1,000 steps, only {adds} adds, {syncs} syncs and {lines} log lines took the fast path"
    );
}

fn seeds() -> Range<u64> {
    setting("PONOS_SCRIPT_SEED", 0)..setting("PONOS_SCRIPT_SEEDS", 10)
}

/// Returns how many adds, syncs and writes of log lines of a seed took the fast path, on average.
fn compare(next_step: fn(&mut Traffic) -> Vec<Command>, seeds: Range<u64>) -> [u64; 3] {
    let server = RedisServer::start();
    let mut script = Script::load(&server);
    // To read the whole store is slow. After a failure, compare it at each step to find the first difference.
    let interval = setting("PONOS_COMPARE_EVERY", 100);
    let mut fast = [0; 3];
    for seed in seeds.clone() {
        let _ = server.command(&["FLUSHALL"]);
        let mut traffic = Traffic::new(seed);
        for step in 1..=1_000 {
            let commands = next_step(&mut traffic);
            let place = || format!("seed {seed}, step {step}: {commands:?}");
            let applied =
                machine::apply(&mut traffic.store, traffic.now, &commands.iter().collect::<Vec<_>>());
            let (replies, mut notices) =
                script.apply(traffic.now, &commands).unwrap_or_else(|error| panic!("{error} in {}", place()));
            assert_eq!(replies, applied.replies, "{}", place());
            let mut wanted: Vec<_> =
                applied.notices.into_iter().map(|notice| (channel(&notice), notice)).collect();
            for list in [&mut wanted, &mut notices] {
                list.sort_by(|one, other| one.0.cmp(&other.0));
            }
            assert_eq!(notices, wanted, "{}", place());
            if step % interval == 0 {
                let (stored, wanted) = (script.stored(), lines(&traffic.store));
                let (extra, missing): (Vec<_>, Vec<_>) =
                    (stored.difference(&wanted).collect(), wanted.difference(&stored).collect());
                assert!(
                    stored == wanted,
                    "only the script has {extra:#?}, only the machine has {missing:#?} after {}",
                    place()
                );
            }
        }
        let counts: [Option<u64>; 3] =
            redis::cmd("HMGET").arg("fast").arg(&[2, 3, 6]).query(&mut script.connection).unwrap();
        for (sum, count) in fast.iter_mut().zip(counts) {
            *sum += count.unwrap_or(0);
        }
    }
    fast.map(|sum| sum / (seeds.end - seeds.start))
}
