//! What a simulator needs of the client: its clock, its chance, its connections. Not for programs.

use std::sync::Arc;

pub use ponos_base::time::simulated::{Entered, enter};
use ponos_base::url::{OpenOptions, Settings};
use ponos_model::error::Result;
use ponos_redis::Redis;
pub use ponos_redis::connection::socket::dial::{Dial, Dialing, Socket};

use crate::client::Ponos;

/// Opens a client of the Redis server that `url` names, over connections that `dial` makes.
///
/// # Errors
/// As [`Ponos::open`].
pub async fn open(url: &str, dial: Arc<dyn Dial>) -> Result<Ponos> {
    let (settings, deployment) = Settings::with_deployment(url, &OpenOptions::default())?;
    let engine = Redis::connect(&settings, deployment, Some(dial)).await?;
    Ok(Ponos::with_engine(settings, Arc::new(engine)))
}

/// The scripts that the engine has a server run, by their names.
#[must_use]
pub fn scripts() -> Vec<(&'static str, String)> {
    ponos_redis::scripts()
}
