//! Runs the scenarios of tests/spec in each language: `scenarios [--parts|--engines] [language…] [file…]`.
//!
//! Rust plays on every engine. A binding sees no engine, so the other languages play each scenario once, on Redis if it makes
//! sense there. In `make test-full` all play on every engine. `PONOS_TIER` selects plays by [`tier_of`].
//! `--parts` plays those of pools and streams with four parts, in memory and on a Cluster.
//! `--engines` lets each language play on the four engines, for the packages of a platform that Rust's driver does not run on.

use std::cell::OnceCell;
use std::process::ExitCode;

use ponos_test_support::{Cluster, PostgresServer, RedisServer, STEADY, Sentinels};
use ponos_tests::driver::{Language, Program};
use ponos_tests::play::{self, Place, Play};
use ponos_tests::report::Report;
use ponos_tests::scenario::{self, File, Scenario};
use ponos_tests::tier::Tier;

const BINDINGS: [Language; 4] = [Language::Python, Language::Node, Language::Go, Language::Kotlin];
const SQL_ENGINES: [Engine; 2] = [Engine::Postgres, Engine::Sqlite];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Engine {
    Memory,
    Sqlite,
    Postgres,
    Redis,
    Sentinel,
    Cluster,
}

/// Which plays a scenario makes.
#[derive(Clone, Copy, PartialEq)]
enum Mode {
    Usual,
    Parts,
    Engines,
}

impl Mode {
    fn from_arguments(arguments: &[String]) -> Self {
        match arguments.first().map(String::as_str) {
            Some("--parts") => Self::Parts,
            Some("--engines") => Self::Engines,
            _ => Self::Usual,
        }
    }
}

/// The shared servers. Each starts at its first use, so a run needs only the programs of its own plays.
#[derive(Default)]
struct Servers {
    redis: OnceCell<RedisServer>,
    sentinels: OnceCell<Sentinels>,
    cluster: OnceCell<Cluster>,
    postgres: OnceCell<PostgresServer>,
}

impl Servers {
    fn place(&self, engine: Engine, name: String) -> Place {
        match engine {
            Engine::Memory => Place::Memory(name),
            Engine::Sqlite => Place::Sqlite,
            Engine::Postgres => {
                let server = self.postgres.get_or_init(|| PostgresServer::with(&["max_connections=300"]));
                Place::Postgres(format!("{}?schema={}", server.url(), name.replace('-', "_")))
            }
            Engine::Redis => Place::Redis(self.redis.get_or_init(RedisServer::start).url(), name),
            Engine::Sentinel => {
                Place::Redis(self.sentinels.get_or_init(|| Sentinels::start(STEADY)).url(), name)
            }
            Engine::Cluster => {
                Place::Redis(self.cluster.get_or_init(|| Cluster::start(0, STEADY)).url(), name)
            }
        }
    }
}

#[tokio::main]
async fn main() -> ExitCode {
    let wanted: Vec<String> = std::env::args().skip(1).collect();
    let mode = Mode::from_arguments(&wanted);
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
    let servers = Servers::default();
    let mut report = Report::default();
    for language in languages {
        if language != Language::Rust && !Tier::Ci.is_selected() && !Tier::Long.is_selected() {
            continue; // It has no play in this run, and its package may not be installed.
        }
        // A language that is not installed is a failure: silence would look like success.
        match Program::prepare(language, &root) {
            Err(why) => report.add(language.name(), Err(why)),
            Ok(program) => {
                play::run(plays(&files, &program, &servers, mode), &mut report).await;
                program.end().await;
            }
        }
    }
    report.end()
}

