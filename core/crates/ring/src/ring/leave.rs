//! The graceful leave of a peer, and its timeouts.

use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};

use super::process::Process;
use super::{AGAIN, Ring};

/// For how many milliseconds a leave may make no progress. That fits into the 30 seconds that Kubernetes gives a pod by default.
const STALLED: u64 = 25_000;

/// After this time a leave warns that it is still under way: the process may be killed soon.
const LONG: Duration = Duration::from_secs(20);

/// How often it looks at its progress.
const LOOK: Duration = Duration::from_millis(100);

impl Ring {
    /// Leaves the ring: first, other peers get all that only this one has. So nothing is lost, also with one copy of each key. The last
    /// peer of a ring takes the data with it, or keeps it in its `data_dir`; any other empties that. With `lost=silent`, the last peer waits for members that may only be cut off.
    /// The peer takes calls until the others have its keys. Then new reads and writes fail with
    /// `Closed`, and it waits for those in flight.
    ///
    /// *Errors*: `Closed` if it has left already; `Timeout` after 25 seconds without progress, or after `leave_timeout` of the URL: the peer has ended then,
    /// as after [`Ring::close`]. *Cost*: as long as the others need to copy this peer's keys. It does not wait for a dead peer that the ring
    /// can do without.
    #[boxed]
    pub async fn leave(&self) -> Result<()> {
        let left = self.hand_over().await;
        self.withdraw_and_close().await;
        left.map_err(|error| error.at("ring.leave", ""))
    }

    /// Leaves the ring as [`Ring::leave`] does, unless this peer has ended. It never fails: a leave that runs out of time is logged.
    ///
    /// A peer with a `data_dir` stays a member instead: it waits for its calls in flight, and ends. Its next start continues from there.
    #[boxed]
    pub async fn quit(&self) {
        if self.has_disk() {
            let end = time::after(self.shared.url.timeout);
            while self.peer(Process::drain).is_ok_and(|is_drained| !is_drained) && time::now() < end {
                time::sleep(AGAIN).await;
            }
            return self.withdraw_and_close().await;
        }
        if let Err(error) = self.leave().await
            && error.kind() != ErrorKind::Closed
        {
            tracing::warn!(target: "ponos::ring", %error, "the peer has ended without handing over");
        }
    }

    async fn withdraw_and_close(&self) {
        if let Ok(withdrawn) = self.peer(|peer| peer.finder.withdraw()) {
            withdrawn.await;
        }
        self.close().await;
    }

    async fn hand_over(&self) -> Result<()> {
        let began = time::now();
        let mut left = self.peer(Process::leave)?;
        let mut has_warned = false;
        loop {
            tokio::select! {
                biased;
                left = &mut left => return left.map_err(|_| self.closed()),
                () = time::sleep(LOOK) => {}
            }
            let (partitions, stalled) =
                self.peer(|peer| (peer.model().unmoved(), peer.model().leave_stalled_for()))?;
            let why = match self.shared.leave_timeout {
                Some(limit) if time::since(began) >= limit => format!("leave_timeout={limit:?} has passed"),
                None if stalled >= STALLED => {
                    format!("the leave has made no progress for {} seconds", STALLED / 1_000)
                }
                _ => {
                    if time::since(began) >= LONG && !std::mem::replace(&mut has_warned, true) {
                        tracing::warn!(
                            target: "ponos::ring", partitions,
                            "the leave is still under way: if this process is killed first, it counts as a dead peer; give it a longer grace period"
                        );
                    }
                    continue;
                }
            };
            let cause = if self.peer(|peer| peer.model().is_stranded())? {
                "; it had given up all other members for their silence, and they may go on without its writes"
            } else {
                ""
            };
            let rest = if self.has_disk() { "is in its data_dir" } else { "is lost" };
            return Err(self.explain(Error::timeout(format!(
                "{why}, and this peer has ended with {partitions} partitions still to move: what only it had {rest}{cause}"
            ))));
        }
    }
}
