//! `lock` and `elect`.
//!
//! A lock's program is run by a second process, the guard, which ends it before the lock can pass to somebody else. It
//! needs nothing from etcdc for that, which may have been stopped or killed: etcdc only keeps telling it how long the lock
//! is safe. `program.rs` is etcdc's side, `guard.rs` the guard's, and `orders.rs` what they tell each other.

#[cfg(unix)]
mod guard;
#[cfg(unix)]
mod orders;
#[cfg(unix)]
mod process_tree;
#[cfg(unix)]
mod program;

use std::ffi::OsStr;
use std::io::Write;
use std::time::Duration;

use etcd_client::coordination::{Lock, LockOptions, Session};
use etcd_client::{Context, ErrorKind};

#[cfg(unix)]
pub use self::guard::run_if_guard;
use super::Ctl;
use super::data::ttl;
use super::failure::{Code, Failure, Result, warn};
use super::line::commands::{self, Elect};
use super::output::kv::write_get;
use crate::output::Out;
use crate::signals::{self, Signals};

const ELECTION_TTL: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// What the work under a lock gets.
struct Held<'a> {
    #[cfg_attr(windows, expect(dead_code, reason = "only a program needs it"))]
    session: &'a Session,
    lock: &'a Lock,
    /// A signal ends it.
    interruption: &'a Context,
}

pub fn lock(ctl: &Ctl, arguments: &commands::Lock, out: &mut Out) -> Result<Code> {
    let options = LockOptions::new().shared(arguments.shared);
    if arguments.program.is_empty() {
        return hold(ctl, &arguments.name, ttl(arguments.ttl), &options, |held| print_and_wait(ctl, held, out));
    }
    run_program(ctl, arguments, &options)
}

#[cfg(unix)]
fn run_program(ctl: &Ctl, arguments: &commands::Lock, options: &LockOptions) -> Result<Code> {
    // A password prompt comes first, because Ctrl-C must still end it.
    ctl.client()?;
    let guard = program::Guard::start(&arguments.program, ctl.compat.decide_on_program_stdin()())?;
    hold(ctl, &arguments.name, ttl(arguments.ttl), options, |held| Ok(guard.run(ctl, held)))
}

#[cfg(windows)]
fn run_program(_: &Ctl, _: &commands::Lock, _: &LockOptions) -> Result<Code> {
    let problem =
        "on Windows, lock cannot run a program, because it could not end that with the lock; give only the NAME";
    Err(Failure::new(Code::BAD_FEATURE, problem))
}

pub fn elect(ctl: &Ctl, elect: &Elect, out: &mut Out) -> Result<Code> {
    match (&elect.value, elect.listen) {
        (Some(value), false) => {
            let options = LockOptions::new().value(value.as_encoded_bytes());
            hold(ctl, &elect.name, ELECTION_TTL, &options, |held| print_and_wait(ctl, held, out))
        }
        (None, true) => print_leaders(ctl, elect.name.as_encoded_bytes(), out),
        _ => Err(Failure::arguments("elect takes NAME VALUE, or --listen NAME")),
    }
}

/// It reports its failures itself, so that the client is closed afterwards, which removes its entry from the queue.
fn hold(
    ctl: &Ctl,
    name: &OsStr,
    ttl: Duration,
    options: &LockOptions,
    work: impl FnOnce(&Held<'_>) -> Result<Code>,
) -> Result<Code> {
    let client = ctl.client()?;
    let interruption = &signals::catch(Signals::Ending).map_err(Failure::of_system)?;
    // A reader that has gone away must not leave the lock behind for its TTL.
    signals::outlive_the_reader();
    let held = client.session(ttl).context(interruption).wait().and_then(|session| {
        let lock = session.lock_with(name.as_encoded_bytes(), options).context(interruption).wait()?;
        let code =
            work(&Held { session: &session, lock: &lock, interruption }).unwrap_or_else(|failure| ctl.report(failure));
        lock.release().wait()?;
        Ok(code)
    });
    Ok(held.unwrap_or_else(|error| ctl.report(Failure::with(Code::ERROR)(error))))
}

fn print_and_wait(ctl: &Ctl, held: &Held<'_>, out: &mut Out) -> Result<Code> {
    let wanted = held.lock.context_within(held.interruption);
    let response = ctl.client()?.kv().get(held.lock.key()).context(&wanted).wait()?;
    write_get(out, ctl.style, response.header.into(), &response)?;
    out.flush()?;
    wanted.wait()?;
    Ok(Code::DONE)
}

fn print_leaders(ctl: &Ctl, name: &[u8], out: &mut Out) -> Result<Code> {
    let client = ctl.client()?;
    let interruption = signals::catch(Signals::Interrupting).map_err(Failure::of_system)?;
    let mut known_revision = 0;
    loop {
        match client.observe_lock(name, known_revision).context(&interruption).wait() {
            Ok(response) => {
                known_revision = response.kvs.first().map_or(0, |leader| leader.mod_revision());
                if known_revision > 0 {
                    write_get(out, ctl.style, response.header.into(), &response)?;
                    out.flush()?;
                }
            }
            Err(error) if error.kind() == ErrorKind::Canceled => return Ok(Code::DONE),
            // Unlike a watcher, this call has a time limit until etcd first answers.
            Err(error) if error.is_transient() || error.kind() == ErrorKind::DeadlineExceeded => {
                warn(&error);
                interruption.wait_timeout(RETRY_PAUSE)?;
            }
            Err(error) => return Err(error.into()),
        }
    }
}
