//! The TLS handshake. All connections of a client share one configuration, which is built on first use and rebuilt when
//! a certificate or key file changes.
//!
//! A `TlsProbe` checks whether a port that does not respond to plain HTTP speaks TLS. Some servers, including etcd,
//! just close the connection, which gives the user no hint that the scheme is wrong.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::client::ResolvesClientCert;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, InvalidMessage, RootCertStore};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::pem::Stamp;
use super::settings::{Authorities, Identity, TlsSettings};
use super::verify::{ChainVerifier, InsecureVerifier};
use super::{advice, client_certificate, der, pem, signatures, verify};
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::transport::Transport;
use crate::net::url::{Address, Origin};
use crate::rt::clock;

/// The minimum time between two checks of the files.
const FILE_CHECK_INTERVAL: Duration = Duration::from_secs(1);

pub struct Tls {
    settings: TlsSettings,
    log: Log,
    cache: Mutex<ConfigCache>,
}

struct ConfigCache {
    material: Material,
    stamps: Vec<Option<Stamp>>,
    checked_at: Instant,
    /// The stamps of changed files that failed to load, so that the warning is logged once and not every second.
    rejected_stamps: Option<Vec<Option<Stamp>>>,
    /// Shared by all connections, together with its cache of resumable sessions.
    config: Option<Arc<ClientConfig>>,
}

/// The certificates and the key, loaded from the configured files and PEM texts.
struct Material {
    ca_certificates: Vec<CertificateDer<'static>>,
    identity: Option<Arc<CertifiedKey>>,
}

/// The application protocol to negotiate. A server may offer both on one port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Alpn {
    Http1,
    Http2,
}

impl Alpn {
    pub fn name(self) -> &'static str {
        match self {
            Alpn::Http1 => "http/1.1",
            Alpn::Http2 => "h2",
        }
    }

    fn protocols(self) -> Vec<Vec<u8>> {
        vec![self.name().into()]
    }
}

impl Tls {
    /// Reads the configured files immediately, so that a bad one is reported before the first call.
    pub fn new(settings: TlsSettings, log: Log) -> Result<Tls> {
        let stamps = pem::stamps(settings.files());
        let material = load_material(&settings).map_err(|why| Error::new(Status::Tls, why))?;
        if settings.skip_verify {
            log.write(
                Level::Warn,
                "the certificates of the servers are not verified («etcd_config_set_insecure_skip_verify»): whoever is \
                 on the way can read and change everything",
            );
        }
        let cache = ConfigCache { material, stamps, checked_at: clock::read(), rejected_stamps: None, config: None };
        Ok(Tls { settings, log, cache: Mutex::new(cache) })
    }

    pub fn settings(&self) -> &TlsSettings {
        &self.settings
    }

    /// Runs the handshake with `origin` over `transport`.
    pub async fn connect(
        &self,
        origin: &Origin,
        mut transport: Transport,
        alpn: Alpn,
    ) -> Result<Box<TlsStream<Transport>>> {
        let failed = |why: String| {
            let origin = origin.to_string();
            Error::new(Status::Tls, format!("cannot connect to {origin}: {why}")).at(&origin)
        };
        let name = self.server_name(origin).map_err(failed)?;
        let config = self.config().map_err(failed)?;
        transport.set_handshaking(true);
        // Bytes received so far came from a proxy, not from the server.
        let before = transport.received();
        let connector = TlsConnector::from(config);
        match connector.with_alpn(alpn.protocols()).connect(name, transport).into_fallible().await {
            Ok(mut stream) => {
                stream.get_mut().0.set_handshaking(false);
                Ok(Box::new(stream))
            }
            Err((error, transport)) => {
                let received = transport.received().saturating_sub(before);
                let why = advice::handshake_failure(origin, &error, received, &self.settings);
                Err(failed(why).with_hangup(advice::from_io_error(&error).is_none()))
            }
        }
    }

