//! One connection: its two ways, and how they are.

use std::task::Waker;

use bytes::{Bytes, BytesMut};

use crate::redis::ClientId;

/// How many bytes a way takes before the other side has read them.
pub(crate) const WINDOW: usize = 256 << 10;

/// A way of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Way {
    /// To the server.
    Up,
    /// To the client.
    Down,
}

/// What is true of one way.
#[derive(Debug, Default)]
pub(crate) struct Partition {
    /// When the last of what was sent arrives.
    pub(crate) arrives: u64,
    /// How many bytes were sent and not read.
    pub(crate) under_way: usize,
    /// After how many bytes more the line breaks.
    pub(crate) last: Option<usize>,
    /// The sender has ended.
    pub(crate) closing: bool,
    /// The receiver knows.
    pub(crate) ended: bool,
    /// Who waits to read, and who waits to write.
    pub(crate) reader: Option<Waker>,
    pub(crate) writer: Option<Waker>,
}

/// A connection.
#[derive(Debug)]
pub(crate) struct Line {
    pub(crate) client: usize,
    /// The number of the server that it leads to.
    pub(crate) server: usize,
    pub(crate) up: Partition,
    pub(crate) down: Partition,
    /// What has come to the client and is not read yet.
    pub(crate) inbox: BytesMut,
    /// The server's side of it.
    pub(crate) socket: Option<ClientId>,
    /// Who waits for the connection to be made.
    pub(crate) dialing: Option<Waker>,
    /// Nothing passes, and nobody is told.
    pub(crate) silent: bool,
    pub(crate) held: Vec<(Way, Bytes)>,
    /// It breaks when what was sent last arrives.
    pub(crate) doomed: bool,
    pub(crate) cut: bool,
    /// When the last arrives that had left before the client gave it up.
    pub(crate) given_up: Option<u64>,
    /// How many of its two halves the client still holds.
    pub(crate) halves: u8,
}

impl Line {
    pub(super) fn new(client: usize, server: usize, silent: bool) -> Self {
        Self {
            client,
            server,
            up: Partition::default(),
            down: Partition::default(),
            inbox: BytesMut::new(),
            socket: None,
            dialing: None,
            silent,
            held: Vec::new(),
            doomed: false,
            cut: false,
            given_up: None,
            halves: 2,
        }
    }

    pub(crate) const fn partition(&mut self, way: Way) -> &mut Partition {
        match way {
            Way::Up => &mut self.up,
            Way::Down => &mut self.down,
        }
    }

    /// How many bytes more the server may send.
    pub(crate) const fn capacity(&self) -> usize {
        WINDOW.saturating_sub(self.down.under_way)
    }

    /// The client hears that the connection is broken.
    pub(crate) fn cut(&mut self) {
        self.cut = true;
        self.down.ended = true;
        self.wake();
    }

    pub(crate) fn wake(&mut self) {
        let waiting = [self.down.reader.take(), self.up.writer.take(), self.dialing.take()];
        waiting.into_iter().flatten().for_each(Waker::wake);
    }
}
