//! One connection that many calls share, without a task between a caller and the socket.
//!
//! A call is written by its caller's own thread, if the socket takes it at once; its answer is handed to a function
//! by the task that reads. So a round trip costs one wake-up, not three. What the socket does not take at once, a
//! second task writes. What the server pushes goes to the [`Router`] by who reads it.
//!
//! A caller that is alone may read as well, see [`Reading`]: then no other thread has to wake for its answer.
//! Bytes are read and dealt with under one lock, so it does not matter who does it.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::io::{ErrorKind, Result};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_base::url::Blocking;
use ponos_net::lending::direct::{Direct, Loan};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::{Notify, watch};

use super::dial::Socket;
use super::pubsub::{Inbox, Received, Router};
use crate::answers::{self, Failure, Refusal};
use crate::backpressure::CALLS;
use crate::resp::{Malformed, Reader, Value};

/// What is done with an answer.
pub(crate) type Answered = Box<dyn FnOnce(std::result::Result<Value, Failure>) + Send>;

/// How much a caller reads at once that waits for one answer.
const AT_ONCE: usize = 4 << 10;

/// How many bytes may wait for the socket before calls are refused: the server has stopped reading.
const UNSENT: usize = 64 << 20;

/// A socket that no caller has taken for this long goes back to the runtime, which notices the end of a connection.
const MAX_PARKING_TIME: Duration = Duration::from_millis(10);

/// The connection, as its callers and its two tasks share it.
pub(crate) struct Mux {
    outbox: Mutex<Outbox>,
    writable: Notify,
    /// Is notified when [`Outbox::is_parking_timed`] is set.
    has_parked: Notify,
    dead: watch::Sender<bool>,
    inbox: Inbox,
    /// When something has arrived last: a slow connection lives as long as this rises.
    last_arrival: Mutex<Instant>,
    incoming: Mutex<Incoming>,
    /// For callers that read by themselves; `None` when the connection is over, or cannot be read so.
    direct: Mutex<Option<Direct>>,
}

/// What comes from the server.
struct Incoming {
    socket: Box<dyn AsyncRead + Send + Unpin>,
    reader: Reader,
    /// Why there is no more to come, as a caller has found that cannot end the connection.
    over: Option<Failure>,
}

/// The right of one caller to read, for as long as it waits.
pub(crate) struct Reading {
    mux: Arc<Mux>,
    socket: Loan,
    blocking: Blocking,
}

impl Reading {
    /// Reads until `done`, which an answer is to make true; gives up after `patience`, and returns whether it is done.
    /// `expects_more` says that the caller is in a loop of calls.
    pub(crate) fn until(
        self,
        patience: Duration,
        expects_more: bool,
        done: impl Fn() -> bool + Sync,
    ) -> bool {
        let blocking = self.blocking;
        let mut reading = Some(self);
        // The socket goes back first: the thread may then wait long for the lock of its language.
        blocking(&mut || {
            if let Some(reading) = reading.take() {
                reading.read(patience, &done);
                if expects_more {
                    reading.mux.park(reading.socket);
                }
            }
        });
        done()
    }

    fn read(&self, patience: Duration, done: &impl Fn() -> bool) {
        let until = time::now() + patience;
        while !done() && self.socket.wait(until.saturating_duration_since(time::now())) {
            // The task may have an answer in hand.
            let left = until.saturating_duration_since(time::now());
            let Some(mut incoming) = self.mux.incoming.try_lock_for(left) else { break };
            if let Err(why) = incoming.read_now(&self.mux, &self.socket) {
                incoming.over = Some(why);
                self.mux.kill();
                break;
            }
            if left.is_zero() {
                break;
            }
        }
    }
}

struct Outbox {
    socket: Box<dyn AsyncWrite + Send + Unpin>,
    unsent: Vec<u8>,
    /// The calls that wait for an answer, in their order; or why there are no more answers.
    waiting: std::result::Result<VecDeque<Waiting>, Failure>,
    /// The reading half, between two calls of a caller that reads by itself. To return and borrow it costs two system calls.
    parked: Option<Loan>,
    /// Whether it was parked since the timer last looked, and whether that timer runs.
    is_newly_parked: bool,
    is_parking_timed: bool,
}

