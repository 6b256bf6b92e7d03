//! Lets a read see the tasks that are still requests: it waits until they are applied, or applies them to its own snapshot.

use std::time::Duration;

use ponos_base::time;
use ponos_model::error::{Error, ErrorCode, Result};
use ponos_store::backend::{Backend, CatchUp};
use ponos_store::machine::Command;
use ponos_store::machine::requests::{self, Request};
use ponos_store::object::Object;

use super::Remote;
use crate::client::lane::behind;
use crate::server::{COMMIT_INTERVAL, Head, Interest, Poll, PollMode, Purpose, Requests};

/// For how long a refused write shows that the client may only read.
const READ_ONLY_VALID_FOR: Duration = Duration::from_secs(5);
/// With more requests, the applier is seconds behind.
const MAX_QUICK_REQUESTS: u64 = 10_000;

/// Requests that nobody applies, and the commit behind which they wait.
pub(super) struct Preview {
    pub(super) head: Head,
    pub(super) requests: Vec<(u64, Request)>,
}

impl Remote {
    pub(super) async fn await_requests(&self, need: CatchUp<'_>) -> Result<()> {
        let timeout = self.shared.timeout;
        let pool = match need {
            CatchUp::All => None,
            CatchUp::Pool(pool) | CatchUp::Acknowledged(pool) => Some(pool),
        };
        let Some((first, last)) = self.waiting(pool, false).await? else { return Ok(()) };
        if !matches!(need, CatchUp::Acknowledged(_)) {
            return self.apply_requests(pool, last, timeout * 3 / 4).await;
        }
        if last.saturating_sub(first) <= MAX_QUICK_REQUESTS
            && self.apply_requests(pool, last, timeout / 2).await.is_ok()
        {
            return Ok(());
        }
        match self.waiting(pool, true).await? {
            // While the turn is vacant, a read has its preview.
            Some((first_direct, last_direct)) if first_direct <= last && !self.lacks_applier().await? => {
                self.apply_requests(pool, last_direct.min(last), timeout / 4).await
            }
            _ => Ok(()),
        }
    }

    /// The numbers of the first and the last request that waits, of one pool or of all objects.
    async fn waiting(&self, pool: Option<&Object>, only_direct: bool) -> Result<Option<(u64, u64)>> {
        let server = &self.shared.server;
        let all = self.fetch(&[], Purpose::CatchUp).await?.requests;
        match all.zip(pool.filter(|_| server.takes_direct_requests())) {
            Some(((lowest, _), pool)) => {
                server
                    .waiting_requests(&Requests { pool: requests::key_of_pool(pool), lowest, only_direct })
                    .await
            }
            None => Ok(all.filter(|_| !only_direct)),
        }
    }

    /// Whether requests wait while the turn is vacant.
    async fn lacks_applier(&self) -> Result<bool> {
        Ok(self.fetch(&[], Purpose::Query).await?.requests.is_some())
    }

    /// Waits until the requests up to this one are applied. A client with the right to write applies them itself.
    pub(super) async fn apply_requests(
        &self,
        pool: Option<&Object>,
        last: u64,
        patience: Duration,
    ) -> Result<()> {
        let applied = async {
            loop {
                let has_applied = self.ping().await;
                if self.waiting(pool, false).await?.is_none_or(|(first, _)| first > last) {
                    return Ok(());
                }
                if !has_applied && self.lacks_applier().await? {
                    return Err(Error::unavailable(
                        "added tasks or events wait in the inbox, and this client may not apply them: start a worker, or use its role",
                    ));
                }
            }
        };
        tokio::select! {
            biased;
            applied = applied => applied,
            () = time::sleep_awake(time::awake() + patience) => Err(self.shared.server.outage().unwrap_or_else(behind)),
        }
    }

    /// Has the applier commit now, or takes its turn. Returns whether that has worked.
    async fn ping(&self) -> bool {
        if self.read_only_until.lock().is_some_and(|until| time::awake() < until) {
            time::sleep_awake(time::awake() + COMMIT_INTERVAL).await;
            return false;
        }
        let Err(error) = self.apply(Command::Ping).await else { return true };
        if error.has_code(ErrorCode::Forbidden) || error.has_code(ErrorCode::ReadOnlyServer) {
            *self.read_only_until.lock() = Some(time::awake() + READ_ONLY_VALID_FOR);
        }
        false
    }

    /// The first page of the requests that wait.
    pub(super) async fn preview(&self) -> Option<Preview> {
        let poll = Poll {
            after: None,
            client: self.shared.subscriber.id(),
            channels: Vec::new(),
            patience: Some(Duration::ZERO),
            interest: Interest::Nothing,
            mode: PollMode::Overlapped,
        };
        let polled = self.shared.server.poll(&poll).await.ok()?;
        Some(Preview { head: polled.head, requests: polled.inbox?.requests })
    }
}
