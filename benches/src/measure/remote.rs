//! A peer of a ring, or an echo, in a process of its own: this program once more.
#![allow(clippy::print_stdout, reason = "that is how it answers")]

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use ponos::Result;
use ponos::ring::Ring;
use ponos_test_support::spent;

use super::echo;

/// The argument with which this program only does [`serve`].
pub const PEER: &str = "--ring-peer";

/// Is a peer until its input ends. For each line of that it prints its processor time in nanoseconds.
///
/// # Errors
/// Those of the join.
pub async fn serve(url: &str) -> Result<()> {
    let _ring = if let Some(address) = url.strip_prefix(echo::SCHEME) {
        tokio::spawn(echo::serve(address.to_owned()));
        None
    } else {
        Some(Ring::join(url).await?)
    };
    answer_parent();
    Ok(())
}

/// Blocks the main thread until the input ends. The peer runs on the threads of the runtime.
pub(super) fn answer_parent() {
    std::io::stdin().lines().map_while(std::io::Result::ok).for_each(|_| println!("{}", spent().as_nanos()));
}

/// Such a process. It ends when this is dropped.
pub(super) struct Remote(Child);

impl Remote {
    pub(super) fn start(url: &str) -> Self {
        Self::with(&[PEER, url])
    }

    pub(super) fn with(arguments: &[&str]) -> Self {
        let mut command = Command::new(std::env::current_exe().expect("this program has a file"));
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        Self(command.spawn().expect("it starts"))
    }

    /// The processor time that it has used.
    pub(super) fn spent(&mut self) -> Duration {
        let (input, output) = self.0.stdin.as_mut().zip(self.0.stdout.as_mut()).expect("they are pipes");
        let mut line = String::new();
        writeln!(input).and_then(|()| BufReader::new(output).read_line(&mut line)).expect("it is there");
        Duration::from_nanos(line.trim().parse().expect("a number"))
    }
}

impl Drop for Remote {
    fn drop(&mut self) {
        let _ = self.0.wait(); // which closes its input first
    }
}
