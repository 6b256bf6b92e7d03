//! The password of a server. It is compared by its HMAC, which takes the same time for every guess.

use ponos::{Error, Result};
use ring::hmac;

use crate::environment;

const SHORTEST: usize = 8;

pub(crate) struct Password {
    key: Box<hmac::Key>,
    /// One for each form of the password.
    tags: Vec<hmac::Tag>,
}

impl Password {
    /// `server` names the server in an error.
    pub(crate) fn new(text: &str, server: &str) -> Result<Self> {
        let mut forms = environment::forms(text);
        forms.retain(|form| form.chars().count() >= SHORTEST);
        if forms.is_empty() {
            return Err(Error::invalid(format!(
                "the password of {server} needs {SHORTEST} characters or more"
            )));
        }
        let key = hmac::Key::generate(hmac::HMAC_SHA256, &ring::rand::SystemRandom::new())
            .map_err(|_| Error::internal("the system gives no random numbers"))?;
        let tags = forms.iter().map(|form| hmac::sign(&key, form.as_bytes())).collect();
        Ok(Self { key: Box::new(key), tags })
    }

    pub(crate) fn matches(&self, guess: &[u8]) -> bool {
        self.tags.iter().any(|tag| hmac::verify(&self.key, guess, tag.as_ref()).is_ok())
    }
}
