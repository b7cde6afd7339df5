//! What `--follow` needs of the system: open files for its watches, and a signal to stop.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use crate::failure::Result;

/// v2 needs a connection for each watch.
#[cfg(unix)]
pub fn make_room_for_watches(count: usize) -> Result<()> {
    use nix::sys::resource::{Resource, getrlimit, rlim_t, setrlimit};

    /// For the standard streams, the other connections, and the library's own descriptors.
    const OTHER_FILES: rlim_t = 128;
    const LEAST_OTHER_FILES: rlim_t = 16;

    let watches = count as rlim_t;
    let needed = watches + OTHER_FILES;
    let Ok((soft_limit, hard_limit)) = getrlimit(Resource::RLIMIT_NOFILE) else { return Ok(()) };
    if soft_limit >= needed {
        return Ok(());
    }
    let raised = needed.min(hard_limit);
    if raised >= watches + LEAST_OTHER_FILES && setrlimit(Resource::RLIMIT_NOFILE, raised, hard_limit).is_ok() {
        return Ok(());
    }
    Err(crate::failure::Failure::usage(format_args!(
        "migrate: --follow needs about {needed} open files for {count} paths, which is above this process's limit\n\
         Raise the limit with ulimit -n, or share the paths among several followers."
    )))
}

/// Windows has no such limit.
#[cfg(windows)]
pub fn make_room_for_watches(_: usize) -> Result<()> {
    Ok(())
}

/// From now on, the first SIGINT or SIGTERM only sets `stop`. The next one ends the program, since the last pass can be long.
#[cfg(unix)]
pub fn catch_stop(stop: &Arc<AtomicBool>) -> io::Result<()> {
    use libc::{SIGINT, SIGTERM};
    use signal_hook::flag;

    // Ctrl-C also ends the reader of a pipe, such as tee, and the last pass must still run.
    crate::signals::outlive_the_reader();
    // A script's background command ignores SIGINT, so that Ctrl-C ends only the foreground one.
    let signals: &[_] = if crate::unix::is_ignored(SIGINT) { &[SIGTERM] } else { &[SIGINT, SIGTERM] };
    for signal in signals {
        flag::register_conditional_default(*signal, stop.clone())?;
        flag::register(*signal, stop.clone())?;
    }
    Ok(())
}

/// From now on, Ctrl-C only sets `stop`.
#[cfg(windows)]
pub fn catch_stop(stop: &Arc<AtomicBool>) -> io::Result<()> {
    let stop = stop.clone();
    ctrlc::set_handler(move || stop.store(true, std::sync::atomic::Ordering::Relaxed)).map_err(io::Error::other)
}
