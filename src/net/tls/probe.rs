//! Checks whether a port that does not respond to plain HTTP speaks TLS. Some servers, including etcd, just close the
//! connection, which gives the user no hint that the scheme is wrong.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use rustls::InvalidMessage;
use rustls::pki_types::ServerName;
use tokio_rustls::TlsConnector;

use super::advice;
use super::handshake::probe_config;
use crate::common::mutex::Mutex;
use crate::net::transport::Transport;
use crate::net::url::Origin;
use crate::rt::clock;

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
