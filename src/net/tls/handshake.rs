//! The TLS handshake.
//!
//! A `TlsProbe` checks whether a port that does not respond to plain HTTP speaks TLS. Some servers, including etcd,
//! just close the connection, which gives the user no hint that the scheme is wrong.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, InvalidMessage, RootCertStore};
use tokio::sync::OnceCell;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::reload::Configs;
use super::settings::TlsSettings;
use super::verify::InsecureVerifier;
use super::{advice, signatures};
use crate::common::error::{Error, Finding, Result};
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::transport::Transport;
use crate::net::url::{Address, Origin};
use crate::rt::clock;

pub struct Tls {
    configs: Configs,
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
        let configs = Configs::new(settings, log.clone()).map_err(|why| Error::new(Status::Tls, why))?;
        if configs.settings().skip_verify {
            log.write(
                Level::Warn,
                "the certificates of the servers are not verified («etcd_config_set_insecure_skip_verify»): whoever is \
                 on the way can read and change everything",
            );
        }
        Ok(Tls { configs })
    }

    pub fn settings(&self) -> &TlsSettings {
        self.configs.settings()
    }

    /// Runs the handshake with `origin` over `transport`.
    pub async fn connect(
        &self,
        origin: &Origin,
        mut transport: Transport,
        alpn: Alpn,
    ) -> Result<Box<TlsStream<Transport>>> {
        let failed = |why| handshake_error(origin, why);
        let name = self.server_name(origin).map_err(failed)?;
        let config = self.configs.current().await.map_err(failed)?;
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
                let why = advice::handshake_failure(origin, &error, received, self.settings());
                let finding = advice::from_io_error(&error).map_or(Some(Finding::TlsHangup), advice::finding_of);
                Err(failed(why).with_finding(finding).caused_by(&error))
            }
        }
    }

    /// reqwest wants a configuration even for a plain connection, and would otherwise load the system's authorities.
    pub async fn config_for_reqwest(&self, origin: &Origin) -> Result<ClientConfig> {
        let config = match origin.scheme.is_encrypted() {
            true => self.configs.current().await.map(Arc::unwrap_or_clone),
            false => trusting_nobody().map_err(|error| error.to_string()),
        };
        let mut config = config.map_err(|why| handshake_error(origin, why))?;
        config.alpn_protocols = Alpn::Http1.protocols();
        Ok(config)
    }

    /// The error for a handshake of reqwest that TLS has ended.
    pub fn refusal(&self, origin: &Origin, cause: &rustls::Error) -> Error {
        handshake_error(origin, advice::describe(origin, cause, self.settings()))
            .with_finding(advice::finding_of(cause))
    }

    /// The name that the server's certificate must match.
    pub fn server_name(&self, origin: &Origin) -> Result<ServerName<'static>, String> {
        if let Some(name) = &self.settings().server_name {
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
}

fn handshake_error(origin: &Origin, why: String) -> Error {
    let origin = origin.to_string();
    Error::new(Status::Tls, format!("cannot connect to {origin}: {why}"))
        .at(&origin)
        .with_reason(&format!("cannot connect: {why}"))
}

fn trusting_nobody() -> Result<ClientConfig, rustls::Error> {
    let builder = ClientConfig::builder_with_provider(signatures::provider()).with_safe_default_protocol_versions()?;
    Ok(builder.with_root_certificates(RootCertStore::empty()).with_no_client_auth())
}

/// A configuration that accepts any certificate, for probing whether a port speaks TLS. No request is sent with it.
fn probe_config() -> Option<ClientConfig> {
    let provider = signatures::provider();
    let builder = ClientConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions().ok()?;
    let builder = builder.dangerous().with_custom_certificate_verifier(Arc::new(InsecureVerifier(provider)));
    Some(builder.with_no_client_auth())
}

/// Short, because the probe only improves an error message and the call waits for it.
const PROBE_TIMEOUT: Duration = Duration::from_millis(300);

/// The origins that this client is probing, or has found to be plain.
#[derive(Default)]
pub struct TlsProbe(Mutex<HashMap<Origin, Arc<OnceCell<bool>>>>);

impl TlsProbe {
    /// Tries a handshake and discards the connection. Calls that have failed together share one.
    pub async fn speaks_tls<E>(&self, origin: &Origin, connect: impl Future<Output = Result<Transport, E>>) -> bool {
        let finding = self.0.lock().entry(origin.clone()).or_default().clone();
        let probe = || async { clock::timeout(PROBE_TIMEOUT, responds_with_tls(connect)).await.unwrap_or(false) };
        let speaks = *finding.get_or_init(probe).await;
        if speaks {
            // The operator may turn TLS off.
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
