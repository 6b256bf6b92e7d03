//! The state of a connection: login, protocol, transaction and subscriptions.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};

use super::command::{Command, keyword};
use super::database::Database;
use super::info::REDIS_VERSION;
use super::pipeline::Pipeline;
use super::reply::{Answer, Protocol, Reply};
use super::subscriber::Subscriber;
use super::transaction::Transaction;

const MAX_NAME: usize = 1_024;

/// The reply of a command that has written its own.
const WRITTEN: Answer = Ok(Reply::Encoded(Bytes::new()));

pub(super) struct Session {
    pub(super) database: Arc<Database>,
    pub(super) protocol: Protocol,
    pub(super) subscriber: Subscriber,
    pub(super) is_logged_in: bool,
    pub(super) has_quit: bool,
    /// The commands of a non-atomic `EXEC`, which run before any further input.
    pub(super) released: std::vec::IntoIter<Command>,
    id: i64,
    name: Option<Bytes>,
    pipeline: Pipeline,
    transaction: Option<Transaction>,
}

impl Session {
    pub(super) fn new(database: Arc<Database>, id: i64) -> Self {
        Self {
            is_logged_in: database.services.password.is_none(),
            database,
            protocol: Protocol::Resp2,
            subscriber: Subscriber::default(),
            has_quit: false,
            released: Vec::new().into_iter(),
            id,
            name: None,
            pipeline: Pipeline::default(),
            transaction: None,
        }
    }

    pub(super) const fn is_over(&self) -> bool {
        self.has_quit || self.subscriber.has_gap
    }

    /// Takes the next command. One with keys may wait for [`Self::flush`].
    pub(super) async fn accept(&mut self, name: &'static str, command: Answer<Command>, out: &mut BytesMut) {
        let answer = match command.and_then(|command| self.admit(command)) {
            Ok(command) if self.transaction.is_none() && command.keys().len() > 0 => {
                self.pipeline.push(command);
                if self.pipeline.is_full() {
                    self.flush(out).await;
                }
                return;
            }
            Ok(command) => {
                // Consecutive changes of subscriptions share one round trip.
                if !name.ends_with("subscribe") || !self.pipeline.is_empty() {
                    self.flush(out).await;
                }
                Box::pin(self.run(command, out)).await
            }
            Err(refusal) => {
                self.flush(out).await;
                if let Some(transaction) = &mut self.transaction {
                    transaction.failed = true;
                }
                Err(refusal)
            }
        };
        self.database.reply(name, answer, self.protocol, out);
    }

    pub(super) async fn flush(&mut self, out: &mut BytesMut) {
        self.subscriber.settle(&self.database.services.pubsub).await;
        self.pipeline.flush(&self.database, self.protocol, out).await;
    }

    /// In RESP2 a subscriber could not tell most replies from messages.
    fn only_listens(&self) -> bool {
        self.protocol == Protocol::Resp2 && self.subscriber.count() > 0
    }

    fn admit(&self, command: Command) -> Answer<Command> {
        match command.name {
            "quit" | "reset" => Ok(command),
            name if !self.is_logged_in && !matches!(name, "auth" | "hello") => Err(no_login()),
            name if self.only_listens() && name != "ping" && !name.ends_with("subscribe") => {
                Err(Reply::error(format!(
                    "Can't execute '{name}': a subscriber needs RESP3 or a second connection for it"
                )))
            }
            _ => Ok(command),
        }
    }

