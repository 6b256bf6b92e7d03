//! Server certificates of X.509 version 1. The recipe in the manual of Postgres makes them, and the crate `webpki` does not read them.

use rustls::CertificateError;
use rustls::pki_types::{CertificateDer, UnixTime};
use x509_cert::der::oid::AssociatedOid;
use x509_cert::der::{Decode, Encode, EncodeValue};
use x509_cert::ext::pkix::{BasicConstraints, ExtendedKeyUsage, KeyUsage, NameConstraints};
use x509_cert::{Certificate, Version};

use super::curve_p521::ALL_ALGORITHMS;

/// The most authorities between a server and a trusted one.
const MAX_INTERMEDIATES: u8 = 4;

/// The certificate, if it has version 1.
pub(super) fn parse(certificate: &CertificateDer<'_>) -> Option<Certificate> {
    let parsed = Certificate::from_der(certificate).ok()?;
    let fields = parsed.tbs_certificate();
    (fields.version() == Version::V1 && fields.extensions().is_none()).then_some(parsed)
}

/// Checks that signatures lead from a server's certificate to a trusted one, through those that the server has sent.
pub(super) fn verify(
    server: &Certificate,
    sent: &[CertificateDer<'_>],
    trusted: &[CertificateDer<'_>],
    now: UnixTime,
) -> Result<(), CertificateError> {
    let sent = parse_all(sent);
    let trusted = parse_all(trusted);
    let mut subject = server;
    for intermediates in 0..=MAX_INTERMEDIATES {
        check_dates(subject, now)?;
        let may_sign = |issuer: &&Certificate| is_plain_authority(issuer, intermediates);
        // A root of version 1 cannot say that it is an authority.
        let mut roots =
            trusted.iter().filter(|root| may_sign(root) || root.tbs_certificate().version() == Version::V1);
        if roots.any(|root| has_signed(root, subject)) {
            return Ok(());
        }
        let issuer = sent.iter().filter(may_sign).find(|issuer| has_signed(issuer, subject));
        subject = issuer.ok_or(CertificateError::UnknownIssuer)?;
    }
    Err(CertificateError::UnknownIssuer)
}

fn parse_all(certificates: &[CertificateDer<'_>]) -> Vec<Certificate> {
    certificates.iter().filter_map(|certificate| Certificate::from_der(certificate).ok()).collect()
}

fn check_dates(certificate: &Certificate, now: UnixTime) -> Result<(), CertificateError> {
    let validity = certificate.tbs_certificate().validity();
    match now.as_secs() {
        now if now < validity.not_before.to_unix_duration().as_secs() => Err(CertificateError::NotValidYet),
        now if now > validity.not_after.to_unix_duration().as_secs() => Err(CertificateError::Expired),
        _ => Ok(()),
    }
}

/// Whether it may sign above this many other authorities. One with a restriction that is not examined here may not.
fn is_plain_authority(certificate: &Certificate, intermediates: u8) -> bool {
    let fields = certificate.tbs_certificate();
    let Ok(Some((_, constraints))) = fields.get_extension::<BasicConstraints>() else { return false };
    let Ok(usage) = fields.get_extension::<KeyUsage>() else { return false };
    let is_restricted = fields.extensions().into_iter().flatten().any(|extension| {
        let is_examined = [BasicConstraints::OID, KeyUsage::OID].contains(&extension.extn_id);
        (extension.critical && !is_examined)
            || [NameConstraints::OID, ExtendedKeyUsage::OID].contains(&extension.extn_id)
    });
    constraints.ca
        && constraints.path_len_constraint.is_none_or(|most| intermediates <= most)
        && usage.is_none_or(|(_, usage)| usage.key_cert_sign())
        && !is_restricted
}

fn has_signed(issuer: &Certificate, subject: &Certificate) -> bool {
    let key = issuer.tbs_certificate().subject_public_key_info();
    let algorithm = ALL_ALGORITHMS.all.iter().find(|algorithm| {
        *algorithm.public_key_alg_id() == *contents(&key.algorithm)
            && *algorithm.signature_alg_id() == *contents(subject.signature_algorithm())
    });
    let Some((algorithm, signed)) = algorithm.zip(subject.tbs_certificate().to_der().ok()) else {
        return false;
    };
    issuer.tbs_certificate().subject() == subject.tbs_certificate().issuer()
        && algorithm
            .verify_signature(key.subject_public_key.raw_bytes(), &signed, subject.signature().raw_bytes())
            .is_ok()
}

/// The DER of a sequence, without its tag and length.
fn contents(sequence: &impl EncodeValue) -> Vec<u8> {
    let mut bytes = Vec::new();
    sequence.encode_value(&mut bytes).map(|()| bytes).unwrap_or_default()
}
