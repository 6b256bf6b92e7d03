//! A socket that the runtime can lend to a thread which waits for an answer itself.
//!
//! While it is lent, the runtime does not watch it. So what arrives wakes that thread, and no other.

use std::io::{Error, ErrorKind, IoSlice, Result};
use std::os::fd::OwnedFd;
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use parking_lot::Mutex;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::net::{RecvFlags, SendAncillaryBuffer, SendFlags, sendmsg};
use tokio::io::unix::AsyncFd;
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf};
use tokio::net::{TcpStream, UnixStream};
use tokio::runtime::Handle;

/// A write to a lost connection must not raise a signal. Apple's systems have an option of the socket for that, which tokio sets.
#[cfg(not(target_vendor = "apple"))]
const NO_SIGNAL: SendFlags = SendFlags::NOSIGNAL;
#[cfg(target_vendor = "apple")]
const NO_SIGNAL: SendFlags = SendFlags::empty();

const SMALL_READ: usize = 4 << 10;
const LARGE_READ: usize = 256 << 10;

/// The reading half of a socket.
#[derive(Clone, Debug)]
pub struct Direct(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    socket: Arc<OwnedFd>,
    runtime: Handle,
    watch: Mutex<Watch>,
}

#[derive(Debug)]
struct Watch {
    state: State,
    /// Wakes the task that reads.
    task: Waker,
    /// The most bytes of its next read. They have to be zeroed first, which for a small answer must take no time.
    next_read: usize,
}

#[derive(Debug)]
enum State {
    Watched(AsyncFd<Arc<OwnedFd>>),
    Lent,
    /// It is lent, and [`wait_for_any`] has found something to read.
    LentAndReadable,
    /// The runtime could not take it back.
    Failed(ErrorKind),
}

/// The right of one thread to read. Dropped, it goes back to the runtime.
#[derive(Debug)]
pub struct Loan(Direct);

/// The writing half. It has a descriptor of its own, because a runtime takes each only once.
pub struct Writer(AsyncFd<Arc<OwnedFd>>);

pub type Halves = (Direct, Writer, Option<Direct>);

pub async fn connect_local(path: impl AsRef<Path>) -> Result<Halves> {
    Direct::split(UnixStream::connect(path).await?.into_std()?.into())
}

pub fn split_tcp(stream: TcpStream) -> Result<Halves> {
    Direct::split(stream.into_std()?.into())
}

impl Direct {
    /// The halves of a connected socket that does not block.
    fn split(socket: OwnedFd) -> Result<Halves> {
        let writer = Writer(register(Arc::new(socket.try_clone()?), Interest::WRITABLE)?);
        let socket = Arc::new(socket);
        let state = State::Watched(register(socket.clone(), Interest::READABLE)?);
        let watch = Mutex::new(Watch { state, task: Waker::noop().clone(), next_read: SMALL_READ });
        let reader = Self(Arc::new(Shared { socket, runtime: Handle::current(), watch }));
        Ok((reader.clone(), writer, Some(reader)))
    }

    /// Takes it from the runtime, unless another thread has it.
    pub fn borrow(&self) -> Option<Loan> {
        let mut watch = self.0.watch.lock();
        let State::Watched(_) = watch.state else { return None };
        watch.state = State::Lent;
        Some(Loan(self.clone()))
    }
}

impl Loan {
    /// Reads what is there, without waiting.
    pub fn read(&self, into: &mut [u8]) -> Result<usize> {
        receive(&self.0.0.socket, into)
    }

    /// Waits until there is something to read; `false` if nothing comes in time.
    pub fn wait(&self, time: Duration) -> bool {
        let Ok(time) = Timespec::try_from(time) else { return false };
        poll(&mut [PollFd::new(&self.0.0.socket, PollFlags::IN)], Some(&time)).is_ok_and(|ready| ready > 0)
    }
}

