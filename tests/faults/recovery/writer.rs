//! The independent writer of what is watched: plain requests to members that no fault is at.

use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use etcd_test_support::Laboratory;
use serde_json::{Value, json};

use crate::record::{Written, now};

/// The two stores of one etcd: what is written to one cannot be watched in the other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Store {
    V2,
    V3,
}

/// Between the beginnings of two writes.
const PACE: Duration = Duration::from_millis(100);
/// Of a write that waits for an election, another one after it is of more use than its answer.
const PATIENCE: Duration = Duration::from_secs(1);

pub(crate) struct Writer {
    shared: Arc<Shared>,
    /// None when it has ended.
    thread: Option<JoinHandle<()>>,
}

#[derive(Debug, Default)]
struct Shared {
    /// The member that is not asked; locked for reading by a write on its way.
    avoided: RwLock<Option<usize>>,
    stopped: AtomicBool,
    written: Mutex<Vec<(Store, Written)>>,
}

impl Writer {
    /// Writes below a directory, from the client's machine.
    pub(crate) fn start(laboratory: &Laboratory, dir: &str) -> Writer {
        let shared = Arc::new(Shared::default());
        let endpoints = laboratory.endpoints();
        let members = endpoints.iter().map(|endpoint| {
            let address = endpoint.strip_prefix("http://").expect("a plain endpoint");
            address.parse().expect("an address and a port")
        });
        let (members, for_thread): (Vec<SocketAddr>, _) = (members.collect(), Arc::clone(&shared));
        let key = format!("{dir}/written/key");
        let start = || thread::spawn(move || write_all(&for_thread, &members, &key));
        Writer { thread: Some(laboratory.in_client_namespace(start)), shared }
    }

    /// From now on no write goes to that member, and none is on its way to it.
    pub(crate) fn avoid(&self, member: usize) {
        *self.shared.avoided.write().unwrap_or_else(PoisonError::into_inner) = Some(member);
    }

    /// What has been acknowledged so far.
    pub(crate) fn written(&self, store: Store) -> Vec<Written> {
        let written = self.shared.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.iter().filter(|(written_to, _)| *written_to == store).map(|(_, write)| write.clone()).collect()
    }

    /// Writes no more; what has been written can still be asked for.
    pub(crate) fn stop(&mut self) {
        self.shared.stopped.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            thread.join().expect("no panic of the writer");
        }
    }
}

fn write_all(shared: &Shared, members: &[SocketAddr], key: &str) {
    for number in (0_usize..).take_while(|_| !shared.stopped.load(Ordering::Relaxed)) {
        let next = Instant::now() + PACE;
        let value = number.to_string();
        let avoided = shared.avoided.read().unwrap_or_else(PoisonError::into_inner);
        let choice = (0..members.len()).filter(|member| Some(*member) != *avoided).collect::<Vec<_>>();
        for store in [Store::V2, Store::V3] {
            // What is not acknowledged is not counted, whatever became of it.
            if let Ok(Some(index)) = set(members[choice[number % choice.len()]], store, key, &value) {
                let written = Written { index, value: value.clone(), at: now() };
                shared.written.lock().unwrap_or_else(PoisonError::into_inner).push((store, written));
            }
        }
        drop(avoided);
        thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

/// The index of the write, if it was acknowledged.
pub(crate) fn set(member: SocketAddr, store: Store, key: &str, value: &str) -> io::Result<Option<u64>> {
    let (request, body) = match store {
        Store::V2 => (
            format!("PUT /v2/keys{key} HTTP/1.0\r\nContent-Type: application/x-www-form-urlencoded"),
            format!("value={value}"),
        ),
        Store::V3 => (
            "POST /v3/kv/put HTTP/1.0\r\nContent-Type: application/json".to_owned(),
            json!({"key": STANDARD.encode(key), "value": STANDARD.encode(value)}).to_string(),
        ),
    };
    let mut stream = TcpStream::connect_timeout(&member, PATIENCE)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    // HTTP/1.0: no chunks, and the answer ends where the connection does.
    write!(stream, "{request}\r\nHost: {member}\r\nContent-Length: {}\r\n\r\n{body}", body.len())?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let Some((head, body)) = answer.split_once("\r\n\r\n") else { return Ok(None) };
    let is_done = head.split(' ').nth(1).is_some_and(|status| status == "200" || status == "201");
    let body: Value = serde_json::from_str(body).unwrap_or_default();
    // v3 writes its numbers as text.
    let revision = body["header"]["revision"].as_str().and_then(|revision| revision.parse().ok());
    Ok(body["node"]["modifiedIndex"].as_u64().or(revision).filter(|_| is_done))
}
