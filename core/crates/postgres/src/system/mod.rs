//! The defaults of libpq on each operating system, and its Unix sockets.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(crate) use unix::{
    LocalSocket, SOCKET_FOLDERS, certificate_folder, connect_local, default_host, is_private, password_file,
    service_file,
};
#[cfg(windows)]
pub(crate) use windows::{
    LocalSocket, SOCKET_FOLDERS, certificate_folder, connect_local, default_host, is_private, password_file,
    service_file,
};
