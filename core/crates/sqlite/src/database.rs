//! The writer of a file: it runs commands on a buffer, and commits their writes together.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_base::url::SqliteUrl;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::store_time::StoreTime;
use ponos_store::backend::{Found, Query, Subscriber};
use ponos_store::machine::{self, Answer, Command};
use ponos_store::notice::{self, Notice};
use ponos_store::rows::Buffer;
use ponos_store::transaction::Moment;

use crate::commits::Commits;
use crate::connection::{self, Clock, Connection, execute};
use crate::errors::{self, from_io};
use crate::files::{self, Files};
use crate::gathering::can_gather;
use crate::lock_file::{LockFile, Notes, WriteLock};
use crate::rows::Rows;
use crate::run::{self, Origin};
use crate::system::{Guards, disk};
use crate::{header, path};

/// After this long a transaction takes no more commands, so that other processes get the write lock.
const MAX_WRITE_LOCK_TIME: Duration = Duration::from_millis(10);
/// After a slower commit, callers leave theirs to the writer's thread.
const QUICK_COMMIT_TIME: Duration = Duration::from_millis(20);
/// Whenever the log has grown by this much, the writer waits a moment for readers, and then empties it.
const LOG_STEP: u64 = 32 << 20;

/// This long after its last write, a client moves the log into the file. Then a copy of the file alone lacks little after a kill.
const QUIET: Duration = Duration::from_secs(5);

/// How often a client tries to move a deleted log into the file. Each time it waits a moment for readers.
const RESCUE_ATTEMPTS: u32 = 20;

/// A file that is open for writing. Its calls block.
pub struct Database {
    pub(crate) connection: Connection,
    writer_locks: Arc<LockFile>,
    commits: Commits,
    subscriber: Arc<dyn Subscriber>,
    flushes: bool,
    /// Whether the connection is set to flush.
    is_flushing: bool,
    files: Files,
    /// The size of the log at which it is emptied by force.
    log_limit: u64,
    /// When it has last stored something, unless it has moved the log into the file since.
    wrote: Option<Instant>,
    /// Why its last commit has failed as a whole.
    pub(crate) failure: Option<Error>,
    /// The duration of its last commit.
    pub(crate) commit_time: Duration,
    /// Whether that had only syncs of workers, and another writer was waiting for it.
    pub(crate) has_held_up_writer: bool,
}

/// The commands of a transaction that have run.
#[derive(Default)]
struct Batch {
    answers: Vec<Result<Answer>>,
    writes: Buffer,
    notices: Vec<Notice>,
}

impl Database {
    /// Opens a file, or creates it.
    ///
    /// # Errors
    /// With the reason, if the file cannot be used. It is unchanged then.
    pub fn open(url: &SqliteUrl, subscriber: Arc<dyn Subscriber>) -> Result<Self> {
        Self::open_at(&path::resolve(url)?, url, subscriber, Arc::default(), || false)
    }

    /// The same for a path that is resolved.
    pub(crate) fn open_at(
        path: &Path,
        url: &SqliteUrl,
        subscriber: Arc<dyn Subscriber>,
        clock: Arc<Clock>,
        is_given_up: impl Fn() -> bool,
    ) -> Result<Self> {
        let unusable = |error| from_io(path, error);
        let guards = Guards::of(path, url.creates).map_err(unusable)?;
        header::check(path, &guards)?;
        let writer_locks = LockFile::open(path, &guards.database, subscriber.id()).map_err(unusable)?;
        // Otherwise opening writes nothing. So a tool can read a file whose write lock a stopped process has.
        let may_write = !guards.is_in_use() || !url.flushes;
        let write_lock = may_write.then(|| writer_locks.take()).transpose().map_err(unusable)?;
        // The wait for the write lock may have been long.
        files::check_not_replaced(path, guards.inode)?;
        if is_given_up() {
            return Err(Error::closed("the client is closed"));
        }
        let is_first = write_lock.is_some() && !guards.is_in_use();
        let connection = Connection::prepare(path, guards.clone(), clock, is_first)?;
        let commits = connection.with(Commits::at_end)?;
        let is_restored = writer_locks.notes().commit.is_none_or(|noted| noted > commits.last);
        let origin = is_first.then_some(Origin { inode: guards.inode, is_restored });
        let boot = disk::boot_id();
        let run = connection.with(|sql| run::join(sql, origin, boot, url.flushes))?;
        connection.clock.run.store(run, Ordering::SeqCst);
        let files = Files::new(path, &guards)?;
        if is_first {
            writer_locks.ring(commits.last);
            writer_locks.note_cookie(files.cookie);
        }
        guards.set_ready().map_err(unusable)?;
        advance_clock(&connection.clock, &writer_locks.notes(), &commits);
        Ok(Self {
            files,
            connection,
            writer_locks,
            commits,
            subscriber,
            flushes: url.flushes,
            is_flushing: true,
            log_limit: LOG_STEP,
            wrote: None,
            failure: None,
            commit_time: Duration::ZERO,
            has_held_up_writer: false,
        })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.connection.path
    }

