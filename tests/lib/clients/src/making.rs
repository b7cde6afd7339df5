//! Configurations and clients.

use std::time::Duration;

use etcd_client::{Client, Config, Protocol};
use etcd_test_support::transport;

/// A request timeout for calls that take seconds on a busy machine: large values, and passwords that etcd hashes.
pub const PATIENT: Duration = Duration::from_secs(60);

/// Has all that the servers of the tests demand (see `transport`), and not the user's proxy.
pub fn config(endpoints: &[String]) -> Config {
    config_with_proxy_from_environment(endpoints).set("proxy", "")
}

/// For a scripted server, which then gets no question about its protocol.
pub fn config_over_v2(endpoints: &[String]) -> Config {
    config(endpoints).protocol(Protocol::V2)
}

pub fn config_with_proxy_from_environment(endpoints: &[String]) -> Config {
    let mut config = Config::new();
    if !endpoints.is_empty() {
        config = config.endpoints(endpoints);
    }
    if let Ok(carrier) = std::env::var("ETCD_TEST_V2_TRANSPORT") {
        config = config.set("v2_transport", carrier);
    }
    match transport::encrypted() {
        Some(files) if endpoints.iter().any(|endpoint| endpoint.starts_with("https://")) => {
            let (certificate, key) = files.client_paths();
            let config = config.ca_file(files.ca_path()).client_cert_files(certificate, key);
            config.credentials(transport::USER, transport::PASSWORD)
        }
        _ => config,
    }
}

pub fn client(endpoint: &str) -> Client {
    client_of_all(&[endpoint.to_owned()])
}

pub fn client_of_all(endpoints: &[String]) -> Client {
    Client::new(config(endpoints)).expect("a client")
}

/// See `config_over_v2`.
pub fn client_over_v2(endpoint: &str) -> Client {
    Client::new(config_over_v2(&[endpoint.to_owned()])).expect("a client")
}

/// A client whose first call starts at the endpoint `first`. The others follow in some order.
pub fn starting_at_first(config: &Config, first: &str) -> Client {
    loop {
        let client = Client::new(config.clone()).expect("a client");
        if client.endpoints().expect("the endpoints")[0] == first {
            return client;
        }
    }
}