/// Each scenario on the engines of this language.
fn plays(files: &[File], program: &Program, servers: &Servers, mode: Mode) -> Vec<Play> {
    let language = program.language;
    let mut plays = Vec::new();
    for file in files {
        for (number, scenario) in file.scenarios.iter().enumerate() {
            let has_parts = mode == Mode::Parts;
            let played = if has_parts { with_parts(file, scenario) } else { Some(scenario.clone()) };
            let Some(scenario) = &played else { continue };
            let mut engines = engines(language, file, scenario, mode);
            engines.retain(|engine| tier_of(language, scenario, number, *engine, mode).is_selected());
            for engine in engines {
                let actors = actors(language, scenario, engine);
                plays.push(Play {
                    what: format!("{} on {engine:?}, {}: {}", language.name(), file.name, scenario.name),
                    scenario: scenario.clone(),
                    refusal: scenario.refused_with_parts.clone().filter(|_| has_parts),
                    actors: actors.into_iter().map(|actor| (actor, program.clone())).collect(),
                    place: servers.place(engine, format!("{}-{}-{number}", language.name(), file.name)),
                });
            }
        }
    }
    plays
}

fn with_parts(file: &File, scenario: &Scenario) -> Option<Scenario> {
    let primitive = ["pool", "stream"].into_iter().find(|primitive| file.name.starts_with(primitive))?;
    scenario.with_parts(&format!("client.{primitive}"))
}

fn plays_on_all_engines(language: Language) -> bool {
    language == Language::Rust || Tier::Full.is_selected()
}

fn engines(language: Language, file: &File, scenario: &Scenario, mode: Mode) -> Vec<Engine> {
    let on_all = plays_on_all_engines(language) || mode == Mode::Engines;
    let is_ring = file.name.starts_with("ring");
    let fits_memory = scenario.is_for("memory");
    let fits_redis = scenario.is_for("redis");
    let needs_sql = !fits_redis && !fits_memory;
    let on_sql = !is_ring && (on_all || needs_sql);
    let on_topologies = plays_on_all_engines(language) && fits_redis && scenario.server.is_none() && !is_ring;
    let choices = [
        (Engine::Sqlite, on_sql && scenario.is_for("sqlite")),
        (Engine::Postgres, on_sql && scenario.is_for("postgres")),
        (Engine::Memory, fits_memory && (on_all || !fits_redis)),
        (Engine::Redis, fits_redis),
        (Engine::Sentinel, on_topologies),
        (Engine::Cluster, on_topologies),
    ];
    choices.into_iter().filter_map(|(engine, is_chosen)| is_chosen.then_some(engine)).collect()
}

/// The bindings are generated from one description. So in `make ci` they take turns with the scenarios of a file,
/// and each plays the others in `make ci-long`. So do SQLite and Postgres, which run the same rules as memory.
fn tier_of(language: Language, scenario: &Scenario, number: usize, engine: Engine, mode: Mode) -> Tier {
    if scenario.real_time {
        return Tier::Full;
    }
    if mode == Mode::Parts {
        return match engine {
            Engine::Memory => Tier::Ci,
            Engine::Cluster => Tier::Long,
            _ => Tier::Full,
        };
    }
    let is_quick = language == Language::Rust && !scenario.disturbs_processes();
    match engine {
        Engine::Memory | Engine::Redis if is_quick => Tier::Test,
        Engine::Sentinel | Engine::Cluster => Tier::Long,
        Engine::Sqlite | Engine::Postgres
            if is_quick && scenario.is_for("memory") && engine != SQL_ENGINES[number % SQL_ENGINES.len()] =>
        {
            Tier::Long
        }
        _ if language == Language::Rust || language == BINDINGS[number % BINDINGS.len()] => Tier::Ci,
        _ => Tier::Long,
    }
}

fn actors(language: Language, scenario: &Scenario, engine: Engine) -> Vec<String> {
    // Processes do not mode memory. And what can be played in one process needs no second interpreter:
    // `cross` has the languages apart.
    if engine == Engine::Memory || (!plays_on_all_engines(language) && scenario.is_for("memory")) {
        return vec!["a".to_owned()];
    }
    let mut actors: Vec<String> = scenario.steps.iter().map(|step| step.by.clone()).collect();
    actors.sort();
    actors.dedup();
    actors
}
