//! A connection to the file, and the first one's work on a new or restored file.
#![allow(unsafe_code, reason = "the system's error is behind the C interface of SQLite")]

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::store_time::StoreTime;
use ponos_store::backend::{Found, Query};
use ponos_store::transaction::Moment;
use rusqlite::config::DbConfig;
use rusqlite::{ErrorCode, OpenFlags, ffi};

use crate::errors::{self, damaged, from_io, from_sqlite, path_error};
use crate::header::{APPLICATION_ID, FORMAT_VERSION, Header, LEAST_COOKIE, check_format};
use crate::rows::{self, Rows};
use crate::sibling::sibling;
use crate::system::{Guards, Sql, disk, fork};
use crate::{commits, files, run};

/// Older versions of SQLite can lose commits in a checkpoint.
const OLDEST_SQLITE: i32 = 3_051_003;
/// The first process checks all pages of a file up to this size. Damage in a larger one is found when it is read.
const CHECKED_BYTES: u64 = 64 << 20;
/// The room that new work may not take, unless the disk is small.
const RESERVE: u64 = 64 << 20;
/// The time that SQLite waits for the lock of another program, before the caller decides again.
const BUSY_WAIT: Duration = Duration::from_millis(100);
/// The same at the start of a commit. It is short, because callers cannot withdraw their commands meanwhile.
const BEGIN_WAIT: Duration = Duration::from_millis(8);

/// The settings of a writer. The log is moved into the file at 2,000 pages, and cut back to 16 MiB.
const SETTINGS: &str = "
    PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA cache_size = -8192;
    PRAGMA wal_autocheckpoint = 2000; PRAGMA journal_size_limit = 16777216;";

/// The time and the run, which the connections of a client share.
#[derive(Default)]
pub(crate) struct Clock {
    time: Mutex<StoreTime>,
    pub(crate) run: AtomicU64,
}

impl Clock {
    /// The time now. It is not behind that of another process, of which `other` is a reading.
    pub(crate) fn advance(&self, other: StoreTime) -> StoreTime {
        let mut time = self.time.lock();
        let wall = time::wall_ms();
        *time = time.at(wall).max(other.at(wall));
        *time
    }

    pub(crate) fn moment(&self) -> Moment {
        Moment { now: self.advance(StoreTime::default()).store, run: self.run.load(Ordering::SeqCst) }
    }
}

pub(crate) struct Connection {
    sql: Sql,
    pub(crate) guards: Arc<Guards>,
    pub(crate) path: PathBuf,
    pub(crate) clock: Arc<Clock>,
    /// Tells its write positions from those of other connections.
    salt: u64,
}

