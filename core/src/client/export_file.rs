//! An export to a file that gets its name only when it is whole.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use ponos_base::time;
use ponos_engine::{Transfer, paged};
use ponos_model::error::{Error, Result, quoted};

use super::Scope;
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
        paged::consistent(attempt).await
    }
}

pub(super) fn unusable(path: &Path, error: io::Error) -> Error {
    let message = format!("the file {} cannot be used: {error}", quoted(&path.to_string_lossy()));
    Error::invalid(message).with_source(error)
}

/// A file under a temporary name, which is removed when this is dropped.
pub(super) struct PartialFile<'a> {
    file: File,
    pub(super) path: PathBuf,
    written: u64,
    progress: &'a (dyn Fn(u64) + Sync),
}

impl<'a> PartialFile<'a> {
    pub(super) fn create(target: &Path, progress: &'a (dyn Fn(u64) + Sync)) -> io::Result<Self> {
        refuse_existing(target)?;
        let path = target.with_file_name(format!("export-{:08x}.partial", time::random_u64() as u32));
        Ok(Self { file: File::create_new(&path)?, path, written: 0, progress })
    }

    pub(super) fn finish(self, target: &Path) -> io::Result<()> {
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
