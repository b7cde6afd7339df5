//! A socket on a lane. It makes its system calls directly and waits through the lane's `PollSet`. If the lane waits for
//! nothing else, as for nearly every response, the read itself blocks briefly, which takes one system call instead of
//! two.

use std::io;
use std::net::SocketAddr;
use std::os::fd::{AsRawFd, RawFd};
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use socket2::{Domain, Protocol, SockAddr, Socket, Type};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::driver::{MAX_BLOCKING_READ, READS_MAY_BLOCK};
use crate::ffi::poll;
use crate::ffi::poll::{Interest, Waiting};
use crate::rt::{clock, poll_set};

#[cfg(any(target_os = "linux", target_os = "android"))]
const SEND_FLAGS: i32 = libc::MSG_DONTWAIT | libc::MSG_NOSIGNAL;
#[cfg(not(any(target_os = "linux", target_os = "android")))]
const SEND_FLAGS: i32 = libc::MSG_DONTWAIT;

/// If `READS_MAY_BLOCK`, the socket is in blocking mode, and each operation that must not block passes `MSG_DONTWAIT`.
pub struct LaneSocket {
    socket: Arc<Socket>,
    /// The last read filled the buffer, so more data may be available.
    may_have_more: bool,
    is_shared: bool,
}

impl LaneSocket {
    pub async fn connect_tcp(address: SocketAddr) -> io::Result<LaneSocket> {
        let socket = Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP))?;
        connect(socket, &address.into()).await
    }

    pub async fn connect_unix(path: &Path) -> io::Result<LaneSocket> {
        connect(Socket::new(Domain::UNIX, Type::STREAM, None)?, &SockAddr::unix(path)?).await
    }

    /// Takes a socket that is connected already, and does not block.
    pub fn adopt(socket: Socket) -> io::Result<LaneSocket> {
        poll_set::clear_ready(socket.as_raw_fd());
        connected(socket.into())
    }

    pub fn socket(&self) -> &Socket {
        &self.socket
    }

    /// Prepares the socket for use by several lanes in turn: no read blocks, since others could not write meanwhile.
    pub fn share(&mut self) {
        self.is_shared = true;
    }

    fn wait_for_input<T>(&self) -> Poll<T> {
        if self.is_shared {
            return wait(&self.socket, Interest::Read);
        }
        poll_set::register_blocking_read(&self.socket);
        Poll::Pending
    }

    fn descriptor(&self) -> RawFd {
        self.socket.as_raw_fd()
    }
}

async fn connect(socket: Socket, address: &SockAddr) -> io::Result<LaneSocket> {
    let socket = Arc::new(socket);
    socket.set_nonblocking(true)?;
    poll_set::clear_ready(socket.as_raw_fd());
    #[cfg(target_vendor = "apple")]
    socket.set_nosigpipe(true)?;
    match socket.connect(address) {
        Ok(()) => {}
        Err(error) if error.raw_os_error() == Some(libc::EINPROGRESS) => {
            let descriptor = socket.as_raw_fd();
            std::future::poll_fn(|_| match poll_set::take_ready(descriptor, Interest::Write) {
                true => Poll::Ready(()),
                false => wait(&socket, Interest::Write),
            })
            .await;
            if let Some(error) = socket.take_error()? {
                return Err(error);
            }
        }
        Err(error) => return Err(error),
    }
    connected(socket)
}

fn connected(socket: Arc<Socket>) -> io::Result<LaneSocket> {
    if READS_MAY_BLOCK {
        socket.set_read_timeout(Some(MAX_BLOCKING_READ))?;
        socket.set_nonblocking(false)?;
    }
    Ok(LaneSocket { socket, may_have_more: false, is_shared: false })
}

fn wait<T>(socket: &Arc<Socket>, interest: Interest) -> Poll<T> {
    poll_set::register(socket, interest);
    Poll::Pending
}

impl AsyncRead for LaneSocket {
    /// Waits before the first read: a response takes time, so an immediate read would be a wasted system call.
    fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let waiting = if poll_set::may_block(this.descriptor()) { Waiting::ForAWhile } else { Waiting::No };
        let is_readable = this.may_have_more || poll_set::take_ready(this.descriptor(), Interest::Read);
        if waiting == Waiting::No && !is_readable {
            return this.wait_for_input();
        }
        loop {
            let capacity = buffer.remaining();
            let received = poll::receive(&this.socket, buffer, waiting);
            if waiting == Waiting::ForAWhile {
                clock::refresh();
            }
            match received {
                Ok(received) => {
                    this.may_have_more = received == capacity;
                    return Poll::Ready(Ok(()));
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted && waiting == Waiting::No => {}
                Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::Interrupted) => {
                    this.may_have_more = false;
                    return this.wait_for_input();
                }
                Err(error) => return Poll::Ready(Err(error)),
            }
        }
    }
}

impl AsyncWrite for LaneSocket {
    fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        loop {
            match self.socket.send_with_flags(bytes, SEND_FLAGS) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    return wait(&self.socket, Interest::Write);
                }
                result => return Poll::Ready(result),
            }
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(self.socket.shutdown(std::net::Shutdown::Write))
    }
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};
    use std::os::unix::net::UnixStream;
    use std::time::Duration;

    use super::*;
    use crate::rt::lane::driver::Driver;

    // Relies on the next socket reusing the descriptor that was just closed.
    #[cfg(target_os = "linux")]
    #[test]
    fn news_of_a_closed_socket_are_not_taken_for_those_of_the_next_one() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a listener");
        let address = listener.local_addr().expect("an address");
        socket2::SockRef::from(&listener).listen(0).expect("a short queue");
        let connect = || TcpStream::connect_timeout(&address, Duration::from_millis(200));
        let _in_the_queue: Vec<_> = std::iter::from_fn(|| connect().ok()).take(10).collect();
        let (ours, _theirs) = UnixStream::pair().expect("a pair");
        let mut ours = Some(Arc::new(Socket::from(ours)));
        let connecting = async {
            let mut has_waited = false;
            let one_iteration = std::future::poll_fn(|_| match std::mem::replace(&mut has_waited, true) {
                true => Poll::Ready(()),
                false => wait::<()>(ours.as_ref().expect("open"), Interest::Write),
            });
            one_iteration.await;
            drop(ours.take());
            clock::timeout(Duration::from_millis(100), LaneSocket::connect_tcp(address)).await.is_err()
        };
        let mut driver = Driver::new().expect("a driver");
        assert!(driver.block_on(|| connecting, Some(&mut |_| {})), "nobody has accepted it");
    }
}