/// Waits until one of these sockets is readable, and wakes its task, which can then read once. Returns false if nothing comes in time.
pub fn wait_for_any(loans: &[Loan], time: Duration) -> bool {
    let Ok(time) = Timespec::try_from(time) else { return false };
    let mut sockets: Vec<_> = loans.iter().map(|loan| PollFd::new(&loan.0.0.socket, PollFlags::IN)).collect();
    if !poll(&mut sockets, Some(&time)).is_ok_and(|ready| ready > 0) {
        return false;
    }
    for (loan, _) in loans.iter().zip(&sockets).filter(|(_, socket)| !socket.revents().is_empty()) {
        let mut watch = loan.0.0.watch.lock();
        watch.state = State::LentAndReadable;
        watch.task.wake_by_ref();
    }
    true
}

impl Drop for Loan {
    fn drop(&mut self) {
        let Shared { socket, runtime, watch } = &*self.0.0;
        let _entered = runtime.enter();
        let mut watch = watch.lock();
        // The task is woken only if there is something for it to do.
        let is_waiting = match register(socket.clone(), Interest::READABLE) {
            Ok(watched) => {
                let is_waiting = watched.poll_read_ready(&mut Context::from_waker(&watch.task)).is_pending();
                watch.state = State::Watched(watched);
                is_waiting
            }
            Err(error) => {
                watch.state = State::Failed(error.kind());
                false
            }
        };
        if !is_waiting {
            watch.task.wake_by_ref();
        }
    }
}

impl AsyncRead for Direct {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<Result<()>> {
        let mut watch = self.0.watch.lock();
        watch.task.clone_from(context.waker());
        let Watch { state, next_read, .. } = &mut *watch;
        let watched = match state {
            State::Watched(watched) => watched,
            State::Lent => return Poll::Pending,
            State::LentAndReadable => {
                *state = State::Lent;
                let most = into.remaining().min(SMALL_READ);
                return match receive(&self.0.socket, into.initialize_unfilled_to(most)) {
                    Err(error) if error.kind() == ErrorKind::WouldBlock => Poll::Pending,
                    read => Poll::Ready(read.map(|bytes| into.advance(bytes))),
                };
            }
            State::Failed(kind) => return Poll::Ready(Err(Error::from(*kind))),
        };
        loop {
            let mut readiness = ready!(watched.poll_read_ready(context))?;
            let most = into.remaining().min(*next_read);
            let Ok(read) =
                readiness.try_io(|socket| receive(socket.get_ref(), into.initialize_unfilled_to(most)))
            else {
                continue;
            };
            let read = read?;
            // A short read has emptied the socket, so the next one need not find that out.
            if (1..most).contains(&read) {
                readiness.clear_ready();
            }
            *next_read = if read == most { LARGE_READ } else { SMALL_READ.max(2 * read) };
            into.advance(read);
            return Poll::Ready(Ok(()));
        }
    }
}

#[allow(deprecated, reason = "it is sound for a descriptor that is owned, and tokio 1.54 has no other way")]
fn register(socket: Arc<OwnedFd>, interest: Interest) -> Result<AsyncFd<Arc<OwnedFd>>> {
    AsyncFd::with_interest(socket, interest)
}

fn receive(socket: &OwnedFd, into: &mut [u8]) -> Result<usize> {
    Ok(rustix::net::recv(socket, into, RecvFlags::empty())?.0)
}

impl Writer {
    fn poll_send(
        &self,
        context: &mut Context<'_>,
        send: impl Fn(&OwnedFd) -> rustix::io::Result<usize>,
    ) -> Poll<Result<usize>> {
        loop {
            let mut readiness = ready!(self.0.poll_write_ready(context))?;
            if let Ok(sent) = readiness.try_io(|socket| Ok(send(socket.get_ref())?)) {
                return Poll::Ready(sent);
            }
        }
    }
}

impl AsyncWrite for Writer {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<Result<usize>> {
        self.poll_send(context, |socket| rustix::net::send(socket, bytes, NO_SIGNAL))
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<Result<usize>> {
        self.poll_send(context, |socket| {
            sendmsg(socket, parts, &mut SendAncillaryBuffer::default(), NO_SIGNAL)
        })
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        Poll::Ready(Ok(()))
    }
}
