//! Every refusal that a server can send, and what comes of it.

use super::*;

/// The first words of all refusals in the sources of Redis 7.0 and 8, but for those of Sentinel and of commands that this
/// engine does not use; and what each has to come to.
#[rustfmt::skip]
const KNOWN: [(&str, ErrorKind, bool); 22] = [
    ("ERR Function not found", ErrorKind::Unavailable, true),
    ("LOADING Redis is loading the dataset in memory", ErrorKind::Unavailable, true),
    ("BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.", ErrorKind::Unavailable, true),
    ("MISCONF Redis is configured to save RDB snapshots", ErrorKind::Unavailable, true),
    ("NOREPLICAS Not enough good replicas to write.", ErrorKind::Unavailable, true),
    ("MASTERDOWN Link with MASTER is down", ErrorKind::Unavailable, true),
    ("READONLY You can't write against a read only replica.", ErrorKind::Unavailable, false),
    ("CLUSTERDOWN The cluster is down", ErrorKind::Unavailable, true),
    ("TRYAGAIN Multiple keys request during rehashing of slot", ErrorKind::Unavailable, true),
    ("ERR max number of clients reached", ErrorKind::Unavailable, false),
    ("NOAUTH Authentication required.", ErrorKind::Unavailable, false),
    ("NOPERM User default has no permissions to run the 'hset' command", ErrorKind::Unavailable, true),
    ("WRONGPASS invalid username-password pair or user is disabled.", ErrorKind::Unavailable, true),
    ("OOM command not allowed when used memory > 'maxmemory'.", ErrorKind::Limited, true),
    ("WRONGTYPE Operation against a key holding the wrong kind of value", ErrorKind::Invalid, true),
    ("PONOSCODEC json", ErrorKind::Invalid, true),
    ("PONOSLATE the client has sent a later write", ErrorKind::Unavailable, true),
    ("DENIED Redis is running in protected mode", ErrorKind::Invalid, false),
    ("NOPROTO unsupported protocol version", ErrorKind::Invalid, false),
    ("MOVED 3999 127.0.0.1:6381", ErrorKind::Unavailable, true),
    ("ASK 3999 127.0.0.1:6381", ErrorKind::Unavailable, true),
    ("CROSSSLOT Keys in request don't hash to the same slot", ErrorKind::Invalid, true),
];

fn answer(text: &str) -> (Error, bool) {
    let refusal = Refusal::new(text.as_bytes());
    let stays = !refusal.ends_connection();
    (Failure::Refused(refusal).error("redis://host"), stays)
}

#[test]
fn every_code_has_one_class_and_one_consequence() {
    for (text, kind, stays) in KNOWN {
        let (error, stayed) = answer(text);
        assert_eq!((error.kind(), stayed), (kind, stays), "{text}");
        assert!(!error.maybe_applied(), "a refused command was not done: {text}");
        assert!(error.message().contains(text), "{error}");
    }
    assert_eq!(KNOWN.len(), CLASSES.len(), "each class has a line above");
}

#[test]
fn what_stopped_a_script_may_have_left_something() {
    let stopped = [
        "NOPERM ACL failure in script: User default has no permissions to run the 'hset' command \
         script: 0a1b, on @user_script:12.",
        "ERR The user executing the script can't run this command or subcommand script: 0a1b, on @user_script:12.",
    ];
    for text in stopped {
        let (error, stays) = answer(text);
        assert!(error.maybe_applied() && stays, "{error}");
        assert!(error.message().starts_with("the server refuses this user"), "{error}");
    }
    assert!(answer("ERR Error running script f_0a1b, execution failure").0.maybe_applied());
}

#[test]
fn an_unknown_code_means_not_now_and_maybe_applied() {
    for text in ["ERR something new", "NOVELTY as well", ""] {
        let (error, stays) = answer(text);
        assert_eq!(
            (error.kind(), error.maybe_applied(), stays),
            (ErrorKind::Unavailable, true, true),
            "{text}"
        );
    }
}

#[test]
fn a_greeting_that_is_refused_is_the_urls_fault_unless_it_passes() {
    let greeted = |text: &str| greeted(answer(text).0);
    for text in
        ["ERR DB index is out of range", "WRONGPASS invalid", "NOPERM no", "NOAUTH first", "DENIED no"]
    {
        let error = greeted(text);
        assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Invalid, false), "{text}");
    }
    for text in ["ERR max number of clients reached", "LOADING data", "BUSY now"] {
        assert_eq!(greeted(text).kind(), ErrorKind::Unavailable, "{text}");
    }
}

#[test]
fn what_one_can_do_without_is_waited_for_unless_it_is_refused_for_good() {
    let asked = |text: &str| if_allowed(Err(answer(text).0)).map_err(|error| error.kind());
    assert_eq!(asked("LOADING Redis is loading the dataset in memory"), Err(ErrorKind::Unavailable));
    for text in
        ["NOPERM User default has no permissions to run the 'info' command", "ERR unknown command 'INFO'"]
    {
        assert_eq!(asked(text), Ok(Value::Nil), "{text}");
    }
}

#[test]
fn a_right_that_a_script_lacks_before_it_writes_is_the_same_error_on_all_servers() {
    let redis_7_0 = "ERR The user executing the script can't run this command or subcommand";
    let newer = "ERR ACL failure in script: User app has no permissions to run the 'hget' command";
    for (error, _) in [redis_7_0, newer, &newer.replace("ERR", "NOPERM")].map(answer) {
        assert!(
            !error.maybe_applied() && error.message().starts_with("the server refuses this user"),
            "{error}"
        );
    }
}

#[test]
fn a_refusal_is_short_and_has_neither_arguments_nor_control_characters() {
    let (error, _) = answer("ERR unknown command 'AUTH', with args beginning with: 'canary'");
    assert!(!format!("{error:?}").contains("canary"), "{error:?}");
    let (error, _) = answer(&"ERR \u{1b}[2J\n".repeat(10_000));
    assert!(error.message().len() < 1_100 && !error.message().contains(char::is_control));
}
