//! The backend: one thread that commits all waiting commands together, and one that reads, so that no read waits for a flush.

use std::convert::Infallible;
use std::future::ready;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::url::SqliteUrl;
use ponos_base::{rt, time};
use ponos_engine::health::Access;
use ponos_engine::stored::Hub;
use ponos_model::error::{Error, Result};
use ponos_store::backend::{Backend, Disk, Found, Query, Reply};
use ponos_store::machine::{Answer, Command};
use tokio::sync::{mpsc, oneshot, watch};

use crate::connection::{Connection, free_space};
use crate::database::without_panic;
use crate::errors::{from_io, locked};
use crate::lock_file::LockFile;
use crate::system::{Alarm, fork};
use crate::writer::{Job, Queue, Shared};
use crate::{backup, path};

/// How long a command waits before the check for a write stall, and how long that check samples the commits.
const STANDSTILL_DELAY: Duration = Duration::from_secs(1);
/// The most reads that wait in the channel. Further callers wait until it has space.
const READS: usize = 1_024;

/// Work for the reader's thread; `None` ends it.
type Read = Option<Box<dyn FnOnce(Result<&Connection>) + Send>>;

/// A SQLite file that a client has open.
pub struct Sqlite {
    shared: Arc<Shared>,
    reads: mpsc::Sender<Read>,
    /// The threads have its only receivers.
    running: watch::Sender<()>,
    /// The time that a command waits for the write lock. It is below the timeout of a call, so the caller learns who holds the file.
    patience: Duration,
    /// See [`fork::generation`].
    generation: u64,
}

fn closed() -> Error {
    Error::closed("the client is closed, or was opened before a fork; open a new one")
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> Result<()> {
    let spawned = std::thread::Builder::new().name(name.to_owned()).spawn(work);
    spawned.map(drop).map_err(|error| Error::unavailable(format!("no thread can be started: {error}")))
}

impl Sqlite {
    /// Opens a file, or creates it. `timeout` is that of the client's calls.
    ///
    /// # Errors
    /// As [`Database::open`](crate::Database::open); `Unavailable` if another process holds the file for that long.
    pub async fn open(url: &SqliteUrl, timeout: Duration, hub: Arc<Hub>) -> Result<Self> {
        let path = path::resolve(url)?;
        let alarm = Alarm::new().map_err(|error| from_io(&path, error))?;
        let (reads, waiting_reads) = mpsc::channel(READS);
        let (running, is_running) = watch::channel(());
        let shared = Arc::new(Shared {
            queue: Mutex::default(),
            alarm,
            path,
            url: url.clone(),
            hub,
            clock: Arc::default(),
            database: Mutex::default(),
            reader: Mutex::new(Err(closed())),
        });
        let patience = timeout.mul_f32(0.9);
        let backend = Self {
            shared: shared.clone(),
            reads: reads.clone(),
            running,
            patience,
            generation: fork::generation(),
        };
        let (report, opened) = oneshot::channel();
        start_reader(shared.clone(), waiting_reads, is_running.clone())?;
        spawn("ponos-sqlite", move || {
            match shared.open(shared.url.creates) {
                Ok(database) => {
                    drop(report.send(Ok(())));
                    shared.run(database);
                }
                Err(error) => drop(report.send(Err(error))),
            }
            drop(reads.blocking_send(None));
            drop(is_running);
        })?;
        let opened = time::within(time::after(timeout), "opening", async { Ok(opened.await) }).await;
        opened.map_err(|_| backend.locked(None))?.map_err(|_| closed())??;
        Ok(backend)
    }

    fn locked(&self, writer: Option<u32>) -> Error {
        locked(&self.shared.path, LockFile::holder(&self.shared.path), writer)
    }

    /// Names the process that commands wait for.
    async fn find_holder(&self) -> Error {
        self.locked(self.on_reader(|reader| Ok(reader.guards.foreign_writer())).await.unwrap_or_default())
    }

    /// Reports an outage if no process commits for a while. A long queue alone is none.
    async fn report_standstill(&self) -> Infallible {
        time::sleep_awake(time::awake() + STANDSTILL_DELAY).await;
        let mut last = None;
        loop {
            let position = self.on_reader(Connection::write_position).await.ok();
            if position.is_some() && position == last {
                self.shared.hub.health.fail(Access::Write, &self.find_holder().await);
            }
            last = position;
            time::sleep_awake(time::awake() + STANDSTILL_DELAY).await;
        }
    }

    /// Takes a command out of the queue, unless the writer has it.
    fn withdraw(&self, number: u64) -> bool {
        let mut queue = self.shared.queue.lock();
        let is_waiting = queue.jobs.iter().any(|job| job.number == number);
        // Those of cancelled calls go too, so that the queue stays bounded while the file is held.
        queue.jobs.retain(|job| job.number != number && !job.answer.is_closed());
        is_waiting
    }

    /// In a forked child the threads are gone, and may have left the queue locked.
    fn is_inherited(&self) -> bool {
        self.generation != fork::generation()
    }

    /// Changes the queue, and wakes the writer.
    fn wake<T>(&self, change: impl FnOnce(&mut Queue) -> T) -> Result<T> {
        if self.is_inherited() {
            return Err(closed());
        }
        let mut queue = self.shared.queue.lock();
        if queue.is_closed {
            return Err(closed());
        }
        let changed = change(&mut queue);
        let was_asleep = std::mem::take(&mut queue.is_asleep);
        drop(queue);
        if was_asleep {
            self.shared.alarm.raise();
        }
        Ok(changed)
    }

    async fn wait(&self, number: u64, mut answer: oneshot::Receiver<Result<Answer>>) -> Result<Answer> {
        let mut patience = self.patience;
        loop {
            tokio::select! {
                biased;
                answer = &mut answer => return answer.map_err(|_| closed())?,
                () = time::sleep(patience) => {}
                never = self.report_standstill() => match never {},
            }
            if self.withdraw(number) {
                return Err(self.find_holder().await);
            }
            // The writer has it just now, and may give it back.
            patience = Duration::from_millis(10);
        }
    }

    async fn on_reader<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        if self.is_inherited() {
            return Err(closed());
        }
        let (sender, found) = oneshot::channel();
        let read: Read = Some(Box::new(|connection| drop(sender.send(without_panic(|| work(connection?))))));
        self.reads.send(read).await.map_err(|_| closed())?;
        found.await.map_err(|_| closed())?
    }
}

