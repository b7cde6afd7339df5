//! The TLS options of a configuration.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};

use super::files::{Files, Reading};
use super::{client_certificate, material, pem};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::redacted_url::redact_private_key;
use crate::common::status::Status;

#[derive(Clone, Default)]
pub struct TlsSettings {
    pub(super) authorities: Vec<Authorities>,
    /// None trusts the system's roots only if no authority is configured.
    pub(super) system_roots: Option<bool>,
    pub(super) identity: Option<Identity>,
    pub(super) server_name: Option<ServerName<'static>>,
    pub(super) skip_verify: bool,
    pub(super) key_password: Option<Arc<[u8]>>,
    pub(super) files: Files,
    /// What was passed over in the PEM texts of authorities, for the log of each client.
    pub(super) warnings: Vec<String>,
    is_configured: bool,
    /// What has made an endpoint without a scheme use TLS.
    pub chooser: Option<Chooser>,
    /// One that was given, but empty.
    pub left_out: Option<String>,
    /// The setting, flag or variable for a CA that is empty. Such a CA has failed to load, so the system's
    /// authorities must not take its place.
    pub empty_ca: Option<String>,
}

/// What makes an endpoint without a scheme use TLS.
#[derive(Clone)]
pub enum Chooser {
    /// A setting, flag or variable, by its name.
    Setting(String),
    /// A call that changes nothing else. Go's `etcd.New` makes it, so the user may have given no setting.
    Program,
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
    Pem { chain: Vec<CertificateDer<'static>>, key: Arc<PrivateKeyDer<'static>>, warning: Option<String> },
}

impl TlsSettings {
    pub fn add_ca_file(&mut self, path: &str) -> Result<()> {
        self.authorities.push(Authorities::File(checked_path("path", path)?));
        Ok(())
    }

