//! The connection of `listen_url`. A client works without it, and polls meanwhile.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time;
use ponos_engine::log;
use ponos_model::backoff::doubled;
use ponos_model::error::{Error, Result};
use tokio::sync::Notify;

use crate::connection::{Connection, Receiver};
use crate::connector::{Connector, STABLE_LINK_AGE};
use crate::link::{self, Traffic};
use crate::sessions;
use crate::target::Target;

const FIRST_PAUSE_MS: u64 = 250;
const LONGEST_PAUSE_MS: u64 = 10_000;

#[derive(Default)]
pub(crate) struct Listener {
    connection: Mutex<Option<Arc<Connection>>>,
    /// The client has made a call. An idle one lets its database sleep.
    pub(crate) wanted: Notify,
}

impl Listener {
    /// The connection. A notification has shown that it reaches the same database as the pooler.
    pub(crate) fn connection(&self) -> Option<Arc<Connection>> {
        self.connection.lock().clone()
    }

    /// Has the connection made again.
    pub(crate) fn reset(&self) {
        if let Some(connection) = self.connection.lock().take() {
            connection.cut();
        }
    }

    /// Connects, and again after each loss.
    pub(crate) async fn keep(self: Arc<Self>, connector: Arc<Connector>) {
        let mut attempts = 0;
        let mut has_warned = false;
        loop {
            let opened = connect(&connector).await;
            *self.connection.lock() = opened.as_ref().ok().cloned();
            connector.receiver.bell.connected(opened.is_ok());
            connector.receiver.bell.interrupted();
            attempts += 1;
            match &opened {
                Ok(connection) if self.serve(connection, &connector).await >= STABLE_LINK_AGE => attempts = 1,
                Err(error) if !has_warned => {
                    log!(warn, %error, "listen_url cannot be used, so this client polls");
                }
                _ => {}
            }
            has_warned = opened.is_err();
            let pause = Duration::from_millis(doubled(FIRST_PAUSE_MS, LONGEST_PAUSE_MS, attempts));
            time::sleep_awake(time::awake() + time::jitter(pause)).await;
            self.wanted.notified().await;
        }
    }

    /// Waits for the end of a connection, and returns how long it has lasted.
    async fn serve(&self, connection: &Connection, connector: &Connector) -> Duration {
        let began = time::awake();
        connection.closed().await;
        self.reset();
        connector.receiver.bell.connected(false);
        connector.receiver.bell.interrupted();
        time::awake() - began
    }

    /// To be called after [`Listener::keep`] has ended.
    pub(crate) async fn close(&self) {
        let connection = self.connection.lock().take();
        if let Some(connection) = connection.and_then(Arc::into_inner) {
            connection.close().await;
        }
    }
}

/// Connects to `listen_url`, and fails unless notifications arrive there.
async fn open_tested(connector: &Connector, target: &Target, receiver: &Receiver) -> Result<Connection> {
    let link = connector.link().await?;
    let (connection, _) = link::find_primary(target, receiver, false).await?;
    if !link::in_time(target, sessions::gets_notifications(&connection, link.connection(Traffic::Queries)))
        .await?
    {
        return Err(Error::unavailable("no notification arrives there: it is a pooler, or another database"));
    }
    Ok(connection)
}

/// Whether there is a `listen_url` that works.
pub(crate) async fn probe(connector: &Connector) -> bool {
    let targets = connector.targets();
    let Some(target) = &targets.direct else { return false };
    let Ok(connection) = open_tested(connector, target, &Receiver::default()).await else { return false };
    connection.close().await;
    true
}

async fn connect(connector: &Connector) -> Result<Arc<Connection>> {
    let targets = connector.targets();
    let target = targets.direct.as_ref().expect("only a url with listen_url has a listener");
    let connection = open_tested(connector, target, &connector.receiver).await?;
    let listen = async {
        connector.mark.end_abandoned(&connection).await?;
        sessions::listen(&connection, &connector.receiver.channel).await?;
        connector.mark.claim(&connection).await
    };
    link::in_time(target, listen).await?;
    Ok(Arc::new(connection))
}
