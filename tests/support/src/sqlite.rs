//! A SQLite file of one's own, in a folder that is removed with it.

use std::path::{Path, PathBuf};

use tempfile::TempDir;

/// The place of a file that does not exist yet.
#[derive(Debug)]
pub struct SqliteFile(TempDir);

impl SqliteFile {
    /// In memory where the machine has such a folder: a flush there takes no time.
    ///
    /// # Panics
    /// If no folder can be created.
    #[must_use]
    pub fn new() -> Self {
        Self(
            TempDir::with_prefix_in("ponos-", "/dev/shm")
                .or_else(|_| TempDir::new())
                .expect("a temporary folder"),
        )
    }

    /// Its folder.
    #[must_use]
    pub fn folder(&self) -> &Path {
        self.0.path()
    }

    /// Its path.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        self.folder().join("ponos.db")
    }

    /// Its URL.
    #[must_use]
    pub fn url(&self) -> String {
        format!("sqlite:///{}", self.path().display())
    }
}

impl Default for SqliteFile {
    fn default() -> Self {
        Self::new()
    }
}
