//! The other programs of the comparison: each prints its samples as JSON lines.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::measure::failover::HOLD;
use crate::sample::Sample;
use crate::server::{Kind, Server};
use crate::work::{Plan, Work};

/// A program to run.
#[derive(Debug)]
pub struct Peer {
    /// Its name in the results.
    pub name: &'static str,
    program: PathBuf,
    /// With `{port}` for the server's.
    arguments: Vec<String>,
    folder: PathBuf,
    server: Kind,
    /// What must be there for it to run, and what brings it.
    needs: (PathBuf, &'static str),
    environment: Vec<(String, String)>,
}

/// The peers, the raw limits, and the bindings of Ponos as installed under target/installed.
#[must_use]
pub fn all(root: &Path, work: Work, plan: &Plan) -> Vec<Peer> {
    let root = root.canonicalize().unwrap_or_else(|_| root.to_owned());
    let beside = match work {
        Work::Maps | Work::Calls => vec![pulse(&root, work), raw_redis(&root, work)],
        Work::Servers => vec![pulse(&root, work)],
        Work::Jvm => vec![kotlin(&root)],
        Work::Operator | Work::Shards => return Vec::new(),
        Work::Streams => vec![pulse(&root, work), raw_redis(&root, work), nats(&root)],
        Work::Pools => {
            let python = ["dramatiq", "celery"].map(|name| python_queue(&root, name));
            [pulse(&root, work), asynq(&root), bullmq(&root), arq(&root)].into_iter().chain(python).collect()
        }
        Work::Queues => ["ponos node", "bullmq", "ponos go", "asynq"].map(|name| queue(&root, name)).into(),
        Work::Durable => durable(&root),
        Work::Sqlite => sqlite(&root),
        Work::Postgres => postgres(&root),
        Work::Apps if !plan.apps.is_empty() => return apps(&root, plan),
        Work::Apps => apps(&root, plan),
        Work::Rings => vec![raw_redis(&root, work), olric(&root)],
    };
    beside.into_iter().chain(bindings(&root, work)).collect()
}

/// Workers that hold a task for ever, for [`failover`](crate::measure::failover). arq is left out: it waits for over five minutes.
#[must_use]
pub fn holders(root: &Path) -> Vec<Peer> {
    let root = root.canonicalize().unwrap_or_else(|_| root.to_owned());
    let ours =
        Peer::new("ponos rust", &std::env::current_exe().unwrap_or_default(), &root, &[HOLD, "{port}"]);
    vec![ours, pulse(&root, Work::Pools), asynq(&root), bullmq(&root)]
}

/// A task queue under load. The script finds or builds the programs of each.
fn queue(root: &Path, name: &'static str) -> Peer {
    Peer::new(
        name,
        Path::new("node"),
        &root.join("benches/queues"),
        &["run.mjs", "--system", name, "--port", "{port}"],
    )
}

fn raw_redis(root: &Path, work: Work) -> Peer {
    let program = root.join("benches/peers/redis_raw.sh");
    let peer = Peer::new("raw redis", &program, root, &[work.word(), "{port}"]);
    if work != Work::Maps {
        return peer;
    }
    let script = write_script(root);
    let script_arguments = std::iter::once(script.display().to_string()).chain(one_set());
    let arguments = peer.arguments.iter().cloned().chain(script_arguments).collect();
    Peer { arguments, needs: (script, "the scripts of the core"), ..peer }
}

fn pulse(root: &Path, work: Work) -> Peer {
    let folder = root.join("benches/peers/pulse");
    let mut arguments = vec!["run", ".", "-redis", "127.0.0.1:{port}", "-bench"];
    match work {
        Work::Calls => arguments.extend(["set,publish,consume", "-bytes", "10000", "-backlog", "20000"]),
        _ => arguments.push(work.word()),
    }
    Peer::new("pulse", Path::new("go"), &folder, &arguments)
}

fn apps(root: &Path, plan: &Plan) -> Vec<Peer> {
    let go = |name, folder, arguments: &[&str]| {
        Peer::new(name, Path::new("go"), &root.join("benches/peers").join(folder), arguments)
    };
    let broker = |name, system| go(name, "pubsub", &["run", ".", system, "127.0.0.1:{port}"]);
    let peers = [
        ("limiter", go("gubernator", "gubernator", &["run", "."])),
        ("pubsub", Peer { server: Kind::Nats, ..broker("core NATS", "nats") }),
        ("pubsub", broker("Redis", "redis")),
    ];
    peers.into_iter().filter(|(app, _)| plan.has(app)).map(|(_, peer)| peer).collect()
}

fn kotlin(root: &Path) -> Peer {
    let folder = root.join("target/installed/kotlin/bench");
    let peer = Peer::new(
        "ponos kotlin",
        Path::new("java"),
        &folder,
        &["@options", "bench.CallsKt", "redis://127.0.0.1:{port}"],
    );
    Peer { needs: (folder, "make package"), ..peer }
}

fn olric(root: &Path) -> Peer {
    Peer::new("olric", Path::new("go"), &root.join("benches/peers/olric"), &["run", "."])
}

fn nats(root: &Path) -> Peer {
    let folder = root.join("benches/peers/nats");
    let peer = Peer::new("nats", Path::new("go"), &folder, &["run", ".", "-nats", "127.0.0.1:{port}"]);
    Peer { server: Kind::Nats, ..peer }
}

fn asynq(root: &Path) -> Peer {
    let folder = root.join("benches/peers/asynq");
    Peer::new("asynq", Path::new("go"), &folder, &["run", ".", "-redis", "127.0.0.1:{port}"])
}

fn bullmq(root: &Path) -> Peer {
    let (program, folder) = (root.join("benches/peers/bullmq.mjs"), root.join("target/peers"));
    copy(&program, &folder.join("bullmq.mjs"));
    let peer = Peer::new("bullmq", Path::new("node"), &folder, &["bullmq.mjs", "{port}"]);
    Peer { needs: (folder.join("node_modules/bullmq"), "tools/bench/run.sh"), ..peer }
}

fn arq(root: &Path) -> Peer {
    let folder = root.join("target/peers/arq");
    copy(&root.join("benches/peers/arq_tasks.py"), &folder.join("arq_tasks.py"));
    let peer = Peer::new("arq", Path::new("python3"), &folder, &["arq_tasks.py", "{port}"]);
    Peer { needs: (folder.join("arq"), "tools/bench/run.sh"), ..peer }
}

fn python_queue(root: &Path, name: &'static str) -> Peer {
    let folder = root.join("target/peers").join(name);
    copy(&root.join("benches/peers/python_queues.py"), &folder.join("python_queues.py"));
    let peer = Peer::new(name, Path::new("python3"), &folder, &["python_queues.py", name, "{port}"]);
    Peer { needs: (folder.join(name), "tools/bench/run.sh"), ..peer }
}

/// A program in a folder of `benches`, on the installed Python package.
fn our_python(root: &Path, folder: &str, name: &'static str, arguments: &[&str]) -> Peer {
    let python = root.join("target/installed/python/bin/python");
    let peer = Peer::new(name, &python, &root.join("benches").join(folder), arguments);
    Peer { needs: (python, "make package"), ..peer }
}

/// The program of a peer in such a folder, on the packages that are installed for that peer.
fn their_python(root: &Path, folder: &str, name: &'static str) -> Peer {
    let packages = root.join("target/peers").join(name);
    let environment = vec![("PYTHONPATH".to_owned(), packages.display().to_string())];
    let program = format!("with_{name}.py");
    let peer = Peer::new(name, Path::new("python3"), &root.join("benches").join(folder), &[&program]);
    Peer { needs: (packages, "tools/bench/run.sh"), environment, ..peer }
}

/// Durable functions. Each program starts the server that it needs.
fn durable(root: &Path) -> Vec<Peer> {
    let on_postgres = ["with_ponos.py", "--declared", "--engine", "postgres"];
    vec![
        our_python(root, "durable", "ponos python", &["with_ponos.py", "--declared"]),
        our_python(root, "durable", "ponos python, postgres", &on_postgres),
        our_python(root, "durable", "ponos output", &["output.py"]),
        our_python(root, "durable", "ponos output, postgres", &["output.py", "--engine", "postgres"]),
        their_python(root, "durable", "temporal"),
        their_python(root, "durable", "dbos"),
    ]
}

/// Tasks on a SQLite file. Each program makes the files that it needs.
fn sqlite(root: &Path) -> Vec<Peer> {
    let unflushed = ["with_ponos.py", "--sync", "normal", "--parts", "enqueue", "process"];
    vec![
        their_python(root, "sqlite", "huey"),
        our_python(root, "sqlite", "ponos python", &["with_ponos.py"]),
        our_python(root, "sqlite", "ponos python, sync=normal", &unflushed),
    ]
}

/// Tasks on Postgres. Each program starts the servers that it needs.
fn postgres(root: &Path) -> Vec<Peer> {
    let system = |name: &'static str, more: &[&str]| {
        our_python(root, "postgres", name, &[&["measure.py", name, "backlog", "wait"], more].concat())
    };
    let on_loopback = |label: &'static str, name: &str, more: &[&str]| {
        our_python(
            root,
            "postgres",
            label,
            &[
                &[
                    "measure.py",
                    "--loopback",
                    name,
                    "backlog",
                    "steady",
                    "enqueue",
                    "enqueue_alone",
                    "deployment",
                    "idle",
                ],
                more,
            ]
            .concat(),
        )
    };
    vec![
        on_loopback("river, loopback", "river", &[]),
        on_loopback("ponos go, loopback", "ponos go", &["few_workers", "many_workers", "overload"]),
        system("river", &["steady", "enqueue", "deployment"]),
        system("ponos go", &["steady", "enqueue", "deployment", "sql", "snapshot"]),
        system("graphile-worker", &["--retained", "0"]),
        system("bullmq", &["--tasks", "8000", "--retained", "0"]),
        system("ponos node", &[]),
    ]
}

