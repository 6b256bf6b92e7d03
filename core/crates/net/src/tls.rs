//! TLS to a server, such as Redis or a registry: which servers are trusted, and the certificate of this client.

mod curve_p521;
mod version_1;

use std::path::Path;
use std::sync::Arc;

use arc_swap::ArcSwapOption;
use ponos_model::error::{Error, Result};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{self, CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{
    CertificateDer, CertificateRevocationListDer, PrivateKeyDer, ServerName, SubjectPublicKeyInfoDer,
    UnixTime,
};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, InconsistentKeys, RootCertStore, SignatureScheme,
};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use x509_cert::der::Encode;

use ponos_base::text;
use ponos_base::url::TlsFiles;

/// The algorithms of all TLS connections, to servers and between peers.
#[expect(
    deprecated,
    reason = "the provider with post-quantum key exchange adds a large C library to each install from source"
)]
pub fn cryptography() -> CryptoProvider {
    crypto::ring::default_provider()
}

/// Makes TLS connections to one server.
pub struct Tls {
    connector: TlsConnector,
    server: ServerName<'static>,
}

/// The checks of a server's certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Check {
    Nothing,
    /// That a trusted authority has signed it.
    Authority,
    /// That, and that it has the server's name, as libpq finds it.
    AuthorityAndName,
    /// That it is trusted itself, or has an authority's signature and the server's name.
    PinOrName,
}

/// Reads the files. `revocations` has the lists of the certificates that authorities have revoked.
pub fn client_config(files: &TlsFiles, revocations: Option<&Path>, check: Check) -> Result<ClientConfig> {
    let provider = Arc::new(CryptoProvider {
        signature_verification_algorithms: *curve_p521::ALL_ALGORITHMS,
        ..cryptography()
    });
    let config = ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .map_err(|error| Error::internal(format!("TLS cannot be set up: {error}")).with_source(error))?
        .dangerous() // which only says that the verifier is our own
        .with_custom_certificate_verifier(Arc::new(Verifier::new(
            files.ca.as_deref(),
            revocations,
            check,
            provider,
        )?));
    Ok(match (&files.cert, &files.key) {
        (Some(cert), Some(key)) => {
            config.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity(cert, key)?)))
        }
        _ => config.with_no_client_auth(),
    })
}

impl Tls {
    /// Reads the files.
    pub fn new(host: &str, files: &TlsFiles) -> Result<Self> {
        Self::with(host, files, true)
    }

    /// Reads the files. Unless it `verifies`, any certificate is accepted.
    pub fn with(host: &str, files: &TlsFiles, verifies: bool) -> Result<Self> {
        let server = ServerName::try_from(host.to_owned()).map_err(|error| {
            Error::invalid(format!("the host {host:?} cannot be checked by TLS: {error}")).with_source(error)
        })?;
        let config = client_config(files, None, if verifies { Check::PinOrName } else { Check::Nothing })?;
        Ok(Self { connector: TlsConnector::from(Arc::new(config)), server })
    }

    /// The same for a server that has to agree on HTTP/2 in the handshake.
    #[must_use]
    pub fn for_http2(self) -> Self {
        let mut config = ClientConfig::clone(self.connector.config());
        config.alpn_protocols = vec![b"h2".to_vec()];
        Self { connector: TlsConnector::from(Arc::new(config)), ..self }
    }

    pub async fn connect(&self, stream: TcpStream) -> std::io::Result<TlsStream<TcpStream>> {
        self.connector.connect(self.server.clone(), stream).await
    }
}

/// Trusts a server if its own certificate is known, or that of the authority that signed it.
#[derive(Debug)]
struct Verifier {
    /// The certificates of `ca`: those of authorities, or a server's own.
    known: Vec<CertificateDer<'static>>,
    /// None if any certificate is accepted.
    signed: Option<Arc<WebPkiServerVerifier>>,
    has_revocations: bool,
    check: Check,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    /// Trusts what is in `ca`, or else the authorities of the system.
    fn new(
        ca: Option<&Path>,
        revocations: Option<&Path>,
        check: Check,
        provider: Arc<CryptoProvider>,
    ) -> Result<Self> {
        let algorithms = provider.signature_verification_algorithms;
        if check == Check::Nothing {
            return Ok(Self { known: Vec::new(), signed: None, has_revocations: false, check, algorithms });
        }
        let known = ca.map(certificates).transpose()?.unwrap_or_default();
        let roots = if let Some(ca) = ca {
            let mut roots = RootCertStore::empty();
            for certificate in &known {
                roots.add(certificate.clone()).map_err(|error| unreadable(ca, &error))?;
            }
            Arc::new(roots)
        } else {
            system_authorities()
        };
        let lists = revocations.map(revocation_lists).transpose()?.unwrap_or_default();
        let builder = WebPkiServerVerifier::builder_with_provider(roots, provider);
        let signed = builder.with_crls(lists).enforce_revocation_expiration().build();
        let nobody = "this system trusts no certificate authority; name yours with ca=";
        let signed = signed.map_err(|error| Error::invalid(nobody).with_source(error))?;
        Ok(Self { known, signed: Some(signed), has_revocations: revocations.is_some(), check, algorithms })
    }

