//! What the integration tests share.
//!
//! Real servers ([`EtcdServer`], [`EtcdCluster`]), machines and cables that break on demand ([`Laboratory`]), an
//! independent look at what is on the servers ([`Oracle`]), a server that misbehaves on demand ([`ScriptedServer`]),
//! a relay that breaks and records connections ([`Relay`]), nginx and HAProxy ([`ReverseProxy`]), addresses that never
//! respond ([`ports`]) and the way from a C source to the output of the program ([`stage`]).
//!
//! It is test code: whatever goes wrong is a panic with a message that says what was expected. Everything is safe to
//! use from tests that run in parallel, in one process or in many: ports come from the kernel, directories are
//! private, and child processes die with the process that started them.

pub mod certificates;
pub mod child_process;
pub mod dns_server;
mod etcd_builder;
pub mod etcd_cluster;
pub mod etcd_program;
pub mod etcd_server;
pub mod fault_page;
pub mod gate;
pub mod go_program;
pub mod grpc_proxy;
mod in_turn;
pub mod laboratory;
pub mod oracle;
mod peer_proposal;
mod plain_http;
pub mod ports;
pub mod private_dir;
pub mod relay;
pub mod reverse_proxy;
pub mod scripted_grpc;
pub mod scripted_server;
mod skips;
pub mod stage;
pub mod stalls;
pub mod tls_front;
pub mod tls_server;
pub mod transport;
pub mod v2_gateway;
pub mod waiting;

pub use certificates::{Authority, Identity, TlsFiles};
pub use dns_server::{DnsReply, DnsServer};
pub use etcd_cluster::EtcdCluster;
pub use etcd_program::Api;
pub use etcd_server::{EtcdServer, EtcdServerBuilder};
pub use gate::Gate;
pub use grpc_proxy::GrpcProxy;
pub use laboratory::{Fault, Laboratory, Node, Skipped};
pub use oracle::{Answer, Oracle};
pub use ports::{HangingListener, RefusedEndpoint, ReservedPort, free_port, refused_endpoint};
pub use private_dir::PrivateDir;
pub use relay::Relay;
pub use reverse_proxy::{ProxyKind, ReverseProxy};
pub use scripted_grpc::{GrpcCall, GrpcReply, ScriptedGrpc};
pub use scripted_server::{Cut, Place, Reply, Request, ScriptedServer};
pub use skips::{report_skip, skips_without_program};
pub use stalls::holds_unless_stalled;
pub use tls_front::TlsFront;
pub use tls_server::{ConnectProxy, RawServer};
pub use v2_gateway::V2Gateway;
pub use waiting::{wait_for, wait_until};
