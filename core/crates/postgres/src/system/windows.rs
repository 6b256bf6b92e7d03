//! Windows.

use std::fs::Metadata;
use std::path::PathBuf;

use ponos_model::error::{Error, Result};
/// No such socket is ever made.
pub(crate) use tokio::io::Empty as LocalSocket;

pub(crate) const SOCKET_FOLDERS: [&str; 0] = [];

pub(crate) const fn default_host(_port: u16) -> &'static str {
    "localhost"
}

pub(crate) async fn connect_local(_folder: &str, _port: u16) -> Result<LocalSocket> {
    Err(Error::invalid("ponos has no Unix sockets on Windows: name a host, as in postgres://localhost/shop"))
}

pub(crate) fn certificate_folder() -> PathBuf {
    PathBuf::from(std::env::var_os("APPDATA").unwrap_or_default()).join("postgresql")
}

pub(crate) fn password_file() -> PathBuf {
    certificate_folder().join("pgpass.conf")
}

pub(crate) fn service_file() -> PathBuf {
    certificate_folder().join(".pg_service.conf")
}

/// Like libpq, it trusts the rights of the folder.
pub(crate) const fn is_private(_file: &Metadata) -> bool {
    true
}
