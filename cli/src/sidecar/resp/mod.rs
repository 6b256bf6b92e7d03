//! The port for Redis clients, in RESP2 and RESP3.
//!
//! A command passes `connection`, `parser`, `session` and `pipeline` to `database`. `evaluate` defines what it does to a key.

mod command;
mod connection;
mod database;
mod evaluate;
#[cfg(test)]
mod fuzz_tests;
mod info;
mod inline;
mod keyspace;
mod parser;
mod pipeline;
mod reply;
mod scan;
mod session;
mod step;
mod subscriber;
mod transaction;
mod unsupported;
mod write_options;

use std::sync::Arc;

pub(super) use self::database::Database;
use self::session::Session;
use super::port::Port;

/// Clients know this text, and try again.
const REFUSAL: &str = "-ERR max number of clients reached\r\n";

pub(super) async fn serve(port: Port, database: Arc<Database>) {
    let mut id = 0;
    let serve = |socket| {
        id += 1;
        connection::serve(socket, Session::new(database.clone(), id))
    };
    port.accept(&database.services, &database.services.resp, REFUSAL, serve).await;
}
