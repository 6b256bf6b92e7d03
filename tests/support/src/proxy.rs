//! A TCP proxy that can cut what passes through it at chosen moments.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU16, AtomicUsize, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// A proxy on a free loopback port.
#[derive(Debug)]
pub struct Proxy {
    port: u16,
    control: Arc<Control>,
}

#[derive(Debug)]
struct Control {
    /// The port that new connections lead to.
    target: AtomicU16,
    /// Rises to cut every connection.
    cuts: watch::Sender<u64>,
    /// Holds back what passes, with every connection open.
    frozen: watch::Sender<bool>,
    /// What a request must hold to freeze the proxy.
    freezing_needle: parking_lot::Mutex<Option<Vec<u8>>>,
    /// The same, but that request waits too.
    holding_needle: parking_lot::Mutex<Option<Vec<u8>>>,
    /// Refuses new connections.
    closed: AtomicBool,
    /// How many bytes a second pass to a client, and to the server; 0 for any number.
    pace: AtomicUsize,
    request_pace: AtomicUsize,
    /// How many bytes have passed to the server, and from it.
    passed: (AtomicUsize, AtomicUsize),
    /// Lets that many answers of the server pass, then swallows one and cuts its connection.
    swallow_after: AtomicUsize,
    /// Counts requests down to the one after which the proxy closes; 0 if there is none.
    last_request: AtomicUsize,
    /// What a request must hold for its answer to count.
    needle: parking_lot::Mutex<Vec<u8>>,
}

const NEVER: usize = usize::MAX;

impl Proxy {
    /// Starts one in front of a port of 127.0.0.1.
    pub async fn start(target: u16) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.expect("a free port");
        let port = listener.local_addr().expect("an address").port();
        let control = Arc::new(Control {
            target: AtomicU16::new(target),
            cuts: watch::Sender::new(0),
            frozen: watch::Sender::new(false),
            freezing_needle: parking_lot::Mutex::default(),
            holding_needle: parking_lot::Mutex::default(),
            closed: AtomicBool::new(false),
            pace: AtomicUsize::new(0),
            request_pace: AtomicUsize::new(0),
            passed: Default::default(),
            swallow_after: AtomicUsize::new(NEVER),
            last_request: AtomicUsize::new(0),
            needle: parking_lot::Mutex::default(),
        });
        let shared = control.clone();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                if !shared.closed.load(Ordering::SeqCst) {
                    tokio::spawn(pass(client, shared.target.load(Ordering::SeqCst), shared.clone()));
                }
            }
        });
        Self { port, control }
    }

    /// New connections lead to another port, as when a host name moves. Open ones stay where they are.
    pub fn point_at(&self, target: u16) {
        self.control.target.store(target, Ordering::SeqCst);
    }

    /// The URL of the server behind it.
    #[must_use]
    pub fn url(&self) -> String {
        format!("redis://{}", self.address())
    }

    /// Where it listens.
    #[must_use]
    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// The port that it listens on.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// Cuts every connection now.
    pub fn cut(&self) {
        self.control.cuts.send_modify(|cuts| *cuts += 1);
    }

    /// Cuts every connection and refuses new ones until [`Proxy::open`].
    pub fn close(&self) {
        self.refuse();
        self.cut();
    }

    /// Lets so many more requests reach the server, and [closes](Proxy::close) before the last one is answered. 0 cancels that.
    pub fn close_at_request(&self, number: usize) {
        self.control.last_request.store(number, Ordering::SeqCst);
    }

    /// Whether it refuses new connections.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.control.closed.load(Ordering::SeqCst)
    }

    /// Refuses new connections until [`Proxy::open`]; those that there are go on.
    pub fn refuse(&self) {
        self.control.closed.store(true, Ordering::SeqCst);
    }

    /// Lets connections through again.
    pub fn open(&self) {
        self.control.closed.store(false, Ordering::SeqCst);
    }

    /// Lets nothing pass until [`Proxy::thaw`]: the connections stay open and are silent.
    pub fn freeze(&self) {
        self.control.frozen.send_replace(true);
    }

    /// Freezes once it has passed on the next request that holds `needle`: the server does it, and the answer waits.
    pub fn freeze_after(&self, needle: &[u8]) {
        *self.control.freezing_needle.lock() = Some(needle.to_vec());
    }

    /// Freezes before it passes on the next request that holds `needle`.
    pub fn freeze_before(&self, needle: &[u8]) {
        *self.control.holding_needle.lock() = Some(needle.to_vec());
    }

    /// Whether it lets nothing pass.
    #[must_use]
    pub fn is_frozen(&self) -> bool {
        *self.control.frozen.borrow()
    }

    /// Lets so many bytes a second pass to each client.
    pub fn pace(&self, bytes: usize) {
        self.control.pace.store(bytes, Ordering::SeqCst);
    }

    /// Lets so many bytes a second pass from each client.
    pub fn pace_requests(&self, bytes: usize) {
        self.control.request_pace.store(bytes, Ordering::SeqCst);
    }

    /// How many bytes have passed to the server, and from it.
    #[must_use]
    pub fn passed(&self) -> (usize, usize) {
        (self.control.passed.0.load(Ordering::SeqCst), self.control.passed.1.load(Ordering::SeqCst))
    }

    /// Lets what was held back pass.
    pub fn thaw(&self) {
        self.control.frozen.send_replace(false);
    }

    /// The answer to the next request that holds `needle` is swallowed, and its connection cut: the server has
    /// done what was asked, and the client does not hear of it.
    pub fn swallow_answer_to(&self, needle: &[u8]) {
        *self.control.needle.lock() = needle.to_vec();
        self.control.swallow_after.store(0, Ordering::SeqCst);
    }

    /// Whether the answer was swallowed.
    #[must_use]
    pub fn swallowed(&self) -> bool {
        self.control.swallow_after.load(Ordering::SeqCst) == NEVER
    }
}

