//! The pool's interface to HTTP/1.1 and gRPC connections. Both carry one request at a time and are pooled in between.

use std::time::Instant;

use super::connector::Connector;
use super::grpc::connection::Channel;
use super::http1::connection::Connection;
use super::pool::{IdleConnections, IdleList};
use super::slots::Slot;
use super::url::Origin;
use crate::common::error::Result;

pub trait Pooled: Sized + Send {
    fn connect(
        connector: &Connector,
        origin: &Origin,
        until: Option<Instant>,
    ) -> impl Future<Output = Result<Box<Self>>> + Send;

    /// Holds the request's slot until the connection becomes idle.
    fn hold_slot(&mut self, slot: Option<Slot>);

    fn idle_since(&self) -> Instant;

    /// Selects the list for this kind of connection.
    fn idle_list(idle: &mut IdleConnections) -> &mut IdleList<Self>;
}

impl Pooled for Connection {
    async fn connect(connector: &Connector, origin: &Origin, until: Option<Instant>) -> Result<Box<Connection>> {
        connector.connect(origin, until).await
    }

    fn hold_slot(&mut self, slot: Option<Slot>) {
        self.hold_slot(slot);
    }

    fn idle_since(&self) -> Instant {
        self.idle_since()
    }

    fn idle_list(idle: &mut IdleConnections) -> &mut IdleList<Connection> {
        &mut idle.connections
    }
}

impl Pooled for Channel {
    async fn connect(connector: &Connector, origin: &Origin, until: Option<Instant>) -> Result<Box<Channel>> {
        connector.connect_grpc(origin, until).await
    }

    fn hold_slot(&mut self, slot: Option<Slot>) {
        self.hold_slot(slot);
    }

    fn idle_since(&self) -> Instant {
        self.idle_since()
    }

    fn idle_list(idle: &mut IdleConnections) -> &mut IdleList<Channel> {
        &mut idle.channels
    }
}
