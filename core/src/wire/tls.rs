//! TLS between peers: each shows a certificate that an authority of the ring has signed, and asks for that of the other.

use std::sync::Arc;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio_rustls::TlsAcceptor;
use tonic::transport::{Certificate, ClientTlsConfig, Identity};

use crate::error::{Error, Result};
use crate::url::TlsFiles;

/// The certificate of a peer, and the authority that it trusts.
#[derive(Clone)]
pub(crate) struct Tls {
    pub(super) client: ClientTlsConfig,
    pub(super) server: TlsAcceptor,
}

impl Tls {
    /// Reads the files: all three have to be there.
    ///
    /// # Errors
    /// `Invalid` if one is missing, cannot be read, or does not have what it should.
    pub(crate) fn read(files: &TlsFiles) -> Result<Self> {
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
