//! Values from the environment that have a line end, a mark or quotes around them.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ponos::ring::{JoinOptions, Ring};
use serde_json::Value;

use crate::support::{Running, Site, command};

const SECRET: &str = "long-secret";

fn saved_forms(value: &str) -> [String; 4] {
    [format!("{value}\n"), format!("{value}\r\n"), format!("\u{feff}{value} "), format!("\"{value}\"\r")]
}

fn first_line_of_answer(address: &str, request: &str) -> String {
    let mut socket = TcpStream::connect(address).unwrap();
    socket.write_all(request.as_bytes()).unwrap();
    BufReader::new(socket).lines().next().unwrap().unwrap()
}

/// The process, and its addresses.
fn sidecar(url: &str, variables: &[(&str, &str)]) -> (Running, Value) {
    let mut command = command(url, "serve --json --resp 0 --http off --probes off");
    let running = Running::start(command.envs(variables.iter().copied()));
    let addresses = std::iter::repeat_with(|| running.line()).find(|line| line.starts_with('{')).unwrap();
    (running, serde_json::from_str(&addresses).unwrap())
}

async fn admits(peer: &Value, secret: &str) -> bool {
    let mut options = JoinOptions::default();
    options.secret = Some(secret.to_owned());
    let url = format!("ring://{}/shop?join_timeout=5s", peer.as_str().unwrap());
    let Ok(ring) = Ring::connect_with(&url, options).await else { return false };
    ring.close().await;
    true
}

#[tokio::test(flavor = "multi_thread")]
async fn the_login_of_a_dashboard_works_as_it_is_typed() {
    let site = Site::start().await;
    for (user, password) in saved_forms("ann").into_iter().zip(saved_forms(SECRET)) {
        let mut command = command(&site.server.url(), "dashboard --listen 0");
        command.env("PONOS_DASHBOARD_USER", user).env("PONOS_DASHBOARD_PASSWORD", &password);
        let running = Running::start(&mut command);
        let address = running.line().split('/').nth(2).unwrap().to_owned();
        let status = |login: &str| {
            let login = STANDARD.encode(login);
            let request = format!("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Basic {login}\r\n\r\n");
            first_line_of_answer(&address, &request)[9..12].to_owned()
        };
        let logins = ["ann:long-secret", "ann:long-secre", "bob:long-secret"];
        assert_eq!(logins.map(status), ["200", "401", "401"], "{password:?}");
    }
    site.fails("dashboard --listen 0 --password '1234567\n'", 2, "8 characters");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it starts real peers"]
async fn a_sidecar_admits_those_that_keep_the_line_end_and_those_that_have_none() {
    let given = format!("{SECRET}\n");
    let variables =
        [("PONOS_SECRET", &*given), ("PONOS_OLD_SECRET", "\n"), ("PONOS_SIDECAR_PASSWORD", &given)];
    let (_running, addresses) = sidecar("\"ring://127.0.0.1:0/shop\"\r\n", &variables);
    for (secret, is_right) in [(SECRET, true), (&given, true), ("other-secret", false), ("\n", false)] {
        assert_eq!(admits(&addresses["peer"], secret).await, is_right, "{secret:?}");
        let login = format!("*2\r\n$4\r\nAUTH\r\n${}\r\n{secret}\r\n", secret.len());
        let answer = first_line_of_answer(addresses["resp"].as_str().unwrap(), &login);
        assert_eq!(answer == "+OK", is_right, "{secret:?}: {answer}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it starts real peers"]
async fn a_ring_whose_secrets_have_line_ends_can_change_its_secret() {
    let variables = [("PONOS_SECRET", "new-secret\n"), ("PONOS_OLD_SECRET", "old-secret\n")];
    let (_running, addresses) = sidecar("ring://127.0.0.1:0/shop", &variables);
    for (_, secret) in variables {
        assert!(admits(&addresses["peer"], secret).await, "{secret:?}");
    }
}
