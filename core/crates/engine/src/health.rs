//! Why a client cannot use its store. The client's status, its log and its errors all come from here.

use std::sync::atomic::{AtomicBool, Ordering};

use ponos_model::error::{Error, ErrorCode};
use tokio::sync::watch;

use crate::ClientStatus;

/// The most causes that are logged in one outage.
const MAX_LOGGED_CAUSES: usize = 8;

/// What a call needs of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// Any answer.
    Read,
    /// A commit.
    Write,
}

#[derive(Debug)]
struct Outage {
    cause: Error,
    /// What has to succeed to end it.
    needs: Access,
    logged: Vec<String>,
}

/// The outage of a store, if there is one.
#[derive(Debug, Default)]
pub struct Health {
    outage: watch::Sender<Option<Outage>>,
    /// Spares successful calls the lock of `outage`.
    has_outage: AtomicBool,
}

impl Health {
    /// Notes why a call has failed, and logs each cause once.
    pub fn fail(&self, access: Access, cause: &Error) {
        let cause = cause.again().with_maybe_applied(false);
        let mut has_changed = false;
        self.outage.send_modify(|outage| {
            let (needs, mut logged) =
                outage.take().map_or((access, Vec::new()), |old| (old.needs, old.logged));
            has_changed =
                logged.len() < MAX_LOGGED_CAUSES && !logged.iter().any(|old| old == cause.message());
            logged.extend(has_changed.then(|| cause.message().to_owned()));
            *outage = Some(Outage { cause: cause.again(), needs: needs.max(access), logged });
            self.has_outage.store(true, Ordering::Relaxed);
        });
        if has_changed {
            crate::log!(warn, error = %cause, "this client cannot write");
        }
    }

    /// Notes that a call has succeeded. Returns whether that has ended an outage.
    pub fn succeed(&self, access: Access) -> bool {
        let end = |outage: &mut Option<Outage>| {
            let ended = outage.take_if(|outage| outage.needs <= access);
            self.has_outage.store(outage.is_some(), Ordering::Relaxed);
            ended.is_some()
        };
        let has_ended = self.has_outage() && self.outage.send_if_modified(end);
        if has_ended {
            crate::log!(info, "this client can use its store again");
        }
        has_ended
    }

    /// Whether there is an outage.
    pub fn has_outage(&self) -> bool {
        self.has_outage.load(Ordering::Relaxed)
    }

    /// Its latest cause.
    pub fn cause(&self) -> Option<Error> {
        self.outage.borrow().as_ref().map(|outage| outage.cause.again())
    }

    pub(crate) fn status(&self) -> ClientStatus {
        status_in(self.outage.borrow().as_ref())
    }

    pub(crate) async fn status_after(&self, known: ClientStatus) {
        drop(self.outage.subscribe().wait_for(|outage| status_in(outage.as_ref()) != known).await);
    }

    /// What has to succeed to end the outage.
    pub(crate) fn needs(&self) -> Option<Access> {
        self.outage.borrow().as_ref().map(|outage| outage.needs)
    }
}

fn status_in(outage: Option<&Outage>) -> ClientStatus {
    match outage {
        None => ClientStatus::Live,
        Some(outage) if outage.cause.has_code(ErrorCode::LoginRefused) => ClientStatus::Refused,
        Some(_) => ClientStatus::Lost,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_write_ends_an_outage_of_writes() {
        let health = Health::default();
        health.fail(Access::Write, &Error::unavailable("read-only"));
        health.fail(Access::Read, &Error::invalid("no login").with_code(ErrorCode::LoginRefused));
        assert!(!health.succeed(Access::Read));
        assert_eq!(health.status(), ClientStatus::Refused);
        assert!(health.succeed(Access::Write));
        assert_eq!(health.status(), ClientStatus::Live);
    }
}
