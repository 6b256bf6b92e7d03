//! Connections: logging in, the two versions of the protocol, channels, and the way to scripts.

use bytes::{Bytes, BytesMut};
use ponos::model::ring::membership::placement;

use super::access::Lacks;
use super::commands::Run;
use super::reply::Reply;
use super::request::Reader;
use super::store::{Channel, Running, Store};
use super::table::{self, Command, flag};
use super::{ClientId, Server};

/// What the server knows of a connection.
#[derive(Debug)]
pub(super) struct Client {
    id: ClientId,
    pub(super) reader: Reader,
    pub(super) out: BytesMut,
    /// Whether it speaks the third version of the protocol.
    third: bool,
    database: usize,
    user: Option<String>,
    pub(super) channels: Vec<Channel>,
    /// The replication offset after its last write.
    pub(super) offset: u64,
    /// Whether its last command was `ASKING`.
    pub(super) asking: bool,
    /// The server hangs up once all is said.
    pub(super) closing: bool,
}

impl Client {
    pub(super) fn new(id: ClientId, open: bool) -> Self {
        Self {
            id,
            reader: Reader::default(),
            out: BytesMut::new(),
            third: false,
            database: 0,
            user: open.then(|| "default".to_owned()),
            channels: Vec::new(),
            offset: 0,
            asking: false,
            closing: false,
        }
    }

    /// Whether it may do little but hear: in the second version nothing tells a message from an answer.
    const fn only_hears(&self) -> bool {
        !self.third && !self.channels.is_empty()
    }

    fn subscriptions(&self, sharded: bool) -> impl Iterator<Item = &Bytes> {
        self.channels.iter().filter(move |channel| channel.sharded == sharded).map(|channel| &channel.name)
    }

    pub(super) fn say(&mut self, answer: &Reply) {
        answer.write(self.third, &mut self.out);
    }
}

/// A client hears a channel no more.
pub(super) fn silence(store: &mut Store, channel: &Channel, id: ClientId) {
    if let Some(hearing) = store.channels.get_mut(channel) {
        hearing.retain(|other| *other != id);
        if hearing.is_empty() {
            store.channels.remove(channel);
        }
    }
}

fn text(word: &Bytes) -> String {
    String::from_utf8_lossy(word).into_owned()
}

impl Server {
    /// The answers to a command: one, but for those that are about several channels.
    pub(super) fn answer(&mut self, id: ClientId, words: &[Bytes]) -> Vec<Reply> {
        let command = match table::find(words) {
            Ok(command) if command.takes(words.len()) => command,
            Ok(command) => {
                let name = command.name;
                return vec![Reply::error(format!("ERR wrong number of arguments for '{name}' command"))];
            }
            Err(why) => return vec![Reply::error(why)],
        };
        if let Some(refusal) = self.refusal(id, command, words) {
            return vec![refusal];
        }
        match (command.run, command.name) {
            (Run::Client, "subscribe") => self.subscribe(id, false, &words[1..]),
            (Run::Client, "ssubscribe") => self.subscribe(id, true, &words[1..]),
            (Run::Client, "unsubscribe") => self.unsubscribe(id, false, &words[1..]),
            (Run::Client, "sunsubscribe") => self.unsubscribe(id, true, &words[1..]),
            (Run::Client, "wait") => self.wait(id, words).into_iter().collect(),
            (Run::Client, _) => {
                vec![self.converse(id, command.name, words).unwrap_or_else(|refusal| refusal)]
            }
            (Run::Data(_), "ping") if self.clients.get(&id).is_some_and(Client::only_hears) => {
                let said = words.get(1).cloned().unwrap_or_default();
                vec![Reply::Array(vec![Reply::bulk("pong"), Reply::Bulk(said)])]
            }
            (Run::Data(_), _) => {
                let database = self.clients.get(&id).map_or(0, |client| client.database);
                let answer = self.store.borrow_mut().call(command, database, words);
                vec![answer.unwrap_or_else(|refusal| refusal)]
            }
        }
    }

