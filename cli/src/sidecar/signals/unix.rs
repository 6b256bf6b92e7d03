//! SIGTERM and SIGINT. Tokio's feature for signals would add a global pipe to every program that uses a package, and some of them fork.

use std::io;

use tokio::io::AsyncReadExt;
use tokio::net::UnixStream;

pub(crate) struct Signals(UnixStream);

impl Signals {
    /// Takes both signals over, for the rest of the process's life.
    pub(crate) fn catch() -> io::Result<Self> {
        let (reader, writer) = std::os::unix::net::UnixStream::pair()?;
        for signal in [libc::SIGTERM, libc::SIGINT] {
            #[allow(
                unsafe_code,
                reason = "signal-hook calls the earlier handler too, and Node's raises the signal again"
            )]
            // SAFETY: the default action runs no code of this process.
            unsafe {
                libc::signal(signal, libc::SIG_DFL);
            }
            signal_hook::low_level::pipe::register(signal, writer.try_clone()?)?;
        }
        reader.set_nonblocking(true)?;
        UnixStream::from_std(reader).map(Self)
    }

    pub(crate) async fn next(&mut self) {
        drop(self.0.read_u8().await);
    }
}
