//! etcd's own proxy for gRPC, in front of a server.

use std::process::{Child, Stdio};

use crate::child_process;
use crate::etcd_program::{EtcdProgram, missing_etcd};
use crate::etcd_server::EtcdServer;
use crate::plain_http;
use crate::ports::ReservedPort;
use crate::waiting::wait_until;

/// It runs until it is dropped.
#[derive(Debug)]
pub struct GrpcProxy {
    port: ReservedPort,
    process: Child,
}

impl GrpcProxy {
    /// Starts one that tells its clients its own address, as it does by itself: without a scheme.
    pub fn of(server: &EtcdServer) -> Self {
        let port = ReservedPort::new();
        let address = port.endpoint().trim_start_matches("http://").to_owned();
        let mut command = EtcdProgram::of_this_run().command();
        command.args(["grpc-proxy", "start", "--endpoints", &server.endpoint()]);
        command.args(["--listen-addr", &address, "--advertise-client-url", &address]);
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let process = child_process::spawn_for_life(command).unwrap_or_else(|error| missing_etcd(&error));
        let proxy = Self { port, process };
        wait_until("the proxy reaches its server", || {
            plain_http::get(&proxy.endpoint(), "/health").is_some_and(|(_, health)| health.contains("true"))
        });
        proxy
    }

    /// `http://127.0.0.1:PORT`
    pub fn endpoint(&self) -> String {
        self.port.endpoint()
    }
}

impl Drop for GrpcProxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
