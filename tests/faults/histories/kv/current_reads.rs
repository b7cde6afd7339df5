//! Current reads of a distant mirror, beside a writer that is near the server. A client hears of its own writes and of
//! their events at nearly the same time, so only the writes of another show a read that is a little too old.

use std::thread;
use std::time::Duration;

use etcd_client::kv::OpResponse;
use etcd_client::{Client, Context, Result};
use etcd_test_checker::Clock;
use etcd_test_checker::transactions::{Call, History, Request, check};
use etcd_test_clients::{PATIENT, config};
use etcd_test_load::kv_calls::{self, KvCalls};
use etcd_test_load::kv_requests::{KEYS, Requests};
use etcd_test_support::relay::Mode;
use etcd_test_support::{EtcdServer, Relay};

use super::load::entries_below;
use crate::settings::Seed;

const CALLS: KvCalls = KvCalls("mirrored/");
const DELAY_MS: u64 = 40;
const READERS: u64 = 24;
const READS: usize = 4;

#[test]
fn readers_that_share_a_question_miss_no_write_of_another_client() {
    let server = EtcdServer::builder().enable_v2(false).plain().start();
    let relay = Relay::to(server.endpoint());
    relay.set_mode(Mode::Slow { delay: Duration::from_millis(DELAY_MS), bytes_per_second: 10_000_000 });
    let [near, distant] = [server.endpoint(), relay.endpoint()]
        .map(|endpoint| Client::new(config(&[endpoint]).request_timeout(PATIENT)).expect("a client"));
    let (mirror, seed, clock) = (distant.mirror(CALLS.0).expect("a mirror"), Seed::choose("reads"), Clock::start());
    let record = |request: Request, call: &dyn Fn(&Request) -> Result<OpResponse>| {
        let (start, result) = (clock.now(), call(&request));
        Call { start, end: clock.now(), request, outcome: kv_calls::outcome(result).expect("no refusal") }
    };
    let read = &|reader: u64| {
        let mut random = seed.sequence(reader);
        let read_once = |_| {
            // The readers of one question return together, and this spreads them over the next few round trips.
            thread::sleep(Duration::from_millis(random.below(10 * DELAY_MS)));
            let context = Context::with_timeout(PATIENT);
            record(Request::Get { keys: 0..KEYS, revision: 0 }, &|_| {
                Ok(CALLS.read_current(&mirror, &context, &(0..KEYS)).expect("a current read"))
            })
        };
        (0..READS).map(read_once).collect::<Vec<_>>()
    };
    let (mut calls, mut requests) = (Vec::new(), Requests::new(seed.sequence(READERS), 0));
    thread::scope(|scope| {
        let readers: Vec<_> = (0..READERS).map(|reader| scope.spawn(move || read(reader))).collect();
        while !readers.iter().all(|reader| reader.is_finished()) {
            calls.push(record(requests.choose(), &|request| CALLS.run(near.kv(), None, request)));
            // A revision without an event, of which the mirror has to learn in another way.
            near.kv().put("elsewhere", "").wait().expect("a put");
        }
        calls.extend(readers.into_iter().flat_map(|reader| reader.join().expect("no panic")));
    });
    let changes = entries_below(CALLS.0, server.oracle().v3().changes_after(1));
    let history = History { calls, changes, batches_transactions: false };
    println!("{:?}", check(&history).unwrap_or_else(|violation| panic!("{violation}")));
}