/// The bindings that have a program for this work.
fn bindings(root: &Path, work: Work) -> Vec<Peer> {
    let installed = root.join("target/installed");
    let (go, node) = (installed.join("go"), installed.join("node"));
    let python = installed.join("python/bin/python");
    let programs = root.join("benches/bindings");
    let (package, url, file) = ("make package", "redis://127.0.0.1:{port}", work.file());

    let source = |name: String| Some(programs.join(name)).filter(|source| source.exists());
    let mut peers = Vec::new();
    if let Some(source) = source(format!("{file}.py")) {
        let peer = Peer::new("ponos python", &python, &installed, &[&source.display().to_string(), url]);
        let environment = vec![("PYTHONPATH".to_owned(), installed.join("clients").display().to_string())];
        peers.push(Peer { needs: (python, package), environment, ..peer });
    }
    if let Some(source) = source(format!("{file}.mjs")) {
        let script = format!("bench-{file}.mjs");
        copy(&source, &node.join(&script));
        let peer = Peer::new("ponos node", Path::new("node"), &node, &[&script, url]);
        peers.push(Peer { needs: (node.join(script), package), ..peer });
    }
    if let Some(source) = source(format!("go/{file}/main.go")) {
        let folder = format!("bench-{file}");
        copy(&source, &go.join(&folder).join("main.go"));
        let peer = Peer::new("ponos go", Path::new("go"), &go, &["run", &format!("./{folder}"), url]);
        let environment = vec![("GOENV".to_owned(), go.join("goenv").display().to_string())];
        peers.push(Peer { needs: (go.join(folder), package), environment, ..peer });
    }
    peers
}

