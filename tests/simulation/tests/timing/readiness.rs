//! `Config::wait_for_ready`: a program that starts before its cluster.

use etcd_client::coordination::StmOptions;
use etcd_client::{Client, Context, Error, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{kinds, metric};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::world::World;

use crate::fixture::Asked::*;
use crate::fixture::*;

fn waiting_client(world: &World, members: &[usize]) -> Client {
    client_with(world, members, |config| config.protocol(Protocol::Auto).wait_for_ready(true))
}

#[test]
fn every_kind_of_call_waits_beyond_the_request_timeout() {
    type Call = fn(&Client, &Context) -> Result<(), Error>;
    let calls: [Call; 6] = [
        |client, context| client.kv().put("a", "1").context(context).wait().map(drop),
        |client, context| {
            client.kv().stm(&StmOptions::new().context(context))?.update("a", |_| Some("1".into())).map(drop)
        },
        |client, context| update(client, context).map(drop),
        |client, context| client.members().list().context(context).wait().map(drop),
        |client, context| client.lock_with("job", &lasting(ms(5000))).context(context).wait().map(drop),
        |client, context| client.kv().watch("a")?.ready().context(context).wait(),
    ];
    for (number, call) in calls.into_iter().enumerate() {
        on_cluster(move |world| {
            let etcd = world.etcd.clone();
            etcd.kill(1);
            machine::spawn(async move {
                machine::sleep(ms(12_000)).await;
                etcd.start_again(1);
            });
            let result = call(&waiting_client(world, &[1]), &Context::with_timeout(ms(25_000)));
            assert!(result.is_ok() && (ms(12_000)..ms(15_000)).contains(&now()), "{number} at {:?}: {result:?}", now());
        });
    }
}

#[test]
fn the_deadline_ends_the_wait_with_the_reasons_and_a_call_to_one_member_does_not_wait() {
    on_cluster(|world| {
        [1, 2].into_iter().for_each(|member| world.etcd.kill(member));
        let client = waiting_client(world, &[1, 2]);
        let kind = client.maintenance().status(Some(&world.endpoints[1])).wait().expect_err("down").kind();
        assert_eq!((kind, now()), (ErrorKind::Connect, ms(0)));
        let failure = client.kv().put("a", "1").wait().expect_err("down");
        assert_eq!(
            (failure.kind(), failure.outcome(), now()),
            (ErrorKind::DeadlineExceeded, Outcome::NotApplied, ms(5000))
        );
        assert_eq!(kinds(&failure), [ErrorKind::Connect; 2]);
        let connects = etcd_test_simulation::network::traffic(CLIENT).connects;
        assert!((20..80).contains(&connects), "{connects}");
    });
}

#[test]
fn calls_that_wait_share_their_attempts() {
    on_cluster(|world| {
        world.etcd.kill(1);
        let client = waiting_client(world, &[1]);
        let calls: Vec<_> = (0..100).map(|_| client.kv().get("a").start()).collect();
        calls.into_iter().for_each(|call| drop(call.wait().expect_err("down")));
        assert!(metric(&client, "attempts_total") <= 100.0 + 5.0 * 5.0, "{}", metric(&client, "attempts_total"));
    });
}

#[test]
fn a_write_that_was_sent_is_not_sent_again() {
    on_cluster(|world| {
        treat(world, |member, _| if member == 1 { Ignore } else { Serve });
        let failure = waiting_client(world, &[1, 2]).kv().put("a", "1").wait().expect_err("frozen");
        assert_eq!((failure.outcome(), times_of(world, Write).len()), (Outcome::MaybeApplied, 1));
    });
}