    /// Checks a signature by the bare key of a certificate of X.509 version 1.
    fn verify_by_key(
        &self,
        message: &[u8],
        server: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Option<HandshakeSignatureValid> {
        let key = version_1::parse(server)?.tbs_certificate().subject_public_key_info().to_der().ok()?;
        let key = SubjectPublicKeyInfoDer::from(key);
        let key = webpki::RawPublicKeyEntity::try_from(&key).ok()?;
        let (_, algorithms) =
            self.algorithms.mapping.iter().find(|(scheme, _)| *scheme == signature.scheme)?;
        let is_valid = algorithms
            .iter()
            .any(|algorithm| key.verify_signature(*algorithm, message, signature.signature()).is_ok());
        is_valid.then(HandshakeSignatureValid::assertion)
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        server: &CertificateDer<'_>,
        others: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> std::result::Result<ServerCertVerified, rustls::Error> {
        let Some(signed) = &self.signed else { return Ok(ServerCertVerified::assertion()) };
        // Nobody else has the key of a pinned one, so its dates say nothing more.
        if !self.known.iter().any(|known| known == server) {
            // `webpki` checks revocations and alternative names, and so refuses version 1 where those are needed.
            let old =
                version_1::parse(server).filter(|_| self.check != Check::PinOrName && !self.has_revocations);
            if let Some(old) = &old {
                version_1::verify(old, others, &self.known, now)?;
            }
            match signed.verify_server_cert(server, others, name, ocsp, now) {
                Err(_) if old.is_some() => {}
                // The name is checked last.
                Err(rustls::Error::InvalidCertificate(
                    CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
                )) if self.check != Check::PinOrName => {}
                verdict => return verdict,
            }
        }
        if self.check == Check::AuthorityAndName && !has_name(server, name) {
            let presented = names(server);
            return Err(
                CertificateError::NotValidForNameContext { expected: name.to_owned(), presented }.into()
            );
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        server: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> std::result::Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls12_signature(message, server, signature, &self.algorithms)
            .or_else(|error| self.verify_by_key(message, server, signature).ok_or(error))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        server: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> std::result::Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls13_signature(message, server, signature, &self.algorithms)
            .or_else(|error| self.verify_by_key(message, server, signature).ok_or(error))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Whether a certificate has a name among its alternative names, or as its common name if it has none of those.
fn has_name(certificate: &CertificateDer<'_>, name: &ServerName<'_>) -> bool {
    let parsed = webpki::EndEntityCert::try_from(certificate);
    parsed.is_ok_and(|parsed| parsed.verify_is_valid_for_subject_name(name).is_ok())
        || names(certificate).iter().any(|named| named.eq_ignore_ascii_case(&name.to_str()))
}

/// The host names among the alternative names of a certificate, or else its common name.
fn names(certificate: &CertificateDer<'_>) -> Vec<String> {
    if let Some(old) = version_1::parse(certificate) {
        return common_name(&old.tbs_certificate().subject().to_der().unwrap_or_default())
            .into_iter()
            .collect();
    }
    let Ok(certificate) = webpki::EndEntityCert::try_from(certificate) else { return Vec::new() };
    let alternative: Vec<_> = certificate.valid_dns_names().map(str::to_owned).collect();
    if alternative.is_empty() {
        common_name(certificate.subject()).into_iter().collect()
    } else {
        alternative
    }
}

fn common_name(subject: &[u8]) -> Option<String> {
    const ATTRIBUTE: [u8; 5] = [6, 3, 85, 4, 3];
    let start = subject.windows(ATTRIBUTE.len()).position(|id| id == ATTRIBUTE)? + ATTRIBUTE.len();
    // In DER, the type of the text and its length follow the id of the attribute.
    let [_, length, rest @ ..] = &subject[start..] else { return None };
    let name = std::str::from_utf8(rest.get(..usize::from(*length))?).ok()?;
    Some(name.escape_debug().to_string())
}

/// Read once for the process: they take milliseconds to parse, and a client connects often during an outage.
fn system_authorities() -> Arc<RootCertStore> {
    // No lock: one that is held at a fork would stay taken in the child.
    static READ: ArcSwapOption<RootCertStore> = ArcSwapOption::const_empty();
    if let Some(roots) = READ.load_full().filter(|roots| !roots.is_empty()) {
        return roots;
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    let roots = Arc::new(roots);
    READ.store(Some(roots.clone()));
    roots
}

/// Reads a PEM file, also one that was joined from files without a last line end.
pub fn read_pem(file: &Path) -> std::io::Result<Vec<u8>> {
    // A text from JSON or from an environment variable may have its line ends spelled out.
    let text = text::read_settings(file)?.replace("\\r", "").replace("\\n", "\n");
    let pem = text.replace("----------BEGIN", "-----\n-----BEGIN").into_bytes();
    // The parser's own errors quote the text, which may be a key.
    if CertificateDer::pem_slice_iter(&pem).any(|section| section.is_err()) {
        return Err(std::io::Error::other(
            "it is damaged: each BEGIN and END needs a line of its own, with Base64 between them",
        ));
    }
    Ok(pem)
}

/// The certificate of a client with its key.
fn identity(cert: &Path, key: &Path) -> Result<CertifiedKey> {
    let pem = read_pem(key).map_err(|error| unreadable(key, &error))?;
    // The parser's error may quote the file.
    let secret = PrivateKeyDer::from_pem_slice(&pem)
        .map_err(|_| unreadable(key, &"it has no private key, or an encrypted one"))?;
    let signer = crypto::ring::sign::any_supported_type(&secret).map_err(|_| {
        unreadable(key, &"its key is none of RSA with 2,048 to 4,096 bits, P-256, P-384 and Ed25519")
    })?;
    let identity = CertifiedKey::new(certificates(cert)?, signer);
    // Only the server has to understand the certificate. rustls cannot read one of X.509 version 1, which `openssl x509 -req` makes.
    match identity.keys_match() {
        Err(error @ rustls::Error::InconsistentKeys(InconsistentKeys::KeyMismatch)) => {
            Err(unreadable(cert, &error))
        }
        _ => Ok(identity),
    }
}

fn certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>> {
    let pem = read_pem(file).map_err(|error| unreadable(file, &error))?;
    let found: Vec<_> = CertificateDer::pem_slice_iter(&pem)
        .collect::<Result<_, _>>()
        .map_err(|error| unreadable(file, &error))?;
    if found.is_empty() { Err(unreadable(file, &"it has no certificate")) } else { Ok(found) }
}

fn revocation_lists(file: &Path) -> Result<Vec<CertificateRevocationListDer<'static>>> {
    let pem = read_pem(file).map_err(|error| unreadable(file, &error))?;
    let lists: Vec<_> = CertificateRevocationListDer::pem_slice_iter(&pem).flatten().collect();
    if lists.is_empty() || lists.iter().any(|list| webpki::OwnedCertRevocationList::from_der(list).is_err()) {
        return Err(unreadable(
            file,
            &"it needs revocation lists of version 2, which openssl makes if crlnumber is set",
        ));
    }
    Ok(lists)
}

fn unreadable(file: &Path, why: &dyn std::fmt::Display) -> Error {
    Error::invalid(format!("cannot read {} as a PEM file: {why}", shown(file)))
}

/// A path for an error. Other libraries take the text of a key in the same option, and that must not be printed.
pub fn shown(file: &Path) -> String {
    let text = file.to_string_lossy();
    let is_base64 = text.len() >= 40 && text.chars().all(|c| c.is_ascii_alphanumeric() || "+/= ".contains(c));
    if !file.exists() && (is_base64 || text.len() > 300 || text.contains("-----") || text.contains('\n')) {
        return "(a text that is not shown: give the path of a file, not its content)".to_owned();
    }
    text.escape_debug().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_on_one_line_is_understood_or_refused_without_being_shown() {
        let file = std::env::temp_dir().join(format!("ponos-key-{}.pem", std::process::id()));
        let lines = ["-----BEGIN PRIVATE KEY-----", "c2VjcmV0", "-----END PRIVATE KEY-----"];
        let [spelled, spaced] = ["\\n", " "].map(|line_end| {
            std::fs::write(&file, lines.join(line_end)).expect("a file");
            read_pem(&file)
        });
        std::fs::remove_file(file).expect("a file");
        assert_eq!(spelled.expect("a key"), lines.join("\n").as_bytes());
        assert!(spaced.expect_err("no key").to_string().ends_with("with Base64 between them"));
    }

    #[test]
    fn the_authorities_of_the_system_are_read_once() {
        let first = system_authorities();
        assert!(!first.is_empty(), "this system trusts no certificate authority");
        assert!(Arc::ptr_eq(&first, &system_authorities()));
    }
}
