//! Signals pending work to an event loop, through a readable descriptor or, on Windows, an event object.

/// An eventfd on Linux.
#[cfg(any(target_os = "linux", target_os = "android"))]
mod system {
    use std::fs::File;
    use std::io::{Read, Write};
    use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};

    pub struct Readiness(File);

    impl Readiness {
        /// None when the process has no descriptor left.
        pub fn new() -> Option<Readiness> {
            // SAFETY: takes no pointers.
            let descriptor = unsafe { libc::eventfd(0, libc::EFD_CLOEXEC | libc::EFD_NONBLOCK) };
            // SAFETY: the descriptor is new and has no other owner.
            (descriptor >= 0).then(|| Readiness(unsafe { OwnedFd::from_raw_fd(descriptor) }.into()))
        }

        pub fn descriptor(&self) -> i32 {
            self.0.as_raw_fd()
        }

        pub fn raise(&self) {
            let _ = (&self.0).write(&1u64.to_ne_bytes());
        }

        /// One read resets the counter.
        pub fn lower(&self) {
            let _ = (&self.0).read(&mut [0; 8]);
        }
    }
}

/// A pipe on other Unix systems.
#[cfg(all(unix, not(any(target_os = "linux", target_os = "android"))))]
mod system {
    use std::io::{PipeReader, PipeWriter, Read, Write};
    use std::os::fd::AsRawFd;

    pub struct Readiness(PipeReader, PipeWriter);

    impl Readiness {
        /// None when the process has no descriptor left.
        pub fn new() -> Option<Readiness> {
            let (reader, writer) = std::io::pipe().ok()?;
            for descriptor in [reader.as_raw_fd(), writer.as_raw_fd()] {
                // SAFETY: takes no pointers, and the descriptor is ours.
                unsafe { libc::fcntl(descriptor, libc::F_SETFL, libc::O_NONBLOCK) };
            }
            Some(Readiness(reader, writer))
        }

        pub fn descriptor(&self) -> i32 {
            self.0.as_raw_fd()
        }

        pub fn raise(&self) {
            let _ = (&self.1).write(&[1]);
        }

        pub fn lower(&self) {
            while matches!((&self.0).read(&mut [0; 64]), Ok(64)) {}
        }
    }
}

/// An event object on Windows. It stays set until it is reset, as a descriptor stays readable.
#[cfg(windows)]
mod system {
    use std::os::windows::io::{AsRawHandle, FromRawHandle, OwnedHandle, RawHandle};
    use std::ptr;

    use windows_sys::Win32::System::Threading::{CreateEventW, ResetEvent, SetEvent};

    pub struct Readiness(OwnedHandle);

    impl Readiness {
        /// None when the system has no handle left.
        pub fn new() -> Option<Readiness> {
            // SAFETY: no name, and without attributes: child processes do not inherit it.
            let event = unsafe { CreateEventW(ptr::null(), 1, 0, ptr::null()) };
            // SAFETY: the handle is new and has no other owner.
            (!event.is_null()).then(|| Readiness(unsafe { OwnedHandle::from_raw_handle(event) }))
        }

        pub fn handle(&self) -> RawHandle {
            self.0.as_raw_handle()
        }

        pub fn raise(&self) {
            // SAFETY: `self` keeps the handle open.
            unsafe { SetEvent(self.handle()) };
        }

        pub fn lower(&self) {
            // SAFETY: `self` keeps the handle open.
            unsafe { ResetEvent(self.handle()) };
        }
    }
}

pub use system::Readiness;
