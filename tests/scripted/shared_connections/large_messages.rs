//! A large message on a slow link does not hold up small calls. Here the link stops until the small calls are done.

use etcd_client::testing::messages::{KeyValue, RangeResponse, ResponseHeader};
use etcd_test_clients::ValueText;
use etcd_test_support::scripted_grpc::frame::{Frame, PING, SETTINGS, WINDOW_UPDATE};
use etcd_test_support::{Gate, GrpcCall, GrpcReply, ScriptedGrpc, wait_until};
use prost::Message;

use super::{after, answer, assert_get, calls_with, connected, mentions, on_threads, promptly};

const LARGE: usize = 1 << 20;

/// Stops after 160 KiB. The acknowledgement of its ping shows that the client has read them.
fn large_answer(call: &GrpcCall, link: &Gate) -> GrpcReply {
    let kvs = vec![KeyValue { key: "large".into(), value: vec![b'v'; LARGE].into(), ..KeyValue::default() }];
    let header = Some(ResponseHeader { revision: 30, ..ResponseHeader::default() });
    let response = RangeResponse { header, kvs, ..RangeResponse::default() };
    let frames = GrpcReply::message(&response.encode_to_vec()).frames(call.stream);
    let (start, rest) = frames.split_at(11);
    // After whole frames, the server keeps reading while it waits.
    let add = |reply: GrpcReply, bytes: &Vec<u8>| reply.frame(Frame::read(&mut &bytes[..]).expect("a frame"));
    let waiting = start.iter().fold(GrpcReply::silence(), add).frame(Frame::new(PING, 0, 0, [0; 8])).wait(link);
    rest.iter().fold(waiting, add)
}

#[test]
fn small_calls_pass_a_large_answer() {
    let link = Gate::new();
    let slow = link.clone();
    let server =
        ScriptedGrpc::by(move |call| if mentions(call, "large") { large_answer(call, &slow) } else { answer(call) });
    let client = connected(&server);
    let get_large = |_| assert_eq!(client.kv().get("large").wait().expect("an answer").value_text().len(), LARGE);
    on_threads(1, get_large, || {
        wait_until("the client has read the start", || server.pongs() == 1);
        promptly(|| assert_get(&client, "small"));
        link.open();
    });
    assert_ne!(calls_with(&server, "small")[0].connection, calls_with(&server, "large")[0].connection);
}

#[test]
fn flow_control_limits_how_much_of_a_large_answer_precedes_a_waiting_call() {
    wait_until("a round with both calls on one connection", || {
        let link = Gate::new();
        let slow = link.clone();
        let server = ScriptedGrpc::by(move |call| match call {
            _ if mentions(call, "large") => large_answer(call, &slow),
            _ if mentions(call, "small") => after(&slow, answer(call)),
            _ => answer(call),
        });
        let (client, mut updates, mut settings) = (connected(&server), Vec::new(), Vec::new());
        let get = |number: usize| {
            server.wait_for_calls(1 + number);
            client.kv().get(["small", "large"][number]).wait().expect("an answer");
        };
        on_threads(2, get, || {
            wait_until("the client has read the start", || server.pongs() == 1);
            updates = server.frames(WINDOW_UPDATE);
            settings = server.frames(SETTINGS);
            link.open();
        });
        let increment = |update: &Frame| u32::from_be_bytes(update.payload[..].try_into().expect("four bytes"));
        let granted: u32 = updates.iter().filter(|update| update.stream != 0).map(increment).sum();
        let is_shared = server.connections() == 1;
        assert!(!is_shared || granted <= 160 << 10, "the window grew by {granted} bytes");
        let changes = settings.iter().filter(|frame| !frame.payload.is_empty()).count();
        assert!(!is_shared || changes == 1, "the window of all streams was changed");
        is_shared
    });
}

#[test]
fn small_calls_pass_a_large_request() {
    let (link, has_begun) = (Gate::new(), Gate::new());
    let (slow, begins) = (link.clone(), has_begun.clone());
    let stop_reading = move |call: &GrpcCall| {
        if call.method.ends_with("/Put") {
            begins.open();
            slow.wait();
        }
        None
    };
    let server = ScriptedGrpc::hasty(stop_reading, answer);
    let client = connected(&server);
    let put_large = |_| drop(client.kv().put("large", vec![b'v'; LARGE]).wait().expect("an answer"));
    on_threads(1, put_large, || {
        has_begun.wait();
        promptly(|| assert_get(&client, "small"));
        link.open();
    });
}
