//! The progress of a long operation, as one line on stderr. Nothing is shown unless that is a terminal, or within the
//! first half second. The process has one such line, and any thread may call these functions.

use std::fmt::Write;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};

use super::Stream;
use super::text::size;

const FIRST_DELAY: Duration = Duration::from_millis(500);
const REDRAWS_PER_SECOND: u8 = 10;

static CURRENT: Mutex<Option<ProgressBar>> = Mutex::new(None);

/// What is counted.
#[derive(Clone, Copy)]
pub enum Unit {
    /// Things with this name, such as "keys".
    Count(&'static str),
    Bytes,
    /// Nothing: the line shows the seconds that have passed.
    Time,
}

/// Begins an operation such as "Copying", and ends the previous one. A `total` of 0 is unknown.
pub fn begin(action: impl Into<String>, unit: Unit, total: u64) {
    end();
    if !Stream::Stderr.is_terminal() {
        return;
    }
    let Ok(style) = ProgressStyle::with_template("{prefix}: {amounts}") else { return };
    let amounts = move |state: &ProgressState, line: &mut dyn Write| {
        line.write_str(&amounts(state, unit)).ok();
    };
    let bar = ProgressBar::with_draw_target(Some(total), ProgressDrawTarget::hidden());
    *lock() = Some(bar.with_style(style.with_key("amounts", amounts)).with_prefix(action.into()));
}

pub fn set_total(total: u64) {
    update(|bar| bar.set_length(total));
}

/// It is cheap enough to be called for each key, and so is `add`.
pub fn set(done: u64) {
    update(|bar| bar.set_position(done));
}

pub fn add(amount: u64) {
    update(|bar| bar.inc(amount));
}

/// Draws the line at once, also within the first half second.
pub fn draw() {
    if let Some(bar) = &*lock() {
        show(bar);
        bar.force_draw();
    }
}

/// Shows the seconds that pass while `work` runs.
pub fn timed<T>(action: impl Into<String>, work: impl FnOnce() -> T) -> T {
    begin(action, Unit::Time, 0);
    draw();
    if let Some(bar) = &*lock() {
        bar.enable_steady_tick(Duration::from_secs(1));
    }
    let result = work();
    end();
    result
}

/// Erases the line while `print` writes whole lines to the same terminal. It must not call this module, or `tell`.
pub fn suspend<T>(print: impl FnOnce() -> T) -> T {
    match &*lock() {
        Some(bar) => bar.suspend(print),
        None => print(),
    }
}

/// Erases the line. Updates are ignored until the next operation begins.
pub fn end() {
    if let Some(bar) = lock().take() {
        bar.finish_and_clear();
    }
}

fn lock() -> MutexGuard<'static, Option<ProgressBar>> {
    CURRENT.lock().unwrap_or_else(PoisonError::into_inner)
}

fn update(change: impl FnOnce(&ProgressBar)) {
    if let Some(bar) = &*lock() {
        if bar.elapsed() >= FIRST_DELAY {
            show(bar);
        }
        change(bar);
    }
}

/// A job in the background would write over the shell's prompt.
fn show(bar: &ProgressBar) {
    if is_in_background() {
        bar.set_draw_target(ProgressDrawTarget::hidden());
    } else if bar.is_hidden() {
        bar.set_draw_target(ProgressDrawTarget::stderr_with_hz(REDRAWS_PER_SECOND));
    }
}

#[cfg(unix)]
fn is_in_background() -> bool {
    use nix::unistd::{getpgrp, tcgetpgrp};
    tcgetpgrp(std::io::stderr()).is_ok_and(|foreground| foreground.as_raw() > 0 && foreground != getpgrp())
}

#[cfg(windows)]
fn is_in_background() -> bool {
    false
}

/// As in "120 of 300 keys, 40/s, 5 seconds left".
fn amounts(state: &ProgressState, unit: Unit) -> String {
    let done = state.pos();
    let total = state.len().filter(|total| *total >= done.max(1));
    let rate = done as f64 / state.elapsed().as_secs_f64();
    let counted = match (unit, total) {
        (Unit::Time, _) => return format!("{} s", state.elapsed().as_secs()),
        (Unit::Count(name), Some(total)) => format!("{done} of {total} {name}, {rate:.0}/s"),
        (Unit::Count(name), None) => format!("{done} {name}, {rate:.0}/s"),
        (Unit::Bytes, Some(total)) => {
            format!("{} of {} ({} %), {}/s", size(done), size(total), done * 100 / total, size(rate as u64))
        }
        (Unit::Bytes, None) => format!("{}, {}/s", size(done), size(rate as u64)),
    };
    match total.and_then(|total| Duration::try_from_secs_f64((total - done) as f64 / rate).ok()) {
        Some(left) => format!("{counted}, {} left", HumanDuration(left)),
        None => counted,
    }
}
