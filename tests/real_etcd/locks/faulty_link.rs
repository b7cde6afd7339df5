//! A TCP proxy that breaks the next request that contains a given text.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;

use etcd_test_support::Gate;

pub(super) enum Fault {
    /// Closes the connection after so many bytes of the request.
    CutRequest(usize),
    /// Closes it after so many bytes of the response.
    CutResponse(usize),
    /// Closes the client's side at once. The request reaches the server when the gate opens.
    Delay(Gate),
}

#[derive(Default)]
struct State {
    fault: Option<(&'static str, Fault)>,
    clients: Vec<Arc<TcpStream>>,
    is_down: bool,
}

pub(super) struct FaultyLink {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
}

impl FaultyLink {
    pub(super) fn to(port: u16) -> FaultyLink {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let link = FaultyLink { address: listener.local_addr().expect("an address"), state: Arc::default() };
        let state = link.state.clone();
        thread::spawn(move || {
            for client in listener.incoming().flatten().map(Arc::new) {
                let mut locked = state.lock().expect("no panic");
                if !locked.is_down {
                    locked.clients.push(client.clone());
                    let state = state.clone();
                    thread::spawn(move || serve(&client, port, &state));
                }
            }
        });
        link
    }

    pub(super) fn endpoint(&self) -> String {
        format!("http://{}", self.address)
    }

    pub(super) fn break_next(&self, text: &'static str, fault: Fault) {
        self.state().fault = Some((text, fault));
    }

    /// Closes all connections, and new ones while it is down.
    pub(super) fn set_down(&self, is_down: bool) {
        let mut state = self.state();
        state.is_down = is_down;
        state.clients.drain(..).for_each(|client| _ = client.shutdown(Shutdown::Both));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }
}

impl Drop for FaultyLink {
    fn drop(&mut self) {
        self.set_down(true);
    }
}

fn serve(client: &TcpStream, port: u16, state: &Mutex<State>) {
    let server = &TcpStream::connect((Ipv4Addr::LOCALHOST, port)).expect("the server");
    _ = (client.set_nodelay(true), server.set_nodelay(true));
    let response_limit = &AtomicUsize::new(usize::MAX);
    thread::scope(|scope| {
        scope.spawn(|| forward_responses(server, client, response_limit));
        forward_requests(client, server, response_limit, state);
    });
}

fn forward_requests(
    mut client: &TcpStream,
    mut server: &TcpStream,
    response_limit: &AtomicUsize,
    state: &Mutex<State>,
) {
    let mut buffer = [0; 16 << 10];
    while let Ok(count @ 1..) = client.read(&mut buffer) {
        let bytes = &buffer[..count];
        let contains = |text: &str| bytes.windows(text.len()).any(|window| window == text.as_bytes());
        let fault = state.lock().expect("no panic").fault.take_if(|(text, _)| contains(text));
        match fault.map(|(_, fault)| fault) {
            Some(Fault::CutRequest(limit)) if limit <= count => {
                _ = (client.shutdown(Shutdown::Both), server.write_all(&bytes[..limit]));
                break;
            }
            Some(Fault::CutResponse(limit)) => response_limit.store(limit, Ordering::SeqCst),
            Some(Fault::Delay(gate)) => {
                _ = client.shutdown(Shutdown::Both);
                gate.wait();
                // The server's side stays open, or etcd would cancel the request.
                return server.write_all(bytes).expect("the server reads");
            }
            Some(Fault::CutRequest(_)) | None => {}
        }
        _ = server.write_all(bytes);
    }
    _ = server.shutdown(Shutdown::Both);
}

fn forward_responses(mut server: &TcpStream, mut client: &TcpStream, limit: &AtomicUsize) {
    let mut buffer = [0; 16 << 10];
    while let Ok(count @ 1..) = server.read(&mut buffer) {
        let allowed = limit.fetch_sub(count, Ordering::SeqCst);
        _ = client.write_all(&buffer[..count.min(allowed)]);
        if allowed <= count {
            break;
        }
    }
    _ = client.shutdown(Shutdown::Both);
}
