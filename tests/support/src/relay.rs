//! A relay that sees each command on its way to a server, as the proxy of a managed service does.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;

/// The words of a command.
pub type Words = Vec<Vec<u8>>;

/// Starts one in front of a port of 127.0.0.1, and returns its own port. `hook` may change a command, or hold it up.
///
/// # Panics
/// If there is no free port.
pub fn relay(target: u16, hook: impl Fn(&mut Words) + Send + Sync + 'static) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let port = listener.local_addr().expect("it listens").port();
    let hook = Arc::new(hook);
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let hook = hook.clone();
            thread::spawn(move || serve(&client, target, &*hook));
        }
    });
    port
}

fn serve(mut client: &TcpStream, target: u16, hook: &impl Fn(&mut Words)) -> io::Result<()> {
    let mut server = &TcpStream::connect(("127.0.0.1", target))?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    thread::scope(|threads| {
        threads.spawn(move || {
            drop(io::copy(&mut server, &mut client));
            client.shutdown(Shutdown::Both)
        });
        let mut commands = BufReader::new(client);
        while let Some(mut words) = read_command(&mut commands) {
            hook(&mut words);
            server.write_all(&pack(&words))?;
        }
        server.shutdown(Shutdown::Both)
    })
}

fn read_command(from: &mut impl BufRead) -> Option<Words> {
    let mut words = Vec::new();
    for _ in 0..read_length(from)? {
        let mut word = vec![0; read_length(from)?];
        from.read_exact(&mut word).ok()?;
        from.read_exact(&mut [0; 2]).ok()?;
        words.push(word);
    }
    Some(words)
}

fn read_length(from: &mut impl BufRead) -> Option<usize> {
    from.lines().next()?.ok()?.get(1..)?.parse().ok()
}

fn pack(words: &Words) -> Vec<u8> {
    let mut packed = format!("*{}\r\n", words.len()).into_bytes();
    for word in words {
        packed.extend([format!("${}\r\n", word.len()).as_bytes(), word, b"\r\n"].concat());
    }
    packed
}
