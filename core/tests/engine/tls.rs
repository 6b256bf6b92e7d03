//! `rediss://` against a redis-server with TLS: each test makes authorities and certificates of its own.
#![cfg(feature = "redis")]
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use ponos::{Error, ErrorKind, Event, Ponos, Result};
use ponos_test_support::{Authority, RedisServer, free_port, soon, until};

/// A server whose certificate is for `localhost` alone, and the port where it speaks TLS.
fn secured(authority: &Authority, clients_show_certificates: &str) -> (RedisServer, u16) {
    authority.sign("server", &["localhost"]);
    speaking_tls(authority, clients_show_certificates)
}

/// The same with the certificate that lies there.
fn speaking_tls(authority: &Authority, clients_show_certificates: &str) -> (RedisServer, u16) {
    assert!(
        RedisServer::speaks_tls(),
        "this redis-server is built without TLS: name another one in PONOS_REDIS_SERVER"
    );
    let port = free_port();
    let server = RedisServer::with(&[
        "--tls-port",
        &port.to_string(),
        "--tls-cert-file",
        &authority.path("server.pem"),
        "--tls-key-file",
        &authority.path("server.key"),
        "--tls-ca-cert-file",
        &authority.path("ca.pem"),
        "--tls-auth-clients",
        clients_show_certificates,
    ]);
    (server, port)
}

async fn refused(url: &str) -> Error {
    let opened = soon("the end of open", Ponos::open(url)).await;
    opened.expect_err("this must not open")
}

/// Everything a map does goes over TLS, also when every connection was killed in between.
#[tokio::test]
async fn a_map_works_over_tls_and_survives_killed_connections() -> Result<()> {
    let authority = Authority::new("works");
    let (server, port) = secured(&authority, "no");
    let url = format!("rediss://localhost:{port}?ca={}", authority.path("ca.pem"));
    let (one, two) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
    let (left, right) = (one.map("m").await?, two.map("m").await?);
    let mut events = right.watch("*");
    assert_eq!(events.next().await, Some(Event::Synced { revision: 0 }));
    for turn in 1..=3_u64 {
        let value = format!("turn {turn}");
        assert_eq!(left.set("k", value.clone()).await?.revision, turn);
        assert_eq!(left.get("k"), Some(value.clone().into()));
        let event = soon("an event", events.next()).await;
        let Some(Event::Set { value: told, revision, .. }) = event else { panic!("{event:?}") };
        assert_eq!((&told[..], revision), (value.as_bytes(), turn));
        assert_eq!(right.get("k"), Some(value.into()));
        for kind in ["normal", "pubsub"] {
            let killed = server.command(&["CLIENT", "KILL", "TYPE", kind]);
            assert_eq!(killed, ":2\r\n", "one {kind} connection of each client");
        }
        let back = async {
            for map in [&left, &right] {
                while map.sync().await.is_err() {
                    tokio::task::yield_now().await;
                }
            }
        };
        soon("a new connection", back).await;
    }
    one.close().await;
    two.close().await;
    Ok(())
}

const MANIFEST: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml");

/// Whoever is not known to the client is no server: the error comes at open and names the certificate.
#[tokio::test]
async fn a_server_that_cannot_prove_its_name_is_refused() {
    let (authority, other) = (Authority::new("known"), Authority::new("other"));
    let (_server, port) = secured(&authority, "no");
    let (ours, theirs) = (authority.path("ca.pem"), other.path("ca.pem"));
    let cases = [
        ("a wrong authority", format!("rediss://localhost:{port}?ca={theirs}"), "UnknownIssuer"),
        ("the public authorities", format!("rediss://localhost:{port}"), "certificate"),
        ("a name it is not for", format!("rediss://127.0.0.1:{port}?ca={ours}"), "not valid for name"),
        ("no such file", format!("rediss://localhost:{port}?ca={ours}.none"), "cannot read"),
        ("a database that is not there", format!("rediss://localhost:{port}/999?ca={ours}"), "database"),
        ("a file of something else", format!("rediss://localhost:{port}?ca={MANIFEST}"), "no certificate"),
    ];
    for (what, url, says) in cases {
        let error = refused(&url).await;
        assert_eq!(error.kind(), ErrorKind::Invalid, "{what}: {error:?}");
        assert!(error.to_string().contains(says), "{what}: {error:?}");
        assert!(!error.maybe_applied(), "{what}: {error:?}");
    }
}

