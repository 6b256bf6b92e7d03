//! Locations of the servers' programs: those of the machine, or else those of `tools/setup/programs.sh`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("this crate is tests/support")
}

fn setup_folder() -> PathBuf {
    root().join("target/programs/bin")
}

/// The redis-server to start. A missing one is fetched, so that `cargo test` needs no step before it.
pub(crate) fn redis_server() -> &'static Path {
    static PROGRAM: LazyLock<Result<PathBuf, String>> = LazyLock::new(find_or_fetch_redis);
    PROGRAM.as_ref().unwrap_or_else(|error| panic!("{error}"))
}

fn find_or_fetch_redis() -> Result<PathBuf, String> {
    if let Some(named) = std::env::var_os("PONOS_REDIS_SERVER").filter(|name| !name.is_empty()) {
        return Ok(named.into());
    }
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut candidates = std::env::split_paths(&path).map(|folder| folder.join("redis-server"));
    if let Some(found) = candidates.find(|program| program.is_file()) {
        return Ok(found);
    }
    let setup = Command::new(root().join("tools/setup/programs.sh")).arg("redis").output();
    let setup = setup.map_err(|error| format!("tools/setup/programs.sh cannot be started: {error}"))?;
    if !setup.status.success() {
        return Err(String::from_utf8_lossy(&setup.stderr).into_owned());
    }
    Ok(setup_folder().join("redis-server"))
}

/// The folder of the programs of Postgres: `PONOS_POSTGRES_BIN`, or the newest of Debian's, or that of the set-up.
pub(crate) fn postgres_folder() -> PathBuf {
    if let Some(named) = std::env::var_os("PONOS_POSTGRES_BIN").filter(|name| !name.is_empty()) {
        return named.into();
    }
    let versions = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let folders = versions.map(|version| version.path().join("bin"));
    folders.filter(|folder| folder.join("postgres").exists()).max().unwrap_or_else(setup_folder)
}