impl Connection {
    fn new(path: &Path, guards: Arc<Guards>, clock: Arc<Clock>) -> Result<Self> {
        static OPENED: AtomicU64 = AtomicU64::new(0);
        let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let opened = Sql::open(path, flags, &guards).map_err(|error| from_io(path, error))?;
        let sql = opened.map_err(|error| from_sqlite(path, error))?;
        let salt = OPENED.fetch_add(1, Ordering::Relaxed) << u32::BITS;
        let connection = Self { sql, guards, path: path.to_owned(), clock, salt };
        connection.with(|sql| {
            sql.busy_timeout(BUSY_WAIT)?;
            sql.set_prepared_statement_cache_capacity(32);
            // Only the holder of the write lock may change the file.
            sql.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)
        })?;
        Ok(connection)
    }

    /// One more connection to the same file.
    pub(crate) fn another(&self) -> Result<Self> {
        files::check_not_replaced(&self.path, self.guards.inode)?;
        Self::new(&self.path, self.guards.clone(), self.clock.clone())
    }

    /// The first connection of a client. The caller has the write lock, or the file is in use.
    pub(crate) fn prepare(
        path: &Path,
        guards: Arc<Guards>,
        clock: Arc<Clock>,
        is_first: bool,
    ) -> Result<Self> {
        if rusqlite::version_number() < OLDEST_SQLITE {
            let what = format!("needs SQLite 3.51.3 or later, and this build has {}", rusqlite::version());
            return Err(path_error(path, ErrorKind::Invalid, &what));
        }
        let unusable = |error| from_io(path, error);
        let size = guards.database.metadata().map_err(unusable)?.len();
        if is_first && size == 0 {
            // They are those of a deleted file, which other processes may still have open.
            ["wal", "shm"].into_iter().for_each(|suffix| drop(std::fs::remove_file(sibling(path, suffix))));
        }
        let has_log =
            Header::read(&guards.database).map_err(unusable)?.has_log() && !sibling(path, "journal").exists();
        // Without a log, SQLite needs the file for itself, and the guards would be in its way.
        if is_first && !has_log {
            Self::new(path, guards.clone(), clock.clone())?.adopt(size)?;
        }
        guards.lock(path).map_err(unusable)?;
        files::check_log(path, &guards)?;
        let connection = Self::new(path, guards, clock)?;
        if is_first && has_log {
            connection.adopt(size)?;
        }
        check_format(path, connection.with(format)?)?;
        connection.with(|sql| sql.execute_batch(SETTINGS))?;
        Ok(connection)
    }

    /// Checks a file that no client has open, and gives it the tables and marks that it lacks.
    fn adopt(&self, size: u64) -> Result<()> {
        let format = self.with(format)?;
        check_format(&self.path, format)?;
        if size <= CHECKED_BYTES {
            let verdict: String =
                self.with(|sql| sql.query_row("PRAGMA quick_check(1)", [], |row| row.get(0)))?;
            if verdict != "ok" {
                return Err(damaged(&self.path, verdict.lines().last().unwrap_or_default()));
            }
        }
        let cookie: u32 = self.with(|sql| sql.query_row("PRAGMA schema_version", [], |row| row.get(0)))?;
        if format == 0 || cookie < LEAST_COOKIE {
            // A file of an earlier release opens also while it takes no writes.
            self.with(|sql| mark(sql, cookie))
                .or_else(|error| if format > 0 && error.passes() { Ok(()) } else { Err(error) })?;
        }
        if Header::read(&self.guards.database).is_ok_and(|header| !header.has_log()) {
            // The header has to say that there is a log. A power cut must not bring back the journal that would undo that.
            self.with(|sql| {
                sql.execute_batch(
                    "PRAGMA synchronous = EXTRA; PRAGMA journal_mode = DELETE; PRAGMA journal_mode = WAL",
                )
            })?;
        }
        Ok(())
    }

    /// Uses the connection. The process does not fork meanwhile.
    pub(crate) fn with<T>(
        &self,
        work: impl FnOnce(&rusqlite::Connection) -> rusqlite::Result<T>,
    ) -> Result<T> {
        let _pass = fork::enter();
        let sql = self.sql.get();
        let outcome = work(sql).map_err(|error| {
            // SAFETY: the connection is open.
            let of_system = unsafe { ffi::sqlite3_system_errno(sql.handle()) };
            let is_over_quota =
                io::Error::from_raw_os_error(of_system).kind() == io::ErrorKind::QuotaExceeded;
            // SQLite takes only a full disk for full, and not a user's quota.
            if error.sqlite_error_code() == Some(ErrorCode::SystemIoFailure) && is_over_quota {
                return errors::over_quota(&self.path).with_maybe_applied(errors::may_follow_commit(&error));
            }
            from_sqlite(&self.path, error)
        });
        if !sql.is_autocommit() {
            drop(execute(sql, "ROLLBACK"));
        }
        outcome
    }

    pub(crate) fn read(&self, query: &Query) -> Result<Found> {
        files::check_not_replaced(&self.path, self.guards.inode)?;
        self.with(|sql| {
            execute(sql, "BEGIN")?;
            Ok(query(&Rows { sql, path: &self.path }, self.clock.moment()))
        })?
    }

    /// A number that changes with each commit of another connection.
    pub(crate) fn write_position(&self) -> Result<u64> {
        files::check_not_replaced(&self.path, self.guards.inode)?;
        let version: i64 = self.with(|sql| sql.query_row("PRAGMA data_version", [], |row| row.get(0)))?;
        Ok(self.salt | u64::from(version as u32))
    }
}

pub(crate) fn execute(sql: &rusqlite::Connection, statement: &str) -> rusqlite::Result<()> {
    sql.prepare_cached(statement)?.execute([]).map(drop)
}

/// Begins a transaction that writes.
pub(crate) fn begin_commit(sql: &rusqlite::Connection) -> rusqlite::Result<()> {
    sql.busy_timeout(BEGIN_WAIT)?;
    let begun = execute(sql, "BEGIN IMMEDIATE");
    sql.busy_timeout(BUSY_WAIT)?;
    begun
}

pub(crate) fn format(sql: &rusqlite::Connection) -> rusqlite::Result<u32> {
    sql.prepare_cached("PRAGMA user_version")?.query_row([], |row| row.get(0))
}

/// The bytes that can still be written, and how many of them are kept for finishing work. The file never shrinks, so its free pages count.
pub(crate) fn free_space(sql: &rusqlite::Connection, path: &Path) -> rusqlite::Result<(u64, u64)> {
    let Ok((mut free, size)) = disk::free_and_total_bytes(path) else { return Ok((u64::MAX, 0)) };
    let reserve = RESERVE.min(size / 4);
    if free < 4 * reserve {
        let unused = "SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size";
        free += sql.prepare_cached(unused)?.query_row([], |row| row.get::<_, i64>(0))? as u64;
    }
    Ok((free, reserve))
}

/// Creates the tables of an empty file, and writes the marks into the header of the file itself.
fn mark(sql: &rusqlite::Connection, cookie: u32) -> rusqlite::Result<()> {
    let tables =
        if cookie == 0 { [rows::SCHEMA, commits::SCHEMA, run::SCHEMA].concat() } else { String::new() };
    let cookie = cookie.max(LEAST_COOKIE);
    sql.execute_batch(&format!(
        "BEGIN IMMEDIATE; {tables}
        PRAGMA application_id = {APPLICATION_ID}; PRAGMA user_version = {FORMAT_VERSION}; PRAGMA schema_version = {cookie};
        COMMIT; PRAGMA wal_checkpoint(TRUNCATE);"
    ))
}
