//! A proxy that drops a client's connection, and delivers its last calls to the server later.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::net::LineId;
use crate::redis::ClientId;

/// The command with which the proxy begins to hold a line back.
const SCRIPT_CALL: &[u8] = b"EVALSHA";

/// What a line has sent since the proxy holds it back. Its connection to the server is still open.
#[derive(Debug)]
pub(crate) struct HeldCalls {
    pub(crate) server: usize,
    pub(crate) socket: ClientId,
    pub(crate) bytes: Vec<Bytes>,
}

/// The proxy in front of all servers.
#[derive(Debug, Default)]
pub(crate) struct Proxy {
    /// By client: how many more of its lines are held back, and for how many milliseconds.
    plans: BTreeMap<usize, (u32, u64)>,
    pub(crate) held: BTreeMap<LineId, HeldCalls>,
}

impl Proxy {
    pub(crate) fn plan(&mut self, client: usize, lines: u32, time: u64) {
        self.plans.insert(client, (lines, time));
    }

    /// Holds no further lines back.
    pub(crate) fn calm(&mut self) {
        self.plans.clear();
    }

    /// For how many milliseconds it holds back the line on which a client has sent these bytes, if it does.
    pub(crate) fn strikes(&mut self, client: usize, bytes: &[u8]) -> Option<u64> {
        let (lines, time) = self.plans.get_mut(&client)?;
        if *lines == 0 || !bytes.windows(SCRIPT_CALL.len()).any(|word| word == SCRIPT_CALL) {
            return None;
        }
        *lines -= 1;
        Some(*time)
    }
}
