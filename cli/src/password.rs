//! The password of a server. It is compared by its HMAC, which takes the same time for every guess.

use ponos::{Error, Result};
use ring::hmac;

const SHORTEST: usize = 8;

pub(crate) struct Password {
    key: Box<hmac::Key>,
    tag: hmac::Tag,
}

impl Password {
    /// `server` names the server in an error.
    pub(crate) fn new(text: &str, server: &str) -> Result<Self> {
        if text.chars().count() < SHORTEST {
            return Err(Error::invalid(format!(
                "the password of {server} needs {SHORTEST} characters or more"
            )));
        }
        let key = hmac::Key::generate(hmac::HMAC_SHA256, &ring::rand::SystemRandom::new())
            .map_err(|_| Error::internal("the system gives no random numbers"))?;
        Ok(Self { tag: hmac::sign(&key, text.as_bytes()), key: Box::new(key) })
    }

    pub(crate) fn matches(&self, guess: &[u8]) -> bool {
        hmac::verify(&self.key, guess, self.tag.as_ref()).is_ok()
    }
}
