//! `etcd_config_set_wait_for_ready`: a program that starts before its cluster.

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_AUTO;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Failure, KvWatch};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::world::World;

use crate::fixture::Asked::*;
use crate::fixture::*;

fn waiting_client(world: &World, members: &[usize]) -> Client {
    client_with(world, members, |config| config.protocol(ETCD_PROTOCOL_AUTO).wait_for_ready())
}

#[test]
fn every_kind_of_call_waits_beyond_the_request_timeout() {
    type Call = fn(&Client, &Context) -> Result<(), Failure>;
    let calls: [Call; 6] = [
        |client, context| client.kv_with(Some(context)).put("a", "1").map(drop),
        |client, context| client.kv_with(Some(context)).update("a", None, |_| Some("1".into())).map(drop),
        |client, context| update(client, context).map(drop),
        |client, context| client.members_list(Some(context)).map(drop),
        |client, context| client.lock(Some(context), "job", "", 5000).map(drop),
        |client, context| client.kv().watch("a", &KvWatch::default())?.ready_with(Some(context)),
    ];
    for (number, call) in calls.into_iter().enumerate() {
        on_cluster(move |world| {
            let etcd = world.etcd.clone();
            etcd.kill(1);
            machine::spawn(async move {
                machine::sleep(ms(12_000)).await;
                etcd.start_again(1);
            });
            let result = call(&waiting_client(world, &[1]), &Context::with_timeout_ms(25_000));
            assert!(result.is_ok() && (ms(12_000)..ms(15_000)).contains(&now()), "{number} at {:?}: {result:?}", now());
        });
    }
}

#[test]
fn the_deadline_ends_the_wait_with_the_reasons_and_a_call_to_one_member_does_not_wait() {
    on_cluster(|world| {
        [1, 2].into_iter().for_each(|member| world.etcd.kill(member));
        let client = waiting_client(world, &[1, 2]);
        let status = client.maintenance().status(Some(&world.endpoints[1])).expect_err("down").status;
        assert_eq!((status, now()), (ETCD_ERR_CONNECT, ms(0)));
        let failure = client.kv().put("a", "1").expect_err("down");
        assert_eq!((failure.status, failure.outcome, now()), (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED, ms(5000)));
        assert_eq!(failure.statuses(), [ETCD_ERR_CONNECT; 2]);
        let connects = etcd_test_simulation::network::traffic(CLIENT).connects;
        assert!((20..80).contains(&connects), "{connects}");
    });
}

#[test]
fn calls_that_wait_share_their_attempts() {
    on_cluster(|world| {
        world.etcd.kill(1);
        let client = waiting_client(world, &[1]);
        let calls: Vec<_> = (0..100).map(|_| client.kv().get_async("a", &Default::default())).collect();
        calls.into_iter().for_each(|call| drop(call.finish_kv().expect_err("down")));
        assert!(client.metric("attempts_total") <= 100.0 + 5.0 * 5.0, "{}", client.metric("attempts_total"));
    });
}

#[test]
fn a_write_that_was_sent_is_not_sent_again() {
    on_cluster(|world| {
        treat(world, |member, _| if member == 1 { Ignore } else { Serve });
        let failure = waiting_client(world, &[1, 2]).kv().put("a", "1").expect_err("frozen");
        assert_eq!((failure.outcome, times_of(world, Write).len()), (ETCD_MAYBE_APPLIED, 1));
    });
}