    /// The name that the server's certificate must match.
    fn server_name(&self, origin: &Origin) -> Result<ServerName<'static>, String> {
        if let Some(name) = &self.settings.server_name {
            return Ok(name.clone());
        }
        let host = match &origin.address {
            Address::Tcp { host, .. } => host.split_once('%').map_or(host.as_str(), |(address, _)| address),
            Address::Unix { .. } => "localhost",
        };
        ServerName::try_from(host.trim_end_matches('.').to_owned()).map_err(|_| {
            format!("'{host}' is no name that a certificate can have; set one with «etcd_config_set_server_name»")
        })
    }

    /// The configuration for a new connection.
    pub(super) fn config(&self) -> Result<Arc<ClientConfig>, String> {
        let lock = || self.cache.lock();
        // The application's log callback can take any time, so it runs without the lock.
        let report = self.reload_if_changed(&mut lock());
        if let Some((level, message)) = report {
            self.log.write(level, &message);
        }
        let mut cache = lock();
        if let Some(config) = &cache.config {
            return Ok(config.clone());
        }
        let config = Arc::new(self.build(&cache.material)?);
        cache.config = Some(config.clone());
        Ok(config)
    }

    /// Keeps the old certificates if a changed file cannot be loaded: it may be only partly written. Returns what
    /// to log.
    fn reload_if_changed(&self, cache: &mut ConfigCache) -> Option<(Level, String)> {
        if cache.stamps.is_empty() || clock::since(cache.checked_at) < FILE_CHECK_INTERVAL {
            return None;
        }
        cache.checked_at = clock::read();
        // Stamp the files before reading them, so that the next check detects a change in between.
        let stamps = pem::stamps(self.settings.files());
        if stamps == cache.stamps {
            return None;
        }
        match load_material(&self.settings) {
            Ok(material) => {
                cache.material = material;
                cache.stamps = stamps;
                cache.rejected_stamps = None;
                cache.config = None;
                Some((Level::Info, "the TLS certificates were read again because their files have changed".to_owned()))
            }
            Err(why) if cache.rejected_stamps.as_ref() != Some(&stamps) => {
                cache.rejected_stamps = Some(stamps);
                Some((Level::Warn, format!("the TLS certificates have changed, but the old ones stay in use: {why}")))
            }
            Err(_) => None,
        }
    }

    fn build(&self, material: &Material) -> Result<ClientConfig, String> {
        let provider = signatures::provider();
        let builder = ClientConfig::builder_with_provider(provider.clone());
        let builder = builder.with_safe_default_protocol_versions().map_err(|error| error.to_string())?;
        let builder = if self.settings.skip_verify {
            builder.dangerous().with_custom_certificate_verifier(Arc::new(InsecureVerifier(provider)))
        } else {
            let verifier = ChainVerifier {
                roots: self.roots(material)?,
                ca_certificates: material.ca_certificates.clone(),
                algorithms: provider.signature_verification_algorithms,
            };
            builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier))
        };
        Ok(match &material.identity {
            Some(identity) => builder.with_client_cert_resolver(resolver(identity)),
            None => builder.with_no_client_auth(),
        })
    }

    fn roots(&self, material: &Material) -> Result<RootCertStore, String> {
        let mut roots = RootCertStore::empty();
        // webpki lets any root sign, so the key of one server could otherwise vouch for every name.
        let authorities = material.ca_certificates.iter().filter(|given| !der::is_issued_to_end_entity(given));
        roots.add_parsable_certificates(authorities.cloned());
        let is_empty = |roots: &RootCertStore| roots.is_empty() && material.ca_certificates.is_empty();
        if self.settings.wants_system_roots() {
            let system = verify::load_system_roots();
            roots.add_parsable_certificates(system.certs);
            if is_empty(&roots) {
                let why = system.errors.first().map(|error| format!(" ({error})")).unwrap_or_default();
                return Err(format!(
                    "this system has no certificate authorities{why}; give the CA with «etcd_config_add_ca_file»"
                ));
            }
        }
        if is_empty(&roots) {
            return Err("no authority is trusted: the system's are switched off, and no CA was given".into());
        }
        Ok(roots)
    }
}

fn resolver(identity: &Arc<CertifiedKey>) -> Arc<dyn ResolvesClientCert> {
    Arc::new(SingleCertAndKey::from(identity.clone()))
}

