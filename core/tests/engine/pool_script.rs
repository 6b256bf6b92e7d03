//! The script of pools is a copy of the machine: for the same commands at the same times, it replies, announces and stores the
//! same bytes. That holds for both of its forms. A push is the add and the worker's next sync.
#![allow(clippy::unwrap_used, reason = "a test may panic")]

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ponos::model::pool::command::{Claimed, Command, Notice, Pushed, Reply, Sync, Synced};
use ponos::model::pool::records::{Session, Task};
use ponos::model::pool::store::MemoryStore;
use ponos::model::pool::traffic::Traffic;
use ponos::model::pool::wire::Wire;
use ponos::model::pool::worker::offer::{MAX_SILENCE_MS, may_push};
use ponos::model::pool::{WorkerId, keys, machine};
use ponos_test_support::RedisServer;

const KEYS: [&str; 6] = ["records", "accounts", "limits", "routes", "index", "heartbeats"];

type OnChannels<T> = Vec<(String, T)>;

#[derive(Clone, Copy, Debug)]
enum Form {
    Script,
    Library,
}

/// The script at a real server. It appends its notices to one list, so that the test sees them in step with the replies.
struct Script {
    connection: redis::Connection,
    /// The command that calls it, and its name.
    call: [String; 2],
}

fn instrumented(text: &str) -> String {
    let edits = [
        ("'PUBLISH',", "'RPUSH', 'notices',"),
        ("redis.pcall('PUBSUB', 'NUMSUB', channel)[2]", "1"),
        ("if index_removes[1] then", "call('HINCRBY', 'fast', byte(ARGV[3]), 1) if index_removes[1] then"),
    ];
    edits.iter().fold(text.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    })
}

/// Some workers take no pushes.
const fn takes_pushes(worker: WorkerId) -> bool {
    !worker.is_multiple_of(5)
}

impl Script {
    fn load(server: &RedisServer, form: Form) -> Self {
        let mut connection = redis::Client::open(server.url()).unwrap().get_connection().unwrap();
        let mut load = |command: &str, text: &str| -> String {
            redis::cmd(command).arg("LOAD").arg(instrumented(text)).query(&mut connection).unwrap()
        };
        let call = match form {
            Form::Script => {
                let scripts = ponos::engine::redis::scripts();
                let (_, text) = scripts.iter().find(|(name, _)| *name == "APPLY_POOL").unwrap();
                ["EVALSHA".to_owned(), load("SCRIPT", text)]
            }
            Form::Library => {
                ["FCALL".to_owned(), load("FUNCTION", ponos::engine::redis::library().1) + "_apply"]
            }
        };
        Self { connection, call }
    }

    fn apply(
        &mut self,
        now: u64,
        commands: &[Command],
    ) -> redis::RedisResult<(Vec<Reply>, OnChannels<Notice>)> {
        let encode = |command: &Command| {
            let mut encoded = command.encode().to_vec();
            if let Command::Sync(sync) = command {
                takes_pushes(sync.worker).write(&mut encoded);
            }
            encoded
        };
        let encoded: Vec<_> = commands.iter().map(encode).collect();
        let mut calls = redis::pipe();
        calls.cmd(&self.call[0]).arg(&self.call[1]).arg(KEYS.len()).arg(&KEYS).arg("e").arg(now).arg(encoded);
        calls.arg("").arg(0).arg(7); // no fence, and the server's run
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

    fn renew(&mut self, worker: WorkerId, beat: u64) {
        redis::cmd("ZADD")
            .arg(KEYS[5])
            .arg(beat)
            .arg(&worker.to_be_bytes())
            .exec(&mut self.connection)
            .unwrap();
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
        for (_, session) in store.tables[0].iter_mut().filter(|(key, _)| key[0] == keys::session(0)[0]) {
            // Without its offer.
            *session = Session::decode(session.clone()).unwrap().encode();
        }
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
        Notice::Pushed(pushed) => format!("e-{:016x}", pushed.worker),
        Notice::Changed(_) => "ee".to_owned(),
        _ => "e".to_owned(),
    }
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |number| number.parse().unwrap())
}

/// The machine, with the offers that only an engine has.
struct Model {
    traffic: Traffic,
    /// For each worker, the sync that it would send next, and the number of pushes since its last one.
    offers: BTreeMap<WorkerId, (Sync, u32)>,
}

impl Model {
    /// Makes a sync look as if its worker had not yet got some of its pushes.
    fn cross(&self, command: &mut Command, step: u64) {
        if let Command::Sync(sync) = command
            && let Some((next, pushes)) = self.offers.get(&sync.worker)
            && sync.number == next.number
        {
            let crossed = step % u64::from(pushes + 1);
            sync.number -= crossed;
            sync.confirmed -= crossed;
        }
    }

