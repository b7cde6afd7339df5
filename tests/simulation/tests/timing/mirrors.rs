//! How a mirror confirms that it is current, for `Mirror::sync`.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::Client;
use etcd_client::coordination::Mirror;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::Version;
use etcd_test_simulation::machine::Process;
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// Returns between two rounds of progress.
fn settled_mirror(world: &World, client: &Client) -> Mirror {
    let mirror = client.mirror("m/").expect("a mirror");
    sleep(ms(2000));
    world.etcd.forget_requests();
    mirror
}

/// How long the mirror takes to be current after a write outside its prefix.
fn time_to_confirm(world: &World, mirror: &Mirror) -> Duration {
    let revision = write(world, "elsewhere").cast_signed();
    let ((), waited) = timed(|| mirror.sync().wait().expect("current"));
    assert_eq!(mirror.revision(), Some(revision));
    waited
}

fn comparisons(world: &World) -> usize {
    world.etcd.requests().iter().filter(|request| request.from == CLIENT && &*request.method == "Txn").count()
}

#[test]
fn each_wait_takes_one_read_and_one_report_also_back_to_back() {
    for each_way in [ms(0), ms(10)] {
        on_cluster(move |world| {
            let _far = Condition::Delay { host: CLIENT, each_way }.impose();
            let mirror = settled_mirror(world, &client_of(world, &[1]));
            assert_eq!([(); 5].map(|()| time_to_confirm(world, &mirror)), [4 * each_way; 5]);
            // Without a write, the read is enough.
            assert_eq!(timed(|| mirror.sync().wait().expect("current")).1, 2 * each_way);
            sleep(ms(100));
            assert_eq!([Read, Other].map(|kind| times_of(world, kind).len()), [6, 5]);
        });
    }
}

#[test]
fn waits_share_a_read_but_not_one_that_was_sent_before_them() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(10) }.impose();
        let mirror = Rc::new(settled_mirror(world, &client_of(world, &[1])));
        let start = || {
            let mirror = mirror.clone();
            Process::current().spawn_thread(move || mirror.sync().wait().map(|()| mirror.revision()).expect("current"))
        };
        let early = start();
        sleep(ms(15));
        let revision = write(world, "after the read").cast_signed();
        let late = [(); 20].map(|()| start());
        assert_eq!((early.join(), late.map(|thread| thread.join())), (Some(revision - 1), [Some(revision); 20]));
        assert_eq!([Read, Other].map(|kind| times_of(world, kind).len()), [2, 1]);
    });
}

#[test]
fn a_withheld_report_is_requested_again_before_a_large_mirror_is_compared() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        (0..500).for_each(|number| _ = client.kv().put(format!("m/{number}"), "").wait().expect("a put"));
        let (mirror, mut withheld) = (settled_mirror(world, &client), 0..2);
        treat(world, move |_, asked| if asked == Other && withheld.next().is_some() { Ignore } else { Serve });
        assert_eq!((time_to_confirm(world, &mirror), comparisons(world)), (ms(2 + 4), 0));
    });
}

#[test]
fn a_small_mirror_among_many_watches_is_compared() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let _others: Vec<_> = (0..101).map(|_| client.mirror("other/").expect("a mirror")).collect();
        time_to_confirm(world, &settled_mirror(world, &client));
        assert_eq!((comparisons(world), times_of(world, Other).len()), (1, 0));
    });
}

#[test]
fn a_mirror_is_compared_if_its_server_is_old_or_never_reports() {
    for (version, progress_requests) in [(Version::V3_5_5, 0), (Version::V3_7_4, 9)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let mirror = settled_mirror(world, &client_of(world, &[1]));
            treat_at(world, &[1], Other, Ignore);
            assert_eq!((time_to_confirm(world, &mirror), comparisons(world)), (ms(2), 1));
            sleep(ms(1100));
            assert_eq!(times_of(world, Other).len(), progress_requests);
        });
    }
}
