//! Runs every scenario of tests/spec/cross on Redis with a language for each actor, and again until each language has
//! played every part.

use std::process::ExitCode;

use ponos_test_support::RedisServer;
use ponos_tests::driver::{Language, Program};
use ponos_tests::play::{self, Place, Play};
use ponos_tests::report::Report;
use ponos_tests::scenario;

#[tokio::main]
async fn main() -> ExitCode {
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    let root = std::fs::canonicalize(root).expect("PONOS_ROOT is a folder");
    let server = RedisServer::start();
    let mut report = Report::default();
    let programs: Result<Vec<Program>, String> =
        Language::ALL.into_iter().map(|language| Program::prepare(language, &root)).collect();
    match programs {
        Err(why) => report.add("the drivers", Err(why)),
        Ok(programs) => {
            let files = scenario::read(&root.join("tests/spec/cross"));
            play::run(plays(&files, &programs, &server), &mut report).await;
            for program in &programs {
                program.end().await;
            }
        }
    }
    report.end()
}

fn plays(files: &[scenario::File], programs: &[Program], server: &RedisServer) -> Vec<Play> {
    let mut plays = Vec::new();
    for file in files {
        for (number, scenario) in file.scenarios.iter().enumerate() {
            for turn in 0..programs.len() {
                let parts = ["a", "b", "c", "d"].into_iter().zip(programs.iter().cycle().skip(turn));
                let cast: Vec<_> = parts
                    .clone()
                    .map(|(actor, program)| format!("{actor}={}", program.language.name()))
                    .collect();
                plays.push(Play {
                    what: format!("{}: {} [{}]", file.name, scenario.name, cast.join(" ")),
                    scenario: scenario.clone(),
                    refusal: None,
                    actors: parts.map(|(actor, program)| (actor.to_owned(), program.clone())).collect(),
                    place: Place::Redis(server.url(), format!("{}-{number}-{turn}", file.name)),
                });
            }
        }
    }
    plays
}
