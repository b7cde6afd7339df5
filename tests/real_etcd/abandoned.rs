//! Deletes that are abandoned at random moments. etcd applies a delete from its head alone, so one early byte too many
//! would show. The cut connections guard what `src/net/http/on_reqwest.rs` relies on: hyper gives back only a request
//! that it has not written.

use std::collections::HashSet;
use std::thread;
use std::time::Instant;

use etcd_client::{Context, Outcome};
use etcd_test_clients::client;
use etcd_test_support::Relay;

use crate::space::{Space, server};
use crate::without_v2::let_it_find_out;

const DELETES: usize = 3000;

#[test]
fn no_delete_is_applied_that_was_reported_as_not_applied() {
    let (space, relay) = (Space::new(), Relay::to(server().endpoint()));
    let client = client(&relay.endpoint());
    let_it_find_out(&client);
    let mut outcomes = Vec::new();
    for number in 0..DELETES {
        let (key, context, started) = (space.key(&number.to_string()), Context::new(), Instant::now());
        // Two of three deletes find an open connection.
        [&space.client, &client][usize::from(number % 3 > 0)].keys().set(&key, "v").wait().expect("set");
        // Either may come first, by up to the time of a call.
        let [delete_after, abandon_after] = [(); 2].map(|()| started.elapsed().mul_f64(fastrand::f64().powi(2)));
        let result = thread::scope(|scope| {
            scope.spawn(|| {
                thread::sleep(abandon_after);
                if number % 2 == 0 { context.cancel() } else { relay.cut() }
            });
            thread::sleep(delete_after);
            client.keys().delete(&key).context(&context).wait()
        });
        outcomes.push((key, result.map_or_else(|failure| failure.outcome(), |_| Outcome::Applied)));
    }
    // A request that had stayed behind in the client would leave now.
    client.keys().set(&space.key("last"), "v").wait().expect("set");
    let left: HashSet<_> = space.stored(space.dir()).children.into_iter().map(|node| node.key).collect();
    for (key, outcome) in outcomes.iter().filter(|(_, outcome)| *outcome != Outcome::MaybeApplied) {
        assert_eq!(left.contains(key), *outcome == Outcome::NotApplied, "{key} has the outcome {outcome:?}");
    }
    let count = |wanted| outcomes.iter().filter(|(_, outcome)| *outcome == wanted).count();
    let counts = [Outcome::NotApplied, Outcome::MaybeApplied, Outcome::Applied].map(count);
    println!("not applied, maybe applied, applied: {counts:?}");
    assert!(counts.iter().all(|count| *count > DELETES / 100), "the moments do not cover a call: {counts:?}");
}