/// A server may ask who the client is.
#[tokio::test]
async fn a_server_that_asks_for_a_certificate_gets_it() -> Result<()> {
    let (authority, other) = (Authority::new("asks"), Authority::new("foreign"));
    let (_server, port) = secured(&authority, "yes");
    authority.sign("client", &[]);
    other.sign("client", &[]);
    let url = format!("rediss://localhost:{port}?ca={}", authority.path("ca.pem"));
    let showing = |authority: &Authority| {
        format!("{url}&cert={}&key={}", authority.path("client.pem"), authority.path("client.key"))
    };
    let client = Ponos::open(&showing(&authority)).await?;
    let map = client.map("m").await?;
    assert_eq!(map.set("k", "v").await?.revision, 1);
    client.close().await;
    for (url, says) in [(url.clone(), "CertificateRequired"), (showing(&other), "UnknownCA")] {
        let error = refused(&url).await;
        assert_eq!(error.kind(), ErrorKind::Invalid, "{error:?}");
        assert!(error.to_string().contains(says), "{error:?}");
    }
    Ok(())
}

/// A server may have signed its certificate itself: who has that very one knows the server, whatever it calls itself.
#[tokio::test]
async fn a_server_is_known_by_its_own_certificate() -> Result<()> {
    let authority = Authority::new("itself");
    for name in ["server", "stranger"] {
        authority.leave_unsigned(name, &["elsewhere"]);
    }
    let (_server, port) = speaking_tls(&authority, "no");
    let url = |name: &str| format!("rediss://127.0.0.1:{port}?ca={}", authority.path(name));
    let client = Ponos::open(&url("server.pem")).await?;
    assert_eq!(client.map("m").await?.set("k", "v").await?.revision, 1);
    client.close().await;
    let error = refused(&url("stranger.pem")).await;
    assert_eq!(error.kind(), ErrorKind::Invalid, "{error:?}");
    Ok(())
}

/// Whoever mixes up the two ways of talking is told so: the server itself says nothing that a client understands.
#[tokio::test]
async fn a_url_that_mixes_up_tls_and_plain_is_told_so() {
    let authority = Authority::new("mixed");
    let (server, port) = secured(&authority, "no");
    let plain = refused(&format!("redis://localhost:{port}")).await;
    assert_eq!(plain.kind(), ErrorKind::Unavailable, "{plain:?}");
    assert!(plain.to_string().contains("rediss://"), "{plain:?}");
    let ca = authority.path("ca.pem");
    let secure = refused(&format!("rediss://localhost:{}?ca={ca}&connect_timeout=1s", server.port())).await;
    assert_eq!(secure.kind(), ErrorKind::Timeout, "{secure:?}");
    assert!(secure.to_string().contains("does the server speak it there?"), "{secure:?}");
    assert!(!plain.maybe_applied() && !secure.maybe_applied());
}

/// Certificates are replaced under a client that lives: it reads the files for each connection.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn new_certificates_need_no_new_client() -> Result<()> {
    let authority = Authority::new("rotated");
    let (mut server, port) = secured(&authority, "yes");
    authority.sign("client", &[]);
    let files = ["ca.pem", "client.pem", "client.key"].map(|file| authority.path(file));
    let [ca, cert, key] = &files;
    let client = Ponos::open(&format!("rediss://localhost:{port}?ca={ca}&cert={cert}&key={key}")).await?;
    let map = client.map("m").await?;
    map.set("k", "1").await?;
    let next = Authority::new("rotated"); // the same names, another authority
    next.sign("server", &["localhost"]);
    next.sign("client", &[]);
    server.restart();
    let works = async || Ok::<_, Error>(map.set("k", "2").await.is_ok());
    until("it is connected by the new ones", works).await
}

