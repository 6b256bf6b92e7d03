//! The probes of an orchestrator, and the metrics. They answer from before the join until the process ends.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use hyper::StatusCode;
use ponos_macros::boxed;

use super::meters;
use super::services::Services;
use crate::exporter::TEXT;
use crate::failure::explain;
use crate::http::{Request, Response, response};

const READY_POLL: Duration = Duration::from_millis(50);

#[derive(Default)]
pub(super) struct Probes {
    member: OnceLock<Arc<Services>>,
    /// It stays set: no peer is `ready` during a hand-over, and a whole service would lose its endpoints.
    was_ready: AtomicBool,
    leaving: AtomicBool,
}

impl Probes {
    /// Notes that the peer is a member. The future notes when it is ready for the first time.
    pub(super) fn joined(self: Arc<Self>, services: &Arc<Services>) -> impl Future<Output = ()> + use<> {
        let ring = self.member.get_or_init(|| services.clone()).ring.clone();
        async move {
            while ring.status().await.is_ok_and(|status| !status.ready) {
                tokio::time::sleep(READY_POLL).await;
            }
            self.was_ready.store(true, Ordering::Relaxed);
        }
    }

    pub(super) fn leaving(&self) {
        self.leaving.store(true, Ordering::Relaxed);
    }

    #[boxed]
    pub(super) async fn answer(self: Arc<Self>, request: Request) -> Response {
        let (ok, leaving) = ("ok\n".to_owned(), self.leaving.load(Ordering::Relaxed));
        let outcome = match (request.uri().path(), self.member.get()) {
            // This needs the runtime and the lock on which the peer ticks.
            ("/livez", Some(services)) if !leaving => {
                services.ring.status().await.map(|_| ok).map_err(|error| explain(&error))
            }
            ("/startedz" | "/readyz" | "/metrics", None) => Err("joining the ring".to_owned()),
            ("/readyz", _) if leaving => Err("leaving the ring".to_owned()),
            ("/readyz", _) if !self.was_ready.load(Ordering::Relaxed) => {
                Err("waiting for the first hand-over".to_owned())
            }
            ("/livez" | "/startedz" | "/readyz", _) => Ok(ok),
            ("/metrics", Some(services)) => match services.ring.metrics().await {
                Ok(text) => {
                    Ok(text + &meters::expose(&services.resp, &services.http) + &services.refusals.expose())
                }
                Err(error) => Err(explain(&error)),
            },
            _ => {
                return response(
                    StatusCode::NOT_FOUND,
                    TEXT,
                    "this port has /livez, /startedz, /readyz and /metrics\n",
                );
            }
        };
        match outcome {
            Ok(text) => response(StatusCode::OK, TEXT, text),
            Err(why) => response(StatusCode::SERVICE_UNAVAILABLE, TEXT, why + "\n"),
        }
    }
}