    pub fn add_ca_pem(&mut self, text: &[u8]) -> Result<()> {
        check_size("pem", text)?;
        let certificates = pem::authorities(text).map_err(|why| unusable("pem", &why))?;
        self.authorities.push(Authorities::Pem(certificates.into()));
        self.warnings.extend(material::warning("the PEM text of the CA", text));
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

    /// An encrypted key is decrypted at once, so its password must be set before.
    pub fn set_client_cert_pem(&mut self, chain: &[u8], key: &[u8]) -> Result<()> {
        check_size("cert", chain)?;
        check_size("key", key)?;
        let warning = material::warning("the PEM text of the client certificate", chain);
        let chain = pem::certificates(chain).map_err(|why| unusable("cert", why))?;
        let key = pem::private_key(key, self.key_password.as_deref()).map_err(|why| unusable("key", why))?;
        let (chain, key) = (chain, Arc::new(key));
        client_certificate::certified_key(&chain, &key).map_err(|why| unusable("key", &why))?;
        self.identity = Some(Identity::Pem { chain, key, warning });
        Ok(())
    }

    /// Sets the password for every later loading of an encrypted key. A key that is not encrypted ignores it.
    pub fn set_key_password(&mut self, password: Option<&[u8]>) {
        self.key_password = password.map(Arc::from);
    }

    /// Loads the authorities as a client would. What a pipe gives stays available to all clones.
    pub fn check_authorities(&self) -> Result<()> {
        let loaded =
            material::load_authorities(self, &mut |path| self.files.read(path, Reading::First), &mut Vec::new());
        loaded.map(drop).map_err(|why| Error::new(Status::Tls, why))
    }

    /// Like `check_authorities`, for the client's certificate and key.
    pub fn check_identity(&self) -> Result<()> {
        let loaded = material::load_identity(self, &mut |path| self.files.read(path, Reading::First), &mut Vec::new());
        loaded.map(drop).map_err(|why| Error::new(Status::Tls, why))
    }

    /// The value in force of a setting, or "" if it has none. A PEM text or a password is shown only as being set.
    pub fn shown(&self, name: &str) -> String {
        let if_set = |is_set: bool| if is_set { "set" } else { "" }.to_owned();
        match (name, &self.identity) {
            ("ca_file", _) => self.ca_files().map(|path| path.to_string_lossy()).collect::<Vec<_>>().join(", "),
            ("ca_pem", _) => if_set(self.authorities.iter().any(|it| matches!(it, Authorities::Pem(_)))),
            ("cert_file", Some(Identity::Files { chain, .. })) => chain.display().to_string(),
            ("key_file", Some(Identity::Files { key, .. })) => key.display().to_string(),
            ("cert_pem" | "key_pem", identity) => if_set(matches!(identity, Some(Identity::Pem { .. }))),
            ("key_password", _) => if_set(self.key_password.is_some()),
            ("server_name", _) => self.server_name.as_ref().map(|name| name.to_str().into_owned()).unwrap_or_default(),
            ("system_roots", _) => self.system_roots.unwrap_or(self.authorities.is_empty()).to_string(),
            ("insecure_skip_verify", _) => self.skip_verify.to_string(),
            _ => String::new(),
        }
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

    /// Records that the application has set a TLS option, even to its default or to an invalid value.
    pub fn chosen_by(&mut self, name: &str) -> &mut TlsSettings {
        self.is_configured = true;
        self.chooser.get_or_insert_with(|| Chooser::Setting(name.to_owned()));
        self
    }

    /// Like `chosen_by`, without a setting that an error could name.
    pub fn chosen_by_program(&mut self) -> &mut TlsSettings {
        self.is_configured = true;
        self.chooser.get_or_insert(Chooser::Program);
        self
    }

    /// For a setting that is empty. It removes no CA, which would make the client trust the system's.
    pub fn leave_out(&mut self, name: &str) {
        self.left_out.get_or_insert_with(|| name.to_owned());
        self.system_roots.take_if(|_| name == "system_roots");
        self.skip_verify &= name != "insecure_skip_verify";
    }

    pub fn is_configured(&self) -> bool {
        self.is_configured
    }

    /// Whether the system's authorities are trusted, alone or in addition to the configured ones.
    pub(super) fn wants_system_roots(&self) -> bool {
        !self.skip_verify && self.system_roots.unwrap_or(self.authorities.is_empty() && self.empty_ca.is_none())
    }

    /// Fails if an empty CA is all that a server's certificate could be verified with.
    pub fn refuse_empty_ca(&self) -> Result<()> {
        let Some(name) = &self.empty_ca else { return Ok(()) };
        if self.has_authorities() || self.skip_verify || self.wants_system_roots() {
            return Ok(());
        }
        let why =
            "is empty, but an endpoint uses TLS; give a CA, or leave it out to trust the authorities of this system";
        Err(Error::invalid_argument(name, why))
    }

    pub fn ca_files(&self) -> impl Iterator<Item = &PathBuf> {
        self.authorities.iter().filter_map(|authorities| match authorities {
            Authorities::File(path) => Some(path),
            Authorities::Pem(_) => None,
        })
    }

    /// Every file that a connection depends on.
    pub(super) fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        let identity = match &self.identity {
            Some(Identity::Files { chain, key }) => vec![chain, key],
            _ => Vec::new(),
        };
        self.ca_files().chain(identity)
    }

    /// The cURL options for an equivalent connection. Certificates given as PEM text cannot be expressed and are
    /// omitted.
    pub fn curl_options(&self, quoted: impl Fn(&str) -> String) -> String {
        let mut options = String::new();
        let mut add = |option: &str, path: &PathBuf| {
            options.push_str(&format!(" {option} {}", quoted(&path.to_string_lossy())));
        };
        if let Some(path) = self.ca_files().next().filter(|_| !self.skip_verify) {
            add("--cacert", path);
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

/// The advice about PEM never has the input. It names the lines of PEM, which `Error::invalid_argument` would cut off.
fn unusable(argument: &str, why: &str) -> Error {
    Error::new(Status::InvalidArgument, why).about(argument)
}

/// Checks the size and the available memory first, because the parsing libraries abort if an allocation fails.
fn check_size(argument: &str, text: &[u8]) -> Result<()> {
    if text.len() > pem::MAX_BYTES {
        let why = format!("has {} bytes, which is more than the {} that are accepted", text.len(), pem::MAX_BYTES);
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
    // Only a shell replaces the tilde, and configuration files have it too.
    let in_home = Path::new(path).strip_prefix("~").ok().filter(|_| !Path::new("~").exists());
    let path = in_home.and_then(|rest| Some(std::env::home_dir()?.join(rest))).unwrap_or_else(|| path.into());
    Ok(std::path::absolute(&path).unwrap_or(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLIENT: &[u8] = include_bytes!("../../../tests/lib/support/openssl/client-p256-pkcs8.pem");

    #[test]
    fn the_values_in_force_are_shown_without_secrets() {
        let mut settings = TlsSettings::default();
        let names = "ca_file ca_pem cert_file key_file cert_pem key_pem key_password server_name system_roots insecure_skip_verify";
        let shown = |settings: &TlsSettings| names.split(' ').map(|name| settings.shown(name)).collect::<Vec<_>>();
        assert_eq!(shown(&settings), ["", "", "", "", "", "", "", "", "true", "false"]);
        settings.add_ca_pem(CLIENT).expect("a certificate");
        settings.set_client_cert_pem(CLIENT, CLIENT).expect("a pair");
        settings.set_key_password(Some(b"hush"));
        settings.set_server_name(Some("etcd")).expect("a name");
        settings.set_insecure_skip_verify(true);
        assert_eq!(shown(&settings), ["", "set", "", "", "set", "set", "set", "etcd", "false", "true"]);
        let [a, b] = ["a", "b"].map(|name| std::path::absolute(name).expect("a path").display().to_string());
        settings.add_ca_file(&a).and_then(|()| settings.add_ca_file(&b)).expect("paths");
        settings.set_client_cert_files(Some(&a), Some(&b)).expect("paths");
        assert_eq!(shown(&settings)[..6], [&format!("{a}, {b}"), "set", &a, &b, "", ""]);
    }

    #[cfg(unix)]
    #[test]
    fn a_check_leaves_the_contents_of_a_pipe_to_every_clone() {
        use std::io::Write;
        use std::os::fd::AsRawFd;

        let pipes = [(); 2].map(|()| {
            let (reader, mut writer) = std::io::pipe().expect("a pipe");
            writer.write_all(CLIENT).expect("written");
            reader
        });
        let [authority, identity] = pipes.each_ref().map(|pipe| format!("/dev/fd/{}", pipe.as_raw_fd()));
        let mut settings = TlsSettings::default();
        settings.add_ca_file(&authority).expect("a path");
        settings.set_client_cert_files(Some(&identity), None).expect("a path");
        let earlier = settings.clone();
        settings.check_authorities().and_then(|()| settings.check_identity()).expect("read");
        drop(pipes);
        assert!(crate::net::tls::Tls::new(earlier, Default::default()).is_ok());

        settings.add_ca_file("/no/such/ca.pem").expect("a path");
        assert!(settings.check_authorities().is_err() && settings.check_identity().is_ok());
        settings.set_client_cert_files(Some("/no/such/client.pem"), None).expect("a path");
        assert!(settings.check_identity().is_err());
    }
}