/// A call that waits for its answer.
struct Waiting {
    answered: Answered,
    expects: Expects,
}

/// What ends a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Expects {
    Answer,
    /// One for each channel of a subscription, or a refusal.
    Confirmations(usize),
    /// The answer to a `PING` behind `SUNSUBSCRIBE`. That command's own confirmation looks like what a server sends
    /// unasked when a slot moves, and a redirect may come in its place.
    Pong,
}

/// Whatever ends the task of a connection, also the end of its runtime, nobody waits in vain.
struct Ending(Arc<Mux>);

impl Drop for Ending {
    fn drop(&mut self) {
        self.0.end(&Failure::Lost);
    }
}

impl Mux {
    /// Shares a connection. The caller runs the task that is returned.
    pub(crate) fn over(
        (reading, socket, direct): Socket,
        router: Arc<Router>,
    ) -> (Arc<Self>, impl Future<Output = ()> + Send + 'static) {
        let outbox = Mutex::new(Outbox {
            socket,
            unsent: Vec::new(),
            waiting: Ok(VecDeque::new()),
            parked: None,
            is_newly_parked: false,
            is_parking_timed: false,
        });
        let (writable, dead) = (Notify::new(), watch::Sender::new(false));
        let incoming = Incoming { socket: reading, reader: Reader::default(), over: None };
        let mux = Arc::new(Self {
            outbox,
            writable,
            has_parked: Notify::new(),
            dead,
            inbox: Inbox::new(router),
            last_arrival: Mutex::new(time::now()),
            incoming: Mutex::new(incoming),
            direct: Mutex::new(direct),
        });
        let ending = Ending(mux.clone());
        (mux, async move {
            let mux = &ending.0;
            let why = tokio::select! {
                biased;
                why = std::future::poll_fn(|context| mux.incoming.lock().poll(mux, context)) => why,
                never = mux.write() => match never {},
                never = mux.limit_parking() => match never {},
                () = mux.until_dead() => Failure::Lost,
            };
            mux.end(&why);
        })
    }

    /// Sends a packed command; `answered` gets its answer on the task that reads, or an error if the connection
    /// is lost.
    pub(crate) fn send(&self, command: &[u8], answered: Answered) {
        self.send_for(command, Expects::Answer, answered);
    }

    /// As [`Mux::send`]; `answered` gets the last of what the call expects.
    pub(crate) fn send_for(&self, command: &[u8], expects: Expects, answered: Answered) {
        self.transmit(command, [Waiting { answered, expects }]);
    }

    /// Sends two packed commands in one piece.
    pub(crate) fn send_pair(&self, first: &[u8], for_first: Answered, second: &[u8], for_second: Answered) {
        let waiting = [for_first, for_second].map(|answered| Waiting { answered, expects: Expects::Answer });
        self.transmit(&[first, second].concat(), waiting);
    }

    fn transmit<const N: usize>(&self, commands: &[u8], who: [Waiting; N]) {
        let mut outbox = self.outbox.lock();
        let full = !outbox.unsent.is_empty() && outbox.unsent.len() + commands.len() > UNSENT;
        let waiting = match &mut outbox.waiting {
            Ok(waiting) if full || waiting.len() >= CALLS => Err(Failure::Full),
            Ok(waiting) => Ok(waiting),
            Err(why) => Err(why.clone()),
        };
        let waiting = match waiting {
            Ok(waiting) => waiting,
            Err(why) => {
                drop(outbox);
                return who.into_iter().for_each(|waiting| (waiting.answered)(Err(why.clone())));
            }
        };
        waiting.extend(who);
        // Nobody else would read the answer.
        outbox.parked = None;
        if !outbox.send(commands) {
            self.writable.notify_one();
        }
    }

    /// Lets a caller read the answer to the call that it is about to make. `None` if another caller reads, or nobody can.
    pub(crate) fn reading(self: &Arc<Self>, blocking: Blocking) -> Option<Reading> {
        let parked = self.outbox.lock().parked.take();
        let socket = parked.or_else(|| self.direct.lock().as_ref()?.borrow())?;
        Some(Reading { mux: self.clone(), socket, blocking })
    }

