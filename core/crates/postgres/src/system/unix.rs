//! Linux and macOS.

use std::fs::Metadata;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use ponos_model::error::{Error, Result};
pub(crate) use tokio::net::UnixStream as LocalSocket;

/// The folders in which builds of Postgres have their socket.
pub(crate) const SOCKET_FOLDERS: [&str; 2] = ["/var/run/postgresql", "/tmp"];
const RIGHTS_OF_OTHERS: u32 = 0o077;

fn socket_in(folder: &str, port: u16) -> PathBuf {
    Path::new(folder).join(format!(".s.PGSQL.{port}"))
}

pub(crate) fn default_host(port: u16) -> &'static str {
    let has_socket = |folder: &&str| socket_in(folder, port).exists();
    SOCKET_FOLDERS.into_iter().find(has_socket).unwrap_or(SOCKET_FOLDERS[0])
}

pub(crate) async fn connect_local(folder: &str, port: u16) -> Result<LocalSocket> {
    LocalSocket::connect(socket_in(folder, port)).await.map_err(|error| Error::unavailable(error.to_string()))
}

fn in_home(name: &str) -> PathBuf {
    std::env::home_dir().unwrap_or_default().join(name)
}

pub(crate) fn certificate_folder() -> PathBuf {
    in_home(".postgresql")
}

pub(crate) fn password_file() -> PathBuf {
    in_home(".pgpass")
}

pub(crate) fn service_file() -> PathBuf {
    in_home(".pg_service.conf")
}

pub(crate) fn is_private(file: &Metadata) -> bool {
    file.permissions().mode() & RIGHTS_OF_OTHERS == 0
}
