//! The server's end of TLS in front of a server that speaks none, whatever it speaks.

use std::io::{self, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use rustls::{HandshakeKind, ServerConfig};

use crate::gate::wait_for_any;
use crate::scripted_server::{send_fin, send_reset};
use crate::tls_server::{RawServer, TlsStream};
use crate::waiting::wait_until;

/// Each connection that has shown the right certificates is carried on to the target.
pub struct TlsFront {
    server: RawServer,
    handshakes: Arc<Mutex<Vec<HandshakeKind>>>,
    ended: Arc<AtomicUsize>,
}

impl TlsFront {
    /// It ends a connection when the target does, and says so in TLS only if it is told to.
    pub fn start(target: SocketAddr, config: ServerConfig, says_goodbye: bool) -> Self {
        let (handshakes, ended) = (Arc::<Mutex<Vec<_>>>::default(), Arc::<AtomicUsize>::default());
        let (made, ends) = (handshakes.clone(), ended.clone());
        let server = RawServer::tls(config, move |_, mut client| {
            if client.conn.complete_io(&mut client.sock).is_err() {
                return;
            }
            made.lock().expect("lock").extend(client.conn.handshake_kind());
            let target = TcpStream::connect(target).expect("the target");
            match carry(&mut client, &target) {
                Ok(()) => {
                    if says_goodbye {
                        client.conn.send_close_notify();
                        let _ = client.conn.write_tls(&mut client.sock);
                    }
                    send_fin(&client.sock);
                }
                Err(_) => send_reset(&client.sock),
            }
            let _ = target.shutdown(Shutdown::Both);
            ends.fetch_add(1, Ordering::SeqCst);
        });
        Self { server, handshakes, ended }
    }

    /// `https://127.0.0.1:PORT`
    pub fn endpoint(&self) -> String {
        self.server.https()
    }

    /// The address itself.
    pub fn address(&self) -> SocketAddr {
        self.server.address()
    }

    /// How many connections were accepted so far.
    pub fn connections(&self) -> usize {
        self.server.connections()
    }

    /// Blocks until so many connections have ended, and the clients' kernels know it.
    pub fn wait_for_ended(&self, count: usize) {
        wait_until(&format!("the end of {count} connections"), || self.ended.load(Ordering::SeqCst) >= count);
    }

    /// Of which kind the handshakes were that have succeeded.
    pub fn handshakes(&self) -> Vec<HandshakeKind> {
        self.handshakes.lock().expect("lock").clone()
    }
}

/// Until one of the two closes; an error where one of them breaks.
fn carry(client: &mut TlsStream, mut target: &TcpStream) -> io::Result<()> {
    let mut buffer = [0; 16 << 10];
    loop {
        // Something may have come with the end of the handshake.
        loop {
            match client.conn.reader().read(&mut buffer) {
                Ok(0) => return Ok(()),
                Ok(count) => target.write_all(&buffer[..count])?,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) => return Err(error),
            }
        }
        let came = wait_for_any(&[(client.sock.as_fd(), libc::POLLIN), (target.as_fd(), libc::POLLIN)], None);
        if came[0] != 0 {
            if client.conn.read_tls(&mut client.sock)? == 0 {
                return Ok(());
            }
            client.conn.process_new_packets().map_err(io::Error::other)?;
        }
        if came[1] != 0 {
            let count = target.read(&mut buffer)?;
            if count == 0 {
                return Ok(());
            }
            client.conn.writer().write_all(&buffer[..count])?;
        }
        while client.conn.wants_write() {
            client.conn.write_tls(&mut client.sock)?;
        }
    }
}