    async fn run(&mut self, command: Command, out: &mut BytesMut) -> Answer {
        let (words, pubsub) = (&command.arguments[..], &self.database.services.pubsub);
        match command.name {
            "quit" => self.has_quit = true,
            "reset" => {
                *self = Self::new(self.database.clone(), self.id);
                return Ok(Reply::Status("RESET"));
            }
            "multi" if self.transaction.is_some() => {
                return Err(Reply::error("MULTI calls can not be nested"));
            }
            "multi" => self.transaction = Some(Transaction::default()),
            "discard" => drop(self.transaction.take().ok_or_else(|| Reply::error("DISCARD without MULTI"))?),
            "exec" => {
                let transaction =
                    self.transaction.take().ok_or_else(|| Reply::error("EXEC without MULTI"))?;
                self.released = transaction.execute(&self.database, self.protocol, out).await?.into_iter();
                return WRITTEN;
            }
            _ if let Some(transaction) = &mut self.transaction => return transaction.queue(command),
            "ping" if self.only_listens() => {
                return Ok(Reply::Array(vec![
                    Reply::text("pong"),
                    Reply::Bulk(words.first().cloned().unwrap_or_default()),
                ]));
            }
            "auth" => self.log_in(words)?,
            "hello" => return self.hello(words),
            "client" => return self.client(&command),
            "subscribe" | "psubscribe" => {
                self.subscriber.subscribe(pubsub, &command, self.protocol, out).await?;
                return WRITTEN;
            }
            "unsubscribe" | "punsubscribe" => {
                self.subscriber.unsubscribe(&command, self.protocol, out);
                return WRITTEN;
            }
            _ => return self.database.run(&command, self.protocol).await,
        }
        Ok(Reply::OK)
    }

    /// `words` are a password, or a user and a password.
    fn log_in(&mut self, words: &[Bytes]) -> Answer<()> {
        let Some(password) = &self.database.services.password else {
            // As in Redis, the default user then takes any password.
            if matches!(words, [user, _] if user == "default") {
                return Ok(());
            }
            return Err(Reply::error(
                "AUTH called without any password configured: leave it out, or set PONOS_SIDECAR_PASSWORD",
            ));
        };
        match words {
            [user @ .., guess] if password.matches(guess) && user.iter().all(|user| user == "default") => {
                self.is_logged_in = true;
                Ok(())
            }
            _ => Err(Reply::Error(
                "WRONGPASS invalid username-password pair: the only user is 'default'".to_owned(),
            )),
        }
    }

    fn hello(&mut self, words: &[Bytes]) -> Answer {
        let protocol = match words.first().map(|word| &word[..]) {
            None => self.protocol,
            Some(b"2") => Protocol::Resp2,
            Some(b"3") => Protocol::Resp3,
            Some(_) => return Err(Reply::Error("NOPROTO unsupported protocol version".to_owned())),
        };
        let mut options = words.get(1..).unwrap_or_default();
        while let [option, values @ ..] = options {
            options = match (&*keyword(option), values) {
                ("auth", [_, _, rest @ ..]) => self.log_in(&values[..2]).map(|()| rest)?,
                ("setname", [name, rest @ ..]) => self.rename(name).map(|_| rest)?,
                _ => return Err(Reply::syntax_error()),
            };
        }
        if !self.is_logged_in {
            return Err(no_login());
        }
        self.protocol = protocol;
        Ok(Reply::Map(vec![
            ("server", Reply::text("ponos")),
            ("version", Reply::text(REDIS_VERSION)),
            ("proto", Reply::Integer(protocol as i64)),
            ("id", Reply::Integer(self.id)),
            ("mode", Reply::text("standalone")),
            ("role", Reply::text("master")),
            ("modules", Reply::Array(Vec::new())),
        ]))
    }

    fn client(&mut self, command: &Command) -> Answer {
        match (&*keyword(&command.arguments[0]), &command.arguments[1..]) {
            ("id", []) => Ok(Reply::Integer(self.id)),
            ("getname", []) => Ok(Reply::optional(self.name.clone())),
            ("setname", [name]) => self.rename(name),
            ("setinfo", [_, _]) => Ok(Reply::OK),
            _ => Err(command.unsupported_subcommand("ID, GETNAME, SETNAME and SETINFO")),
        }
    }

    fn rename(&mut self, name: &Bytes) -> Answer {
        if name.len() > MAX_NAME {
            return Err(Reply::error(format!("the name of a client has at most {MAX_NAME} bytes")));
        }
        self.name = Some(name.clone()).filter(|name| !name.is_empty());
        Ok(Reply::OK)
    }
}

fn no_login() -> Reply {
    Reply::Error("NOAUTH Authentication required.".to_owned())
}
