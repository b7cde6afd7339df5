//! Listings of large directories. `ETCD_LISTED_CHILDREN=100000` makes them as large as they are said to stay fast.

use std::io::Write;
use std::time::Instant;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use etcd_client::Protocol;
use etcd_client::keys::{GetOptions, Node};
use etcd_test_clients::{KeysText, text};
use etcd_test_support::EtcdServer;
use serde_json::{Value, json};

use crate::inexact::node;
use crate::native;
use crate::random::number;
use crate::stores::client;

/// Puts in one transaction: etcd takes 128.
const AT_ONCE: usize = 100;

fn put_all(endpoint: &str, keys: &[String]) {
    let put = |key: &String| json!({ "requestPut": { "key": BASE64_STANDARD.encode(key), "value": "eA==" } });
    for some in keys.chunks(AT_ONCE) {
        let puts: Vec<Value> = some.iter().map(put).collect();
        native::ask(endpoint, "/v3/kv/txn", &json!({ "success": puts }));
    }
}

#[test]
fn a_listing_of_many_children_has_each_once_in_order_and_reads_little_of_what_is_below_them() {
    let server = EtcdServer::builder().plain().without_auth().start();
    let client = client(&server.endpoint(), Protocol::V3);
    let children = usize::try_from(number("ETCD_LISTED_CHILDREN", 3000)).expect("a number");
    // One in a hundred is a directory, and one in ten of these is larger than a page.
    let is_directory = |child: usize| child % 100 == 50;
    let below = |child: usize| if child % 1000 == 50 { 1000 } else { 3 };
    let mut keys = vec!["/dir/".to_owned()];
    for child in 0..children {
        match is_directory(child) {
            true => keys.extend((0..below(child)).map(|file| format!("/dir/{child:06}/file-{file}"))),
            false => keys.push(format!("/dir/{child:06}")),
        }
        // Between a name and what is below it in the order of v3, and after it in that of v2.
        if is_directory(child) {
            keys.push(format!("/dir/{child:06}-beside"));
        }
    }
    put_all(&server.endpoint(), &keys);
    let list = |recursive| {
        let began = Instant::now();
        let options = GetOptions::new().recursive(recursive);
        let listing = client.keys().get_with("/dir", &options).wait().expect("a listing");
        let took = began.elapsed();
        let count = node(&listing).keys_text().len();
        let line = format!("{count} of {} keys listed in {took:?} (recursive: {recursive})\n", keys.len());
        // Past the capture of the test's output.
        let _ = std::io::stderr().write_all(line.as_bytes());
        listing
    };
    let listed = list(false);
    let listed = node(&listed);
    let mut expected: Vec<String> = (0..children).map(|child| format!("/dir/{child:06}")).collect();
    expected.extend((0..children).filter(|child| is_directory(*child)).map(|child| format!("/dir/{child:06}-beside")));
    expected.sort();
    assert_eq!(listed.children().map(|child| text(child.key())).collect::<Vec<_>>(), expected);
    assert!(
        listed.children().all(|child| child.children().next().is_none() && child.is_dir() == child.value().is_empty())
    );
    let all = list(true);
    let files = |node: Node<'_>| node.keys_text().iter().filter(|key| key.contains("/file-")).count();
    assert_eq!((files(listed), files(node(&all))), (0, keys.iter().filter(|key| key.contains("/file-")).count()));
}
