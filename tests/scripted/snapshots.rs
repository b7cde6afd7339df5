//! A snapshot is complete or absent, whatever happens to its stream.

use std::cell::RefCell;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::{fs, thread};

use etcd_client::testing::messages::SnapshotResponse;
use etcd_client::{Client, Context, Error, ErrorKind};
use etcd_test_clients::{client, config, ms};
use etcd_test_support::{GrpcReply, PrivateDir, ScriptedGrpc, wait_until};
use prost::Message;
use ring::digest::{SHA256, digest};

const DATABASE_LEN: usize = 1024;

fn content() -> Vec<u8> {
    let database: Vec<u8> = (0..251).cycle().take(DATABASE_LEN).collect();
    [&database, digest(&SHA256, &database).as_ref()].concat()
}

/// The chunks of a stream, without its end.
fn stream(content: &[u8], chunk_len: usize) -> GrpcReply {
    let mut remaining = DATABASE_LEN;
    content.chunks(chunk_len).fold(GrpcReply::head(), |reply, chunk| {
        remaining = remaining.saturating_sub(chunk.len());
        reply.data(&SnapshotResponse { remaining_bytes: remaining as u64, blob: chunk.to_vec().into() }.encode_to_vec())
    })
}

fn save(client: &Client, server: &ScriptedGrpc, path: &Path) -> Result<(), Error> {
    client.maintenance().snapshot(&server.endpoint(), path, &Context::new(), |_, _| ())
}

/// The permissions of each file.
fn modes(directory: &PrivateDir) -> Vec<u32> {
    let files = fs::read_dir(directory.path()).expect("a directory").flatten();
    files.map(|file| file.metadata().expect("a file").permissions().mode() & 0o777).collect()
}

#[test]
fn the_file_is_private_and_gets_its_name_last() {
    let (server, directory) = (ScriptedGrpc::always(stream(&content(), 512).status(0, "")), PrivateDir::on_disk());
    let (client, path) = (client(&server.endpoint()), directory.path().join("a.db"));
    let caller = thread::current().id();
    let reports = RefCell::new(Vec::new());
    let progress = |received, remaining| {
        assert_eq!((thread::current().id(), path.exists(), modes(&directory)), (caller, false, vec![0o600]));
        assert_eq!(
            client.maintenance().alarms().wait().expect_err("inside a callback").kind(),
            ErrorKind::WouldDeadlock
        );
        reports.borrow_mut().push((received, remaining));
    };
    client.maintenance().snapshot(&server.endpoint(), &path, &Context::new(), progress).expect("saved");
    assert_eq!(reports.into_inner(), [(512, 544), (1024, 32), (1056, 0)]);
    assert_eq!(modes(&directory), [0o600]);
}

#[test]
fn chunks_may_have_any_size() {
    let directory = PrivateDir::on_disk();
    let path = directory.path().join("a.db");
    for chunk_len in [1, 31, 32, 33, 1030, 2000] {
        fs::write(&path, "old").expect("written");
        let server = ScriptedGrpc::always(stream(&content(), chunk_len).status(0, ""));
        save(&client(&server.endpoint()), &server, &path).expect("saved");
        assert_eq!(fs::read(&path).expect("a file"), content());
    }
}

// tokio stops waking a task that has taken 128 messages from its channels without yielding.
#[test]
fn a_task_of_a_rust_host_can_save_many_chunks() {
    let saving = thread::spawn(|| {
        let (server, directory) = (ScriptedGrpc::always(stream(&content(), 1).status(0, "")), PrivateDir::on_disk());
        let (client, path) = (client(&server.endpoint()), directory.path().join("a.db"));
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        runtime.block_on(async { save(&client, &server, &path) }).expect("saved");
    });
    wait_until("the snapshot has ended", || saving.is_finished());
    saving.join().expect("no panic");
}

#[test]
fn a_damaged_stream_leaves_the_old_file() {
    let (directory, mut flipped) = (PrivateDir::on_disk(), content());
    let path = directory.path().join("a.db");
    fs::write(&path, "old").expect("written");
    flipped[700] ^= 1;
    for (reply, status) in [
        (stream(&flipped, 512).status(0, ""), ErrorKind::InvalidResponse),
        (stream(&content()[..DATABASE_LEN], 512).status(0, ""), ErrorKind::InvalidResponse),
        (stream(digest(&SHA256, b"").as_ref(), 512).status(0, ""), ErrorKind::InvalidResponse),
        (GrpcReply::head().data(b"\xff").status(0, ""), ErrorKind::InvalidResponse),
        (stream(&content()[..512], 512).close(), ErrorKind::Io),
        (stream(&content(), 512).status(14, "etcdserver: server stopped"), ErrorKind::HttpStatus),
    ] {
        let server = ScriptedGrpc::always(reply);
        let saved = save(&client(&server.endpoint()), &server, &path);
        assert_eq!(saved.expect_err("damaged").kind(), status);
        assert_eq!((fs::read(&path).expect("a file"), modes(&directory).len()), (b"old".to_vec(), 1));
    }
}

#[test]
fn cancelling_in_the_callback_leaves_nothing_though_the_stream_is_complete() {
    // With chunks of one byte, the stream is longer than the library's queue.
    for chunk_len in [1, 512] {
        let (server, directory) =
            (ScriptedGrpc::always(stream(&content(), chunk_len).status(0, "")), PrivateDir::on_disk());
        let (client, context, path) = (client(&server.endpoint()), Context::new(), directory.path().join("a.db"));
        let saved = client.maintenance().snapshot(&server.endpoint(), &path, &context, |_, _| context.cancel());
        assert_eq!((saved.expect_err("cancelled").kind(), modes(&directory)), (ErrorKind::Canceled, vec![]));
    }
}

#[test]
fn a_stalled_stream_ends_by_a_deadline_or_a_close_but_not_by_the_timeouts() {
    let (server, directory) = (ScriptedGrpc::always(stream(&content()[..512], 512)), PrivateDir::on_disk());
    let client = Client::new(config(&[server.endpoint()]).request_timeout(ms(1)).set("header_timeout", "1ms"))
        .expect("a client");
    let path = directory.path().join("a.db");
    let end_of = |context: &Context| {
        let saved = client.maintenance().snapshot(&server.endpoint(), &path, context, |_, _| ());
        saved.expect_err("stalled").kind()
    };
    thread::scope(|scope| {
        let unlimited = scope.spawn(|| end_of(&Context::new()));
        server.wait_for_calls(1);
        let limited = end_of(&Context::with_timeout(ms(100)));
        client.close(ms(30_000)).expect("closed");
        assert_eq!((limited, unlimited.join().expect("no panic")), (ErrorKind::DeadlineExceeded, ErrorKind::Closed));
    });
    assert!(modes(&directory).is_empty());
}

#[test]
fn an_unusable_path_is_refused_before_anything_is_sent() {
    let (server, directory) = (ScriptedGrpc::always(GrpcReply::head().close()), PrivateDir::on_disk());
    for path in ["".into(), directory.path().to_owned(), directory.path().join("no/a.db"), directory.path().join("a/")]
    {
        let saved = save(&client(&server.endpoint()), &server, &path);
        assert_eq!(saved.expect_err("unusable").kind(), ErrorKind::InvalidArgument);
    }
    assert_eq!(server.connections(), 0);
}
