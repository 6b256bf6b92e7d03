//! Copies of SQLite's two lasting locks, and the files that have them. All connections of a process share these, because closing such a file
//! ends the locks of every SQLite library in the process.

use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};

use libc::{F_OFD_SETLK, F_OFD_SETLKW, F_RDLCK, F_WRLCK};

use super::disk::file_info;
use super::fork::{self, Pass, PrivateFile};
use super::locks::{self, Bytes, fcntl, foreign_lock};
use crate::sibling::sibling;

/// The device and the inode of a file.
type FileId = (u64, u64);

/// SQLite's shared lock on the database. Without any, a connection that closes deletes the log.
const SHARED: Bytes = (0x4000_0002, 510);
/// Its shared lock on the index of the log. Without any, a connection that opens clears the index.
const INDEX_IN_USE: Bytes = (128, 1);
/// Its lock of the writer, which is the first of a transaction's locks on the index.
pub(crate) const WRITER: Bytes = (120, 1);
/// A byte of the database and of the index that only Ponos locks, once the file is checked and ready.
const READY: Bytes = (0x4000_1000, 1);

/// The first bytes of the index, in the byte order of this machine. They change with each commit.
#[derive(PartialEq)]
struct IndexHeader([u8; 20]);

impl IndexHeader {
    /// The bytes of the pages that the log has to have.
    const fn log_bytes(&self) -> u64 {
        let [.., size_0, size_1, pages_0, pages_1, pages_2, pages_3] = self.0;
        u16::from_ne_bytes([size_0, size_1]) as u64
            * u32::from_ne_bytes([pages_0, pages_1, pages_2, pages_3]) as u64
    }
}

pub(crate) struct Guards {
    /// Open files of the index that no connection uses.
    spare_indexes: Mutex<Vec<PrivateFile>>,
    /// Closed before the database, so that it does not seem to be that of another one.
    index: OnceLock<File>,
    pub(crate) database: File,
    pub(crate) inode: u64,
    is_ready: AtomicBool,
    /// Whether a connection stays open until the process ends.
    pub(crate) has_lasting_connection: AtomicBool,
}

impl Guards {
    pub(crate) fn of(path: &Path, creates: bool) -> io::Result<Arc<Self>> {
        static OPEN: Mutex<Vec<(FileId, Weak<Guards>)>> = Mutex::new(Vec::new());
        let _pass = fork::enter();
        let mut open = OPEN.lock().unwrap_or_else(PoisonError::into_inner);
        open.retain(|(_, guards)| guards.strong_count() > 0);
        let wanted = path.metadata().ok().map(|found| (found.dev(), found.ino()));
        if let Some(guards) =
            open.iter().find(|(id, _)| Some(*id) == wanted).and_then(|(_, guards)| guards.upgrade())
        {
            return Ok(guards);
        }
        let database = locks::open(path, creates)?;
        let found = database.metadata()?;
        let guards = Arc::new(Self {
            spare_indexes: Mutex::default(),
            index: OnceLock::new(),
            database,
            inode: found.ino(),
            is_ready: AtomicBool::new(false),
            has_lasting_connection: AtomicBool::new(false),
        });
        open.push(((found.dev(), found.ino()), Arc::downgrade(&guards)));
        Ok(guards)
    }

    /// Whether any client has the file open.
    pub(crate) fn is_in_use(&self) -> bool {
        self.is_ready.load(Ordering::SeqCst) || foreign_lock(&self.database, READY).is_some()
    }

    /// Whether clients of another database, which was in this place before, still use the index.
    pub(crate) fn has_foreign_index(&self, path: &Path) -> bool {
        // Closing the index would end the locks of a connection in this process.
        let is_unused = || self.index.get().is_none() && foreign_lock(&self.database, SHARED).is_none();
        is_unused()
            && File::open(sibling(path, "shm")).is_ok_and(|index| foreign_lock(&index, READY).is_some())
            && is_unused()
    }

    /// The process that has a write transaction open, unless that is a connection of this release.
    pub(crate) fn foreign_writer(&self) -> Option<u32> {
        u32::try_from(foreign_lock(self.index.get()?, WRITER)?.l_pid).ok()
    }

    /// Closing the file would end the locks of another SQLite library in this process.
    pub(crate) fn keep_foreign_locks(self: &Arc<Self>) {
        std::mem::forget(self.clone());
    }

    /// Whether the log is shorter than its index says.
    pub(crate) fn is_log_cut(&self, log: &Path) -> bool {
        let Some(header) = self.index_header() else { return false };
        // A checkpoint changes the header before it empties the log.
        file_info(log).is_ok_and(|log| log.bytes < header.log_bytes()) && self.index_header() == Some(header)
    }

    fn index_header(&self) -> Option<IndexHeader> {
        let mut header = IndexHeader([0; _]);
        self.index.get()?.read_exact_at(&mut header.0, 0).ok().map(|()| header)
    }

    /// Takes the locks, before a connection needs them: it would not see those of another library in this process. The file has a log.
    pub(crate) fn lock(&self, path: &Path) -> io::Result<()> {
        fcntl(&self.database, F_OFD_SETLKW, F_RDLCK, SHARED)?;
        let pass = fork::enter();
        let _alone = self.spares(&pass);
        if self.index.get().is_none() {
            let index = locks::open_beside(&sibling(path, "shm"), &self.database)?;
            // What its last users have left may be stale. SQLite builds it again from the log.
            if fcntl(&index, F_OFD_SETLK, F_WRLCK, INDEX_IN_USE).is_ok() {
                index.set_len(0)?;
            }
            fcntl(&index, F_OFD_SETLKW, F_RDLCK, INDEX_IN_USE)?;
            self.index.get_or_init(|| index);
        }
        Ok(())
    }

    pub(crate) fn set_ready(&self) -> io::Result<()> {
        for file in [&self.database].into_iter().chain(self.index.get()) {
            fcntl(file, F_OFD_SETLK, F_RDLCK, READY)?;
        }
        self.is_ready.store(true, Ordering::SeqCst);
        Ok(())
    }

    fn spares(&self, _pass: &Pass) -> MutexGuard<'_, Vec<PrivateFile>> {
        self.spare_indexes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An open file of the index for the locks of one connection; `None` before [`Guards::lock`].
    pub(crate) fn lend_index(&self, path: &Path) -> io::Result<Option<PrivateFile>> {
        let Some(guarded) = self.index.get() else { return Ok(None) };
        let index = sibling(path, "shm");
        if index.metadata()?.ino() != guarded.metadata()?.ino() {
            return Err(io::Error::other("its -shm was replaced while in use"));
        }
        let pass = fork::enter();
        let mut spares = self.spares(&pass);
        spares.retain(|spare| !spare.is_inherited());
        match spares.pop() {
            Some(spare) => Ok(Some(spare)),
            None => Ok(Some(PrivateFile::new(locks::open(&index, false)?, &pass))),
        }
    }

    pub(crate) fn take_back(&self, index: PrivateFile, pass: &Pass) {
        self.spares(pass).push(index);
    }
}
