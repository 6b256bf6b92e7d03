//! The file in the `data_dir` of a ring's peer: a log of rows, which one process appends to.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::hash::mix;
use ponos_store::records::u64_at;
use rusqlite::{Connection, ErrorCode, params};

use crate::errors::path_error;
use crate::system::disk;
use crate::system::fork::{self, PrivateFile};

/// The format of the file and of its rows, as its `user_version`.
const FORMAT_VERSION: u32 = 1;
const APPLICATION_ID: u32 = u32::from_be_bytes(*b"PnsR");

/// With an exclusive lock, SQLite needs no shared memory. The write-ahead log is cut back to 16 MiB.
const SETTINGS: &str = "
    PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA journal_size_limit = 16777216;";

const SCHEMA: &str = "
    CREATE TABLE ring (name TEXT NOT NULL);
    CREATE TABLE log (number INTEGER PRIMARY KEY, last_batch INTEGER NOT NULL, bytes BLOB NOT NULL);";

const TRIM: &str =
    "DELETE FROM log WHERE number < (SELECT number FROM log WHERE last_batch >= ?1 ORDER BY number LIMIT 1)";

/// The free pages that the log will not need again before its next trim.
const SPARE_PAGES: &str = "SELECT freelist_count - 2 * (page_count - freelist_count) - 512 FROM pragma_freelist_count, pragma_page_count";

/// An open log. No other process can open it meanwhile.
pub struct RingLog {
    /// `None` only during the drop.
    sql: Option<Connection>,
    path: PathBuf,
    inode: u64,
    /// Its content is the number of the last batch. SQLite takes a damaged write-ahead log for a short one, and this shows the difference.
    /// It is written after each flush and is not flushed itself, so it is never ahead of a sound log.
    lock: PrivateFile,
}

impl RingLog {
    /// Opens the log of a ring in a folder, and creates both if they are missing.
    ///
    /// # Errors
    /// `Conflict` if another peer has it open; `Invalid` if it cannot be written, is damaged, or is of another ring or a later release.
    pub fn open(folder: &Path, ring: &str) -> Result<Self> {
        let unusable = |error| Error::invalid(format!("data_dir {folder:?} cannot be used: {error}"));
        create_folder(folder).map_err(unusable)?;
        let folder = disk::real_path(folder).map_err(unusable)?;
        let pass = fork::enter();
        let lock = PrivateFile::new(open_private(&folder.join("ring.lock")).map_err(unusable)?, &pass);
        drop(pass);
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => Error::conflict(format!(
                "data_dir {folder:?} is in use by another peer: give each peer a folder of its own"
            )),
            TryLockError::Error(error) => unusable(error),
        })?;
        let path = folder.join("ring.db");
        open_private(&path).map_err(unusable)?;
        let pass = fork::enter();
        let opened = Connection::open(&path);
        drop(pass);
        let sql = Some(opened.map_err(|error| error_of(&path, &error))?);
        let inode = disk::file_info(&path).map_err(unusable)?.inode;
        let log = Self { sql, path, inode, lock };
        log.check_header(ring)?;
        Ok(log)
    }

    fn check_header(&self, ring: &str) -> Result<()> {
        let number = |query: &str| self.with(|sql| sql.query_row(query, [], |row| row.get::<_, u32>(0)));
        self.with(|sql| sql.execute_batch(SETTINGS))?;
        if number("SELECT count(*) FROM sqlite_schema")? == 0 {
            self.check_end(0)?;
            self.with(|sql| create_tables(sql, ring))?;
            flush_folder(self.path.parent().unwrap_or(&self.path));
        }
        let refused = |what: &str| Err(path_error(&self.path, ErrorKind::Invalid, what));
        if number("PRAGMA application_id")? != APPLICATION_ID {
            return refused("is not the file of a ring: choose another data_dir");
        }
        let format = number("PRAGMA user_version")?;
        if format > FORMAT_VERSION {
            return refused(&format!(
                "has format {format}, and this release reads up to {FORMAT_VERSION}: upgrade Ponos"
            ));
        }
        let name: String = self.with(|sql| sql.query_row("SELECT name FROM ring", [], |row| row.get(0)))?;
        if name != ring {
            return refused(&format!(
                "belongs to the ring {name:?}, not to {ring:?}: correct the url, or choose another data_dir"
            ));
        }
        let last_batch = "SELECT coalesce((SELECT last_batch FROM log ORDER BY number DESC LIMIT 1), 0)";
        self.check_end(
            self.with(|sql| sql.query_row(last_batch, [], |row| row.get::<_, i64>(0)))?.cast_unsigned(),
        )
    }

    fn check_end(&self, last_batch: u64) -> Result<()> {
        let mut note = [0; 16];
        drop(disk::read_at(&self.lock, &mut note, 0));
        let noted = u64_at(&note, 0).filter(|noted| u64_at(&note, 8) == Some(!noted));
        if noted > Some(last_batch) { Err(self.damaged("its last writes are missing")) } else { Ok(()) }
    }

    /// A number that differs in a copy of the file, unless that is a snapshot of the whole disk.
    #[must_use]
    pub fn file_id(&self) -> u64 {
        let created = self.path.metadata().and_then(|file| file.created()).ok();
        let created = created.and_then(|at| at.duration_since(UNIX_EPOCH).ok()).unwrap_or_default();
        mix(self.inode) ^ created.as_nanos() as u64
    }

    /// Uses the connection. The process does not fork meanwhile.
    fn with<T>(&self, work: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T> {
        let _pass = fork::enter();
        work(self.sql.as_ref().expect("it is open until the drop"))
            .map_err(|error| error_of(&self.path, &error))
    }

    /// Gives all rows to `take`, in order. That returns what is wrong with one.
    ///
    /// # Errors
    /// `Invalid` if the file is damaged.
    pub fn read(&self, mut take: impl FnMut(&[u8]) -> Result<(), &'static str>) -> Result<()> {
        let verdict = self.with(|sql| {
            let mut query = sql.prepare("SELECT bytes FROM log ORDER BY number")?;
            let mut rows = query.query([])?;
            while let Some(row) = rows.next()? {
                if let Err(damage) = take(row.get_ref(0)?.as_blob().unwrap_or_default()) {
                    return Ok(Err(damage));
                }
                fork::give_way();
            }
            Ok(Ok(()))
        })?;
        verdict.map_err(|damage| self.damaged(damage))
    }

    /// The error for rows that are not as they were written.
    #[must_use]
    pub fn damaged(&self, why: &str) -> Error {
        damaged(&self.path, why)
    }

    /// Appends rows, each with the number of its last batch, and deletes those before the batch `trim`. Returns when that is flushed.
    ///
    /// # Errors
    /// If the disk is full or fails, or the file was removed. Do not try again: after a failed flush, a system may drop what it has buffered.
    pub fn append(&mut self, rows: &[(u64, Vec<u8>)], trim: Option<u64>) -> Result<()> {
        self.with(|sql| {
            let transaction = sql.unchecked_transaction()?;
            let mut insert = sql.prepare_cached("INSERT INTO log (last_batch, bytes) VALUES (?1, ?2)")?;
            for (last_batch, bytes) in rows {
                insert.execute(params![last_batch.cast_signed(), bytes])?;
            }
            if let Some(batch) = trim {
                sql.execute(TRIM, [batch.cast_signed()])?;
                shrink(sql)?;
            }
            transaction.commit()
        })?;
        if let Some((last_batch, _)) = rows.last() {
            drop(disk::write_at(
                &self.lock,
                [*last_batch, !last_batch].map(u64::to_be_bytes).as_flattened(),
                0,
            ));
        }
        if disk::file_info(&self.path).is_ok_and(|file| file.inode == self.inode) {
            return Ok(());
        }
        Err(path_error(&self.path, ErrorKind::Invalid, "was removed or replaced while in use"))
    }
}

