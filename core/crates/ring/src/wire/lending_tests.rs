//! The runtime of these tests stands still unless a test runs it, so they show who has polled a connection.
#![allow(clippy::disallowed_methods, clippy::unwrap_used, reason = "tests start tasks and may panic")]

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};

use ponos_net::lending::direct::split_tcp;
use ponos_test_support::soon;
use tokio::io::AsyncReadExt;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::{Notify, mpsc};

use super::*;

/// A connection that reads one byte for each call.
struct Connection {
    runtime: Runtime,
    calls: Arc<Notify>,
    answers: mpsc::Receiver<u8>,
    peer: TcpStream,
}

impl Connection {
    fn open() -> Self {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let calls = Arc::new(Notify::new());
        let called = calls.clone();
        let (answer, answers) = mpsc::channel(1);
        runtime.block_on(async {
            let stream = tokio::net::TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            let (mut reading, _, socket) = split_tcp(stream).unwrap();
            let serve = async move {
                loop {
                    called.notified().await;
                    answer.try_send(reading.read_u8().await.unwrap()).unwrap();
                }
            };
            tokio::spawn(run(Arc::new(Mutex::new(socket)), Box::pin(serve)));
            tokio::task::yield_now().await;
        });
        Self { runtime, calls, answers, peer: listener.accept().unwrap().0 }
    }

    fn call(&self) -> Borrower {
        let borrower = Borrower::new().unwrap();
        self.calls.notify_one();
        borrower
    }

    fn expect_answer_through_the_runtime(&mut self) {
        self.peer.write_all(&[8]).unwrap();
        assert_eq!(self.runtime.block_on(async { soon("an answer", self.answers.recv()).await }), Some(8));
    }
}

#[test]
fn a_borrower_reads_its_answer_without_the_runtime() {
    // A loan ends early if this thread is paused.
    let answered = (0..1_000).find_map(|_| {
        let mut connection = Connection::open();
        connection.peer.write_all(&[7]).unwrap();
        connection.call().drive(|| !connection.answers.is_empty());
        (connection.answers.try_recv() == Ok(7)).then_some(connection)
    });
    let mut connection = answered.expect("no borrower has read its answer");
    connection.calls.notify_one();
    connection.expect_answer_through_the_runtime();
}

#[test]
fn the_runtime_reads_an_answer_that_is_late() {
    let mut connection = Connection::open();
    connection.call().drive(|| false);
    connection.expect_answer_through_the_runtime();
}

#[test]
fn a_borrower_that_polls_nothing_passes_its_wake_ups_on() {
    let mut connection = Connection::open();
    drop(connection.call());
    connection.expect_answer_through_the_runtime();
}

#[test]
fn the_socket_closes_with_its_task() {
    let mut connection = Connection::open();
    connection.call().drive(|| false);
    drop(connection.runtime);
    connection.peer.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    assert_eq!(connection.peer.read(&mut [0]).unwrap(), 0);
}