/// Puts a program where its package is found: an import is looked for upwards from the file that has it.
fn copy(from: &Path, to: &Path) {
    if let Some(folder) = to.parent().filter(|folder| folder.parent().is_some_and(Path::exists)) {
        // What is missing shows when the program is run.
        drop(std::fs::create_dir_all(folder).and_then(|()| std::fs::copy(from, to)));
    }
}

/// The arguments of `set.lua` for one set, after the number of its keys.
fn one_set() -> impl Iterator<Item = String> {
    let head = ["2", "ponos:{raw}:h", "ponos:{raw}:log", "ponos:{raw}:c", "bytes", &"n".repeat(48)]
        .map(str::to_owned);
    // The key, its change up to the value, and the rest: as long as the engine's own, whatever their bytes.
    let (front, rest) = ("f".repeat(48), "v".repeat(109));
    // The key of the fence, the epoch and the server's run.
    let for_prelude = ["ponos:{raw}:h:fence-0123456789abcdef:h-", "0", "0"].map(str::to_owned);
    head.into_iter().chain(["key-__rand_int__".to_owned(), front, rest]).chain(for_prelude)
}

/// The script for sets, as the engine sends it. A command line has no zero bytes, so its packed numbers are put into its text.
fn write_script(root: &Path) -> PathBuf {
    let scripts = ponos::engine::redis::scripts();
    let script =
        scripts.into_iter().find(|(name, _)| *name == "SET").map_or_else(String::new, |(_, text)| text);
    let numbers = [10_000_u64, 64 << 20, 1 << 20, 0, 0, 1].map(u64::to_be_bytes);
    let escaped = numbers.as_flattened().iter().map(|byte| format!("\\{byte}")).collect::<Vec<_>>().concat();
    let path = root.join("target/bench-set.lua");
    // A script that is missing shows when the peer is run.
    drop(std::fs::write(&path, script.replace("ARGV[3]", &format!("'{escaped}'"))));
    path
}