impl Drop for RingLog {
    fn drop(&mut self) {
        let _pass = fork::enter();
        self.sql = None;
    }
}

/// Opens a file, or creates it so that no other user can read it.
fn open_private(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.read(true).write(true).create(true).truncate(false).open(path)
}

/// Creates a folder and its parents, so that they survive a power cut.
fn create_folder(folder: &Path) -> io::Result<()> {
    let folder = std::path::absolute(folder)?;
    let missing = folder.ancestors().take_while(|path| !path.exists()).count();
    fs::create_dir_all(&folder).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => io::Error::other("it is a file or a broken link; name a folder"),
        _ => error,
    })?;
    folder.ancestors().skip(1).take(missing).for_each(flush_folder);
    Ok(())
}

fn flush_folder(folder: &Path) {
    // Windows and some file systems cannot do that, and have no need to.
    drop(File::open(folder).and_then(|folder| folder.sync_all()));
}

fn create_tables(sql: &Connection, ring: &str) -> rusqlite::Result<()> {
    sql.execute_batch("PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; BEGIN IMMEDIATE")?;
    sql.execute_batch(SCHEMA)?;
    sql.execute("INSERT INTO ring VALUES (?1)", [ring])?;
    // After the checkpoint, the file alone says what it is.
    sql.execute_batch(&format!(
        "PRAGMA application_id = {APPLICATION_ID}; PRAGMA user_version = {FORMAT_VERSION}; COMMIT; PRAGMA wal_checkpoint"
    ))
}

fn shrink(sql: &Connection) -> rusqlite::Result<()> {
    let spare: i64 = sql.query_row(SPARE_PAGES, [], |row| row.get(0))?;
    if spare > 0 {
        // It frees one page for each row that is fetched.
        sql.prepare(&format!("PRAGMA incremental_vacuum({spare})"))?
            .query_map([], |_| Ok(()))?
            .try_for_each(|row| row)?;
    }
    Ok(())
}

fn damaged(path: &Path, why: &str) -> Error {
    let cure = "move its folder away, and start this peer again; it then has only the keys that other members give it";
    path_error(path, ErrorKind::Invalid, &format!("is damaged ({why}): {cure}"))
}

fn error_of(path: &Path, error: &rusqlite::Error) -> Error {
    match error.sqlite_error_code() {
        Some(ErrorCode::DiskFull) => path_error(
            path,
            ErrorKind::Limited,
            "is on a full disk: free some space, and start this peer again",
        ),
        None | Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase | ErrorCode::Unknown) => {
            damaged(path, &error.to_string())
        }
        Some(_) => {
            let what = format!("cannot be used ({error}): check its disk, its free space and its rights");
            path_error(path, ErrorKind::Invalid, &what)
        }
    }
}
