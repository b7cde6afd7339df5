//! The committed messages are those of the committed .proto file.

use std::fs;

#[test]
fn the_messages_are_made_of_the_proto_file() {
    let path = etcd_test_messages::folder().join("messages.rs");
    let generated = etcd_test_messages::generated().expect("etcd.proto compiles");
    if std::env::var_os("ETCD_CLIENT_WRITE_MESSAGES").is_some() {
        fs::write(&path, &generated).expect("written");
    }
    let committed = fs::read_to_string(&path).expect("messages.rs");
    assert!(
        committed == generated,
        "src/v3/wire/messages.rs is not that of etcd.proto; `make messages` writes it anew"
    );
}
