//! Access control: the login, and the defences against other sites in the operator's browser.

use std::net::SocketAddr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hyper::HeaderMap;
use ponos::{Error, Result};

use super::options::DashboardOptions;
use crate::environment;
use crate::http::{header, host_name, is_loopback};
use crate::password::Password;

pub(super) enum Access {
    /// HTTP's basic authentication.
    Login { user: Option<String>, password: Password },
    /// Loopback access without a login. A site can point its own name at 127.0.0.1 (DNS rebinding), so the host name is checked.
    Local { proxy_host: Option<String> },
}

impl Access {
    pub(super) fn new(options: &DashboardOptions, address: SocketAddr) -> Result<Self> {
        match &options.password {
            Some(password) => {
                // No browser can send a line end, so the password has to be long enough without it.
                Password::new(password.trim_end_matches(['\r', '\n']), "a dashboard")?;
                Ok(Self::Login {
                    user: options.user.clone(),
                    password: Password::new(password, "a dashboard")?,
                })
            }
            None if options.user.is_some() => Err(Error::invalid("the user of a dashboard needs a password")),
            None if address.ip().is_loopback() => Ok(Self::Local { proxy_host: options.proxy_host.clone() }),
            None => Err(Error::invalid(format!(
                "other machines can reach {address}, so the dashboard needs a password"
            ))),
        }
    }

    pub(super) fn admits(&self, headers: &HeaderMap) -> bool {
        match self {
            Self::Login { user, password } => credentials(headers).is_some_and(|(name, guess)| {
                let is_user = user.as_ref().is_none_or(|user| environment::forms(user).contains(&&*name));
                password.matches(guess.as_bytes()) && is_user
            }),
            Self::Local { proxy_host } => header(headers, "host").and_then(host_name).is_some_and(|host| {
                is_loopback(&host) || proxy_host.as_deref().and_then(host_name) == Some(host)
            }),
        }
    }
}

/// Whether a request can have come only from the dashboard's own pages, or from no browser at all. Another site cannot set a header
/// without a CORS preflight, which this server never grants. The second check holds even behind a proxy that does.
pub(super) fn is_same_origin(headers: &HeaderMap) -> bool {
    headers.contains_key("x-ponos")
        && header(headers, "sec-fetch-site").is_none_or(|site| site == "same-origin")
}

fn credentials(headers: &HeaderMap) -> Option<(String, String)> {
    let (scheme, encoded) = header(headers, "authorization")?.split_once(' ')?;
    let decoded = String::from_utf8(STANDARD.decode(encoded).ok()?).ok()?;
    let (user, password) = decoded.split_once(':')?;
    scheme.eq_ignore_ascii_case("basic").then(|| (user.to_owned(), password.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_loopback_address_needs_no_password() {
        let (open, locked) =
            (DashboardOptions::default(), DashboardOptions::default().login("ann", "long enough"));
        for (address, is_local) in
            [("127.0.0.1:1", true), ("[::1]:1", true), ("0.0.0.0:1", false), ("[::]:1", false)]
        {
            assert_eq!(Access::new(&open, address.parse().unwrap()).is_ok(), is_local, "{address}");
            assert!(Access::new(&locked, address.parse().unwrap()).is_ok());
        }
    }
}