    /// Why a command is not done, by who asks and how the server is.
    fn refusal(&self, id: ClientId, command: &'static Command, words: &[Bytes]) -> Option<Reply> {
        let client = self.clients.get(&id)?;
        let mut store = self.store.borrow_mut();
        let Some(user) = client.user.as_ref().and_then(|user| store.users.get(user)) else {
            return (!command.is(flag::NO_AUTH)).then(|| Reply::error("NOAUTH Authentication required."));
        };
        let lacks = user.lacks(command, words).map(|lacks| match lacks {
            Lacks::Command(name) => {
                format!("NOPERM this user has no permissions to run the '{name}' command")
            }
            Lacks::Key(_) => {
                "NOPERM this user has no permissions to access one of the keys used as arguments".to_owned()
            }
            Lacks::Channel(_) => {
                "NOPERM this user has no permissions to access one of the channels used as arguments"
                    .to_owned()
            }
        });
        if let Some(why) = lacks {
            return Some(Reply::error(why));
        }
        if let Some(redirect) = store.redirect(command, words, client.asking) {
            return Some(redirect);
        }
        let writes = command.is(flag::WRITE) || (command.name == "ping" && store.settings.disk_full);
        let refused =
            store.refuses_memory(command).or_else(|| if writes { store.refuses_write() } else { None });
        if refused.is_some() {
            return refused;
        }
        if client.only_hears() && !HEARING.contains(&command.name) {
            let name = command.name;
            return Some(Reply::error(format!(
                "ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in \
                 this context"
            )));
        }
        if store.settings.loading && !command.is(flag::LOADING) {
            return Some(Reply::error("LOADING Redis is loading the dataset in memory"));
        }
        (store.settings.busy && !command.is(flag::BUSY)).then(|| {
            Reply::error(
                "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
            )
        })
    }

    fn converse(&mut self, id: ClientId, name: &str, words: &[Bytes]) -> Result<Reply, Reply> {
        let script = |scripts: &super::Scripts, sha: &Bytes| scripts.knows(&text(sha).to_lowercase());
        match name {
            "eval" | "evalsha" => return self.evaluate(id, name == "eval", words),
            "script|load" => return self.scripts.learn(&words[2]).map(Reply::bulk),
            "script|exists" => {
                let known = words[2..].iter().map(|sha| Reply::flag(script(&self.scripts, sha)));
                return Ok(Reply::Array(known.collect()));
            }
            "script|flush" => {
                self.scripts.forget();
                return Ok(Reply::OK);
            }
            _ => {}
        }
        let store = self.store.borrow();
        let gone = || Reply::error("ERR the connection is over");
        let client = self.clients.get_mut(&id).ok_or_else(gone)?;
        Ok(match name {
            "hello" => greet(client, &store, words)?,
            "auth" => log_in(client, &store, words)?,
            "quit" => {
                client.closing = true;
                Reply::OK
            }
            "select" => {
                let number = super::commands::integer(&words[1]);
                let number =
                    number.ok_or_else(|| Reply::error("ERR value is not an integer or out of range"))?;
                let place = usize::try_from(number).ok().filter(|place| *place < store.databases.len());
                client.database = place.ok_or_else(|| Reply::error("ERR DB index is out of range"))?;
                Reply::OK
            }
            "asking" => store.cluster().map(|_| Reply::OK)?,
            "acl|whoami" => Reply::bulk(client.user.clone().unwrap_or_default()),
            other => return Err(Reply::error(format!("ERR unknown command '{other}'"))),
        })
    }

    fn evaluate(&mut self, id: ClientId, with_text: bool, words: &[Bytes]) -> Result<Reply, Reply> {
        let count = super::commands::integer(&words[2]);
        let count = count.ok_or_else(|| Reply::error("ERR value is not an integer or out of range"))?;
        let count =
            usize::try_from(count).map_err(|_| Reply::error("ERR Number of keys can't be negative"))?;
        let (keys, args) = words[3..]
            .split_at_checked(count)
            .ok_or_else(|| Reply::error("ERR Number of keys can't be greater than number of args"))?;
        let name = if with_text { self.scripts.learn(&words[1])? } else { text(&words[1]).to_lowercase() };
        let client = self.clients.get(&id);
        let (database, user) = client
            .map(|client| (client.database, client.user.clone().unwrap_or_default()))
            .unwrap_or_default();
        let asking = client.is_some_and(|client| client.asking);
        let slot = keys.first().map(|key| placement::slot(key));
        Ok(self.scripts.run(
            &name,
            keys,
            args,
            Running { user, database, asking, slot, ..Running::default() },
        ))
    }