    /// A sync that has crossed pushes, as its worker would have sent it after them.
    fn behind_pushes(&self, command: &Command) -> Option<Sync> {
        let Command::Sync(sync) = command else { return None };
        let (next, pushes) = self.offers.get(&sync.worker).filter(|_| !sync.recovers)?;
        let crossed = next.number.checked_sub(sync.number)? as u32;
        let (capacity, running) = (sync.capacity.saturating_sub(crossed), sync.running + crossed);
        (1..=*pushes).contains(&crossed).then(|| Sync {
            number: next.number,
            capacity,
            running,
            ..sync.clone()
        })
    }

    fn note_offer(&mut self, sync: &Sync, synced: &Synced, pushes: u32) {
        let takes_capacity =
            |claim: &&Claimed| !Task::decode(claim.id.clone(), claim.head.clone()).unwrap().is_resident();
        let claimed = synced.claimed.iter().filter(takes_capacity).count() as u32;
        let (capacity, running) = (sync.capacity.saturating_sub(claimed), sync.running + claimed);
        let next = Sync {
            number: sync.number + 1,
            confirmed: sync.number,
            capacity,
            running,
            ends: Vec::new(),
            ..*sync
        };
        self.offers.insert(sync.worker, (next, pushes));
    }

    fn apply(&mut self, commands: &[Command]) -> (Vec<Reply>, Vec<Notice>) {
        let crossing = if let [command] = commands { self.behind_pushes(command) } else { None };
        let commands = crossing.clone().map_or_else(|| commands.to_vec(), |sync| vec![Command::Sync(sync)]);
        let mut applied =
            machine::apply(&mut self.traffic.store, self.traffic.now, &commands.iter().collect::<Vec<_>>());
        for (command, reply) in commands.iter().zip(&applied.replies) {
            if let (Command::Sync(sync), Reply::Synced(synced)) = (command, reply) {
                self.note_offer(sync, synced, 0);
            }
        }
        if let (Some(sync), [Reply::Synced(synced)]) = (crossing, &applied.replies[..]) {
            applied.replies = vec![Reply::Pushed(pushed(&sync, synced.clone()))];
        }
        (applied.replies, applied.notices)
    }

    /// The push that may take the place of these notices, which wake a worker.
    fn push(&mut self, notices: &[Notice]) -> Notice {
        let [Notice::Wake(worker)] =
            notices.iter().filter(|it| !matches!(it, Notice::Standby(_))).collect::<Vec<_>>()[..]
        else {
            panic!("a push takes the place of {notices:?}")
        };
        let (now, (last, pushes)) = (self.traffic.now, self.offers[worker].clone());
        assert!(
            takes_pushes(*worker) && self.traffic.store.heartbeats[worker].abs_diff(now) <= MAX_SILENCE_MS
        );
        let suspects = self.traffic.record::<Session>(&keys::session(*worker)).unwrap().suspects;
        let sync = Sync { suspects, ..last };
        let applied = machine::apply(&mut self.traffic.store, now, &[&Command::Sync(sync.clone())]);
        let ([Reply::Synced(synced)], []) = (&applied.replies[..], &applied.notices[..]) else {
            panic!("{applied:?}")
        };
        assert!(may_push(synced), "{synced:?}");
        self.note_offer(&sync, synced, pushes + 1);
        Notice::Pushed(pushed(&sync, synced.clone()))
    }
}

fn pushed(sync: &Sync, synced: Synced) -> Box<Pushed> {
    Box::new(Pushed { worker: sync.worker, number: sync.number, capacity: sync.capacity, synced })
}

/// How many calls of a seed took each short way, on average.
#[derive(Debug, Default)]
struct Shortcuts {
    adds: u64,
    syncs: u64,
    lines: u64,
    pushes: u64,
    crossings: u64,
}

#[test]
#[ignore = "make ci: it is slow"]
fn the_script_of_pools_replies_and_stores_as_the_machine_does() {
    compare_both_forms(Traffic::step, seeds());
}

/// Plain `cargo test` runs only this one. Its seed is beyond those of the others.
#[test]
fn the_script_agrees_with_the_machine_on_one_seed() {
    compare(Traffic::step, Form::Library, 1_000..1_001);
    compare(Traffic::quiet_step, Form::Script, 1_000..1_001);
}

#[test]
#[ignore = "make ci: it is slow"]
fn the_fast_path_of_the_script_replies_and_stores_as_the_machine_does() {
    let fast = compare_both_forms(Traffic::plain_step, seeds());
    assert!(fast.adds > 100 && fast.syncs > 100 && fast.lines > 15, "of 1,000 steps: {fast:?}");
}

