//! The writer's thread. It commits all waiting commands together, and follows the path to whichever file is there.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use ponos_base::time;
use ponos_base::url::SqliteUrl;
use ponos_engine::health::Access;
use ponos_engine::stored::Hub;
use ponos_model::error::{Error, ErrorCode, Result};
use ponos_store::backend::Subscriber;
use ponos_store::machine::{Answer, Command};
use tokio::sync::oneshot;

use crate::bell::Bell;
use crate::connection::{Clock, Connection};
use crate::database::Database;
use crate::gathering::{Gathering, can_gather, shows_backlog};
use crate::path;
use crate::sibling::sibling;
use crate::system::Alarm;

const MAX_COMMANDS_PER_COMMIT: usize = 512;
/// How often an idle client looks whether its files are still there.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// For how long a client that opens a file waits for others to let go of an earlier one, and how often it looks.
const SETTLING_TIME: Duration = Duration::from_secs(2);
const SETTLING_PAUSE: Duration = Duration::from_millis(50);

/// The pause after another program's transaction has kept a commit from beginning.
const RETRY_PAUSE: Duration = Duration::from_millis(15);

pub(crate) struct Job {
    pub(crate) number: u64,
    pub(crate) command: Command,
    pub(crate) answer: oneshot::Sender<Result<Answer>>,
}

/// The commands that wait for the writer. Each is taken out by its caller if that waits too long.
#[derive(Default)]
pub(crate) struct Queue {
    pub(crate) jobs: VecDeque<Job>,
    pub(crate) added: u64,
    pub(crate) is_asleep: bool,
    pub(crate) is_closed: bool,
}

/// The state that callers share with the threads.
pub(crate) struct Shared {
    pub(crate) queue: Mutex<Queue>,
    pub(crate) alarm: Alarm,
    pub(crate) path: PathBuf,
    pub(crate) url: SqliteUrl,
    pub(crate) hub: Arc<Hub>,
    pub(crate) clock: Arc<Clock>,
    /// The open file. The writer's thread holds this lock unless it sleeps.
    pub(crate) database: Mutex<Option<Database>>,
    /// The connection for reads, or why there is none.
    pub(crate) reader: Mutex<Result<Connection>>,
}

impl Shared {
    /// Opens the file for the writer and the reader.
    pub(crate) fn open(&self, creates: bool) -> Result<Database> {
        let url = SqliteUrl { creates, ..self.url.clone() };
        let deadline = time::machine() + SETTLING_TIME;
        let may_settle =
            |error: &Error| error.has_code(ErrorCode::Outage) || error.has_code(ErrorCode::Locked);
        loop {
            let is_closed = || self.queue.lock().is_closed;
            match Database::open_at(&self.path, &url, self.hub.clone(), self.clock.clone(), is_closed) {
                Err(error) if may_settle(&error) && time::machine() < deadline => {
                    std::thread::park_timeout(SETTLING_PAUSE);
                }
                opened => {
                    let database = opened?;
                    *self.reader.lock() = Ok(database.connection.another()?);
                    return Ok(database);
                }
            }
        }
    }

    /// Works until the client is closed and no command waits.
    pub(crate) fn run(&self, mut database: Database) {
        let open_path: Arc<Path> = self.path.as_path().into();
        path::warn_of_twin(&self.url.path, &open_path);
        loop {
            let mut shared = self.database.lock();
            *shared = Some(database);
            let served = self.serve(&mut shared);
            database = shared.take().expect("callers only borrow the file");
            drop(shared);
            let Err(cause) = served else { return database.close() };
            self.hub.health.fail(Access::Write, &cause);
            self.hub.lost();
            *self.reader.lock() = Err(cause.again());
            let (inode, last_commit) = database.position();
            let is_kept = database.abandon();
            let Some(next) = self.reopen(&cause) else { return };
            database = next;
            let (new_inode, new_last_commit) = database.position();
            if !is_kept || new_inode != inode || new_last_commit < last_commit {
                self.hub.forked();
            }
            self.hub.health.succeed(Access::Write);
            self.hub.missed();
        }
    }

    /// Commits a command on the caller's thread, if the writer's sleeps and the file is free.
    pub(crate) fn commit_here(&self, command: &Command) -> Option<Result<Answer>> {
        let mut shared = self.database.try_lock()?;
        let database = shared.as_mut()?;
        let queue = self.queue.lock();
        if !queue.is_asleep || queue.is_closed {
            return None;
        }
        drop(queue);
        let answer = database.try_commit(command);
        self.report_failure(database);
        answer
    }

    fn report_failure(&self, database: &Database) {
        if let Some(cause) = &database.failure {
            self.hub.health.fail(Access::Write, cause);
        }
    }

