//! A TCP balancer.

use super::{Backends, connect};
use crate::machine::Process;
use crate::network::{self, Host};

const BUFFER_SIZE: usize = 32 << 10;

pub(super) fn start(backends: Backends) {
    network::listen(Host::Front, move |mut client| {
        let members = backends.in_turn();
        Process::WORLD.spawn(async move {
            for member in members {
                if let Some(mut member) = connect(member).await {
                    _ = tokio::io::copy_bidirectional_with_sizes(&mut client, &mut member, BUFFER_SIZE, BUFFER_SIZE)
                        .await;
                    return;
                }
            }
        });
    });
}
