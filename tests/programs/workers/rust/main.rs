//! The worker in Rust: `worker ROLE ARGUMENT...`. `ponos_testing/workers.py` lists the roles.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "a program of a user, in real time")]

mod durable;
mod handlers;
mod shapes;

use ponos::{Error, Result};

#[tokio::main]
async fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match arguments.as_slice() {
        [role, url] if role == "durable" => durable::run(url).await,
        [role] if role == "handlers" => handlers::run().await,
        _ => Err(Error::invalid("the arguments are `durable URL` or `handlers`")),
    }
}