impl Backend for Sqlite {
    fn now(&self) -> u64 {
        if self.is_inherited() { time::wall_ms() } else { self.shared.clock.moment().now }
    }

    fn clock_lead(&self) -> u64 {
        self.now().saturating_sub(time::wall_ms())
    }

    fn apply(&self, command: Command) -> Reply<'_, Answer> {
        if rt::take_blocking_permit()
            && !self.is_inherited()
            && let Some(answer) = self.shared.commit_here(&command)
        {
            return Box::pin(ready(answer));
        }
        let (sender, answer) = oneshot::channel();
        let added = self.wake(|queue| {
            queue.added += 1;
            let job = Job { number: queue.added, command, answer: sender };
            if job.command.is_transient() {
                queue.jobs.push_front(job);
            } else {
                queue.jobs.push_back(job);
            }
            queue.added
        });
        Box::pin(async { self.wait(added?, answer).await })
    }

    fn read(&self, query: Query) -> Reply<'_, Found> {
        Box::pin(self.on_reader(move |connection| connection.read(&query)))
    }

    fn listen(&self) {
        drop(self.wake(|_| ()));
    }

    fn has_subscriber(&self, id: u64) -> bool {
        LockFile::has_client(&self.shared.path, id)
    }

    fn write_position(&self) -> Option<Reply<'_, u64>> {
        Some(Box::pin(self.on_reader(Connection::write_position)))
    }

    fn disk(&self) -> Reply<'_, Option<Disk>> {
        Box::pin(async {
            let (free, reserve) =
                self.on_reader(|reader| reader.with(|sql| free_space(sql, &reader.path))).await?;
            Ok(Some(Disk {
                location: self.shared.path.display().to_string(),
                flushes: self.shared.url.flushes,
                free,
                reserve,
            }))
        })
    }

    fn backup<'a>(&'a self, file: &'a Path) -> Reply<'a, ()> {
        Box::pin(async {
            let connection = self.on_reader(Connection::another).await?;
            let (sender, done) = oneshot::channel();
            let file = file.to_owned();
            spawn("ponos-backup", move || drop(sender.send(backup::write(connection, &file))))?;
            done.await.map_err(|_| closed())?
        })
    }

    fn close(&self) -> Reply<'_, ()> {
        if self.wake(|queue| queue.is_closed = true).is_err() {
            return Box::pin(ready(Ok(())));
        }
        Box::pin(async {
            self.running.closed().await;
            Ok(())
        })
    }
}

impl Drop for Sqlite {
    fn drop(&mut self) {
        drop(self.close());
    }
}

/// Starts the reader's thread.
fn start_reader(
    shared: Arc<Shared>,
    mut reads: mpsc::Receiver<Read>,
    is_running: watch::Receiver<()>,
) -> Result<()> {
    spawn("ponos-reader", move || {
        while let Some(read) = reads.blocking_recv().flatten() {
            read(shared.reader.lock().as_ref().map_err(Error::again));
        }
        *shared.reader.lock() = Err(closed());
        drop(is_running);
    })
}
