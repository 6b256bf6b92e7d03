//! The access rules of the dashboard's server. The pages have their tests in `tests/system/dashboard`.

use std::io::{Read, Write};
use std::net::TcpStream;

use ponos::pool::{Handlers, Job};
use ponos::ring::Ring;
use ponos_cli::{DashboardOptions, dashboard, ring_dashboard};
use ponos_test_support::soon;

use crate::mails::{after_an_outage, found, named, worker};
use crate::support::{Running, Site};

const OWN_PAGE: &str = "Host: localhost\r\nX-Ponos: 1";
const DELETE_DEAD: &str = "POST /api/pool/bulk?scope=mails&name=mails&action=delete&state=dead";

struct Served {
    address: String,
    _command: Running,
}

impl Served {
    fn start(site: &Site, options: &str) -> Self {
        let command = site.spawn(&format!("dashboard --listen 0 {options}"));
        Self { address: command.line().split('/').nth(2).unwrap().to_owned(), _command: command }
    }

    /// The status and the whole answer. The query is sent as the body too.
    fn ask(&self, request: &str, headers: &str) -> (u16, String) {
        let (mut socket, mut answer) = (TcpStream::connect(&self.address).unwrap(), String::new());
        let body = request.split_once('?').unwrap_or_default().1;
        let head =
            format!("{request} HTTP/1.1\r\n{headers}\r\nConnection: close\r\nContent-Length: {}", body.len());
        socket.write_all(format!("{head}\r\n\r\n{body}").as_bytes()).unwrap();
        socket.read_to_string(&mut answer).unwrap();
        (answer[9..12].parse().unwrap(), answer)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_its_own_pages_can_change_something() {
    let (site, _) = after_an_outage().await;
    let served = Served::start(&site, "--proxy-host ops.example");
    for foreign in [
        "Host: localhost",
        "Host: localhost\r\nX-Ponos: 1\r\nSec-Fetch-Site: same-site",
        "Host: localhost.example\r\nX-Ponos: 1",
    ] {
        assert_eq!(served.ask(DELETE_DEAD, foreign).0, 403, "{foreign}");
    }
    assert_eq!(served.ask(&DELETE_DEAD.replace("POST", "GET"), OWN_PAGE).0, 404);
    assert_eq!(found(&site, ""), "abcd");
    assert_eq!(served.ask(DELETE_DEAD, "Host: ops.example:443\r\nX-Ponos: 1").0, 200);
    assert_eq!(found(&site, ""), "d");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_only_dashboard_refuses_changes() {
    let (site, _) = after_an_outage().await;
    let served = Served::start(&site, "--read-only");
    assert_eq!(served.ask("GET /api/overview", OWN_PAGE).0, 200);
    assert_eq!(served.ask(DELETE_DEAD, OWN_PAGE).0, 403);
    for verb in ["run-again", "retry", "notify"] {
        let status = |method| {
            served.ask(&format!("{method} /api/pool/{verb}?scope=mails&name=mails&id=t.a"), OWN_PAGE).0
        };
        assert_eq!(["POST", "GET"].map(status), [403, 404], "{verb}");
    }
    assert_eq!(found(&site, ""), "abcd");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_guards_everything_under_the_prefix() {
    let site = Site::start().await;
    site.fails("dashboard --listen 0 --password short", 2, "8 characters");
    let served = Served::start(&site, "--user ann --password open:sesame --path-prefix ops/ponos");
    let login = |who: &str| {
        let encoded = base64::Engine::encode(&base64::engine::general_purpose::STANDARD, who);
        format!("{OWN_PAGE}\r\nAuthorization: Basic {encoded}")
    };
    for (path, status) in
        [("/ops/ponos/", 200), ("/ops/ponos/api/overview", 200), ("/ops/ponos", 307), ("/api/overview", 404)]
    {
        let headers =
            [OWN_PAGE.to_owned(), login("ann:open"), login("bob:open:sesame"), login("ann:open:sesame")];
        assert_eq!(
            headers.map(|headers| served.ask(&format!("GET {path}"), &headers).0),
            [401, 401, 401, status]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_health_check_needs_no_login_and_guessing_the_password_is_slowed_down() {
    let site = Site::start().await;
    let served = Served::start(&site, "--password open:sesame --path-prefix ops");
    for path in ["/healthz", "/ops/livez", "/ops/readyz"] {
        let (status, answer) = served.ask(&format!("GET {path}"), "Host: 10.0.0.7");
        assert!(status == 200 && answer.ends_with("\r\n\r\nok\n"), "{answer}");
    }
    let guess = format!("{OWN_PAGE}\r\nAuthorization: Basic YW5uOmd1ZXNz");
    let statuses: Vec<u16> = (0..11).map(|_| served.ask("GET /ops/", &guess).0).collect();
    assert_eq!(statuses, [[401; 10].as_slice(), &[429]].concat());
    assert_eq!(served.ask("GET /healthz", "Host: 10.0.0.7").0, 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn hidden_payloads_are_neither_sent_nor_searched() {
    let (site, pool) = after_an_outage().await;
    let _worker = worker(&pool).await;
    pool.task("t.d").unwrap().result().await.unwrap();
    pool.enqueue_with("unserved", "dora", named("e")).await.unwrap();
    pool.task("t.e").unwrap().signal("approval", "dora").await.unwrap();
    let write = async |job: Job| {
        job.output("dora")?;
        job.publish("to", "dora").await
    };
    let _writer = pool.work(Handlers::new().on("write", write)).await.unwrap();
    pool.enqueue_with("write", "", named("f")).await.unwrap().result().await.unwrap();
    site.client.map("mails").await.unwrap().set("to", "dora").await.unwrap();
    site.client.stream("mails").await.unwrap().publish("to", "dora").await.unwrap();
    let (open, hiding) = (Served::start(&site, ""), Served::start(&site, "--hide-payloads"));
    let both =
        |request| [&open, &hiding].map(|it| it.ask(&format!("{request}&scope=mails&name=mails"), OWN_PAGE));
    for read in [
        "GET /api/pool/task?id=t.d",
        "GET /api/pool/task?id=t.e",
        "GET /api/pool/task-output?id=t.f",
        "GET /api/pool/tasks?state=done",
        "GET /api/pool/timeline?id=t.e",
        "GET /api/pool/checkpoint?id=t.e&checkpoint=approval",
        "GET /api/map/entries?",
        "GET /api/stream/events?",
    ] {
        assert_eq!(
            both(read).map(|(status, text)| (status, text.contains("dora"))),
            [(200, true), (200, false)],
            "{read}"
        );
    }
    for search in [
        "GET /api/pool/tasks?payload=d",
        "GET /api/pool/retry-plans?payload=d",
        "POST /api/pool/bulk?action=cancel&dry_run=true&payload=d",
    ] {
        assert_eq!(both(search).map(|(status, _)| status), [200, 400], "{search}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dashboard_in_a_program_ends_with_its_client_or_ring() {
    let client = ponos::Ponos::open("memory://dashboard").await.unwrap();
    let ring = Ring::join("ring://127.0.0.1:0").await.unwrap();
    let options = || DashboardOptions::default().listen("0");
    let (of_client, of_ring) =
        (dashboard(&client, options()).await.unwrap(), ring_dashboard(&ring, options()).await.unwrap());
    soon("closing", dashboard(&client, options()).await.unwrap().close()).await;
    let taken = options().listen(of_ring.url().split('/').nth(2).unwrap());
    assert!(dashboard(&client, taken).await.unwrap_err().message().contains("in use"));
    tokio::join!(client.close(), ring.close());
    soon("the end of both", async { tokio::join!(of_client.ended(), of_ring.ended()) }).await;
}
