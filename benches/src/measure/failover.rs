//! A worker is killed while it runs a task, and another one starts at once: how long until the task runs again, at default settings.
//!
//! With `PONOS_HOLD` set, each program is a worker whose handler prints `started` and never returns. If it is `first`, the program also
//! adds the task.

use std::convert::Infallible;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use ponos::Ponos;
use ponos::pool::{Handlers, Job};

use crate::peers::Peer;
use crate::sample::Sample;

/// The argument with which this program only does [`hold`].
pub const HOLD: &str = "--hold";

/// How long a task may take to start.
const PATIENCE: Duration = Duration::from_secs(180);

/// How long the task runs before its worker is killed.
const RUNS: Duration = Duration::from_millis(2_500);

/// A worker, with what has started it: `go run` has a child. Both are killed when this is dropped.
struct Holder(Child);

impl Holder {
    /// Starts one, and waits until it runs the task.
    fn start(mut command: Command, role: &str) -> Result<Self, String> {
        command.env("PONOS_HOLD", role).stdout(Stdio::piped()).process_group(0);
        let mut holder = Self(command.spawn().map_err(|error| error.to_string())?);
        let (lines, (tell, started)) = (holder.0.stdout.take().map(BufReader::new), mpsc::channel());
        std::thread::spawn(move || {
            let mut lines = lines.into_iter().flat_map(BufRead::lines).map_while(Result::ok);
            lines.any(|line| line == "started").then(|| tell.send(()))
        });
        started
            .recv_timeout(PATIENCE)
            .map_err(|why| format!("the {role} worker has not started the task: {why}"))?;
        Ok(holder)
    }
}

impl Drop for Holder {
    fn drop(&mut self) {
        drop(Command::new("kill").args(["-KILL", "--", &format!("-{}", self.0.id())]).status());
        drop(self.0.wait());
    }
}

/// Measures it for one program.
///
/// # Errors
/// Why the program was not run, or that the task did not start.
pub fn measure(peer: &Peer, root: &Path) -> Result<Sample, String> {
    let server = peer.server(root)?;
    let first = Holder::start(peer.command(&server), "first")?;
    std::thread::sleep(RUNS);
    drop(first);
    let killed = Instant::now();
    let _second = Holder::start(peer.command(&server), "second")?;
    Ok(Sample { ms: Some(killed.elapsed().as_secs_f64() * 1e3), ..Sample::new("failover", &[]) })
}

/// Our own worker, on the server at this port.
///
/// # Errors
/// Those of the calls.
#[allow(clippy::print_stdout, reason = "that is how it says that the task has started")]
pub async fn hold(port: &str) -> ponos::Result<()> {
    let pool = Ponos::open(&format!("redis://127.0.0.1:{port}")).await?.pool("hold").await?;
    let hold = |_: Job| {
        println!("started");
        std::future::pending::<Result<(), Infallible>>()
    };
    let worker = pool.work(Handlers::new().on("work", hold)).await?;
    if std::env::var("PONOS_HOLD").is_ok_and(|role| role == "first") {
        pool.enqueue("work", "").await?;
    }
    worker.ended().await;
    Ok(())
}
