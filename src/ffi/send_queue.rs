//! Asks the kernel how much of what was written to a socket the peer has yet to acknowledge.

/// In bytes, or 0 if the kernel does not tell.
#[cfg(any(target_os = "linux", target_os = "android"))]
pub fn length(socket: &socket2::Socket) -> usize {
    use std::os::fd::AsRawFd;

    let mut length: libc::c_int = 0;
    // SAFETY: the socket is open, and this request writes one int. For a socket, TIOCOUTQ is SIOCOUTQ.
    unsafe { libc::ioctl(socket.as_raw_fd(), libc::TIOCOUTQ, &raw mut length) };
    usize::try_from(length).unwrap_or(0)
}

/// Other systems have smaller send buffers, so what they accept is a fair measure of what has arrived.
#[cfg(not(any(target_os = "linux", target_os = "android")))]
pub fn length(_socket: &socket2::Socket) -> usize {
    0
}