    /// Runs a query.
    pub fn read(&self, query: &Query) -> Result<Found> {
        self.connection.read(query)
    }

    /// Delivers the notices of other processes. Returns whether there were any.
    pub fn look(&mut self) -> bool {
        if let Err(error) = self.connection.with(|sql| self.commits.read(sql)) {
            ponos_engine::log!(debug, %error, "the notices of other processes are read again");
        }
        self.commits.deliver(&*self.subscriber)
    }

    /// Waits for the write lock, then asks for commands, and commits the first of them. Returns their answers: fewer than the commands if
    /// its time is over, and none while another program has a transaction open, or if the file was restored or has gone.
    pub fn commit<'c>(&mut self, commands: impl FnOnce() -> Vec<&'c Command>) -> Vec<Result<Answer>> {
        let write_lock = self.writer_locks.take().map_err(|error| from_io(self.path(), error));
        self.commit_and_deliver(write_lock, &commands())
    }

    /// Commits one command, unless that may take long: its caller could not give up meanwhile.
    pub(crate) fn try_commit(&mut self, command: &Command) -> Option<Result<Answer>> {
        if self.failure.is_some() || self.commit_time > QUICK_COMMIT_TIME {
            return None;
        }
        self.commit_and_deliver(Ok(self.writer_locks.try_take()?), &[command]).pop()
    }

    fn commit_and_deliver(
        &mut self,
        write_lock: Result<WriteLock>,
        commands: &[&Command],
    ) -> Vec<Result<Answer>> {
        let answers = write_lock.and_then(|write_lock| {
            let began = time::machine();
            let answers = self.commit_in(&write_lock, commands);
            self.commit_time = time::machine() - began;
            self.has_held_up_writer =
                commands.iter().all(|command| can_gather(command)) && self.writer_locks.has_next_writer();
            answers
        });
        self.commits.deliver(&*self.subscriber);
        self.failure = answers.as_ref().err().map(Error::again);
        answers.unwrap_or_else(|error| commands.iter().map(|_| Err(error.again())).collect())
    }

    fn commit_in(&mut self, write_lock: &WriteLock, commands: &[&Command]) -> Result<Vec<Result<Answer>>> {
        let Ok(log_bytes) = self.check_files() else { return Ok(Vec::new()) };
        self.limit_log(write_lock, log_bytes);
        // A later release may have migrated the file.
        header::check_format(self.path(), self.connection.with(connection::format)?)?;
        let is_durable = !commands.iter().all(|command| command.is_transient());
        self.set_flushing(self.flushes && is_durable)?;
        let Self { connection, commits, writer_locks, wrote, failure, .. } = self;
        let notes = writer_locks.notes();
        let mut is_restored = false;
        let mut is_committing = false;
        let committed = connection.with(|sql| {
            match connection::begin_commit(sql) {
                Err(error) if errors::is_busy(&error) => return Ok(Vec::new()),
                begun => begun?,
            }
            let (run, last) = run::stored(sql)?;
            is_restored = run != connection.clock.run.load(Ordering::SeqCst)
                || last < commits.last
                || Some(last) < notes.commit;
            if is_restored {
                return Ok(Vec::new());
            }
            commits.read(sql)?;
            let time = advance_clock(&connection.clock, &notes, commits);
            if time.is_ahead() {
                writer_locks.note_time(time);
            }
            let moment = Moment { now: time.store, run };
            let rows = Rows { sql, path: &connection.path };
            let (free, reserve) = connection::free_space(sql, rows.path)?;
            let batch = run_commands(&rows, moment, commands, free >= reserve);
            if failure.is_some() {
                // So that any answer shows that the file takes writes again.
                sql.pragma_update(None, "application_id", header::APPLICATION_ID)?;
            } else if batch.writes.is_empty() && batch.notices.is_empty() {
                return Ok(batch.answers);
            }
            rows.write(&batch.writes)?;
            let for_others = notice::encode(&batch.notices);
            let number = commits.write(sql, moment.now, &for_others, is_durable)?;
            is_committing = true;
            execute(sql, "COMMIT")?;
            if !for_others.is_empty() {
                writer_locks.ring(number);
            }
            commits.committed(number, moment.now, batch.notices);
            *wrote = is_durable.then(time::machine).or(*wrote);
            Ok(batch.answers)
        });
        if is_restored {
            self.follow_restore(write_lock)?;
        }
        // A full disk refuses a page before the commit is marked. After any other error, the mark may be in the log.
        committed.map_err(|error| {
            let maybe_applied =
                is_committing && (error.kind() != ErrorKind::Limited || error.maybe_applied());
            error.with_maybe_applied(maybe_applied)
        })
    }

    fn set_flushing(&mut self, flushes: bool) -> Result<()> {
        if flushes != self.is_flushing {
            let pragma = if flushes { "PRAGMA synchronous = FULL" } else { "PRAGMA synchronous = NORMAL" };
            self.connection.with(|sql| sql.execute_batch(pragma))?;
            self.is_flushing = flushes;
        }
        Ok(())
    }

    /// See [`Files::check`].
    pub(crate) fn check_files(&self) -> Result<u64> {
        self.files.check(&self.connection.guards)
    }

    /// Whether the tables were restored or emptied in place, as far as one can tell without the write lock.
    pub(crate) fn seems_restored(&self) -> bool {
        let known_run = self.connection.clock.run.load(Ordering::SeqCst);
        self.connection
            .with(run::stored)
            .is_ok_and(|(run, last)| run != known_run || last < self.commits.last)
    }

    /// Goes on from tables that were restored or emptied in place. The first client that notices begins another run.
    fn follow_restore(&mut self, _write_lock: &WriteLock) -> Result<()> {
        let known_run = self.connection.clock.run.load(Ordering::SeqCst);
        let (mut run, last) = self.connection.with(run::stored)?;
        if run <= known_run {
            run = self.connection.with(|sql| run::begin_after_loss(sql, known_run))?;
        }
        self.writer_locks.ring(last);
        self.commits = self.connection.with(Commits::at_end)?;
        self.connection.clock.run.store(run, Ordering::SeqCst);
        self.subscriber.forked();
        self.subscriber.missed();
        Ok(())
    }

    /// The inode of the file, and the number of the last commit that this client knows.
    pub(crate) fn position(&self) -> (u64, i64) {
        (self.connection.guards.inode, self.commits.last)
    }

    /// Closes files that are not in their places any more. A deleted log is still open here, so its commits are moved into the database
    /// first. Returns whether that is still somewhere on the disk.
    pub(crate) fn abandon(self) -> bool {
        let guards = &self.connection.guards;
        if self.files.is_damaged(guards) {
            return false;
        }
        if let Ok(write_lock) = self.writer_locks.take() {
            _ = (0..RESCUE_ATTEMPTS).any(|_| self.empty_log(&write_lock));
        }
        disk::has_name(&guards.database)
    }

    /// SQLite's own checkpoints do not wait, so readers that overlap can keep the log from ever beginning again.
    fn limit_log(&mut self, write_lock: &WriteLock, size: u64) {
        if size < LOG_STEP {
            self.log_limit = LOG_STEP;
        }
        if size < self.log_limit || self.empty_log(write_lock) {
            return;
        }
        self.log_limit = size + LOG_STEP;
        if size >= 4 * LOG_STEP {
            let file = self.path().display();
            ponos_engine::log!(warn, %file, log_bytes = size, "the log of the file grows, because a backup or another program keeps reading it");
        }
    }

    /// Moves the whole log into the file. Returns whether it could.
    fn empty_log(&self, _write_lock: &WriteLock) -> bool {
        let checkpoint = |sql: &rusqlite::Connection| {
            sql.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))
        };
        self.connection.with(checkpoint).is_ok_and(|is_blocked: bool| !is_blocked)
    }

    /// Moves the log into the file, if this client has written and then been quiet.
    pub(crate) fn settle(&mut self) {
        if self.wrote.take_if(|wrote| *wrote + QUIET <= time::machine()).is_some() {
            self.checkpoint();
        }
    }

    /// Closes the file. If no process writes afterwards, the file alone has all data.
    pub fn close(self) {
        if self.wrote.is_some() {
            self.checkpoint();
        }
    }

    fn checkpoint(&self) {
        if let Ok(write_lock) = self.writer_locks.take()
            && self.check_files().is_ok_and(|log| log > 0)
        {
            self.empty_log(&write_lock);
        }
    }
}

/// The time now, which is not behind that of other processes or of the last commit.
fn advance_clock(clock: &Clock, notes: &Notes, commits: &Commits) -> StoreTime {
    clock.advance(notes.time);
    clock.advance(StoreTime { store: commits.at, wall: commits.at })
}

/// Runs commands until its time is over.
fn run_commands(rows: &Rows<'_>, moment: Moment, commands: &[&Command], has_space: bool) -> Batch {
    let end = time::machine() + MAX_WRITE_LOCK_TIME;
    let mut batch = Batch::default();
    for command in commands {
        let applied = if !has_space && command.needs_storage() {
            Err(errors::full(rows.path))
        } else {
            without_panic(|| machine::apply(Some(rows), &mut batch.writes, moment, command))
        };
        batch.answers.push(applied.map(|(answer, notices)| {
            batch.notices.extend(notices);
            answer
        }));
        if time::machine() >= end {
            break;
        }
    }
    batch
}

/// A bug in one call must not end the thread that serves all others.
pub(crate) fn without_panic<T>(call: impl FnOnce() -> Result<T>) -> Result<T> {
    catch_unwind(AssertUnwindSafe(call))
        .unwrap_or_else(|_| Err(Error::internal("the engine has panicked in this call")))
}