    /// Keeps the reading half for the next call of its caller, if no answer is due.
    fn park(&self, socket: Loan) {
        let mut outbox = self.outbox.lock();
        if outbox.waiting.as_ref().is_ok_and(VecDeque::is_empty) {
            outbox.parked = Some(socket);
            outbox.is_newly_parked = true;
            if !std::mem::replace(&mut outbox.is_parking_timed, true) {
                self.has_parked.notify_one();
            }
        }
    }

    async fn limit_parking(&self) -> Infallible {
        loop {
            self.has_parked.notified().await;
            while self.outbox.lock().goes_on_parking() {
                time::sleep_awake(time::awake() + MAX_PARKING_TIME).await;
            }
        }
    }

    pub(crate) fn last_arrival(&self) -> Instant {
        *self.last_arrival.lock()
    }

    /// Its number among the connections of its client, from 1 on.
    pub(crate) const fn id(&self) -> u64 {
        self.inbox.connection
    }

    /// Is notified when the server has ended a subscription that is still wanted.
    pub(crate) const fn unsubscribed(&self) -> &Notify {
        &self.inbox.unsubscribed
    }

    /// Ends the connection.
    pub(crate) fn kill(&self) {
        self.dead.send_replace(true);
    }

    /// Waits until the connection has ended.
    pub(crate) async fn until_dead(&self) {
        ponos_base::rt::set(&mut self.dead.subscribe()).await;
    }

    /// Gives an answer to whom it belongs, and a push to the router; an error if the connection is of no more use.
    fn take(&self, value: Value) -> std::result::Result<(), Failure> {
        match self.inbox.hear(value) {
            Received::Message => Ok(()),
            Received::Confirmation => self.confirmed(),
            Received::Answer(answer) => self.answered(answer),
        }
    }

    /// One more channel of a subscription is confirmed.
    fn confirmed(&self) -> std::result::Result<(), Failure> {
        if let Ok(waiting) = &mut self.outbox.lock().waiting
            && let Some(Waiting { expects: Expects::Confirmations(left @ 2..), .. }) = waiting.front_mut()
        {
            *left -= 1;
            return Ok(());
        }
        self.answered(Value::Nil)
    }

    /// Hands an answer to the call that has waited longest; an error if the connection is of no more use.
    fn answered(&self, answer: Value) -> std::result::Result<(), Failure> {
        if let Value::Error(text) = &answer
            && let Ok(waiting) = &self.outbox.lock().waiting
            && waiting.front().is_some_and(|waiting| waiting.expects == Expects::Pong)
            // A server that cannot save refuses only the `PING`.
            && !text.starts_with(b"MISCONF")
        {
            // Any other refusal may belong to either command.
            let is_redirect = matches!(Refusal::new(text).code(), "MOVED" | "ASK" | "CLUSTERDOWN");
            return if is_redirect { Ok(()) } else { Err(Failure::Lost) };
        }
        let next = self.outbox.lock().waiting.as_mut().ok().and_then(VecDeque::pop_front);
        match (next, answer) {
            // What a server says before it is asked is why it hangs up.
            (None, Value::Error(text)) => Err(Failure::Refused(Refusal::new(&text))),
            (None, _) => Err(Failure::Lost),
            (Some(waiting), Value::Error(text)) => {
                let refusal = Refusal::new(&text);
                let ends = refusal.ends_connection();
                (waiting.answered)(Err(Failure::Refused(refusal)));
                if ends { Err(Failure::Lost) } else { Ok(()) }
            }
            (Some(waiting), answer) => {
                (waiting.answered)(Ok(answer));
                Ok(())
            }
        }
    }

    /// Writes what callers could not.
    async fn write(&self) -> Infallible {
        loop {
            self.writable.notified().await;
            if std::future::poll_fn(|context| self.outbox.lock().drain(context)).await.is_err() {
                // The end is for the reader to find, behind what the server may have said before it hung up.
                std::future::pending::<()>().await;
            }
        }
    }