    fn subscribe(&mut self, id: ClientId, sharded: bool, channels: &[Bytes]) -> Vec<Reply> {
        let Some(client) = self.clients.get_mut(&id) else { return Vec::new() };
        let mut store = self.store.borrow_mut();
        let kind = if sharded { "ssubscribe" } else { "subscribe" };
        let subscribe = |name: &Bytes| {
            let channel = &Channel { name: name.clone(), sharded };
            if !client.channels.contains(channel) {
                client.channels.push(channel.clone());
                store.channels.entry(channel.clone()).or_default().push(id);
            }
            heard(kind, Reply::Bulk(name.clone()), client.subscriptions(sharded).count())
        };
        channels.iter().map(subscribe).collect()
    }

    pub(super) fn unsubscribe(&mut self, id: ClientId, sharded: bool, channels: &[Bytes]) -> Vec<Reply> {
        let Some(client) = self.clients.get_mut(&id) else { return Vec::new() };
        let mut store = self.store.borrow_mut();
        let kind = if sharded { "sunsubscribe" } else { "unsubscribe" };
        let all: Vec<_> = client.subscriptions(sharded).cloned().collect();
        let channels = if channels.is_empty() { &all } else { channels };
        if channels.is_empty() {
            return vec![heard(kind, Reply::Nil, 0)];
        }
        let unsubscribe = |name: &Bytes| {
            let channel = &Channel { name: name.clone(), sharded };
            client.channels.retain(|other| other != channel);
            silence(&mut store, channel, id);
            heard(kind, Reply::Bulk(name.clone()), client.subscriptions(sharded).count())
        };
        channels.iter().map(unsubscribe).collect()
    }
}

/// What a client of the second version may ask for while it hears channels.
const HEARING: &[&str] = &["subscribe", "unsubscribe", "ssubscribe", "sunsubscribe", "ping", "quit"];

fn heard(what: &'static str, channel: Reply, count: usize) -> Reply {
    Reply::Push(vec![Reply::bulk(what), channel, Reply::count(count)])
}

fn log_in(client: &mut Client, store: &Store, words: &[Bytes]) -> Result<Reply, Reply> {
    let (user, password) = match words {
        [_, password] if store.users.admits("default", "") && store.users.open() => {
            let _ = password;
            return Err(Reply::error(
                "ERR AUTH <password> called without any password configured for the default user. Are you sure your \
                 configuration is correct?",
            ));
        }
        [_, password] => ("default".to_owned(), text(password)),
        [_, user, password] => (text(user), text(password)),
        _ => return Err(Reply::error("ERR syntax error")),
    };
    if !store.users.admits(&user, &password) {
        return Err(Reply::error("WRONGPASS invalid username-password pair or user is disabled."));
    }
    client.user = Some(user);
    Ok(Reply::OK)
}

fn greet(client: &mut Client, store: &Store, words: &[Bytes]) -> Result<Reply, Reply> {
    let mut third = client.third;
    if let Some(version) = words.get(1) {
        let wrong = || Reply::error("ERR Protocol version is not an integer or out of range");
        third = match super::commands::integer(version).ok_or_else(wrong)? {
            2 => false,
            3 => true,
            _ => return Err(Reply::error("NOPROTO unsupported protocol version")),
        };
    }
    if let [_, _, option, user, password, ..] = words
        && option.eq_ignore_ascii_case(b"AUTH")
    {
        log_in(client, store, &[option.clone(), user.clone(), password.clone()])?;
    }
    if client.user.is_none() {
        return Err(Reply::error(
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> \
             <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
        ));
    }
    client.third = third;
    let role = if store.settings.replica { "replica" } else { "master" };
    let facts = [
        ("server", Reply::bulk("redis")),
        ("version", Reply::bulk("7.0.15")),
        ("proto", Reply::Int(if third { 3 } else { 2 })),
        ("id", Reply::Int(client.id as i64)),
        ("mode", Reply::bulk(store.mode.name())),
        ("role", Reply::bulk(role)),
        ("modules", Reply::Array(Vec::new())),
    ];
    Ok(Reply::Map(facts.into_iter().flat_map(|(name, fact)| [Reply::bulk(name), fact]).collect()))
}
