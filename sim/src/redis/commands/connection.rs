//! What is about a connection, and scripts: the server does these itself.

use super::Run;
use crate::redis::table::{Row, flag};

const GREETING: u16 = flag::NO_SCRIPT | flag::LOADING | flag::NO_AUTH | flag::BUSY;

pub(super) const ROWS: &[Row] = &[
    ("hello", -1, GREETING, "", "@fast @connection", Run::Client),
    ("auth", -2, GREETING, "", "@fast @connection", Run::Client),
    ("quit", -1, GREETING, "", "@fast @connection", Run::Client),
    ("select", 2, flag::LOADING, "", "@fast @connection", Run::Client),
    ("subscribe", -2, flag::NO_SCRIPT | flag::LOADING, "", "@pubsub @slow", Run::Client),
    ("unsubscribe", -1, flag::NO_SCRIPT | flag::LOADING, "", "@pubsub @slow", Run::Client),
    ("ssubscribe", -2, flag::NO_SCRIPT | flag::LOADING, "", "@pubsub @slow", Run::Client),
    ("sunsubscribe", -1, flag::NO_SCRIPT | flag::LOADING, "", "@pubsub @slow", Run::Client),
    ("asking", 1, 0, "", "@fast @connection", Run::Client),
    ("wait", 3, flag::NO_SCRIPT, "", "@slow @connection", Run::Client),
    ("eval", -3, flag::NO_SCRIPT, "", "@slow @scripting", Run::Client),
    ("evalsha", -3, flag::NO_SCRIPT, "", "@slow @scripting", Run::Client),
    ("script|load", 3, flag::NO_SCRIPT, "", "@slow @scripting", Run::Client),
    ("script|flush", -2, flag::NO_SCRIPT, "", "@slow @scripting", Run::Client),
    ("script|exists", -3, flag::NO_SCRIPT, "", "@slow @scripting", Run::Client),
    ("acl|whoami", 2, flag::NO_SCRIPT | flag::LOADING, "", "@slow", Run::Client),
];
