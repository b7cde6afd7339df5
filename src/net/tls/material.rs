//! Loads the certificates and the key that the settings name, and makes the configuration of rustls from them.

use std::path::Path;
use std::sync::Arc;

use rustls::ClientConfig;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::CertificateDer;
use rustls::sign::{CertifiedKey, SingleCertAndKey};

use super::files::{Contents, Reading};
use super::settings::{Authorities, Identity, TlsSettings};
use super::verify::{ChainVerifier, InsecureVerifier};
use super::{client_certificate, pem, signatures};

/// Returns the contents of a file.
type Read<'a> = &'a mut dyn FnMut(&Path) -> Result<Arc<[u8]>, String>;

pub(super) struct Material {
    authorities: Vec<CertificateDer<'static>>,
    identity: Option<Arc<CertifiedKey>>,
    /// The certificates that were passed over.
    pub(super) warnings: Vec<String>,
}

impl Material {
    pub(super) fn load(settings: &TlsSettings, reading: Reading) -> Result<Material, String> {
        let mut contents = Contents::new();
        let material = Material::parse(settings, &mut |path| {
            let text = settings.files.read(path, reading)?;
            contents.insert(path.to_owned(), text.clone());
            Ok(text)
        })?;
        settings.files.keep_for_children(contents);
        Ok(material)
    }

    /// What a client has last loaded before this process was forked. None if the settings now name other files.
    pub(super) fn inherit(settings: &TlsSettings) -> Option<Material> {
        let contents = settings.files.inherited()?;
        Material::parse(settings, &mut |path| contents.get(path).cloned().ok_or_else(String::new)).ok()
    }

    fn parse(settings: &TlsSettings, read: Read<'_>) -> Result<Material, String> {
        let mut warnings = settings.warnings.clone();
        let authorities = load_authorities(settings, read, &mut warnings)?;
        let identity = load_identity(settings, read, &mut warnings)?;
        Ok(Material { authorities, identity, warnings })
    }

    /// Returns None if no authority is trusted.
    pub(super) fn config(
        &self,
        settings: &TlsSettings,
        system: &[CertificateDer<'static>],
    ) -> Option<Arc<ClientConfig>> {
        let provider = signatures::provider();
        let verifier: Arc<dyn ServerCertVerifier> = match settings.skip_verify {
            true => Arc::new(InsecureVerifier(provider.clone())),
            false => {
                Arc::new(ChainVerifier::new(&self.authorities, system, provider.signature_verification_algorithms)?)
            }
        };
        let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().ok()?;
        let builder = builder.dangerous().with_custom_certificate_verifier(verifier);
        Some(Arc::new(match &self.identity {
            Some(identity) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity.clone()))),
            None => builder.with_no_client_auth(),
        }))
    }
}

/// It is only a warning, because the other certificates may be all that a program needs.
pub(super) fn warning(source: &str, text: &[u8]) -> Option<String> {
    let (line, damage) = pem::skipped_certificate(text)?;
    Some(format!("a certificate in {source} is ignored: line {line} has {damage}"))
}

pub(super) fn load_authorities(
    settings: &TlsSettings,
    read: Read<'_>,
    warnings: &mut Vec<String>,
) -> Result<Vec<CertificateDer<'static>>, String> {
    let mut all = Vec::new();
    for source in &settings.authorities {
        match source {
            Authorities::Pem(certificates) => all.extend_from_slice(certificates),
            Authorities::File(path) => {
                let (text, source) = (read(path)?, format!("the CA file {}", path.display()));
                all.extend(pem::authorities(&text).map_err(|why| format!("{source} {why}"))?);
                warnings.extend(warning(&source, &text));
            }
        }
    }
    Ok(all)
}

pub(super) fn load_identity(
    settings: &TlsSettings,
    read: Read<'_>,
    warnings: &mut Vec<String>,
) -> Result<Option<Arc<CertifiedKey>>, String> {
    match &settings.identity {
        None => Ok(None),
        Some(Identity::Pem { chain, key, warning }) => {
            warnings.extend(warning.clone());
            client_certificate::certified_key(chain, key).map(Some)
        }
        Some(Identity::Files { chain: chain_path, key: key_path }) => {
            let text = read(chain_path)?;
            let source = format!("the client certificate {}", chain_path.display());
            let chain = pem::certificates(&text).map_err(|why| format!("{source} {why}"))?;
            warnings.extend(warning(&source, &text));
            let key = pem::private_key(&read(key_path)?, settings.key_password.as_deref());
            let key = key.map_err(|why| format!("the client key {}: {why}", key_path.display()))?;
            let identity = client_certificate::certified_key(&chain, &key);
            identity.map(Some).map_err(|why| format!("{} with {}: {why}", chain_path.display(), key_path.display()))
        }
    }
}
