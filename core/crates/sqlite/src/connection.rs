//! A connection to the file, and the checks that make sure the file is one of Ponos.

use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_model::error::{ErrorKind, Result};
use ponos_store::backend::{Found, Query};
use ponos_store::records::u32_at;
use ponos_store::transaction::Moment;
use rusqlite::OpenFlags;
use rusqlite::config::DbConfig;

use crate::errors::{about, damaged, of_io, of_sqlite};
use crate::locks::Guards;
use crate::path::sibling;
use crate::rows::{self, Rows};
use crate::{commits, fork, run};

/// The format of the file, as its `user_version`.
const FORMAT: u32 = 1;
/// The `application_id` of the file.
const APPLICATION: u32 = u32::from_be_bytes(*b"Pnos");
/// The version of the format in the header of a file that has no write-ahead log.
const WITHOUT_LOG: u8 = 1;
/// Older versions of SQLite can lose commits in a checkpoint.
const OLDEST_SQLITE: i32 = 3_051_003;
/// The first process checks all pages of a file up to this size. Damage in a larger one is found when it is read.
const CHECKED_BYTES: u64 = 64 << 20;
/// The room that new work may not take, unless the disk is small.
const RESERVE: u64 = 64 << 20;
/// The time that SQLite waits for the lock of another program, before the caller decides again.
const BUSY_WAIT: Duration = Duration::from_millis(100);

/// The settings of a writer. The log is moved into the file at 2,000 pages, and cut back to 16 MiB.
const SETTINGS: &str = "
    PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA cache_size = -8192;
    PRAGMA wal_autocheckpoint = 2000; PRAGMA journal_size_limit = 16777216;";

pub(crate) struct Connection {
    sql: Option<rusqlite::Connection>,
    /// Dropped after the connection.
    guards: Arc<Guards>,
    pub(crate) path: PathBuf,
    pub(crate) run: u64,
}

impl Connection {
    fn new(path: &Path, guards: Arc<Guards>, run: u64) -> Result<Self> {
        let connect = || {
            let _pass = fork::enter();
            let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
            let sql = rusqlite::Connection::open_with_flags(path, flags)?;
            sql.busy_timeout(BUSY_WAIT)?;
            sql.set_prepared_statement_cache_capacity(32);
            // Only the holder of the turn may change the file.
            sql.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
            Ok(sql)
        };
        let sql = connect().map_err(|error| of_sqlite(path, error))?;
        Ok(Self { sql: Some(sql), guards, path: path.to_owned(), run })
    }

    /// One more connection to the same file.
    pub(crate) fn another(&self) -> Result<Self> {
        Self::new(&self.path, self.guards.clone(), self.run)
    }

    /// The first connection of a client. It creates the tables of an empty file. The caller has the turn, or the file is in use.
    pub(crate) fn prepare(path: &Path, guards: Arc<Guards>, is_first: bool) -> Result<Self> {
        if rusqlite::version_number() < OLDEST_SQLITE {
            let what = format!("needs SQLite 3.51.3 or later, and this build has {}", rusqlite::version());
            return Err(about(path, ErrorKind::Invalid, &what));
        }
        let file = guards.database.metadata().map_err(|error| of_io(path, error))?;
        if is_first && file.len() == 0 {
            // They are those of a deleted file, which other processes may still have open.
            ["wal", "shm"].into_iter().for_each(|suffix| drop(std::fs::remove_file(sibling(path, suffix))));
        }
        let connection = Self::new(path, guards, 0)?;
        let format = connection
            .with(|sql| format(sql).and_then(|format| if format == 0 { create(sql) } else { Ok(format) }))?;
        check_format(path, format)?;
        if is_first && file.len() <= CHECKED_BYTES {
            let verdict: String =
                connection.with(|sql| sql.query_row("PRAGMA quick_check(1)", [], |row| row.get(0)))?;
            if verdict != "ok" {
                return Err(damaged(path, verdict.lines().last().unwrap_or_default()));
            }
        }
        connection.with(|sql| sql.execute_batch(SETTINGS))?;
        Ok(connection)
    }

    /// Uses the connection. The process does not fork meanwhile.
    pub(crate) fn with<T>(
        &self,
        work: impl FnOnce(&rusqlite::Connection) -> rusqlite::Result<T>,
    ) -> Result<T> {
        let _pass = fork::enter();
        let sql = self.sql.as_ref().expect("the connection is open until the drop");
        let outcome = work(sql);
        if !sql.is_autocommit() {
            drop(execute(sql, "ROLLBACK"));
        }
        outcome.map_err(|error| of_sqlite(&self.path, error))
    }

    pub(crate) fn read(&self, query: &Query) -> Result<Found> {
        self.with(|sql| {
            execute(sql, "BEGIN")?;
            Ok(query(&Rows { sql, path: &self.path }, Moment { now: time::wall_ms(), run: self.run }))
        })?
    }

