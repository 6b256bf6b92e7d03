//! What real clients ask, on both servers: their traffic is recorded in simulated runs, so that retries, evictions and
//! repairs are in it, and asked again of a real server and a simulated one.
//!
//! In between somebody breaks things: keys of another type, logs that are ahead, a full memory, a user who lacks a right.
//! So scripts fail in their middle, and what they leave must be the same.

use std::collections::BTreeMap;

use ponos_sim::case::Case;
use ponos_sim::fault::Climate;
use ponos_sim::redis::Asked;
use ponos_sim::run::record;
use ponos_test_support::Chance;

use super::pair::{Pair, Words, words};
use super::seed;

const RUNS: u64 = 20;
const LENGTH: u64 = 120_000;
/// How many commands are compared before the data are.
const SEQUENCE: usize = 500;

/// Reads the time from a key that both servers have alike.
const TIME: (&str, &str) = ("redis.call('TIME')", "redis.call('LRANGE', 'clock', 0, 1)");

#[test]
#[ignore = "make ci-long: it is slow"]
fn what_clients_ask_has_the_same_answers() {
    let seed = seed();
    println!("PONOS_SEED={seed}");
    let mut chance = Chance::new(seed);
    let mut compared = 0;
    for climate in [Climate::Rough, Climate::Lossy] {
        let mut pair = Pair::start(&[]);
        pair.ask(&[words(&["HELLO", "3"])]);
        let scripts = Scripts::load(&mut pair);
        // Some seeds give little traffic, and need more runs for the same coverage.
        for run in 0..RUNS * 2 {
            if run >= RUNS / 2 && pair.stopped.values().sum::<usize>() > 100 && pair.compared > 50_000 {
                break;
            }
            let asked = record(&Case::new(chance.next(), LENGTH, climate));
            for sequence in asked.chunks(SEQUENCE) {
                let commands = scripts.commands(sequence, &mut chance);
                pair.compare(&commands);
                pair.compare(&MEND.iter().map(|command| split(command)).collect::<Vec<_>>());
                pair.compare_data();
            }
            pair.clear();
        }
        println!("scripts were stopped: {:?}", pair.stopped);
        assert!(pair.stopped.values().sum::<usize>() > 100, "too few scripts were stopped in their middle");
        compared += pair.compared;
    }
    println!("{compared} commands compared");
    assert!(compared > 100_000, "only {compared} commands were compared");
}

/// What sabotage has changed and is no data.
const MEND: &[&str] = &["CONFIG SET maxmemory 0", "AUTH default any"];

fn split(command: &str) -> Words {
    command.split(' ').map(|word| word.as_bytes().to_vec()).collect()
}

/// The names of the scripts, as the clients have them and with the time from a key.
struct Scripts(BTreeMap<Vec<u8>, Vec<u8>>);

impl Scripts {
    fn load(pair: &mut Pair) -> Self {
        let mut names = BTreeMap::new();
        for (_, text) in ponos::simulation::scripts() {
            let load = [
                words(&["SCRIPT", "LOAD", &text]),
                words(&["SCRIPT", "LOAD", &text.replace(TIME.0, TIME.1)]),
            ];
            let mut loaded = pair.ask(&load).into_iter().map(|(real, simulated)| {
                assert_eq!(real, simulated);
                real[5..45].to_vec()
            });
            names.extend(loaded.next().zip(loaded.next()));
        }
        let user = "ACL SETUSER poor on nopass ~* &* +@all -publish -xadd";
        pair.compare(&[split(user)]);
        Self(names)
    }

    /// The commands that can be compared, with sabotage in between.
    fn commands(&self, asked: &[Asked], chance: &mut Chance) -> Vec<Words> {
        let mut commands = Vec::new();
        for Asked { at, words: asked } in asked {
            let mut asked: Words = asked.iter().map(|word| word.to_vec()).collect();
            match &asked[0].to_ascii_uppercase()[..] {
                b"EVALSHA" => {
                    let Some(name) = self.0.get(&asked[1]) else { continue };
                    asked[1].clone_from(name);
                    let clock = [at / 1_000_000, at % 1_000_000].map(|part| part.to_string());
                    commands.push(words(&["UNLINK", "clock"]));
                    commands.push(words(&["RPUSH", "clock", &clock[0], &clock[1]]));
                    commands.extend(sabotage(&asked, chance));
                }
                // Their texts are known; and what is about a connection is tested elsewhere.
                b"EVAL" | b"HELLO" | b"AUTH" | b"SELECT" | b"SUBSCRIBE" | b"UNSUBSCRIBE" | b"INFO"
                | b"TIME" => continue,
                _ => {}
            }
            commands.push(asked);
        }
        commands
    }
}

/// Something that makes a script with these words fail, or find something odd; and what was before, a little later.
fn sabotage(script: &Words, chance: &mut Chance) -> Vec<Words> {
    if !chance.percent(3) || script[2] == b"0" {
        return Vec::new();
    }
    let keys = String::from_utf8_lossy(&script[2]).parse().unwrap_or(1);
    let key = script[3 + chance.below(keys) as usize].clone();
    let on = |command: &str| {
        let fill = |word: &str| if word == "KEY" { key.clone() } else { word.as_bytes().to_vec() };
        command.split(' ').map(fill).collect::<Words>()
    };
    match chance.below(8) {
        0 => vec![on("UNLINK KEY"), on("SET KEY odd"), script.clone(), on("UNLINK KEY")],
        1 => vec![on("UNLINK KEY"), on("RPUSH KEY odd"), script.clone(), on("UNLINK KEY")],
        2 => vec![on("XADD KEY 1900000000000-7 d ahead"), script.clone()],
        3 => vec![on("CONFIG SET maxmemory 1"), script.clone(), on("CONFIG SET maxmemory 0")],
        4 => vec![on("AUTH poor any"), script.clone(), on("AUTH default any")],
        5 => vec![on("XTRIM KEY MAXLEN 2"), script.clone()],
        6 => vec![on("UNLINK KEY"), script.clone()],
        _ => vec![
            on("CONFIG SET min-replicas-to-write 1"),
            script.clone(),
            on("CONFIG SET min-replicas-to-write 0"),
        ],
    }
}
