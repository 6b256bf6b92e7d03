//! Runs every scenario of tests/spec in each language: `scenarios [language…] [file…]`.
//!
//! Rust plays on every engine. A binding sees no engine, so the other languages play each scenario once, on Redis if it makes
//! sense there. With `PONOS_FULL=1` all play on every engine.

use std::process::ExitCode;

use ponos_test_support::{Cluster, PostgresServer, RedisServer, STEADY, Sentinels};
use ponos_tests::driver::{Language, Program};
use ponos_tests::play::{self, Place, Play};
use ponos_tests::report::Report;
use ponos_tests::scenario::{self, File, Scenario};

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
    let database = PostgresServer::with(&["max_connections=300"]);
    let mut report = Report::default();
    for language in languages {
        // A language that is not installed is a failure: silence would look like success.
        match Program::prepare(language, &root) {
            Err(why) => report.add(language.name(), Err(why)),
            Ok(program) => {
                play::run(plays(&files, &program, &server, &database, &topologies), &mut report).await;
                program.end().await;
            }
        }
    }
    report.end()
}

/// Each scenario on the engines of this language.
fn plays(
    files: &[File],
    program: &Program,
    server: &RedisServer,
    database: &PostgresServer,
    topologies: &[(&str, String)],
) -> Vec<Play> {
    let on_all_engines = program.language == Language::Rust || ponos_tests::is_full();
    let mut plays = Vec::new();
    for file in files {
        for (number, scenario) in file.scenarios.iter().enumerate() {
            let name = format!("{}-{}-{number}", program.language.name(), file.name);
            let on = |engine: &str, actors: Vec<String>, place| Play {
                what: format!("{} {engine} {}: {}", program.language.name(), file.name, scenario.name),
                scenario: scenario.clone(),
                actors: actors.into_iter().map(|actor| (actor, program.clone())).collect(),
                place,
            };
            let needs_sql = !scenario.is_for("redis") && !scenario.is_for("memory");
            let schema = name.replace('-', "_");
            let postgres = Place::Postgres(format!("{}?schema={schema}", database.url()));
            for (engine, place) in [("sqlite", Place::Sqlite), ("postgres", postgres)] {
                if scenario.is_for(engine) && !file.name.starts_with("ring") && (on_all_engines || needs_sql)
                {
                    plays.push(on(engine, actors(scenario), place));
                }
            }
            if scenario.is_for("memory") && (on_all_engines || !scenario.is_for("redis")) {
                // Processes do not share memory: there all actors are one driver.
                plays.push(on("memory", vec!["a".to_owned()], Place::Memory(name.clone())));
            }
            if scenario.is_for("redis") {
                // What can be played in one process needs no second interpreter: `cross` has the languages apart.
                let shares_driver = !on_all_engines && scenario.is_for("memory");
                let actors = if shares_driver { vec!["a".to_owned()] } else { actors(scenario) };
                plays.push(on("redis", actors, Place::Redis(server.url(), name.clone())));
            }
            let fits_topologies =
                scenario.is_for("redis") && scenario.server.is_none() && !file.name.starts_with("ring");
            if on_all_engines && fits_topologies {
                for (topology, url) in topologies {
                    plays.push(on(topology, actors(scenario), Place::Redis(url.clone(), name.clone())));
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