async fn pass(client: TcpStream, target: u16, control: Arc<Control>) {
    let Ok(server) = TcpStream::connect(("127.0.0.1", target)).await else { return };
    let (mut from_client, mut to_client) = client.into_split();
    let (mut from_server, mut to_server) = server.into_split();
    let mut cuts = control.cuts.subscribe();
    cuts.borrow_and_update();
    let doomed = AtomicBool::new(false);
    let requests = async {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(read @ 1..) = from_client.read(&mut buffer).await {
            if control.asks_for(&buffer[..read]) {
                doomed.store(true, Ordering::SeqCst);
            }
            if control.holding_needle.lock().take_if(|needle| holds(&buffer[..read], needle)).is_some() {
                control.frozen.send_replace(true);
            }
            control.thawed().await;
            if control.freezing_needle.lock().take_if(|needle| holds(&buffer[..read], needle)).is_some() {
                control.frozen.send_replace(true);
            }
            paced(&control.request_pace, read).await;
            control.passed.0.fetch_add(read, Ordering::SeqCst);
            if to_server.write_all(&buffer[..read]).await.is_err() || control.closes_now() {
                return;
            }
        }
    };
    let answers = async {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(read @ 1..) = from_server.read(&mut buffer).await {
            if doomed.load(Ordering::SeqCst) {
                control.swallow_after.store(NEVER, Ordering::SeqCst);
                return;
            }
            control.thawed().await;
            paced(&control.pace, read).await;
            control.passed.1.fetch_add(read, Ordering::SeqCst);
            if to_client.write_all(&buffer[..read]).await.is_err() {
                return;
            }
        }
    };
    tokio::select! {
        biased; // what was held back when it was cut does not pass after all
        _ = cuts.changed() => {}
        () = requests => {}
        () = answers => {}
    }
}

fn holds(request: &[u8], needle: &[u8]) -> bool {
    request.windows(needle.len()).any(|window| window == needle)
}

async fn paced(pace: &AtomicUsize, bytes: usize) {
    if let pace @ 1.. = pace.load(Ordering::SeqCst) {
        tokio::time::sleep(Duration::from_secs_f64(bytes as f64 / pace as f64)).await;
    }
}

impl Control {
    /// Counts a request, and closes if it was the last.
    fn closes_now(&self) -> bool {
        let left =
            self.last_request.try_update(Ordering::SeqCst, Ordering::SeqCst, |left| left.checked_sub(1));
        if left == Ok(1) {
            self.closed.store(true, Ordering::SeqCst);
            self.cuts.send_modify(|cuts| *cuts += 1);
        }
        left == Ok(1)
    }

    async fn thawed(&self) {
        // The sender lives in `self`, so the wait ends with a value; what it hands out keeps a lock.
        drop(self.frozen.subscribe().wait_for(|frozen| !frozen).await);
    }

    fn asks_for(&self, request: &[u8]) -> bool {
        let needle = self.needle.lock();
        let armed = self.swallow_after.load(Ordering::SeqCst) == 0 && !needle.is_empty();
        armed && holds(request, &needle)
    }
}
