//! A data port: where it may listen, and how many connections it takes.

use std::io::Write;
use std::net::SocketAddr;
use std::time::Duration;

use ponos::{Error, Result};
use socket2::{SockRef, TcpKeepalive};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use super::meters::Meters;
use super::options::OFF;
use super::services::Services;
use crate::http::{self, ACCEPT_PAUSE};

const KEEPALIVE: TcpKeepalive = TcpKeepalive::new().with_time(Duration::from_secs(60));

pub(super) struct Port {
    pub(super) address: SocketAddr,
    listener: TcpListener,
}

impl Port {
    /// `option` is the option that has named the address.
    pub(super) async fn bind(option: &str, listen: &str, has_password: bool) -> Result<Option<Self>> {
        if listen == OFF {
            return Ok(None);
        }
        let address = http::resolve(listen).await?;
        if !has_password && !address.ip().is_loopback() {
            return Err(Error::invalid(format!(
                "other machines can reach {address}, so {option} needs a password: set PONOS_SIDECAR_PASSWORD"
            )));
        }
        let refused = |error| {
            Error::invalid(format!(
                "cannot listen on {address}: {error}; give {option} another address, or off"
            ))
        };
        let listener = TcpListener::bind(address).await.map_err(refused)?;
        Ok(Some(Self { address: listener.local_addr().map_err(refused)?, listener }))
    }

    /// Serves until the sidecar closes and all connections have ended. A connection beyond the limit gets `refusal`.
    pub(super) async fn accept<F: Future<Output = ()> + Send + 'static>(
        self,
        services: &Services,
        meters: &Meters,
        refusal: &str,
        mut serve: impl FnMut(TcpStream) -> F,
    ) {
        let mut connections = JoinSet::new();
        loop {
            meters.connections.set(connections.len());
            let accepted = tokio::select! {
                biased;
                () = services.closing() => break,
                Some(_) = connections.join_next() => continue,
                accepted = self.listener.accept() => accepted,
            };
            match accepted {
                Ok((socket, _)) if connections.len() < services.options.max_connections.get() => {
                    drop(socket.set_nodelay(true));
                    // Else a client whose machine has died would keep its place for ever.
                    drop(SockRef::from(&socket).set_tcp_keepalive(&KEEPALIVE));
                    connections.spawn(serve(socket));
                }
                Ok((socket, _)) => {
                    meters.refused.count();
                    drop(socket.into_std().and_then(|mut socket| socket.write_all(refusal.as_bytes())));
                }
                Err(_) => tokio::time::sleep(ACCEPT_PAUSE).await,
            }
        }
        drop(self.listener);
        while connections.join_next().await.is_some() {}
    }
}
