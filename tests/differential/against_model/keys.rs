//! Random calls of the keys API, which the library turns into transactions and leases.

use crate::answer::{Answer, Node};
use crate::generator::Generator;
use crate::operation::Operation;
use crate::server::assert_alike;
use crate::{operations, seed};

#[test]
fn random_operations() {
    assert_alike(|server| {
        let (client, mut generator) = (server.client(), Generator::new(seed()));
        for _ in 0..operations() / 4 {
            let operation = match generator.operation() {
                // A new etcd takes a while to decide on the version of its cluster.
                Operation::Version => Operation::Get { key: "/".into(), recursive: true, sort: true, quorum: true },
                other => other,
            };
            let mut answer = operation.run(&client);
            answer.forget_cluster();
            match &mut answer {
                Answer::Response(response) => response.node.iter_mut().chain(&mut response.prev_node).for_each(blur),
                // It can name the endpoint.
                Answer::Failure(failure) => failure.text.clear(),
                Answer::Events(_) | Answer::Texts(_) => {}
            }
            server.note(&operation, &answer);
            generator.learn(&answer);
        }
    });
}

/// The two runs have different clocks. What is left still tells the generator's TTLs apart.
fn blur(node: &mut Node) {
    node.ttl = node.ttl.checked_ilog2().map_or(node.ttl, i64::from);
    node.expiration = node.expiration.map(|_| 0);
    node.nodes.iter_mut().for_each(blur);
}
