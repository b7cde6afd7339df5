//! Polls sockets on the calling thread, and reads them into uninitialised buffers.

use std::io;
use std::os::fd::{AsRawFd, RawFd};
use std::sync::Arc;
use std::time::Duration;

use tokio::io::ReadBuf;
use tokio::io::unix::AsyncFd;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Interest {
    Read,
    Write,
}

/// Whether a read waits for data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Waiting {
    No,
    ForAWhile,
}

/// A socket to poll, and whether it is ready.
#[repr(transparent)]
pub struct PollFd(libc::pollfd);

impl PollFd {
    pub fn new(descriptor: RawFd, interest: Interest) -> PollFd {
        let events = if interest == Interest::Read { libc::POLLIN } else { libc::POLLOUT };
        PollFd(libc::pollfd { fd: descriptor, events, revents: 0 })
    }

    pub fn is(&self, descriptor: RawFd, interest: Interest) -> bool {
        let wanted = PollFd::new(descriptor, interest).0;
        (self.0.fd, self.0.events) == (wanted.fd, wanted.events)
    }

    pub fn is_of(&self, descriptor: RawFd) -> bool {
        self.0.fd == descriptor
    }

    /// Marks the socket as ready when its state is unknown.
    fn assume_ready(&mut self) {
        self.0.revents = self.0.events;
    }

    /// Returns and clears the readiness. Hang-up and errors count as ready.
    pub fn take_ready(&mut self) -> bool {
        std::mem::take(&mut self.0.revents) != 0
    }
}

/// Has the current tokio runtime watch a descriptor, which `owner` must keep open for as long as it lives.
pub fn register<T: AsRawFd>(owner: Arc<T>, interest: tokio::io::Interest) -> Option<AsyncFd<Arc<T>>> {
    // SAFETY: the result keeps the owner alive, and so the descriptor open, until it has ended the registration.
    unsafe { AsyncFd::register_with_interest(owner, interest) }.ok()
}

/// Waits until a socket is ready, the timeout expires or a signal arrives. `None` waits indefinitely. If the poll
/// fails, all sockets are marked ready, so that the next I/O call finds their real state.
pub fn wait(wanted: &mut [PollFd], timeout: Option<Duration>) -> io::Result<()> {
    if system_wait(wanted, timeout) >= 0 {
        return Ok(());
    }
    let error = io::Error::last_os_error();
    if error.kind() == io::ErrorKind::Interrupted {
        return Ok(());
    }
    wanted.iter_mut().for_each(PollFd::assume_ready);
    Err(error)
}

#[cfg(any(target_os = "linux", target_os = "android"))]
fn system_wait(wanted: &mut [PollFd], timeout: Option<Duration>) -> i32 {
    let limit = timeout.map(|timeout| libc::timespec {
        // Converts through i32 (68 years) to avoid naming `time_t`, which libc deprecates on musl.
        tv_sec: i32::try_from(timeout.as_secs()).unwrap_or(i32::MAX).into(),
        tv_nsec: timeout.subsec_nanos().into(),
    });
    let limit = limit.as_ref().map_or(std::ptr::null(), std::ptr::from_ref);
    // SAFETY: pointer and length come from one slice of transparent `pollfd`s, and the limit outlives the call.
    unsafe { libc::ppoll(wanted.as_mut_ptr().cast(), wanted.len() as libc::nfds_t, limit, std::ptr::null()) }
}

/// Other systems wait in whole milliseconds, so the timeout is rounded up.
#[cfg(not(any(target_os = "linux", target_os = "android")))]
fn system_wait(wanted: &mut [PollFd], timeout: Option<Duration>) -> i32 {
    let milliseconds =
        timeout.map_or(-1, |timeout| i32::try_from(timeout.as_micros().div_ceil(1000)).unwrap_or(i32::MAX));
    // SAFETY: pointer and length come from one slice of transparent `pollfd`s.
    unsafe { libc::poll(wanted.as_mut_ptr().cast(), wanted.len() as libc::nfds_t, milliseconds) }
}

/// Reads the available bytes; 0 means end of stream. Without data it returns `WouldBlock`, either immediately or after
/// the socket's read timeout.
pub fn receive(socket: &socket2::Socket, buffer: &mut ReadBuf<'_>, waiting: Waiting) -> io::Result<usize> {
    let flags = if waiting == Waiting::No { libc::MSG_DONTWAIT } else { 0 };
    // SAFETY: the kernel only writes to the buffer, so initialised bytes stay initialised.
    let received = socket.recv_with_flags(unsafe { buffer.unfilled_mut() }, flags)?;
    // SAFETY: the kernel has just written `received` bytes.
    unsafe { buffer.assume_init(received) };
    buffer.advance(received);
    Ok(received)
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::mem::MaybeUninit;
    use std::net::Shutdown;
    use std::os::fd::AsRawFd;
    use std::os::unix::net::UnixStream;
    use std::time::Instant;

    use super::*;

    #[test]
    fn readiness_or_the_timeout_ends_the_wait() {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair");
        let (read, write) = (Interest::Read, Interest::Write);
        let mut wanted = [PollFd::new(ours.as_raw_fd(), read)];
        let (began, pause) = (Instant::now(), Duration::from_millis(5));
        wait(&mut wanted, Some(pause)).expect("waited");
        assert!(began.elapsed() >= pause && !wanted[0].take_ready());
        assert!(wanted[0].is(ours.as_raw_fd(), read) && !wanted[0].is(ours.as_raw_fd(), write));
        theirs.write_all(b"news").expect("written");
        wait(&mut wanted, None).expect("waited");
        assert!(wanted[0].take_ready() && !wanted[0].take_ready());
    }

    #[test]
    fn what_was_received_is_in_the_buffer() {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair");
        let pause = Duration::from_millis(5);
        ours.set_read_timeout(Some(pause)).expect("set");
        let socket = socket2::Socket::from(std::os::fd::OwnedFd::from(ours));
        let mut space = [MaybeUninit::uninit(); 16];
        let mut buffer = ReadBuf::uninit(&mut space);
        let mut receive = |waiting| receive(&socket, &mut buffer, waiting).map_err(|error| error.kind());
        let began = Instant::now();
        assert_eq!(receive(Waiting::No), Err(io::ErrorKind::WouldBlock));
        assert_eq!(receive(Waiting::ForAWhile), Err(io::ErrorKind::WouldBlock));
        assert!(began.elapsed() >= pause);
        theirs.write_all(b"news").expect("written");
        // Dropping would not close the socket if another test forks at this moment.
        theirs.shutdown(Shutdown::Write).expect("ended");
        assert_eq!((receive(Waiting::ForAWhile), receive(Waiting::No)), (Ok(4), Ok(0)));
        assert_eq!(buffer.filled(), b"news");
    }
}
