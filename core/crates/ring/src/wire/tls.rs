//! TLS between peers: each shows a certificate that an authority of the ring has signed, and asks for that of the other.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_base::url::{TlsFiles, host_of};
use ponos_model::error::{Error, Result};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, ServerConfig, SignatureScheme,
};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::client::TlsStream;
use tokio_rustls::{TlsAcceptor, TlsConnector};

/// How long what was read from the files is used for new connections. So strangers who connect cannot make it read them all the time.
const FRESH: Duration = Duration::from_secs(1);

/// What the certificate at an address has to be valid for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trust {
    /// The host of that address.
    Host,
    /// Any host. Discovery gives IP addresses, and the peer there may advertise a name. Such a connection carries only announcements.
    Authority,
}

/// The certificate of a peer, and the authorities that it trusts. A new connection gets what the files hold now.
#[derive(Clone)]
pub(crate) struct Tls {
    files: TlsFiles,
    /// The name that all certificates are valid for, in place of their hosts.
    name: Option<ServerName<'static>>,
    last: Arc<Mutex<Loaded>>,
}

struct Loaded {
    configs: Configs,
    at: Instant,
    /// Whether the files have failed since.
    is_stale: bool,
}

/// What each end of a connection needs.
#[derive(Clone)]
pub(super) struct Configs {
    client: TlsConnector,
    any_host: TlsConnector,
    pub(super) server: TlsAcceptor,
}

impl Tls {
    /// Reads the files: all three have to be there.
    ///
    /// # Errors
    /// `Invalid` if one is missing, cannot be read, or does not have what it should.
    pub(crate) fn read(files: &TlsFiles, name: Option<&str>) -> Result<Self> {
        let no_name = |_| Error::invalid("tls_name must be a host name, such as ring.shop.example");
        let name = name.map(|name| ServerName::try_from(name.to_owned()).map_err(no_name)).transpose()?;
        let last = Loaded { configs: Configs::read(files)?, at: time::now(), is_stale: false };
        Ok(Self { files: files.clone(), name, last: Arc::new(Mutex::new(last)) })
    }

    /// Makes the handshake with the peer at an address.
    pub(super) async fn connect<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        address: &str,
        trust: Trust,
        socket: S,
    ) -> io::Result<TlsStream<S>> {
        let configs = self.configs();
        let connector =
            if trust == Trust::Host || self.name.is_some() { configs.client } else { configs.any_host };
        let host = || ServerName::try_from(host_of(address).to_owned()).map_err(io::Error::other);
        connector.connect(self.name.clone().map_or_else(host, Ok)?, socket).await
    }

    /// The last configuration that was right: during a renewal, a certificate and its key do not match for a moment.
    pub(super) fn configs(&self) -> Configs {
        let mut last = self.last.lock();
        if time::since(last.at) >= FRESH {
            last.at = time::now();
            match Configs::read(&self.files) {
                Ok(configs) => (last.configs, last.is_stale) = (configs, false),
                Err(_) if last.is_stale => {}
                Err(error) => {
                    last.is_stale = true;
                    tracing::warn!(target: "ponos::ring", %error, "the certificates cannot be renewed: the earlier ones stay in use");
                }
            }
        }
        last.configs.clone()
    }
}

impl Configs {
    fn read(files: &TlsFiles) -> Result<Self> {
        let read = |name: &str, file: &Option<std::path::PathBuf>| {
            let needed = "ca, cert and key go together: each peer shows a certificate, and asks for one";
            let file = file.as_ref().ok_or_else(|| Error::invalid(format!("{name} is missing; {needed}")))?;
            ponos_net::tls::read_pem(file).map_err(|error| {
                Error::invalid(format!("{name}={} cannot be read: {error}", ponos_net::tls::shown(file)))
            })
        };
        let (cert, key) = (read("cert", &files.cert)?, read("key", &files.key)?);
        let ca = read("ca", &files.ca)?;
        Self::from_pem(&ca, &cert, &key).map_err(|error| {
            Error::invalid(format!(
                "ca, cert and key must be PEM files, and key must belong to cert: {error}"
            ))
        })
    }

    fn from_pem(ca: &[u8], cert: &[u8], key: &[u8]) -> Result<Self, Box<dyn std::error::Error>> {
        let (provider, mut roots) = (Arc::new(ponos_net::tls::cryptography()), RootCertStore::empty());
        for authority in CertificateDer::pem_slice_iter(ca) {
            roots.add(authority?)?;
        }
        let (roots, key) = (Arc::new(roots), PrivateKeyDer::from_pem_slice(key)?);
        let chain: Vec<_> = CertificateDer::pem_slice_iter(cert).collect::<Result<_, _>>()?;
        let clients = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone()).build()?;
        let mut server = ServerConfig::builder_with_provider(provider.clone())
            .with_safe_default_protocol_versions()?
            .with_client_cert_verifier(clients)
            .with_single_cert(chain.clone(), key.clone_key())?;
        server.alpn_protocols = vec![b"h2".to_vec()];
        let servers = WebPkiServerVerifier::builder_with_provider(roots, provider.clone()).build()?;
        let mut client = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .with_webpki_verifier(servers.clone())
            .with_client_auth_cert(chain, key)?;
        client.alpn_protocols.clone_from(&server.alpn_protocols);
        // A resumed session would skip the check of the host.
        client.resumption = rustls::client::Resumption::disabled();
        let mut any_host = client.clone();
        any_host.dangerous().set_certificate_verifier(Arc::new(AnyHost(servers)));
        Ok(Self {
            client: Arc::new(client).into(),
            any_host: Arc::new(any_host).into(),
            server: Arc::new(server).into(),
        })
    }
}

/// Checks all of a certificate but its host, as a peer does for those that call it.
#[derive(Debug)]
struct AnyHost(Arc<WebPkiServerVerifier>);

impl ServerCertVerifier for AnyHost {
    fn verify_server_cert(
        &self,
        cert: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        match self.0.verify_server_cert(cert, chain, host, ocsp, now) {
            // The host is checked last.
            Err(rustls::Error::InvalidCertificate(
                CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
            )) => Ok(ServerCertVerified::assertion()),
            verdict => verdict,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.verify_tls12_signature(message, cert, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.verify_tls13_signature(message, cert, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_verify_schemes()
    }
}
