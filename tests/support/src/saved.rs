//! A redis-server that can be set back to what it has saved.

use std::ops::Deref;
use std::path::PathBuf;

use crate::RedisServer;

/// A server with a folder of its own, where it keeps what it is told to save.
#[derive(Debug)]
pub struct SavedServer {
    server: RedisServer,
    folder: PathBuf,
}

impl SavedServer {
    /// Starts one; `name` tells its folder from those of other tests.
    ///
    /// # Panics
    /// If there is no place for its folder.
    #[must_use]
    pub fn start(name: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("ponos-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder of its own");
        let path = folder.display().to_string();
        Self { server: RedisServer::with(&["--save", "3600 1", "--dir", &path]), folder }
    }

    /// Saves what it holds now.
    ///
    /// # Panics
    /// If it cannot.
    pub fn save(&self) {
        assert_eq!(self.command(&["SAVE"]), "+OK\r\n");
    }

    /// Kills it, and starts it with what was saved last: what came after that is lost.
    pub fn restore(&mut self) {
        self.server.kill();
        self.server.restart();
    }
}

impl Deref for SavedServer {
    type Target = RedisServer;

    fn deref(&self) -> &RedisServer {
        &self.server
    }
}

impl Drop for SavedServer {
    fn drop(&mut self) {
        self.server.end();
        drop(std::fs::remove_dir_all(&self.folder));
    }
}