    /// The connection is over: nobody waits in vain.
    fn end(&self, why: &Failure) {
        self.kill();
        *self.direct.lock() = None;
        self.incoming.lock().socket = Box::new(tokio::io::empty());
        let waiting = {
            let mut outbox = self.outbox.lock();
            outbox.parked = None;
            outbox.socket = Box::new(tokio::io::sink()); // closed before anybody can send anything again
            match &outbox.waiting {
                Ok(_) => std::mem::replace(&mut outbox.waiting, Err(why.clone())),
                Err(_) => return,
            }
        };
        self.inbox.lost();
        for Waiting { answered, .. } in waiting.into_iter().flatten() {
            answered(Err(why.clone()));
        }
    }
}

impl Incoming {
    /// Reads until it cannot go on.
    fn poll(&mut self, mux: &Mux, context: &mut Context<'_>) -> Poll<Failure> {
        loop {
            if let Some(why) = self.over.take() {
                return Poll::Ready(why);
            }
            if let Err(why) = self.deal(mux) {
                return Poll::Ready(why);
            }
            let read = ready!(pin!(self.reader.fill(&mut self.socket)).poll(context));
            match read {
                Ok(0) => return Poll::Ready(Failure::Lost),
                Ok(_) => *mux.last_arrival.lock() = time::now(),
                Err(error) if answers::is_tls(&error) => return Poll::Ready(Failure::Tls(Arc::new(error))),
                Err(_) => return Poll::Ready(Failure::Lost),
            }
        }
    }

    /// Deals with what is there. The end of the connection is for the task to find.
    fn read_now(&mut self, mux: &Mux, socket: &Loan) -> std::result::Result<(), Failure> {
        let mut bytes = [0; AT_ONCE];
        while let Ok(read @ 1..) = socket.read(&mut bytes) {
            *mux.last_arrival.lock() = time::now();
            self.reader.push(&bytes[..read]);
            self.deal(mux)?;
            if read < AT_ONCE {
                break;
            }
        }
        Ok(())
    }

    /// Deals with the values that are here as a whole.
    fn deal(&mut self, mux: &Mux) -> std::result::Result<(), Failure> {
        loop {
            match self.reader.next() {
                Ok(Some(value)) => mux.take(value)?,
                Ok(None) => return Ok(()),
                Err(Malformed) => {
                    ponos_engine::log!(
                        warn,
                        "the server sent what is not its protocol: the connection is given up"
                    );
                    return Err(Failure::Lost);
                }
            }
        }
    }
}

impl Outbox {
    /// Returns the reading half to the runtime, unless a caller has parked it since the last time.
    fn goes_on_parking(&mut self) -> bool {
        self.is_parking_timed = std::mem::take(&mut self.is_newly_parked);
        if !self.is_parking_timed {
            self.parked = None;
        }
        self.is_parking_timed
    }

    /// Sends as much as the socket takes at once; `false` if something is left for [`Outbox::drain`].
    fn send(&mut self, command: &[u8]) -> bool {
        if !self.unsent.is_empty() {
            self.unsent.extend_from_slice(command);
            return true; // someone is draining
        }
        // Nobody is to be woken: what is left goes to the task that drains, which asks for itself.
        let mut context = Context::from_waker(Waker::noop());
        let sent = match Pin::new(&mut self.socket).poll_write(&mut context, command) {
            Poll::Ready(Ok(sent)) => sent,
            Poll::Ready(Err(_)) | Poll::Pending => 0, // draining finds out
        };
        self.unsent.extend_from_slice(&command[sent..]);
        self.unsent.is_empty() && Pin::new(&mut self.socket).poll_flush(&mut context).is_ready()
    }

    fn drain(&mut self, context: &mut Context<'_>) -> Poll<Result<()>> {
        while !self.unsent.is_empty() {
            let written = ready!(Pin::new(&mut self.socket).poll_write(context, &self.unsent))?;
            if written == 0 {
                return Poll::Ready(Err(ErrorKind::WriteZero.into()));
            }
            self.unsent.drain(..written);
        }
        Pin::new(&mut self.socket).poll_flush(context)
    }
}
