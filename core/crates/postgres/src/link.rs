//! The connections of a client to the primary. They are made together, and given up together.

use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::{select_ok, try_join};
use ponos_applier::Bell;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use tokio::sync::Notify;
use tokio_postgres::{AsyncMessage, Client, SimpleQueryMessage, SimpleQueryRow};

use crate::calls::read_announcement;
use crate::errors::of_driver;
use crate::target::{Host, Target};

/// The time limit of the notification that tests whether they arrive.
const PROBE: Duration = Duration::from_secs(1);

pub(crate) struct Link {
    /// For the driver's calls.
    pub(crate) writer: Client,
    /// For queries, which may be long.
    pub(crate) reader: Client,
    /// The connection of `listen_url`.
    listener: Option<Client>,
    pub(crate) host: Host,
    pub(crate) has_notifications: bool,
    /// They read the connections.
    tasks: Tasks,
}

async fn first_row(client: &Client, question: &str) -> Result<SimpleQueryRow> {
    let messages = client.simple_query(question).await.map_err(of_driver)?;
    let row = |message| if let SimpleQueryMessage::Row(row) = message { Some(row) } else { None };
    messages
        .into_iter()
        .find_map(row)
        .ok_or_else(|| Error::invalid("the server does not answer as Postgres does"))
}

/// Whether two connections visibly share or change their sessions. A `LISTEN` would then stay in a session of others.
async fn is_pooled(one: &Client, other: &Client) -> Result<bool> {
    let mut sessions = Vec::new();
    for client in [one, one, other, one] {
        sessions
            .push(first_row(client, "SELECT pg_catalog.pg_backend_pid()").await?.get(0).map(str::to_owned));
    }
    Ok(sessions[0] != sessions[1] || sessions[0] == sessions[2] || sessions[0] != sessions[3])
}

/// Makes the connections of one link.
struct Dialer<'a> {
    bell: &'a Arc<Bell>,
    channel: &'a str,
    /// Gets the notifications of all other channels.
    probed: Arc<Notify>,
    tasks: Tasks,
}

impl Dialer<'_> {
    async fn connect(&self, target: &Target, host: &Host) -> Result<Client> {
        let (client, mut messages) = target.connect(host).await?;
        let bell = self.bell.clone();
        let channel = self.channel.to_owned();
        let probed = self.probed.clone();
        self.tasks.spawn(async move {
            while let Some(Ok(message)) = messages.next().await {
                let AsyncMessage::Notification(notification) = message else { continue };
                match read_announcement(notification.payload()) {
                    _ if notification.channel() != channel => probed.notify_one(),
                    Some((number, channels)) => bell.committed(number, channels.as_deref()),
                    None => bell.submitted(),
                }
            }
            // So that the client is closed by the time that the driver looks.
            drop(messages);
            bell.disconnected();
        });
        Ok(client)
    }

    /// Connects to a host, unless that is a standby. With several hosts, it also has to take writes.
    async fn connect_to_primary<'h>(&self, target: &Target, host: &'h Host) -> Result<(Client, &'h Host)> {
        let client = self.connect(target, host).await?;
        let question =
            "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.current_setting('transaction_read_only')";
        let row = first_row(&client, question).await?;
        if row.get(0) == Some("t") || (row.get(1) == Some("on") && target.hosts.len() > 1) {
            return Err(Error::unavailable(
                "it is a standby, or takes no writes: name the primary in the url",
            ));
        }
        Ok((client, host))
    }

    /// Tries all hosts at once, so one that does not answer costs no time.
    async fn find_primary<'t>(&self, target: &'t Target) -> Result<(Client, &'t Host)> {
        let refusal = parking_lot::Mutex::new(None);
        let attempts = target.hosts.iter().map(|host| {
            Box::pin(async {
                self.connect_to_primary(target, host).await.map_err(|error| {
                    if !error.passes() {
                        *refusal.lock() = Some(error.again());
                    }
                    Error::unavailable(format!("cannot connect to {}: {}", *host, error.message()))
                })
            })
        });
        let found = select_ok(attempts).await.map(|(found, _)| found);
        found.map_err(|error| refusal.lock().take().unwrap_or(error))
    }

    /// Listens, if a notification from another connection arrives. Through a pooler it does not, although `LISTEN` succeeds.
    async fn listen(&self, listener: &Client, other: &Client) -> Result<bool> {
        if is_pooled(listener, other).await? {
            return Ok(false);
        }
        let probe = format!("ponos_probe_{:x}", time::random_u64());
        match listener.batch_execute(&format!("LISTEN {probe}")).await {
            Err(error) if error.as_db_error().is_some() && !listener.is_closed() => return Ok(false),
            listening => listening.map_err(of_driver)?,
        }
        other.batch_execute(&format!("NOTIFY {probe}")).await.map_err(of_driver)?;
        let arrives = tokio::select! {
            biased;
            () = self.probed.notified() => true,
            () = time::sleep_awake(time::awake() + PROBE) => false,
        };
        let listen = if arrives { format!("LISTEN {}", self.channel) } else { String::new() };
        listener.batch_execute(&format!("UNLISTEN {probe}; {listen}")).await.map_err(of_driver)?;
        Ok(arrives)
    }
}

impl Link {
    /// Connects. `direct` is the target of `listen_url`.
    pub(crate) async fn open(
        target: &Target,
        direct: Option<&Target>,
        channel: &str,
        bell: &Arc<Bell>,
    ) -> Result<Self> {
        let tasks = Tasks::new().ok_or_else(|| Error::invalid("a client needs a runtime of tokio"))?;
        let dialer = Dialer { bell, channel, probed: Arc::default(), tasks };
        let (writer, host) = dialer.find_primary(target).await?;
        let listener = async {
            let Some(direct) = direct else { return Ok(None) };
            dialer.find_primary(direct).await.map(|(client, _)| Some(client))
        };
        let (reader, listener) = try_join(dialer.connect(target, host), listener).await?;
        let has_notifications = dialer.listen(listener.as_ref().unwrap_or(&writer), &reader).await?;
        Ok(Self { writer, reader, listener, host: host.clone(), has_notifications, tasks: dialer.tasks })
    }

    pub(crate) fn is_closed(&self) -> bool {
        [&self.writer, &self.reader].into_iter().chain(&self.listener).any(Client::is_closed)
    }

    /// Fails all calls that are under way.
    pub(crate) fn cut(&self) {
        self.tasks.stop();
    }

    /// Says goodbye to the server, so that it logs no lost connection.
    pub(crate) async fn close(self) {
        let Self { writer, reader, listener, tasks, .. } = self;
        drop((writer, reader, listener));
        tasks.ended().await;
    }
}

/// Checks a login with a connection of its own.
pub(crate) async fn try_login(target: &Target) -> Result<()> {
    let tasks = Tasks::new().ok_or_else(|| Error::invalid("a client needs a runtime of tokio"))?;
    let dialer = Dialer { bell: &Arc::default(), channel: "", probed: Arc::default(), tasks };
    drop(dialer.find_primary(target).await?);
    Ok(())
}