impl Peer {
    /// A program that needs nothing but the tree, and a redis-server.
    fn new(name: &'static str, program: &Path, folder: &Path, arguments: &[&str]) -> Self {
        Self {
            name,
            program: program.to_owned(),
            arguments: arguments.iter().map(|argument| (*argument).to_owned()).collect(),
            folder: folder.to_owned(),
            server: Kind::Redis,
            needs: (folder.to_owned(), "the tree"),
            environment: Vec::new(),
        }
    }

    /// A server for it that has seen nothing else.
    pub(crate) fn server(&self, root: &Path) -> Result<Server, String> {
        let (path, source) = &self.needs;
        if !path.exists() {
            return Err(format!("{} is missing; {source} brings it", path.display()));
        }
        Server::start(self.server, root)
    }

    /// What runs it on this server.
    pub(crate) fn command(&self, server: &Server) -> Command {
        let port = server.port().to_string();
        let mut command = Command::new(&self.program);
        command.current_dir(&self.folder);
        command.args(self.arguments.iter().map(|argument| argument.replace("{port}", &port)));
        for (name, value) in &self.environment {
            command.env(name, value).env_remove("GOPROXY").env_remove("GOFLAGS").env_remove("GONOSUMDB");
        }
        command
    }

    /// Runs it on a server of its own, and reads its samples.
    ///
    /// # Errors
    /// Why it was not run, or what it said when it failed.
    pub fn run(&self, root: &Path) -> Result<Vec<Sample>, String> {
        let server = self.server(root)?;
        let output = self.command(&server).output().map_err(|error| error.to_string())?;
        if !output.status.success() {
            return Err(format!("{}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
        }
        let lines = String::from_utf8_lossy(&output.stdout);
        let samples = lines.lines().filter(|line| line.starts_with('{'));
        samples.map(|line| serde_json::from_str(line).map_err(|error| format!("{line}: {error}"))).collect()
    }
}
