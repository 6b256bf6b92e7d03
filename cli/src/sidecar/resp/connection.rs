//! The I/O of a connection, in one task: one read brings many commands, and one write takes their replies.
//!
//! Many clients send a whole pipeline before they read. So while replies wait, input is still read, but not run.

use std::io;
use std::pin::pin;
use std::time::Duration;

use bytes::BytesMut;
use ponos_macros::boxed;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use super::command::{Command, name_of};
use super::parser::{Bounds, Mistake, Parser};
use super::reply::{Answer, Reply};
use super::session::Session;
use crate::sidecar::refusals::Reason;

const READ_SIZE: usize = 8 << 10;
/// That for a client that has lately sent more. A long pipeline is then run in few parts.
const LARGE_READ_SIZE: usize = 64 << 10;
/// The high-water mark of the output buffer, in bytes: above it no more commands run.
const OUTPUT_MARK: usize = 256 << 10;
const LOGIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a client may read nothing while replies wait.
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);
/// How long input is discarded before a close. Unread input would reset the connection, and destroy the last replies.
const LINGER: Duration = Duration::from_millis(200);

struct Connection {
    session: Session,
    parser: Parser,
    input: Buffer,
    output: Buffer,
}

#[derive(Default)]
struct Buffer {
    bytes: BytesMut,
    has_grown: bool,
}

impl Buffer {
    /// Frees the memory of a large command or reply when that has passed.
    fn shrink(&mut self) {
        self.has_grown |= self.bytes.len() > 2 * OUTPUT_MARK;
        if self.has_grown && self.bytes.is_empty() {
            *self = Self::default();
        }
    }
}

#[boxed]
pub(super) async fn serve(mut socket: TcpStream, session: Session) {
    let (parser, input, output) = Default::default();
    let mut connection = Connection { session, parser, input, output };
    let ended = connection.run(&mut socket).await;
    if connection.session.subscriber.has_gap {
        connection.session.database.services.resp.gaps.count();
        tracing::warn!(target: "ponos::sidecar", "a subscriber is disconnected, because it may have missed messages");
    }
    drop(connection);
    if ended.is_ok() && socket.shutdown().await.is_ok() {
        drop(timeout(LINGER, tokio::io::copy(&mut socket, &mut tokio::io::sink())).await);
    }
}

impl Connection {
    async fn run(&mut self, socket: &mut TcpStream) -> io::Result<()> {
        let services = self.session.database.services.clone();
        let (mut closing, mut login) = (pin!(services.closing()), pin!(sleep(LOGIN_TIMEOUT)));
        let ((mut reader, mut writer), mut is_reading) = (socket.split(), true);
        let mut had_login = false;
        let mut read_size = READ_SIZE;
        loop {
            self.input.shrink();
            self.run_commands().await;
            self.output.shrink();
            had_login |= self.session.is_logged_in;
            let has_room = self.input.bytes.len() < self.bounds().bytes + READ_SIZE;
            let (input, output) = (&mut self.input.bytes, &mut self.output.bytes);
            let is_idle = output.is_empty();
            if is_idle && (self.session.is_over() || !is_reading) {
                return Ok(());
            }
            input.reserve(read_size);
            tokio::select! {
                biased;
                () = &mut login, if !had_login => return Ok(()),
                written = writer.write_buf(output), if !is_idle => drop(written?),
                read = reader.read_buf(input), if is_reading && has_room => {
                    let count = read?;
                    is_reading = count > 0;
                    read_size = if count >= READ_SIZE { LARGE_READ_SIZE } else { READ_SIZE };
                }
                () = self.session.subscriber.ready(), if is_idle => {}
                () = &mut closing, if is_reading => is_reading = false,
                // In a block, so that no timer is made for a write that succeeds at once.
                () = async { sleep(WRITE_TIMEOUT).await }, if !is_idle => return Err(io::ErrorKind::TimedOut.into()),
            }
            if is_idle {
                self.session.subscriber.deliver(self.session.protocol, output);
            }
        }
    }

    fn bounds(&self) -> Bounds {
        let max_value = self.session.database.services.max_value();
        if self.session.is_logged_in { Bounds::USER.with_max_value(max_value) } else { Bounds::BEFORE_LOGIN }
    }

    /// Runs commands until the input has no complete one, or the output is full.
    async fn run_commands(&mut self) {
        while self.output.bytes.len() < OUTPUT_MARK
            && !self.session.is_over()
            && let Some((name, command)) = self.next_command()
        {
            self.session.accept(name, command, &mut self.output.bytes).await;
        }
        self.session.flush(&mut self.output.bytes).await;
    }

    /// The next command or its refusal, with its name.
    fn next_command(&mut self) -> Option<(&'static str, Answer<Command>)> {
        if let Some(command) = self.session.released.next() {
            return Some((command.name, Ok(command)));
        }
        let bounds = self.bounds();
        let words = self.parser.next(&mut self.input.bytes, bounds).transpose()?;
        self.session.database.services.resp.requests.count();
        Some(match words {
            Ok(words) => (name_of(&words[0]), Command::new(words)),
            Err(Mistake::TooLarge(word, why)) => (name_of(&word), Err(Reply::refused(Reason::Invalid, why))),
            Err(Mistake::Fatal(why)) => {
                self.session.has_quit = true;
                ("other", Err(Reply::error(format!("Protocol error: {why}"))))
            }
        })
    }
}
