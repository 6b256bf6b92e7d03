//! The client's end of lines.

use std::io::{Error, ErrorKind, Result};
use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use ponos::RedisUrl;
use ponos::simulation::{Dial, Dialing, Socket};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::line::WINDOW;
use super::{Event, LineId, Net, Way};

/// Makes the connections of one client.
#[derive(Clone, Debug)]
pub struct Dialer {
    pub(super) net: Net,
    pub(super) client: usize,
}

impl Dial for Dialer {
    fn dial<'a>(&'a self, url: &'a RedisUrl) -> Dialing<'a> {
        Box::pin(async {
            let refused = || ponos::Error::unavailable("the connection was refused");
            let server = usize::from(url.port - crate::redis::port(0));
            let line = self.net.lock().dial(self.client, server).ok_or_else(refused)?;
            // Both halves are there from the beginning: who gives up lets go of the line.
            let socket = (Reading(Half(self.net.clone(), line)), Writing(Half(self.net.clone(), line)));
            std::future::poll_fn(|context| self.connected(line, context)).await.map_err(|_| refused())?;
            let (reading, writing) = socket;
            let socket: Socket = (Box::new(reading), Box::new(writing), None);
            Ok(socket)
        })
    }
}

impl Dialer {
    fn connected(&self, line: LineId, context: &Context<'_>) -> Poll<Result<()>> {
        let mut state = self.net.lock();
        match state.lines.get_mut(&line) {
            Some(line) if !line.cut => {
                if line.socket.is_some() {
                    return Poll::Ready(Ok(()));
                }
                line.dialing = Some(context.waker().clone());
                Poll::Pending
            }
            _ => Poll::Ready(Err(ErrorKind::ConnectionReset.into())),
        }
    }
}

/// One of the two halves of a line; without both of them the client has left it.
#[derive(Debug)]
struct Half(Net, LineId);

impl Drop for Half {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        let Some(line) = state.lines.get_mut(&self.1) else { return };
        line.halves -= 1;
        if line.halves == 0 {
            state.end(self.1, Way::Up);
        }
    }
}

#[derive(Debug)]
struct Reading(Half);

impl AsyncRead for Reading {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, out: &mut ReadBuf<'_>) -> Poll<Result<()>> {
        let Half(net, id) = &self.0;
        let mut state = net.lock();
        let now = state.ms();
        let Some(line) = state.lines.get_mut(id) else { return Poll::Ready(Ok(())) };
        if line.cut {
            return Poll::Ready(Err(ErrorKind::ConnectionReset.into()));
        }
        if line.inbox.is_empty() {
            if line.down.ended {
                return Poll::Ready(Ok(()));
            }
            line.down.reader = Some(context.waker().clone());
            return Poll::Pending;
        }
        let length = line.inbox.len().min(out.remaining());
        out.put_slice(&line.inbox.split_to(length));
        let full = line.capacity() == 0;
        line.down.under_way -= length;
        if full {
            state.schedule(now, Event::Drained(*id));
        }
        Poll::Ready(Ok(()))
    }
}

#[derive(Debug)]
struct Writing(Half);

impl AsyncWrite for Writing {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<Result<usize>> {
        let Half(net, id) = &self.0;
        let mut state = net.lock();
        let line = state.lines.get_mut(id).filter(|line| !line.cut && !line.down.ended);
        let Some(line) = line else { return Poll::Ready(Err(Error::from(ErrorKind::BrokenPipe))) };
        let capacity = WINDOW.saturating_sub(line.up.under_way);
        if capacity == 0 {
            line.up.writer = Some(context.waker().clone());
            return Poll::Pending;
        }
        let length = bytes.len().min(capacity);
        state.send(*id, Way::Up, Bytes::copy_from_slice(&bytes[..length]));
        Poll::Ready(Ok(length))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        let Half(net, id) = &self.0;
        net.lock().end(*id, Way::Up);
        Poll::Ready(Ok(()))
    }
}
