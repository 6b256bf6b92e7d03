//! The errors are written as their languages and libraries write them.

use std::collections::BTreeSet;

use super::*;

#[test]
fn ids_and_addresses_do_not_split_a_group_but_causes_do() {
    for (error, pattern) in [
        ("OSError: order 503 timed out after 2.5s.\n  at send", "OSError: order … timed out after …."),
        ("no mailbox 'ann@example.com' (7f3a-9c)", "no mailbox '…' (…)"),
        ("HTTP 503 from /orders/17", "HTTP 503 from …"),
        ("KeyError: 'größe'", "KeyError: 'größe'"),
        (
            "ConflictError: the checkpoint \"pay\" has failed: its task \"t.x\" was given up with: OSError: down",
            "OSError: down",
        ),
        ("", ""),
    ] {
        assert_eq!(error_pattern(error), pattern);
        assert_eq!(error_pattern(pattern), pattern);
    }
}

const HOSTS: [&str; 4] = ["emil.social.example", "books.de", "api-2.shop.com", "bücher.org"];
const PATHS: [&str; 4] =
    ["/srv/covers/emma.png", "/tmp/my own list.csv", "media/a.PDF", r"C:\Users\ann\b.txt"];

/// One error for each cause.
const ERRORS: [&str; 32] = [
    "ConnectionError: Cannot connect to host {host}:443 ssl:default [Connection refused]",
    "FileNotFoundError: [Errno 2] No such file or directory: '{path}'\n  File \"a.py\", line 1, in run\n    open(it)",
    "PermissionError: [Errno 13] Permission denied: '{path}'",
    "HTTPError: 404 Client Error: Not Found for url: https://{host}/users/ann?page=last&of=all",
    "ConnectionError: HTTPSConnectionPool(host='{host}', port=443): Max retries exceeded with url: /inbox (Caused by \
     NewConnectionError('<urllib3.connection.HTTPSConnection object at 0x7f3a>: Failed to establish a new connection: \
     [Errno 111] Connection refused'))",
    "ConnectionError: HTTPSConnectionPool(host='{host}', port=443): Max retries exceeded with url: /inbox (Caused by \
     NewConnectionError('<urllib3.connection.HTTPSConnection object at 0x7f3a>: Failed to establish a new connection: \
     [Errno 113] No route to host'))",
    "SyncError: it has failed\n  File \"a.py\", line 1, in run\n    sync()\ncaused by TimeoutError: ",
    "SyncError: it has failed\n  File \"a.py\", line 1, in run\n    sync()\ncaused by KeyError: '{user}'",
    "_InactiveRpcError: <_InactiveRpcError of RPC that terminated with:\n\tstatus = StatusCode.UNAVAILABLE\n\tdetails = \"{host}\"",
    "_InactiveRpcError: <_InactiveRpcError of RPC that terminated with:\n\tstatus = StatusCode.NOT_FOUND\n\tdetails = \"{host}\"",
    "django.db.utils.IntegrityError: NOT NULL constraint failed: shop_order.user_id",
    "django.db.utils.IntegrityError: NOT NULL constraint failed: shop_order.total",
    "ModuleNotFoundError: No module named 'shop.mails'",
    "ModuleNotFoundError: No module named 'shop.images'",
    "TypeError: fetch failed\n    at send (/app/a.js:1:2) {\n  [cause]: Error: getaddrinfo ENOTFOUND {user}\n      at x {\n    errno: -3008\n  }\n}",
    "TypeError: fetch failed\n    at send (/app/a.js:1:2) {\n  [cause]: SocketError: other side closed\n      at x\n}",
    "TypeError: fetch failed\n    at send (/app/a.js:1:2) {\n  [cause]: AggregateError: \n      at x {\n    [errors]: [\n      \
     Error: connect ECONNREFUSED ::1:80\n          at y\n    ]\n  }\n}",
    "TypeError: fetch failed\n    at send (/app/a.js:1:2) {\n  [cause]: AggregateError: \n      at x {\n    [errors]: [\n      \
     Error: connect ETIMEDOUT 10.0.0.1:80\n          at y\n    ]\n  }\n}",
    "SuppressedError: An error was suppressed during disposal\n    at a {\n  [error]: Error: closed\n  [suppressed]: TypeError: no card\n}",
    "SuppressedError: An error was suppressed during disposal\n    at a {\n  [error]: Error: closed\n  [suppressed]: RangeError: too much\n}",
    "Get \"https://{host}/{user}\": dial tcp: lookup {host} on 10.0.0.2:53: no such host",
    "open {path}: no such file or directory",
    "open {path}: permission denied",
    "java.io.FileNotFoundException: {path} (No such file or directory)\n\tat a.B.run(B.kt:1)",
    "shop.SyncException: failed\n\tat a.B.run(B.kt:1)\nCaused by: a.Wrapper: x\n\tat c\nCaused by: java.net.UnknownHostException: {host}\n\t... 3 more",
    "shop.SyncException: failed\n\tat a.B.run(B.kt:1)\nCaused by: a.Wrapper: x\n\tat c\nCaused by: java.net.SocketTimeoutException: Read timed out",
    "Error: ENOENT: no such file or directory, open 'uploads/{user}'",
    "ValueError: cannot read 'image/gif'",
    "ValueError: cannot read 'text/csv'",
    "error sending request for url (https://{host}/{user})",
    "unsupported type application/json from {host}.",
    "unsupported type text/html from {host}.",
];

