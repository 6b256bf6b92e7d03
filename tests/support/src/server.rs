//! A redis-server on a free loopback port, stopped by the process that holds it.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::ports::free_port;
use crate::programs::redis_server;
use crate::tiers::require_marker;

const PATIENCE: Duration = Duration::from_secs(20);

/// A running redis-server, without persistence unless its arguments say so.
#[derive(Debug)]
pub struct RedisServer {
    child: Option<Child>,
    port: u16,
    arguments: Vec<String>,
    /// Its working directory, for the files that cluster nodes, sentinels and replicas write.
    folder: PathBuf,
}

impl RedisServer {
    /// Starts one; panics if there is none to start, because then nothing can be tested.
    #[must_use]
    pub fn start() -> Self {
        Self::with(&[])
    }

    /// Starts one with further arguments, such as `["--maxmemory", "10mb"]`.
    #[must_use]
    pub fn with(arguments: &[&str]) -> Self {
        Self::configured("", arguments)
    }

    /// Starts a sentinel with these lines in its file.
    #[must_use]
    pub fn sentinel(config: &str) -> Self {
        Self::configured(config, &["--sentinel"])
    }

    fn configured(config: &str, arguments: &[&str]) -> Self {
        let (port, arguments) =
            (free_port(), arguments.iter().map(|argument| (*argument).to_owned()).collect());
        let folder = std::env::temp_dir().join(format!("ponos-redis-{}-{port}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder for the server");
        std::fs::write(folder.join("redis.conf"), config).expect("a file for the server");
        let mut server = Self { child: None, port, arguments, folder };
        server.launch();
        server
    }

    /// Its port on 127.0.0.1.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Its host and port.
    #[must_use]
    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// Its URL.
    #[must_use]
    pub fn url(&self) -> String {
        format!("redis://127.0.0.1:{}", self.port)
    }

    /// The text of a file in its working directory, such as that of `--logfile`.
    #[must_use]
    pub fn file(&self, name: &str) -> String {
        std::fs::read_to_string(self.folder.join(name)).expect("the server has written the file")
    }

    /// Whether the program can speak TLS: one that cannot stops at the first of these words, the other at the second.
    #[must_use]
    pub fn speaks_tls() -> bool {
        let tried = Command::new(redis_server()).args(["--tls-replication", "no", "--port", "none"]).output();
        let tried = tried.unwrap_or_else(|error| panic!("redis-server cannot be started: {error}"));
        let said = [tried.stdout, tried.stderr].concat();
        !String::from_utf8_lossy(&said).contains(">>> 'tls-replication")
    }

    /// Kills it (SIGKILL) and waits for its end.
    pub fn kill(&mut self) {
        require_marker("it kills a process");
        self.end();
    }

    /// Ends it when its test is over.
    pub(crate) fn end(&mut self) {
        if let Some(mut child) = self.child.take() {
            child.kill().expect("the server can be killed");
            child.wait().expect("the server ends");
        }
    }

    /// Starts it on the same port: empty, unless its arguments have it save what it holds.
    pub fn restart(&mut self) {
        self.kill();
        self.launch();
    }

    fn launch(&mut self) {
        let program = redis_server();
        let port = self.port.to_string();
        let child = Command::new(program)
            .arg(self.folder.join("redis.conf"))
            .arg("--dir")
            .arg(&self.folder)
            .args(["--port", &port, "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"])
            .args(["--loglevel", "warning"])
            .args(&self.arguments)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()
            .unwrap_or_else(|error| panic!("{} cannot be started: {error}", program.display()));
        self.child = Some(child);
        let start = Instant::now();
        while self.try_command(&["PING"]).is_none() {
            assert!(start.elapsed() < PATIENCE, "redis-server does not answer on port {port}");
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    /// Stops it without ending it (SIGSTOP): connections stay open and nothing answers.
    pub fn pause(&self) {
        pause(self.id(), true);
    }

    /// Lets it go on.
    pub fn resume(&self) {
        pause(self.id(), false);
    }

    /// Sends a command on a connection of its own and gives the raw answer.
    #[must_use]
    pub fn command(&self, words: &[&str]) -> String {
        self.try_command(words).expect("the server answers")
    }

    /// As [`RedisServer::command`], for words with spaces between them.
    ///
    /// # Panics
    /// If the server refuses it.
    pub fn run(&self, line: &str) -> String {
        let answer = self.command(&line.split(' ').collect::<Vec<_>>());
        assert!(!answer.starts_with('-'), "{line}: {answer}");
        answer
    }

    /// Deletes all keys that match a pattern of `KEYS`.
    pub fn delete_keys(&self, pattern: &str) {
        let script = "for _, key in ipairs(redis.call('KEYS', ARGV[1])) do redis.call('DEL', key) end";
        let _ = self.command(&["EVAL", script, "0", pattern]);
    }

    fn try_command(&self, words: &[&str]) -> Option<String> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port)).ok()?;
        stream.set_read_timeout(Some(PATIENCE)).ok()?;
        let mut request = format!("*{}\r\n", words.len());
        for word in words {
            request += &format!("${}\r\n{word}\r\n", word.len());
        }
        stream.write_all(request.as_bytes()).ok()?;
        // Sentinels have no QUIT, but every server hangs up after bytes that are no command.
        // Redis 8.8 overlooks them behind a command that blocks, such as FLUSHALL, so the answer has to begin first.
        let mut answer = vec![0];
        stream.read_exact(&mut answer).ok()?;
        stream.write_all(b"*x\r\n").ok()?;
        stream.read_to_end(&mut answer).ok()?;
        let answer = String::from_utf8_lossy(&answer).into_owned();
        let answer =
            answer.rsplit_once("-ERR Protocol error").map_or(&answer[..], |(answer, _)| answer).to_owned();
        (!answer.starts_with("-LOADING") && !answer.is_empty()).then_some(answer)
    }

    fn id(&self) -> u32 {
        self.child.as_ref().expect("the server runs").id()
    }
}

/// Has a process of ours stand still (SIGSTOP), or go on: it is not ended, and its connections stay open.
///
/// # Panics
/// If there is none.
pub fn pause(process: u32, stands: bool) {
    require_marker("it stops a process");
    signal(process, if stands { libc::SIGSTOP } else { libc::SIGCONT });
}

#[allow(unsafe_code, reason = "the standard library sends no signals but SIGKILL")]
pub(crate) fn signal(process: u32, signal: i32) {
    let pid = i32::try_from(process).expect("a pid");
    // SAFETY: kill has no memory effects, and the pid is that of a child that is not reaped yet.
    let sent = unsafe { libc::kill(pid, signal) };
    assert_eq!(sent, 0, "the signal is sent");
}

impl Drop for RedisServer {
    fn drop(&mut self) {
        self.end();
        drop(std::fs::remove_dir_all(&self.folder));
    }
}