/// A configuration that accepts any certificate, for probing whether a port speaks TLS. No request is sent with it.
fn probe_config() -> Option<ClientConfig> {
    let provider = signatures::provider();
    let builder = ClientConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions().ok()?;
    let builder = builder.dangerous().with_custom_certificate_verifier(Arc::new(InsecureVerifier(provider)));
    Some(builder.with_no_client_auth())
}

fn load_material(settings: &TlsSettings) -> Result<Material, String> {
    let mut ca_certificates = Vec::new();
    for source in &settings.authorities {
        let certificates = match source {
            Authorities::Pem(certificates) => certificates.to_vec(),
            Authorities::File(path) => {
                let found = pem::authorities(&pem::read_file(path)?);
                found.map_err(|why| format!("the CA file {} {why}", path.display()))?
            }
        };
        ca_certificates.extend(certificates);
    }
    let identity = settings.identity.as_ref().map(load_identity).transpose()?;
    Ok(Material { ca_certificates, identity })
}

fn load_identity(identity: &Identity) -> Result<Arc<CertifiedKey>, String> {
    match identity {
        Identity::Pem { chain, key } => client_certificate::certified_key(chain, key),
        Identity::Files { chain: chain_path, key: key_path } => {
            let chain = pem::certificates(&pem::read_file(chain_path)?);
            let chain = chain.map_err(|why| format!("the client certificate {} {why}", chain_path.display()))?;
            let key = pem::private_key(&pem::read_file(key_path)?);
            let key = key.map_err(|why| format!("the client key {}: {why}", key_path.display()))?;
            client_certificate::certified_key(&chain, &key)
                .map_err(|why| format!("{} with {}: {why}", chain_path.display(), key_path.display()))
        }
    }
}

/// Short, because the probe only improves an error message and the call waits for it.
const PROBE_TIMEOUT: Duration = Duration::from_millis(300);

/// The origins that this client has probed and need not probe again.
#[derive(Default)]
pub struct TlsProbe(Mutex<HashSet<Origin>>);

impl TlsProbe {
    /// Tries a handshake and discards the connection. Returns false if the response is not TLS or the origin is already
    /// recorded.
    pub async fn speaks_tls<E>(&self, origin: &Origin, connect: impl Future<Output = Result<Transport, E>>) -> bool {
        if !self.0.lock().insert(origin.clone()) {
            return false;
        }
        let speaks = clock::timeout(PROBE_TIMEOUT, responds_with_tls(connect)).await.unwrap_or(false);
        if speaks {
            // Forget the origin, so that the next call gets the same advice.
            self.0.lock().remove(origin);
        }
        speaks
    }
}

async fn responds_with_tls<E>(connect: impl Future<Output = Result<Transport, E>>) -> bool {
    let (Some(config), Ok(name)) = (probe_config(), ServerName::try_from("localhost")) else { return false };
    let Ok(transport) = connect.await else { return false };
    match TlsConnector::from(Arc::new(config)).connect(name, transport).await {
        Ok(_) => true,
        Err(error) => advice::from_io_error(&error)
            .is_some_and(|error| !matches!(error, rustls::Error::InvalidMessage(InvalidMessage::InvalidContentType))),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::OnceLock;

    use super::*;

    #[test]
    fn a_reload_is_logged_without_the_lock() {
        static TLS: OnceLock<Tls> = OnceLock::new();
        static WAS_UNLOCKED: OnceLock<bool> = OnceLock::new();
        let sink = |_, _: &str| _ = WAS_UNLOCKED.set(TLS.wait().cache.try_lock().is_some());
        let mut tls = Tls::new(TlsSettings::default(), Log::new(Level::Info, Arc::new(sink))).expect("no files");
        let cache = tls.cache.get_mut();
        cache.stamps.push(None);
        cache.checked_at -= FILE_CHECK_INTERVAL;
        drop(TLS.get_or_init(|| tls).config());
        assert_eq!(WAS_UNLOCKED.get(), Some(&true));
    }
}
