//! Deletes that are abandoned at random moments. etcd applies a delete from its head alone, so one early byte too many
//! would show. The cut connections guard what `src/net/http/on_reqwest.rs` relies on: hyper gives back only a request
//! that it has not written.

use std::collections::HashSet;
use std::thread;
use std::time::Instant;

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Delete};
use etcd_test_support::Relay;

use crate::space::{Space, server};
use crate::without_v2::let_it_find_out;

const DELETES: usize = 3000;

#[test]
fn no_delete_is_applied_that_was_reported_as_not_applied() {
    let (space, relay) = (Space::new(), Relay::to(server().endpoint()));
    let client = Client::of(&relay.endpoint());
    let_it_find_out(&client);
    let mut outcomes = Vec::new();
    for number in 0..DELETES {
        let (key, context, started) = (space.key(&number.to_string()), Context::new(), Instant::now());
        // Two of three deletes find an open connection.
        [&space.client, &client][usize::from(number % 3 > 0)].set(&key, "v").expect("set");
        // Either may come first, by up to the time of a call.
        let [delete_after, abandon_after] = [(); 2].map(|()| started.elapsed().mul_f64(fastrand::f64().powi(2)));
        let result = thread::scope(|scope| {
            scope.spawn(|| {
                thread::sleep(abandon_after);
                if number % 2 == 0 { context.cancel() } else { relay.cut() }
            });
            thread::sleep(delete_after);
            client.delete_with(Some(&context), &key, &Delete::default())
        });
        outcomes.push((key, result.map_or_else(|failure| failure.outcome, |_| ETCD_APPLIED)));
    }
    // A request that had stayed behind in the client would leave now.
    client.set(&space.key("last"), "v").expect("set");
    let left: HashSet<_> = space.stored(space.dir()).children.into_iter().map(|node| node.key).collect();
    for (key, outcome) in outcomes.iter().filter(|(_, outcome)| *outcome != ETCD_MAYBE_APPLIED) {
        assert_eq!(left.contains(key), *outcome == ETCD_NOT_APPLIED, "{key} has the outcome {outcome}");
    }
    let count = |wanted| outcomes.iter().filter(|(_, outcome)| *outcome == wanted).count();
    let counts = [ETCD_NOT_APPLIED, ETCD_MAYBE_APPLIED, ETCD_APPLIED].map(count);
    println!("not applied, maybe applied, applied: {counts:?}");
    assert!(counts.iter().all(|count| *count > DELETES / 100), "the moments do not cover a call: {counts:?}");
}
