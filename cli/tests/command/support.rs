//! Runs the binary. It blocks the test's thread, so tests use a runtime with several threads.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Output, Stdio};
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use ponos::Ponos;
use ponos_test_support::RedisServer;
use serde_json::Value;

/// The output of a command.
#[derive(Debug)]
pub(crate) struct Ran {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// The command for a server. `line` is split at spaces, except within single quotes.
pub(crate) fn command(url: &str, line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ponos"));
    for (at, part) in line.split('\'').enumerate() {
        if at % 2 == 1 {
            command.arg(part)
        } else {
            command.args(part.split_whitespace())
        };
    }
    command.env_clear().env("PONOS_URL", url).stdin(Stdio::null());
    command
}

pub(crate) fn run(url: &str, line: &str) -> Ran {
    ran(command(url, line).output().unwrap())
}

fn ran(output: Output) -> Ran {
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    Ran { code: output.status.code().unwrap(), out, err }
}

/// A server of the test's own, and a client that plays the user's program.
pub(crate) struct Site {
    pub(crate) client: Ponos,
    pub(crate) server: RedisServer,
}

impl Site {
    pub(crate) async fn start() -> Self {
        let server = RedisServer::start();
        Self { client: Ponos::open(&server.url()).await.unwrap(), server }
    }

    /// The output of a command that has to succeed.
    #[track_caller]
    pub(crate) fn ok(&self, line: &str) -> String {
        let ran = run(&self.server.url(), line);
        assert_eq!(ran.code, 0, "ponos {line}: {ran:?}");
        ran.out
    }

    #[track_caller]
    pub(crate) fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.ok(&format!("--json {line}"))).unwrap()
    }

    /// The command has to end with this exit code, and its error has to contain `said`.
    #[track_caller]
    pub(crate) fn fails(&self, line: &str, code: i32, said: &str) {
        let ran = run(&self.server.url(), line);
        assert!(ran.code == code && ran.err.contains(said), "ponos {line}: {ran:?}");
    }

    /// Starts a command that goes on until it is dropped.
    pub(crate) fn spawn(&self, line: &str) -> Running {
        Running::start(&mut command(&self.server.url(), line))
    }
}

pub(crate) struct Running {
    child: Child,
    lines: Receiver<String>,
}

impl Running {
    pub(crate) fn start(command: &mut Command) -> Self {
        let (reader, writer) = std::io::pipe().unwrap();
        let child = command.stdout(writer.try_clone().unwrap()).stderr(writer).spawn().unwrap();
        let (sender, lines) = sync_channel(1_000);
        let mut output = BufReader::new(reader).lines().map_while(Result::ok);
        std::thread::spawn(move || output.try_for_each(|line| sender.send(line)));
        Self { child, lines }
    }

    /// Waits for the next line of standard output or standard error.
    #[track_caller]
    pub(crate) fn line(&self) -> String {
        self.lines.recv_timeout(Duration::from_secs(40)).expect("the command prints a line")
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// One field of each row.
pub(crate) fn column(rows: &Value, field: &str) -> Vec<Value> {
    rows.as_array().unwrap().iter().map(|row| row[field].clone()).collect()
}

/// The output of a command that gets `input` on its standard input.
pub(crate) fn run_with(url: &str, line: &str, input: &[u8]) -> Ran {
    let mut child = command(url, line)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdin.take().unwrap().write_all(input)); // it may refuse before it has read all
    ran(child.wait_with_output().unwrap())
}

/// An empty folder, which is removed at the end.
pub(crate) struct Folder(String);

impl Folder {
    pub(crate) fn new(name: &str) -> Self {
        // Command lines are split at spaces, which the path of a clone may have.
        let path = format!("{}/ponos-{name}-{}", std::env::temp_dir().display(), std::process::id());
        std::fs::create_dir_all(&path).unwrap();
        Self(path)
    }

    pub(crate) fn path(&self, file: &str) -> String {
        format!("{}/{file}", self.0)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
