//! A Redis server as a state machine: bytes of clients in, bytes for clients out.
//!
//! It has the commands, data types, users, channels and errors that Ponos needs, and runs its scripts. Time is passed
//! in; there are no sockets and no threads, so a simulation decides what arrives when. `tests/same_answers` holds it
//! against a real server.

mod access;
mod client;
mod cluster;
mod commands;
mod data;
mod replication;
mod reply;
mod request;
mod script;
mod sentinel;
mod settings;
mod store;
mod table;

use std::cell::{RefCell, RefMut};
use std::collections::BTreeMap;
use std::rc::Rc;

use bytes::Bytes;

use client::Client;
pub use cluster::{ClusterView, Layout};
use data::{Data, Database};
use replication::Wait;
pub(crate) use replication::Write;
pub use reply::{Reply, double};
pub use request::pack;
use script::Scripts;
pub(crate) use sentinel::{SERVICE, SentinelView};
pub use settings::Settings;
use store::Store;

/// A connection, by a number that no other ever has.
pub type ClientId = u64;

/// The host of all servers.
pub const HOST: &str = "simulated";

/// The port of the server with this number.
#[must_use]
pub const fn port(number: usize) -> u16 {
    6379 + number as u16
}

/// The server.
#[derive(Debug)]
pub struct Server {
    store: Rc<RefCell<Store>>,
    scripts: Scripts,
    clients: BTreeMap<ClientId, Client>,
    connected: ClientId,
    blocked: BTreeMap<ClientId, Wait>,
    /// Who has something to read, in the order in which it came to be so.
    unread: Vec<ClientId>,
    /// How many commands were done.
    commands: u64,
    /// What was asked, if that is kept.
    tape: Option<Vec<Asked>>,
}

/// A command that somebody has asked for.
#[derive(Clone, Debug)]
pub struct Asked {
    /// The server's clock, microseconds since 1970.
    pub at: u64,
    /// Its words.
    pub words: Vec<Bytes>,
}

/// All data of a server at one moment.
#[derive(Clone, Debug)]
pub struct Snapshot(Vec<Database>);

impl Default for Server {
    fn default() -> Self {
        Self::new()
    }
}

impl Server {
    /// An empty one.
    #[must_use]
    pub fn new() -> Self {
        Self::numbered(0)
    }

    /// An empty one among several.
    ///
    /// # Panics
    /// If there is no memory for Lua.
    #[must_use]
    pub fn numbered(number: usize) -> Self {
        // No two servers have the same run.
        let life = 1 + ((number as u64) << 16);
        let store = Rc::new(RefCell::new(Store { number, life, ..Store::default() }));
        let scripts = Scripts::new(store.clone()).expect("Lua begins with what it is made of");
        let (clients, unread) = (BTreeMap::new(), Vec::new());
        Self {
            store,
            scripts,
            clients,
            connected: 0,
            blocked: BTreeMap::new(),
            unread,
            commands: 0,
            tape: None,
        }
    }

    /// A client connects. One too many is told so and hung up on.
    pub fn connect(&mut self) -> ClientId {
        self.connected += 1;
        let id = self.connected;
        let mut client = Client::new(id, self.store.borrow().users.open());
        if self.clients.len() >= self.store.borrow().settings.max_clients {
            client.say(&Reply::error("ERR max number of clients reached"));
            client.closing = true;
            self.unread.push(id);
        }
        self.clients.insert(id, client);
        id
    }

    /// Bytes of a client arrive, at a time in microseconds since 1970.
    pub fn receive(&mut self, id: ClientId, bytes: &[u8], now: u64) {
        self.store.borrow_mut().now = now;
        let Some(client) = self.clients.get_mut(&id) else { return };
        client.reader.push(bytes);
        self.serve(id);
    }

    /// Does what a client has asked for and is not done yet.
    fn serve(&mut self, id: ClientId) {
        while let Some(client) =
            self.clients.get_mut(&id).filter(|client| !client.closing && !self.blocked.contains_key(&id))
        {
            match client.reader.next() {
                Ok(Some(words)) => {
                    self.commands += 1;
                    if let Some(tape) = &mut self.tape {
                        let at = self.store.borrow().now;
                        tape.push(Asked { at, words: words.clone() });
                    }
                    let before = self.store.borrow().replication.offset;
                    let answers = self.answer(id, &words);
                    let offset = self.store.borrow().replication.offset;
                    if let Some(client) = self.clients.get_mut(&id) {
                        client.offset = if offset > before { offset } else { client.offset };
                        client.asking = words[0].eq_ignore_ascii_case(b"asking");
                    }
                    self.deliver();
                    answers.iter().for_each(|answer| self.say(id, answer));
                }
                Ok(None) => return,
                Err(request::Malformed(why)) => {
                    client.closing = true;
                    self.say(id, &Reply::error(format!("ERR {why}")));
                }
            }
        }
    }

