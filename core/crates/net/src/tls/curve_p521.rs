//! Signatures by keys on the curve P-521, which OpenSSL has and the crate `ring` lacks.

use std::sync::LazyLock;

use p521::ecdsa::signature::hazmat::PrehashVerifier;
use p521::ecdsa::{Signature, VerifyingKey};
use rustls::SignatureScheme;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{AlgorithmIdentifier, InvalidSignature, SignatureVerificationAlgorithm, alg_id};
use sha2::{Digest, Sha256, Sha384, Sha512};

/// Shorter digests get zeros in front. That keeps their value, and the library may refuse short ones.
const DIGEST_BYTES: usize = 64;

#[derive(Debug)]
struct Ecdsa {
    id: AlgorithmIdentifier,
    digest: fn(&[u8]) -> [u8; DIGEST_BYTES],
}

/// A handshake uses only the first. Authorities sign with any.
static OWN: [&dyn SignatureVerificationAlgorithm; 3] = [
    &Ecdsa { id: alg_id::ECDSA_SHA512, digest: padded_digest::<Sha512> },
    &Ecdsa { id: alg_id::ECDSA_SHA384, digest: padded_digest::<Sha384> },
    &Ecdsa { id: alg_id::ECDSA_SHA256, digest: padded_digest::<Sha256> },
];

/// The algorithms of `ring`, and these.
pub(super) static ALL_ALGORITHMS: LazyLock<WebPkiSupportedAlgorithms> = LazyLock::new(|| {
    let of_ring = super::cryptography().signature_verification_algorithms;
    let scheme = (SignatureScheme::ECDSA_NISTP521_SHA512, &OWN[..1]);
    WebPkiSupportedAlgorithms {
        all: [of_ring.all, &OWN].concat().leak(),
        mapping: [of_ring.mapping, &[scheme]].concat().leak(),
    }
});

fn padded_digest<D: Digest>(message: &[u8]) -> [u8; DIGEST_BYTES] {
    let digest = D::digest(message);
    let mut padded = [0; DIGEST_BYTES];
    padded[DIGEST_BYTES - digest.len()..].copy_from_slice(&digest);
    padded
}

impl SignatureVerificationAlgorithm for Ecdsa {
    fn verify_signature(&self, key: &[u8], message: &[u8], signature: &[u8]) -> Result<(), InvalidSignature> {
        let key = VerifyingKey::from_sec1_bytes(key).map_err(|_| InvalidSignature)?;
        let signature = Signature::from_der(signature).map_err(|_| InvalidSignature)?;
        key.verify_prehash(&(self.digest)(message), &signature).map_err(|_| InvalidSignature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        alg_id::ECDSA_P521
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.id
    }
}
