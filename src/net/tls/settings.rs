//! The TLS options of a configuration.

use std::path::PathBuf;
use std::sync::Arc;

use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};

use super::{client_certificate, pem};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::redacted_url::redact_private_key;

#[derive(Clone, Default)]
pub struct TlsSettings {
    pub(super) authorities: Vec<Authorities>,
    /// None trusts the system's roots only if no authority is configured.
    pub(super) system_roots: Option<bool>,
    pub(super) identity: Option<Identity>,
    pub(super) server_name: Option<ServerName<'static>>,
    pub(super) skip_verify: bool,
    is_configured: bool,
}

/// A source of CA certificates. A file is read again whenever it changes.
#[derive(Clone)]
pub(super) enum Authorities {
    File(PathBuf),
    Pem(Arc<[CertificateDer<'static>]>),
}

/// The client certificate and its key, used when the server requests a certificate.
#[derive(Clone)]
pub(super) enum Identity {
    Files { chain: PathBuf, key: PathBuf },
    Pem { chain: Vec<CertificateDer<'static>>, key: Arc<PrivateKeyDer<'static>> },
}

impl TlsSettings {
    pub fn add_ca_file(&mut self, path: &str) -> Result<()> {
        self.authorities.push(Authorities::File(checked_path("path", path)?));
        Ok(())
    }

    pub fn add_ca_pem(&mut self, text: &[u8]) -> Result<()> {
        check_size("pem", text)?;
        let certificates = pem::authorities(text).map_err(|why| Error::invalid_argument("pem", why))?;
        self.authorities.push(Authorities::Pem(certificates.into()));
        Ok(())
    }

    pub fn has_authorities(&self) -> bool {
        !self.authorities.is_empty()
    }

    pub fn has_identity(&self) -> bool {
        self.identity.is_some()
    }

    pub fn set_system_roots(&mut self, on: bool) {
        self.system_roots = Some(on);
    }

    /// Without `key`, the key is read from the certificate's file. Without both paths, no certificate is presented.
    pub fn set_client_cert_files(&mut self, chain: Option<&str>, key: Option<&str>) -> Result<()> {
        self.identity = match (chain, key) {
            (None, None) => None,
            (None, Some(_)) => return Err(Error::invalid_argument("cert_path", "is NULL, but key_path is not")),
            (Some(chain), key) => Some(Identity::Files {
                chain: checked_path("cert_path", chain)?,
                key: checked_path("key_path", key.unwrap_or(chain))?,
            }),
        };
        Ok(())
    }

    pub fn set_client_cert_pem(&mut self, chain: &[u8], key: &[u8]) -> Result<()> {
        check_size("cert", chain)?;
        check_size("key", key)?;
        let chain = pem::certificates(chain).map_err(|why| Error::invalid_argument("cert", why))?;
        let key = pem::private_key(key).map_err(|why| Error::invalid_argument("key", why))?;
        let (chain, key) = (chain, Arc::new(key));
        client_certificate::certified_key(&chain, &key).map_err(|why| Error::invalid_argument("key", why))?;
        self.identity = Some(Identity::Pem { chain, key });
        Ok(())
    }

    pub fn set_server_name(&mut self, name: Option<&str>) -> Result<()> {
        let parse = |name: &str| {
            let shown = redact_private_key(name);
            let invalid =
                |_| Error::invalid_argument("name", format_args!("'{shown}' is neither a DNS name nor an IP address"));
            ServerName::try_from(name.to_owned()).map_err(invalid)
        };
        self.server_name = name.filter(|name| !name.is_empty()).map(parse).transpose()?;
        Ok(())
    }

    pub fn set_insecure_skip_verify(&mut self, skip: bool) {
        self.skip_verify = skip;
    }

    /// Records that the application set a TLS option, even to its default or to an invalid value.
    pub fn mark_configured(&mut self) {
        self.is_configured = true;
    }

    pub fn is_configured(&self) -> bool {
        self.is_configured
    }

    /// Whether the system's authorities are trusted, alone or in addition to the configured ones.
    pub(super) fn wants_system_roots(&self) -> bool {
        !self.skip_verify && self.system_roots.unwrap_or(self.authorities.is_empty())
    }

    /// Every file that a connection depends on.
    pub(super) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        let authorities = self.authorities.iter().filter_map(|authorities| match authorities {
            Authorities::File(path) => Some(path),
            Authorities::Pem(_) => None,
        });
        let identity = match &self.identity {
            Some(Identity::Files { chain, key }) => vec![chain, key],
            _ => Vec::new(),
        };
        authorities.chain(identity)
    }

    /// The cURL options for an equivalent connection. Certificates given as PEM text cannot be expressed and are
    /// omitted.
    pub fn curl_options(&self, quoted: impl Fn(&str) -> String) -> String {
        let mut options = String::new();
        let mut add = |option: &str, path: &PathBuf| {
            options.push_str(&format!(" {option} {}", quoted(&path.to_string_lossy())));
        };
        if !self.skip_verify {
            let file = self.authorities.iter().find_map(|authorities| match authorities {
                Authorities::File(path) => Some(path),
                Authorities::Pem(_) => None,
            });
            if let Some(path) = file {
                add("--cacert", path);
            }
        }
        if let Some(Identity::Files { chain, key }) = &self.identity {
            add("--cert", chain);
            add("--key", key);
        }
        if self.skip_verify {
            options.push_str(" -k");
        }
        options
    }
}

/// Checks the size and the available memory first, because the parsing libraries abort if an allocation fails.
fn check_size(argument: &str, text: &[u8]) -> Result<()> {
    if text.len() > pem::MAX_BYTES {
        let why = format_args!("has {} bytes, which is more than the {} that are accepted", text.len(), pem::MAX_BYTES);
        return Err(Error::invalid_argument(argument, why));
    }
    memory::check_available(text.len().saturating_mul(4), "certificates and keys")
}

/// Rejects PEM passed as a path: paths appear in messages, and a key must not. The result is absolute, because the file
/// is read again later. Symbolic links stay, because a renewal may change their targets.
fn checked_path(argument: &str, path: &str) -> Result<PathBuf> {
    if path.is_empty() {
        return Err(Error::invalid_argument(argument, "is empty"));
    }
    if pem::resembles_pem(path) {
        let why = "is PEM itself, where the path of its file is wanted; «etcd_config_add_ca_pem» and \
                   «etcd_config_set_client_cert_pem» take the text";
        return Err(Error::invalid_argument(argument, why));
    }
    Ok(std::path::absolute(path).unwrap_or_else(|_| path.into()))
}
