//! TLS between peers: each shows a certificate that an authority of the ring has signed, and asks for that of the other.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio_rustls::TlsAcceptor;
use tonic::transport::{Certificate, ClientTlsConfig, Identity};

use crate::error::{Error, Result};
use crate::time::{self, Instant};
use crate::url::TlsFiles;

/// How long what was read from the files is used for new connections. So strangers who connect cannot make it read them all the time.
const FRESH: Duration = Duration::from_secs(1);

/// The certificate of a peer, and the authorities that it trusts. A new connection gets what the files hold now.
#[derive(Clone)]
pub(crate) struct Tls {
    files: TlsFiles,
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
    pub(super) client: ClientTlsConfig,
    pub(super) server: TlsAcceptor,
}

impl Tls {
    /// Reads the files: all three have to be there.
    ///
    /// # Errors
    /// `Invalid` if one is missing, cannot be read, or does not have what it should.
    pub(crate) fn read(files: &TlsFiles) -> Result<Self> {
        let last = Loaded { configs: Configs::read(files)?, at: time::now(), is_stale: false };
        Ok(Self { files: files.clone(), last: Arc::new(Mutex::new(last)) })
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
            std::fs::read(file)
                .map_err(|error| Error::invalid(format!("{name}={} cannot be read: {error}", file.display())))
        };
        let (cert, key) = (read("cert", &files.cert)?, read("key", &files.key)?);
        let ca = read("ca", &files.ca)?;
        let server = server(&ca, &cert, &key).map_err(|error| {
            Error::invalid(format!(
                "ca, cert and key must be PEM files, and key must belong to cert: {error}"
            ))
        })?;
        let client = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(ca));
        Ok(Self { client: client.identity(Identity::from_pem(cert, key)), server: Arc::new(server).into() })
    }
}

fn server(ca: &[u8], cert: &[u8], key: &[u8]) -> Result<ServerConfig, Box<dyn std::error::Error>> {
    let (provider, mut roots) = (Arc::new(rustls::crypto::ring::default_provider()), RootCertStore::empty());
    for authority in CertificateDer::pem_slice_iter(ca) {
        roots.add(authority?)?;
    }
    let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone()).build()?;
    let chain = CertificateDer::pem_slice_iter(cert).collect::<Result<_, _>>()?;
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(clients)
        .with_single_cert(chain, PrivateKeyDer::from_pem_slice(key)?)?;
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(config)
}
