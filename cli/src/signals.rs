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
impl Signals {
    pub fn numbers(self) -> Vec<std::ffi::c_int> {
        use libc::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};

        let mut numbers = match self {
            Signals::Interrupting => vec![SIGINT],
            Signals::Ending => vec![SIGINT, SIGHUP, SIGQUIT],
        };
        // A script's background command ignores SIGINT, so that Ctrl-C ends only the foreground one. nohup ignores SIGHUP.
        numbers.retain(|number| !crate::unix::is_ignored(*number));
        numbers.push(SIGTERM);
        numbers
    }
}

/// Returns a flag that the handler of each signal sets, without the delay of a thread.
#[cfg(unix)]
pub fn flag(numbers: Vec<std::ffi::c_int>) -> io::Result<std::sync::Arc<std::sync::atomic::AtomicBool>> {
    let flag = std::sync::Arc::default();
    for number in numbers {
        signal_hook::flag::register(number, std::sync::Arc::clone(&flag))?;
    }
    Ok(flag)
}

#[cfg(unix)]
fn cancel_on(signals: Signals, context: Context) -> io::Result<()> {
    on_arrival(signals, move |_| context.cancel())
}

/// Lets `clean_up` run before one of these signals ends the program.
#[cfg(unix)]
pub fn before_the_end(clean_up: impl Fn() + Send + 'static) -> io::Result<()> {
    on_arrival(Signals::Ending, move |number| {
        clean_up();
        signal_hook::low_level::emulate_default_handler(number).ok();
    })
}

#[cfg(unix)]
fn on_arrival(signals: Signals, react: impl Fn(std::ffi::c_int) + Send + 'static) -> io::Result<()> {
    let mut arrivals = signal_hook::iterator::Signals::new(signals.numbers())?;
    std::thread::Builder::new().spawn(move || arrivals.forever().for_each(react))?;
    Ok(())
}

/// Lets `clean_up` run before Ctrl-C ends the program.
#[cfg(windows)]
pub fn before_the_end(clean_up: impl Fn() + Send + 'static) -> io::Result<()> {
    const STATUS_CONTROL_C_EXIT: u32 = 0xC000_013A;
    let end = move || {
        clean_up();
        std::process::exit(STATUS_CONTROL_C_EXIT.cast_signed());
    };
    ctrlc::set_handler(end).map_err(io::Error::other)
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
