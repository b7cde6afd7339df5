//! A connection that carries one request at a time and rests in a pool between two, whatever protocol is spoken on it.

use std::time::Instant;

use super::connector::Connector;
use super::grpc::connection::Channel;
use super::http1::connection::Connection;
use super::pool::{Idle, IdleList};
use super::slots::Slot;
use super::url::Origin;
use crate::common::error::Result;

pub trait Pooled: Sized + Send {
    fn connect(
        connector: &Connector,
        origin: &Origin,
        until: Option<Instant>,
    ) -> impl Future<Output = Result<Box<Self>>> + Send;

    /// Until it rests, its request has this place.
    fn hold(&mut self, place: Option<Slot>);

    fn resting_since(&self) -> Instant;

    /// Where those of its kind rest.
    fn resting(idle: &mut Idle) -> &mut IdleList<Self>;
}

impl Pooled for Connection {
    async fn connect(connector: &Connector, origin: &Origin, until: Option<Instant>) -> Result<Box<Connection>> {
        connector.connect(origin, until).await
    }

    fn hold(&mut self, place: Option<Slot>) {
        self.hold(place);
    }

    fn resting_since(&self) -> Instant {
        self.resting_since()
    }

    fn resting(idle: &mut Idle) -> &mut IdleList<Connection> {
        &mut idle.connections
    }
}

impl Pooled for Channel {
    async fn connect(connector: &Connector, origin: &Origin, until: Option<Instant>) -> Result<Box<Channel>> {
        connector.connect_grpc(origin, until).await
    }

    fn hold(&mut self, place: Option<Slot>) {
        self.hold(place);
    }

    fn resting_since(&self) -> Instant {
        self.resting_since()
    }

    fn resting(idle: &mut Idle) -> &mut IdleList<Channel> {
        &mut idle.channels
    }
}
