//! Takes over a socket that the application has opened.

use std::io;
use std::mem::ManuallyDrop;
#[cfg(unix)]
use std::os::fd::FromRawFd;
#[cfg(windows)]
use std::os::windows::io::FromRawSocket;

use socket2::Socket;

/// Fails, and closes nothing, if `number` is not a socket: a 0 that was meant as a status must not close the input.
///
/// # Safety
/// If `number` is a socket, nobody else uses or closes it from now on.
pub unsafe fn take(number: u64) -> io::Result<Socket> {
    #[cfg(unix)]
    let socket = {
        let descriptor = number.try_into().map_err(|_| io::ErrorKind::InvalidInput)?;
        // SAFETY: it is not negative, and is closed only if it proves to be a socket, which the caller gives up.
        ManuallyDrop::new(unsafe { Socket::from_raw_fd(descriptor) })
    };
    #[cfg(windows)]
    let socket = {
        // INVALID_SOCKET has all bits set, so it does not fit.
        let handle = isize::try_from(number).map_err(|_| io::ErrorKind::InvalidInput)?;
        // SAFETY: it is not INVALID_SOCKET, and is closed only if it proves to be a socket, which the caller gives up.
        ManuallyDrop::new(unsafe { Socket::from_raw_socket(handle as _) })
    };
    socket.r#type()?;
    Ok(ManuallyDrop::into_inner(socket))
}