fn forms(error: &str) -> Vec<String> {
    let values = HOSTS.iter().zip(PATHS).zip(["ann", "bob", "cy", "dora"]);
    let filled = |((host, path), user): ((&&str, &str), &str)| {
        error.replace("{host}", host).replace("{path}", path).replace("{user}", user)
    };
    values.map(filled).collect()
}

#[test]
fn each_cause_of_each_language_makes_one_group_which_its_pattern_finds() {
    for cause in ERRORS {
        let patterns: BTreeSet<String> = forms(cause).iter().map(|error| error_pattern(error)).collect();
        assert_eq!(patterns.len(), 1, "{patterns:#?}");
        let pattern = patterns.first().unwrap();
        for other in ERRORS {
            for error in forms(other) {
                assert_eq!(has_pattern(&error, pattern), other == cause, "{pattern}\n{error}");
            }
        }
    }
}

#[test]
fn a_cause_that_says_nothing_new_is_left_out() {
    for error in [
        "java.lang.RuntimeException: java.io.IOException: full\n\tat a\nCaused by: java.io.IOException: full",
        "a.Failure: full\n\tat a\n\tSuppressed: a.Other: x\n\tCaused by: a.Closed: y",
        "Error: full\n    at a {\n  cause: undefined\n}",
        "TimeoutError:\n  File \"a.py\", line 1, in run",
    ] {
        assert_eq!(Some(&*error_pattern(error)), error.lines().next());
    }
}

#[test]
fn a_pattern_of_release_0_4_finds_what_it_found() {
    let fetch = "TypeError: fetch failed\n    at a {\n  [cause]: SocketError: other side closed\n}";
    assert_eq!(error_pattern(fetch), "TypeError: fetch failed; caused by SocketError: other side closed");
    assert!(has_pattern(fetch, "TypeError: fetch failed"));
    let only_plain = only_without_cause("TypeError: fetch failed");
    assert!(!has_pattern(fetch, &only_plain) && has_pattern("TypeError: fetch failed", &only_plain));

    let of_one_host = "no answer from books.de in ... ms";
    assert!(has_pattern("no answer from books.de in 30 ms", of_one_host));
    assert!(!has_pattern("no answer from maps.de in 30 ms", of_one_host));
}

#[test]
fn any_text_has_a_pattern_of_bounded_length_that_finds_it() {
    let pieces = ["/", "ü", ":", "//", ".", "'", " ", "a", "\\", "::1:", "\n", "caused by ", "…", ".de"];
    for number in 0..pieces.len().pow(4) {
        let piece = |place: u32| pieces[number / pieces.len().pow(place) % pieces.len()];
        let error: String = (0..4).map(piece).collect();
        assert!(has_pattern(&error, &error_pattern(&error)), "{error:?}");
    }
    assert_eq!(error_pattern(&"größe ".repeat(1_000)).chars().count(), MAX_LINE_CHARS);
}