    fn say(&mut self, id: ClientId, answer: &Reply) {
        let Some(client) = self.clients.get_mut(&id) else { return };
        if client.out.is_empty() {
            self.unread.push(id);
        }
        client.say(answer);
    }

    /// Gives what was published to those who hear it. Who reads too slowly is cut off.
    fn deliver(&mut self) {
        let told = std::mem::take(&mut self.store.borrow_mut().told);
        let limit = self.store.borrow().settings.push_limit;
        for (id, channel, message) in told {
            let kind = if channel.sharded { "smessage" } else { "message" };
            self.say(
                id,
                &Reply::Push(vec![Reply::bulk(kind), Reply::Bulk(channel.name), Reply::Bulk(message)]),
            );
            if self.clients.get(&id).is_some_and(|client| client.out.len() > limit) {
                self.leave(id);
            }
        }
    }

    /// Who has something to read, or is to be hung up on, in the order in which the server writes: the last to get
    /// something comes first.
    pub fn unread(&mut self) -> Vec<ClientId> {
        let mut unread = std::mem::take(&mut self.unread);
        unread.reverse();
        unread
    }

    /// Takes at most so many bytes that a client can read.
    pub fn read(&mut self, id: ClientId, most: usize) -> Bytes {
        let Some(client) = self.clients.get_mut(&id) else { return Bytes::new() };
        let length = client.out.len().min(most);
        client.out.split_to(length).freeze()
    }

    /// Whether the server has a connection open, or has yet to say something on it.
    #[must_use]
    pub fn is_open(&self, id: ClientId) -> bool {
        self.clients.get(&id).is_some_and(|client| !client.closing || !client.out.is_empty())
    }

    /// How many connections there are.
    #[must_use]
    pub fn clients(&self) -> usize {
        self.clients.len()
    }

    /// Keeps what is asked from now on.
    pub fn record(&mut self) {
        self.tape = Some(Vec::new());
    }

    /// What was asked since it is kept.
    pub fn recorded(&mut self) -> Vec<Asked> {
        self.tape.take().unwrap_or_default()
    }

    /// How many commands were done.
    #[must_use]
    pub const fn commands(&self) -> u64 {
        self.commands
    }

    /// A connection is over.
    pub fn leave(&mut self, id: ClientId) {
        self.blocked.remove(&id);
        if let Some(client) = self.clients.remove(&id) {
            let mut store = self.store.borrow_mut();
            for channel in &client.channels {
                client::silence(&mut store, channel, id);
            }
            self.unread.push(id);
        }
    }

    /// The settings, which may be changed.
    #[must_use]
    pub fn settings(&self) -> RefMut<'_, Settings> {
        RefMut::map(self.store.borrow_mut(), |store| &mut store.settings)
    }

    /// All data as they are now.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        Snapshot(self.store.borrow().databases.clone())
    }

    /// What a key of the first database holds, if it is a text.
    #[must_use]
    pub fn text(&self, key: &str) -> Option<Bytes> {
        match self.store.borrow_mut().databases.first_mut()?.get(key.as_bytes(), 0) {
            Some(Data::Text(text)) => Some(text.clone()),
            _ => None,
        }
    }

    /// Begins another life: no connections, no scripts, and the data that it reads from disk, or none. A replica that
    /// takes over is the same to its clients.
    pub fn restart(&mut self, data: Option<Snapshot>) {
        let clients: Vec<ClientId> = self.clients.keys().copied().collect();
        clients.into_iter().for_each(|id| self.leave(id));
        self.scripts.forget();
        let mut store = self.store.borrow_mut();
        store.databases = data.map_or_else(store::empty, |Snapshot(databases)| databases);
        store.life += 1;
    }

    /// Forgets all scripts.
    pub fn forget_scripts(&mut self) {
        self.scripts.forget();
    }
}