#[test]
#[ignore = "make ci: it is slow"]
fn the_fast_path_agrees_with_the_machine_under_limits_that_are_far_near_and_reached() {
    let fast = compare_both_forms(Traffic::limited_step, seeds());
    assert!(fast.adds > 60 && fast.syncs > 60, "of 1,000 steps: {fast:?}");
}

#[test]
#[ignore = "make ci: it is slow"]
fn a_push_is_the_add_and_the_next_sync_of_the_worker() {
    let fast = compare_both_forms(Traffic::quiet_step, seeds());
    assert!(fast.pushes > 20 && fast.crossings > 5, "of 1,000 steps: {fast:?}");
}

fn seeds() -> Range<u64> {
    setting("PONOS_SCRIPT_SEED", 0)..setting("PONOS_SCRIPT_SEEDS", 10)
}

/// Both forms have the same Lua source. So by default the script plays only two seeds, and `make ci-long` plays its others.
fn compare_both_forms(next_step: fn(&mut Traffic) -> Vec<Command>, seeds: Range<u64>) -> Shortcuts {
    compare(next_step, Form::Script, seeds.start..setting("PONOS_SCRIPT_SEEDS", seeds.start + 2));
    compare(next_step, Form::Library, seeds)
}

fn compare(next_step: fn(&mut Traffic) -> Vec<Command>, form: Form, seeds: Range<u64>) -> Shortcuts {
    let server = RedisServer::start();
    let mut script = Script::load(&server, form);
    // To read the whole store is slow. After a failure, compare it at each step to find the first difference.
    let interval = setting("PONOS_COMPARE_EVERY", 100);
    let mut fast = Shortcuts::default();
    for seed in seeds.clone() {
        let _ = server.command(&["FLUSHALL"]);
        let mut model = Model { traffic: Traffic::new(seed), offers: BTreeMap::new() };
        for step in 1..=1_000 {
            for (worker, beat) in model.traffic.store.heartbeats.iter_mut().filter(|_| step % 20 == 0) {
                *beat = model.traffic.now;
                script.renew(*worker, *beat);
            }
            let mut commands = next_step(&mut model.traffic);
            if let [command] = &mut commands[..] {
                model.cross(command, step);
            } else {
                // The model knows the offers only between calls, so no sync of several may cross a push.
                commands.retain(|command| model.behind_pushes(command).is_none());
            }
            let place = format!("{form:?}, seed {seed}, step {step}");
            if !commands.is_empty() {
                compare_call(&mut script, &mut model, &commands, &place, &mut fast);
            }
            if step % interval == 0 {
                let (stored, wanted) = (script.stored(), lines(&model.traffic.store));
                let (extra, missing): (Vec<_>, Vec<_>) =
                    (stored.difference(&wanted).collect(), wanted.difference(&stored).collect());
                assert!(
                    stored == wanted,
                    "only the script has {extra:#?}, only the machine has {missing:#?} after {place}: {commands:?}"
                );
            }
        }
        let [adds, syncs, lines]: [Option<u64>; 3] =
            redis::cmd("HMGET").arg("fast").arg(&[2, 3, 6]).query(&mut script.connection).unwrap();
        fast.adds += adds.unwrap_or(0);
        fast.syncs += syncs.unwrap_or(0);
        fast.lines += lines.unwrap_or(0);
    }
    let Shortcuts { adds, syncs, lines, pushes, crossings } = fast;
    let [adds, syncs, lines, pushes, crossings] =
        [adds, syncs, lines, pushes, crossings].map(|sum| sum / (seeds.end - seeds.start));
    Shortcuts { adds, syncs, lines, pushes, crossings }
}

fn compare_call(
    script: &mut Script,
    model: &mut Model,
    commands: &[Command],
    place: &str,
    fast: &mut Shortcuts,
) {
    let (wanted_replies, mut wanted) = model.apply(commands);
    let (replies, mut notices) = script
        .apply(model.traffic.now, commands)
        .unwrap_or_else(|error| panic!("{error} in {place}: {commands:?}"));
    assert_eq!(replies, wanted_replies, "{place}: {commands:?}");
    if let [(_, Notice::Pushed(_))] = &notices[..] {
        wanted = vec![model.push(&wanted)];
        fast.pushes += 1;
    }
    fast.crossings += u64::from(matches!(replies[..], [Reply::Pushed(_)]));
    let mut wanted: Vec<_> = wanted.into_iter().map(|notice| (channel(&notice), notice)).collect();
    for list in [&mut wanted, &mut notices] {
        list.sort_by(|one, other| one.0.cmp(&other.0));
    }
    assert_eq!(notices, wanted, "{place}: {commands:?}");
}