    /// Copies one snapshot into an empty file.
    pub(crate) fn back_up(&self, copy: &Path) -> Result<()> {
        let copy = std::path::absolute(copy).map_err(|error| of_io(copy, error))?;
        // Some file systems have no permissions.
        drop(
            self.guards
                .database
                .metadata()
                .and_then(|file| std::fs::set_permissions(&copy, file.permissions())),
        );
        let write = |sql: &rusqlite::Connection| {
            sql.execute("VACUUM INTO CAST(?1 AS TEXT)", [copy.as_os_str().as_encoded_bytes()])?;
            // The copy begins another run, wherever it is put.
            rusqlite::Connection::open(&copy)?
                .execute_batch("UPDATE state SET inode = 0; DELETE FROM commits")
        };
        self.with(|sql| Ok(write(sql)))?.map_err(|error| {
            drop(std::fs::remove_file(sibling(&copy, "journal")));
            match of_sqlite(&self.path, error) {
                full if full.kind() == ErrorKind::Limited => about(
                    &self.path,
                    ErrorKind::Limited,
                    "does not fit on the disk of its backup: choose another place",
                ),
                other => other,
            }
        })
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        let _pass = fork::enter();
        self.sql = None;
    }
}

pub(crate) fn execute(sql: &rusqlite::Connection, statement: &str) -> rusqlite::Result<()> {
    sql.prepare_cached(statement)?.execute([]).map(drop)
}

pub(crate) fn format(sql: &rusqlite::Connection) -> rusqlite::Result<u32> {
    sql.prepare_cached("PRAGMA user_version")?.query_row([], |row| row.get(0))
}

/// The bytes that can still be written, and how many of them are kept for finishing work. The file never shrinks, so its free pages count.
pub(crate) fn room(sql: &rusqlite::Connection, path: &Path) -> rusqlite::Result<(u64, u64)> {
    let Ok(disk) = rustix::fs::statvfs(path) else { return Ok((u64::MAX, 0)) };
    let reserve = RESERVE.min(disk.f_blocks.saturating_mul(disk.f_frsize) / 4);
    let mut free = disk.f_bavail.saturating_mul(disk.f_frsize);
    if free < 4 * reserve {
        let unused = "SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size";
        free += sql.prepare_cached(unused)?.query_row([], |row| row.get::<_, i64>(0))? as u64;
    }
    Ok((free, reserve))
}

pub(crate) fn check_format(path: &Path, format: u32) -> Result<()> {
    if format > FORMAT {
        let release = env!("CARGO_PKG_VERSION");
        let what =
            format!("has format {format}, and ponos {release} reads up to format {FORMAT}: upgrade ponos");
        return Err(about(path, ErrorKind::Invalid, &what));
    }
    Ok(())
}

/// Refuses a file that is neither empty nor one of this release, before SQLite or a lock file touches it.
pub(crate) fn check_header(path: &Path, guards: &Guards) -> Result<()> {
    let mut header = [0; 100];
    let length = guards.database.read_at(&mut header, 0).map_err(|error| of_io(path, error))?;
    let is_ours = u32_at(&header, 68) == Some(APPLICATION);
    let size = |suffix| sibling(path, suffix).metadata().map(|file| file.len()).ok();
    let what = match &header[..length] {
        [] => return Ok(()),
        // A backup has its log off until it is opened.
        _ if is_ours && header[18] == WITHOUT_LOG && size("wal") > Some(0) && !guards.is_in_use() => {
            "is a backup, and the files -wal and -shm beside it belong to an earlier file: move them away"
        }
        _ if is_ours && guards.is_in_use() && size("shm").is_none() => {
            "is in use under another name, or its -shm was deleted: use no hard link, and mount its whole folder"
        }
        _ if is_ours => return check_format(path, u32_at(&header, 60).unwrap_or(0)),
        start if start.starts_with(b"ponos export") => {
            "is an export: load it into a new file with `ponos import`"
        }
        start if start.starts_with(b"SQLite format 3") => {
            "is the database of another program: give ponos a file of its own"
        }
        _ => "is not a SQLite database, or its beginning is damaged: name another file",
    };
    Err(about(path, ErrorKind::Invalid, what))
}

/// The log is still off here, so the header in the file itself gets the id and the format.
fn create(sql: &rusqlite::Connection) -> rusqlite::Result<u32> {
    let marks = format!("PRAGMA application_id = {APPLICATION}; PRAGMA user_version = {FORMAT};");
    sql.execute_batch(
        &["BEGIN IMMEDIATE;", &marks, rows::SCHEMA, commits::SCHEMA, run::SCHEMA, "COMMIT"].concat(),
    )?;
    Ok(FORMAT)
}