#[tokio::test]
async fn a_pinned_certificate_may_have_version_1() -> Result<()> {
    let authority = Authority::new("version-1");
    let [request, cert, key] = ["server.csr", "server.pem", "server.key"].map(|file| authority.path(file));
    for kind in ["ec -pkeyopt ec_paramgen_curve:prime256v1", "rsa:2048"] {
        // Without extensions, openssl before 3.2 makes version 1.
        for line in [
            format!("req -newkey {kind} -nodes -keyout {key} -out {request} -subj /CN=any"),
            format!("x509 -req -in {request} -signkey {key} -out {cert}"),
        ] {
            assert!(
                std::process::Command::new("openssl")
                    .args(line.split(' '))
                    .output()
                    .unwrap()
                    .status
                    .success()
            );
        }
        let (server, port) = speaking_tls(&authority, "no");
        for version in ["TLSv1.2", "TLSv1.3"] {
            server.run(&format!("CONFIG SET tls-protocols {version}"));
            Ponos::open(&format!("rediss://127.0.0.1:{port}?ca={cert}")).await?.ping().await?;
        }
    }
    Ok(())
}

#[tokio::test]
async fn any_certificate_is_accepted_only_on_request_and_with_a_warning() -> Result<()> {
    let (log, authority) = (ponos_test_support::Log::capture(), Authority::new("unverified"));
    let (_server, port) = secured(&authority, "no");
    assert!(refused(&format!("rediss://localhost:{port}")).await.message().contains(" ca"));
    Ponos::open(&format!("valkeys://127.0.0.1:{port}?tls_verify=false")).await?.ping().await?;
    assert!(log.lines().iter().any(|line| line.starts_with("WARN") && line.contains("not verified")));
    Ok(())
}

#[tokio::test]
async fn a_private_key_in_the_place_of_a_path_is_not_printed() {
    let authority = Authority::new("key-as-text");
    authority.sign("client", &["client"]);
    let text = std::fs::read_to_string(authority.path("client.key")).unwrap();
    let line = text.lines().nth(1).unwrap();
    for (given, place) in [(&*text, 0), (&text, 1), (&text, 2), (line, 2)] {
        let mut files = ["ca.pem", "client.pem", "client.key"].map(|file| Some(authority.path(file).into()));
        files[place] = Some(given.into());
        let mut options = ponos::OpenOptions::default();
        [options.ca, options.cert, options.key] = files;
        let error =
            Ponos::open_with(&format!("rediss://127.0.0.1:{}", free_port()), options).await.unwrap_err();
        assert!(
            error.message().contains("give the path") && !format!("{error:?}").contains(&line[..20]),
            "{error}"
        );
    }
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn certificates_and_keys_are_read_as_people_save_them() -> Result<()> {
    let authority = Authority::new("forms");
    let (_server, port) = secured(&authority, "yes");
    authority.sign("client", &["127.0.0.1"]);
    let paths = ["ca.pem", "client.pem", "client.key"].map(|file| authority.path(file));
    let [ca, cert, key] = &paths;
    let files = format!("ca={ca}&cert={cert}&key={key}");
    for path in &paths {
        for (form, bytes) in ponos_test_support::saved_settings(&std::fs::read_to_string(path).unwrap()) {
            // Authorities are often joined into one file.
            std::fs::write(path, bytes.repeat(if path == ca { 2 } else { 1 })).unwrap();
            Ponos::open(&format!("rediss://localhost:{port}?{files}")).await.expect(form);
            #[cfg(feature = "ring")]
            ponos::ring::Ring::join(&format!("ring://127.0.0.1:0?partitions=16&{files}")).await.expect(form);
        }
    }
    Ok(())
}
