//! Loads the [library](crate::library) of pools into one server, and lists those of other releases.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};

use super::node::Node;
use super::session::Session;
use super::socket::mux::Expects;
use crate::answers;
use crate::args::Args;
use crate::codec::answer::{field, parts, text};
use crate::library::{Library, NAME_PREFIX};
use crate::resp::Value;
use crate::script::{PROBE, Target};

/// Has calls to this node use the library from now on, if it can run there.
#[boxed]
pub(super) async fn try_library(node: Arc<Node>, session: Arc<Session>, library: &'static Library) {
    match load(&session, library).await {
        Ok(()) => node.library.note_loaded(),
        Err(error) => {
            ponos_engine::log!(debug, server = session.name, %error, "pools go on without Functions");
        }
    }
}

async fn load(session: &Session, library: &Library) -> Result<()> {
    let function = format!("{}_apply", library.name);
    let call = redis::cmd("FCALL").arg(&function).arg(0).clone();
    require_right(session, ["FCALL", &function, "0"]).await?;
    if session.ask(&call).await.is_ok() {
        return Ok(());
    }
    require_right(session, ["FUNCTION", "LOAD", ""]).await?;
    let loaded = session.ask(redis::cmd("FUNCTION").arg("LOAD").arg(&library.text)).await;
    // Another client may have loaded it meanwhile.
    session.ask(&call).await.map(drop).map_err(|error| loaded.err().unwrap_or(error))
}

/// A server logs each command that it refuses a user, so it is asked first.
async fn require_right(session: &Session, command: [&str; 3]) -> Result<()> {
    let mut args = Args::default();
    args.push_number(command.len());
    command.iter().for_each(|word| args.push(word));
    match session.ask_for(&PROBE.command(false, Target::default(), &[], &args), Expects::Answer).await? {
        Value::Array(lacking) if lacking.is_empty() => Ok(()),
        _ => Err(Error::invalid(format!("this user cannot run {}", command[0]))),
    }
}

/// The names of the libraries that other releases have loaded, as far as this user may ask.
pub(super) async fn other_libraries(session: &Session, own: &Library) -> Result<Vec<String>> {
    let list = redis::cmd("FUNCTION").arg(&["LIST", "LIBRARYNAME", &format!("{NAME_PREFIX}*")]).clone();
    let libraries = answers::if_allowed(session.ask(&list).await)?;
    let names = parts(&libraries).iter().filter_map(|library| text(field(library, "library_name")?));
    let mut names: Vec<_> = names.filter(|name| *name != own.name).map(str::to_owned).collect();
    names.sort();
    Ok(names)
}
