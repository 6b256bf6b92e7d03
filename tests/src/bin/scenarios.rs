//! Runs every scenario of tests/spec in each language on each engine: `scenarios [language…] [file…]`.
//!
//! On Sentinel and on Cluster the languages take turns, unless `PONOS_ALL_TOPOLOGIES` is set: a binding sees no topology. Without it,
//! Kotlin runs only on memory; `cross` has it on Redis.

use std::process::ExitCode;

use ponos_test_support::{Cluster, RedisServer, STEADY, Sentinels};
use ponos_tests::driver::{Language, Program};
use ponos_tests::play::{self, Place, Play};
use ponos_tests::report::Report;
use ponos_tests::scenario::{self, File, Scenario};

const TAKE_TURNS: [Language; 4] = [Language::Rust, Language::Python, Language::Node, Language::Go];

#[tokio::main]
async fn main() -> ExitCode {
    let wanted: Vec<String> = std::env::args().skip(1).collect();
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    let root = std::fs::canonicalize(root).expect("PONOS_ROOT is a folder");
    let languages = Language::ALL.into_iter().filter(|language| {
        let named = |name: &String| Language::ALL.iter().any(|other| other.name() == name);
        !wanted.iter().any(named) || wanted.iter().any(|name| name == language.name())
    });
    let mut files = scenario::read(&root.join("tests/spec"));
    let chosen = |file: &File| wanted.contains(&file.name);
    if files.iter().any(chosen) {
        files.retain(chosen);
    }
    let (server, sentinels, cluster) =
        (RedisServer::start(), Sentinels::start(STEADY), Cluster::start(0, STEADY));
    let topologies = [("sentinel", sentinels.url()), ("cluster", cluster.url())];
    let mut report = Report::default();
    for language in languages {
        // A language that is not installed is a failure: silence would look like success.
        match Program::prepare(language, &root) {
            Err(why) => report.add(language.name(), Err(why)),
            Ok(program) => play::run(plays(&files, &program, &server, &topologies), &mut report).await,
        }
    }
    report.end()
}

/// Each scenario on each engine that it makes sense on.
fn plays(
    files: &[File],
    program: &Program,
    server: &RedisServer,
    topologies: &[(&str, String)],
) -> Vec<Play> {
    let (mut plays, takes_all) = (Vec::new(), std::env::var_os("PONOS_ALL_TOPOLOGIES").is_some());
    let mut turn = 0;
    for file in files {
        for (number, scenario) in file.scenarios.iter().enumerate() {
            let name = format!("{}-{}-{number}", program.language.name(), file.name);
            let on = |engine: &str, actors: Vec<String>, place| Play {
                what: format!("{} {engine} {}: {}", program.language.name(), file.name, scenario.name),
                scenario: scenario.clone(),
                actors: actors.into_iter().map(|actor| (actor, program.clone())).collect(),
                place,
            };
            if scenario.is_for("memory") {
                // Processes do not share memory: there all actors are one driver.
                plays.push(on("memory", vec!["a".to_owned()], Place::Memory(name.clone())));
            }
            if !takes_all && !TAKE_TURNS.contains(&program.language) {
                continue;
            }
            if scenario.is_for("redis") {
                plays.push(on("redis", actors(scenario), Place::Redis(server.url(), name.clone())));
            }
            if scenario.is_for("redis") && scenario.server.is_none() && !file.name.starts_with("ring") {
                turn += 1;
                for (shift, (topology, url)) in topologies.iter().enumerate() {
                    if takes_all || TAKE_TURNS[(turn + shift) % TAKE_TURNS.len()] == program.language {
                        plays.push(on(topology, actors(scenario), Place::Redis(url.clone(), name.clone())));
                    }
                }
            }
        }
    }
    plays
}

fn actors(scenario: &Scenario) -> Vec<String> {
    let mut actors: Vec<String> = scenario.steps.iter().map(|step| step.by.clone()).collect();
    actors.sort();
    actors.dedup();
    actors
}
