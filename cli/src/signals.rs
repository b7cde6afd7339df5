//! Turns signals, or Ctrl-C on Windows, into the end of a context.

use std::io;

use etcd_client::Context;

/// The signals that a command catches.
#[derive(Clone, Copy)]
pub enum Signals {
    /// SIGINT and SIGTERM.
    Interrupting,
    /// Also SIGHUP and SIGQUIT, for a command that has to clean up.
    Ending,
}

/// Returns a context that the first of these signals cancels. From now on, they do not end the program.
pub fn catch(signals: Signals) -> io::Result<Context> {
    let context = Context::new();
    cancel_on(signals, context.clone())?;
    Ok(context)
}

#[cfg(unix)]
fn cancel_on(signals: Signals, context: Context) -> io::Result<()> {
    use libc::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};

    let mut numbers = match signals {
        Signals::Interrupting => vec![SIGINT],
        Signals::Ending => vec![SIGINT, SIGHUP, SIGQUIT],
    };
    // A script's background command ignores SIGINT, so that Ctrl-C ends only the foreground one. nohup ignores SIGHUP.
    numbers.retain(|number| !crate::unix::is_ignored(*number));
    numbers.push(SIGTERM);
    let mut arrivals = signal_hook::iterator::Signals::new(numbers)?;
    std::thread::Builder::new().spawn(move || {
        for _ in arrivals.forever() {
            context.cancel();
        }
    })?;
    Ok(())
}

#[cfg(windows)]
fn cancel_on(_: Signals, context: Context) -> io::Result<()> {
    ctrlc::set_handler(move || context.cancel()).map_err(io::Error::other)
}

/// From now on, a write to a pipe without a reader fails, and does not end the program. On Windows that is always so.
pub fn outlive_the_reader() {
    #[cfg(unix)]
    crate::unix::ignore(libc::SIGPIPE);
}
