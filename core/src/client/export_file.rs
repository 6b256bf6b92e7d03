//! An export or a backup, written to a file that gets its name only when it is whole.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use super::{Ponos, Scope};
use crate::engine::{Transfer, paged};
use crate::error::{Error, Result, quoted};
use crate::time;
use ponos_macros::boxed;

impl Scope {
    /// As [`Scope::export`], to a new file. It begins again after a failover. `progress` gets the bytes written so far.
    ///
    /// Until the export is whole, its name ends in `.partial`. *Errors*: also `Invalid` if the file exists.
    #[boxed]
    pub async fn export_file(&self, path: &Path, progress: &(dyn Fn(u64) + Sync)) -> Result<Transfer> {
        let unusable = |error| unusable(path, error).at("client.export_scope", &self.name);
        let attempt = || async {
            let mut file = PartialFile::create(path, progress).map_err(unusable)?;
            let transfer = self.export(&mut file).await?;
            file.finish(path).map_err(unusable)?;
            Ok(transfer)
        };
        paged::whole(attempt).await
    }
}

impl Ponos {
    /// Copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile. Open the copy with
    /// `sqlite://`.
    ///
    /// *Errors*: `Invalid` if the new file exists or cannot be written, or if the engine is another; `Limited` if its disk is
    /// full; `Closed`. *Cost*: it reads the whole file, and has no time limit.
    #[boxed]
    pub async fn backup(&self, path: &Path) -> Result<()> {
        let copy = async {
            let _pass = self.enter()?;
            refuse_old_log(path)?;
            let file = PartialFile::create(path, &|_| {}).map_err(|error| unusable(path, error))?;
            self.inner.engine.backup(&file.path).await?;
            file.finish(path).map_err(|error| unusable(path, error))
        };
        copy.await.map_err(|error| error.at("client.backup", ""))
    }
}

/// SQLite would apply the log of an earlier file with this name to the copy.
fn refuse_old_log(path: &Path) -> Result<()> {
    let mut log = path.as_os_str().to_owned();
    log.push("-wal");
    if fs::metadata(&log).is_ok_and(|log| log.len() > 0) {
        return Err(unusable(
            path,
            io::Error::other("its -wal is left from an earlier file; choose a new name"),
        ));
    }
    Ok(())
}

fn unusable(path: &Path, error: io::Error) -> Error {
    let message = format!("the file {} cannot be used: {error}", quoted(&path.to_string_lossy()));
    Error::invalid(message).with_source(error)
}

/// A file under a temporary name, which is removed when this is dropped.
struct PartialFile<'a> {
    file: File,
    path: PathBuf,
    written: u64,
    progress: &'a (dyn Fn(u64) + Sync),
}

impl<'a> PartialFile<'a> {
    fn create(target: &Path, progress: &'a (dyn Fn(u64) + Sync)) -> io::Result<Self> {
        refuse_existing(target)?;
        let path = target.with_file_name(format!("export-{:08x}.partial", time::random_u64() as u32));
        Ok(Self { file: File::create_new(&path)?, path, written: 0, progress })
    }

    fn finish(self, target: &Path) -> io::Result<()> {
        self.file.sync_all()?;
        // A link never replaces a file, but not every file system has links.
        if fs::hard_link(&self.path, target).is_err() {
            refuse_existing(target)?;
            fs::rename(&self.path, target)?;
        }
        Ok(())
    }
}

fn refuse_existing(path: &Path) -> io::Result<()> {
    match path.symlink_metadata() {
        Ok(_) => Err(io::Error::new(io::ErrorKind::AlreadyExists, "it exists; choose a new name")),
        Err(_) => Ok(()),
    }
}

impl io::Write for PartialFile<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.file.write(bytes)?;
        self.written += count as u64;
        (self.progress)(self.written);
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Drop for PartialFile<'_> {
    fn drop(&mut self) {
        drop(fs::remove_file(&self.path));
    }
}