    /// Fails if the files are not in their places any more.
    fn serve(&self, shared: &mut MutexGuard<'_, Option<Database>>) -> Result<()> {
        let mut bell = self.bell();
        let mut next_check = time::machine();
        let mut gathering = None;
        let mut is_open = true;
        loop {
            let database = shared.as_mut().expect("callers only borrow the file");
            if !is_open {
                return database.check_files().map(drop);
            }
            let has_jobs = !self.queue.lock().jobs.is_empty();
            let was_active =
                if has_jobs { self.commit_waiting(database, &mut gathering) } else { database.look() };
            if (has_jobs && !was_active) || time::machine() >= next_check {
                next_check = time::machine() + CHECK_INTERVAL;
                database.check_files()?;
                if database.seems_restored() {
                    database.commit(Vec::new);
                }
                // Time goes on from the last reading, if the wall clock is set back.
                self.clock.moment();
            }
            if has_jobs && !was_active {
                // Callers that have waited too long can withdraw their commands only between two attempts.
                std::thread::park_timeout(RETRY_PAUSE);
            }
            database.settle();
            is_open =
                MutexGuard::unlocked(shared, || self.sleep(&mut bell, self.hub.is_listening(), was_active));
        }
    }

    /// Waits for a usable file, and fails all commands meanwhile. It creates none: a restore may be under way.
    fn reopen(&self, cause: &Error) -> Option<Database> {
        let mut bell = self.bell();
        loop {
            let mut error = cause.again();
            if self.path.metadata().is_ok_and(|file| file.len() > 0) && !self.queue.lock().is_closed {
                match self.open(false) {
                    Ok(database) => return Some(database),
                    Err(refusal) => error = error.with_note(refusal.message()),
                }
            }
            let jobs = std::mem::take(&mut self.queue.lock().jobs);
            // Again in each round, because the late answer of an earlier commit can end the outage by mistake.
            self.hub.health.fail(Access::Write, &error);
            jobs.into_iter().for_each(|job| drop(job.answer.send(Err(error.again()))));
            if !self.sleep(&mut bell, false, false) {
                return None;
            }
        }
    }

    fn bell(&self) -> Bell {
        Bell::new(&sibling(&self.path, "lock"))
    }

    /// Sleeps unless a command waits. Returns false if the client is closed instead.
    fn sleep(&self, bell: &mut Bell, is_listening: bool, was_active: bool) -> bool {
        let mut queue = self.queue.lock();
        if queue.is_closed {
            // A probe of a held file must not delay the end.
            queue.jobs.retain(|job| !matches!(job.command, Command::Ping));
        }
        if !queue.jobs.is_empty() || queue.is_closed {
            return !queue.jobs.is_empty();
        }
        queue.is_asleep = true;
        drop(queue);
        bell.wait(&self.alarm, is_listening, was_active);
        self.queue.lock().is_asleep = false;
        true
    }

    fn gather(&self, database: &mut Database, mut gathering: Gathering) {
        while self.queue.lock().jobs.iter().all(|job| can_gather(&job.command)) {
            database.look();
            let Some(pause) = gathering.pause(time::machine(), database.position().1) else { return };
            std::thread::park_timeout(pause);
        }
    }

    /// Returns whether any command has got its answer.
    fn commit_waiting(&self, database: &mut Database, gathering: &mut Option<Gathering>) -> bool {
        if let Some(gathering) = gathering.take() {
            self.gather(database, gathering);
        }
        let mut jobs = Vec::new();
        let taken = &mut jobs;
        // They are taken only once this process has the write lock, so all that have come meanwhile share the commit.
        let answers = database.commit(move || {
            let waiting = &mut self.queue.lock().jobs;
            taken.extend(waiting.drain(..waiting.len().min(MAX_COMMANDS_PER_COMMIT)));
            let taken: &Vec<Job> = taken;
            taken.iter().map(|job| &job.command).collect()
        });
        self.report_failure(database);
        let has_backlog = jobs
            .iter()
            .zip(&answers)
            .any(|(job, answer)| answer.as_ref().is_ok_and(|answer| shows_backlog(&job.command, answer)));
        if database.has_held_up_writer && !has_backlog {
            *gathering = Some(Gathering::new(time::machine(), database.commit_time));
        }
        let has_answers = !answers.is_empty();
        let left = jobs.split_off(answers.len());
        if !left.is_empty() {
            let waiting = &mut self.queue.lock().jobs;
            left.into_iter().rev().for_each(|job| waiting.push_front(job));
            waiting.make_contiguous().sort_by_key(|job| !job.command.is_transient());
        }
        for (job, answer) in jobs.into_iter().zip(answers) {
            drop(job.answer.send(answer));
        }
        has_answers
    }
}
