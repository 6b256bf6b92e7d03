//! The engine's time, as this client keeps it: see `model/clock.rs`.

use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_model::clock::{Clock, Sample, Told};
use ponos_model::error::{Error, Result};
use redis::Cmd;

use super::session::Session;
use crate::answers;
use crate::codec::answer::{number, text};
use crate::resp::Value;

/// How old the server's time may be.
pub(super) const MAX_AGE: Duration = Duration::from_secs(8);

/// The clocks of two machines differ by this much without being set.
const LEAST_LEAD_MS: u64 = 1_000;

/// The time of one server, with the clients' note about its jumps. In a cluster it is the server that has the note.
pub(crate) struct EngineClock {
    /// The key of the note.
    pub(crate) key: Vec<u8>,
    /// What to add to the steady clock here: reads ask for it, so it is had without a lock.
    offset: AtomicI64,
    /// Once the server has been asked: the clock, and when it was asked last.
    known: Mutex<Option<(Clock, Instant)>>,
    /// For how long this machine had slept by then.
    slept_ms: AtomicU64,
}

impl EngineClock {
    pub(super) fn new(prefix: &str) -> Self {
        Self {
            key: format!("{prefix}clock").into_bytes(),
            offset: AtomicI64::new(0),
            known: Mutex::default(),
            slept_ms: AtomicU64::new(0),
        }
    }

    /// Milliseconds since 1970.
    pub(crate) fn now(&self) -> u64 {
        time::steady_ms().saturating_add_signed(self.offset.load(Ordering::Relaxed))
    }

    /// How far it is ahead of both the server's clock and that of this machine. One of them alone may just be wrong.
    pub(crate) fn lead(&self) -> u64 {
        let of_server = self.note().map_or(0, |told| told.skew.max(0).unsigned_abs());
        let lead = of_server.min(self.now().saturating_sub(time::wall_ms()));
        if lead > LEAST_LEAD_MS { lead } else { 0 }
    }

    /// Whether it is time to ask the server again.
    pub(super) fn is_old(&self) -> bool {
        let has_slept = time::slept_ms() > self.slept_ms.load(Ordering::Relaxed);
        has_slept || self.known.lock().is_none_or(|(_, asked)| time::since(asked) >= MAX_AGE)
    }

    /// The last note about a jump; nothing if there has been none, or the server was not asked yet.
    pub(super) fn note(&self) -> Option<Told> {
        self.known.lock().and_then(|(clock, _)| clock.note())
    }

    /// Asks for the time and for the note.
    pub(super) async fn read(&self, session: &Session) -> Result<()> {
        let (sample, told) = ask(session, &self.key).await?;
        self.learn(session, &sample, told);
        Ok(())
    }

    /// Corrects the note that another shard has under this key. A client that does not know the time yet takes it from there.
    pub(super) async fn compare_with_spare(&self, session: &Session, key: &[u8]) -> Result<()> {
        let (sample, told) = ask(session, key).await?;
        let correction = match *self.known.lock() {
            Some((clock, _)) => clock.correct(&sample, told),
            None => {
                self.offset.store(Clock::begin(&sample, told).offset(), Ordering::Relaxed);
                None
            }
        };
        if let Some(told) = correction {
            answers::if_allowed(session.ask(&write_note(key, told)).await)?;
        }
        Ok(())
    }

    /// Goes by the time of any node of a cluster until one with a note answers.
    pub(super) async fn estimate(&self, session: &Session) -> Result<()> {
        let server = wall_ms(&session.ask(&redis::cmd("TIME")).await?)?;
        self.offset.store(server.wrapping_sub(time::steady_ms()).cast_signed(), Ordering::Relaxed);
        Ok(())
    }

    fn learn(&self, session: &Session, sample: &Sample, told: Told) {
        let mut clock = self.known.lock().map_or_else(|| Clock::begin(sample, told), |(clock, _)| clock);
        let to_tell = clock.learn(sample, told);
        self.set(clock);
        if let Some(told) = to_tell {
            ponos_engine::log!(
                warn,
                server = session.name,
                skew = told.skew,
                "the server's clock has jumped"
            );
            // If this fails, the next look finds that the note is missing.
            drop(session.ask(&write_note(&self.key, told)));
        }
    }

    /// Advances the clock by `time` milliseconds.
    #[cfg(feature = "testkit")]
    pub(crate) fn pass(&self, time: i64) {
        let (mut clock, _) = self.known.lock().expect("the server has been asked");
        clock.pass(time);
        self.set(clock);
    }

    fn set(&self, clock: Clock) {
        *self.known.lock() = Some((clock, time::now()));
        self.slept_ms.store(time::slept_ms(), Ordering::Relaxed);
        self.offset.store(clock.offset(), Ordering::Relaxed);
    }
}

/// A server's time, and its note under a key.
async fn ask(session: &Session, key: &[u8]) -> Result<(Sample, Told)> {
    let asked = time::steady_ms();
    // In this order: a note written after a jump does not belong to a time before it.
    let (note, server) = (session.ask(&Cmd::get(key)), session.ask(&redis::cmd("TIME")));
    // A server that loads its data knows the time, but not the note: one without the other would look like a jump.
    let note = answers::if_allowed(note.await)?;
    let server = wall_ms(&server.await?)?;
    let sample = Sample { asked, answered: time::steady_ms(), server, wall: time::wall_ms() };
    Ok((sample, read_note(&note).unwrap_or_default()))
}

fn write_note(key: &[u8], told: Told) -> Cmd {
    Cmd::set(key, format!("{} {}", told.skew, told.age))
}

/// What `TIME` says, in milliseconds.
pub(crate) fn wall_ms(answer: &Value) -> Result<u64> {
    if let Value::Array(parts) = answer
        && let [seconds, micros] = &parts[..]
        && let Some((seconds, micros)) = number(seconds).zip(number(micros))
    {
        return Ok(seconds.saturating_mul(1_000).saturating_add(micros / 1_000));
    }
    Err(Error::internal("the server gave a time that is no number"))
}

/// None if the clock has never jumped.
fn read_note(note: &Value) -> Option<Told> {
    let (skew, age) = text(note)?.split_once(' ')?;
    Some(Told { skew: skew.parse().ok()?, age: age.parse().ok()? })
}
