//! How each end of a connection shows that it knows the ring's secret, without telling it: HMAC-SHA-256 of a nonce of the other end.

use bytes::Bytes;
use ring::hmac;
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::time;

/// The headers that have a proof, and the nonce for the proof of the server.
pub(super) const PROOF: &str = "ponos-proof-bin";
pub(super) const NONCE: &str = "ponos-nonce-bin";

/// An end of a connection. It is part of what is signed: a client signs any nonce, and that must not pass as the proof of a server.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Client,
    Server,
}

/// A number that nobody could know before.
pub(super) fn nonce() -> Bytes {
    [time::random_u64(), time::random_u64()].map(u64::to_be_bytes).concat().into()
}

impl Role {
    /// Adds the proof of this end to the headers.
    pub(super) fn prove(self, secret: &str, nonce: &[u8], headers: &mut MetadataMap) {
        let proof = hmac::sign(&key(secret), &self.signed(nonce));
        headers.insert_bin(PROOF, MetadataValue::from_bytes(proof.as_ref()));
    }

    /// Whether the headers have the proof of this end.
    pub(super) fn is_proven(self, secret: &str, nonce: &[u8], headers: &MetadataMap) -> bool {
        hmac::verify(&key(secret), &self.signed(nonce), &header(headers, PROOF)).is_ok()
    }

    fn signed(self, nonce: &[u8]) -> Vec<u8> {
        let role = match self {
            Self::Client => b"client",
            Self::Server => b"server",
        };
        [role, nonce].concat()
    }
}

/// The bytes of a header; none if it is missing or malformed.
pub(super) fn header(headers: &MetadataMap, name: &'static str) -> Bytes {
    headers.get_bin(name).and_then(|value| value.to_bytes().ok()).unwrap_or_default()
}

fn key(secret: &str) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes())
}
