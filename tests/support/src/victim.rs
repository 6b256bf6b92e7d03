//! A process that can be killed: one test of the same file, run by itself.

use std::ffi::OsStr;
use std::process::{Child, Command, Stdio};

use crate::line::Line;
use crate::network::APART;
use crate::server::pause;
use crate::tiers::require_marker;

/// The variable with the url that the process is to open.
const URL: &str = "PONOS_TEST_URL";

/// An ignored test in a process of its own; dropped, it is killed.
#[derive(Debug)]
pub struct Victim(Child);

impl Victim {
    /// Runs the ignored test of this name of the same file.
    ///
    /// # Panics
    /// If it cannot be started.
    #[must_use]
    pub fn start(test: &str, url: &str) -> Self {
        Self::run(&[], test, url)
    }

    /// As [`Victim::start`], in a network of its own at the end of a line.
    ///
    /// # Panics
    /// If it cannot be started, or the line not be laid.
    #[must_use]
    pub fn start_apart(line: &Line, test: &str, url: &str) -> Self {
        let victim = Self::run(&APART, test, url);
        line.lay(victim.0.id());
        victim
    }

    fn run(before: &[&str], test: &str, url: &str) -> Self {
        require_marker("it kills a process");
        assert!(test.contains("::victim_"), "nextest leaves out {test} only if its name begins with victim_");
        let program = std::env::current_exe().expect("a test knows its program");
        let mut words = before.iter().map(AsRef::<OsStr>::as_ref).chain([program.as_os_str()]);
        let mut command = Command::new(words.next().expect("there is a program"));
        command.args(words);
        command.args(["--exact", test, "--ignored", "--nocapture", "--test-threads", "1"]);
        command.env(URL, url).stdout(Stdio::null()).stderr(Stdio::null());
        Self(command.spawn().expect("a test can be run again"))
    }

    /// The url that it was given, for the process itself. There is none under `cargo test -- --ignored`,
    /// where a victim has to return, because no test would kill it.
    #[must_use]
    pub fn url() -> Option<String> {
        std::env::var(URL).ok()
    }

    /// Stops it without ending it (SIGSTOP): its connections stay open.
    pub fn pause(&self) {
        pause(self.0.id(), true);
    }

    /// Lets it go on.
    pub fn resume(&self) {
        pause(self.0.id(), false);
    }

    /// The most memory that it has had resident so far, in bytes.
    ///
    /// # Panics
    /// If it has ended.
    #[must_use]
    pub fn peak_memory(&self) -> usize {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.0.id())).expect("it runs");
        let peak = status.split_whitespace().skip_while(|word| *word != "VmHWM:").nth(1);
        peak.and_then(|kib| kib.parse::<usize>().ok()).expect("it runs") << 10
    }

    /// Kills it, at once, and waits until it is gone.
    pub fn kill(self) {}
}

impl Drop for Victim {
    fn drop(&mut self) {
        let killed = self.0.kill().and_then(|()| self.0.wait());
        assert!(killed.is_ok() || std::thread::panicking(), "a process of ours can be killed: {killed:?}");
    }
}
