//! The engine of `sqlite://`. Its backend is the crate `ponos-sqlite`.

use std::sync::Arc;

use ponos_sqlite::Sqlite;

use super::stored::{Hub, StoredEngine};
use crate::error::Result;
use crate::url::{Settings, SqliteUrl};

/// Opens a file.
///
/// # Errors
/// `Invalid` with the reason if the file cannot be used.
pub async fn open(url: &SqliteUrl, settings: &Settings) -> Result<StoredEngine> {
    let hub = Arc::new(Hub::default());
    let backend = Sqlite::open(url, settings.timeout, hub.clone()).await?;
    Ok(StoredEngine::new(Arc::new(backend), hub, settings.max_value, settings.log_len))
}
