//! What etcdc and its guard tell each other, as lines of JSON on a socket.

use std::io::{BufRead, Write};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use nix::time::{ClockId, clock_gettime};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The word after `ctl` that starts the guard. The descriptor of the socket and the program follow it.
pub const GUARD_COMMAND: &str = "__guard";

/// The first message to the guard. One that never gets it runs nothing.
#[derive(Serialize, Deserialize)]
pub struct Start {
    pub key: Vec<u8>,
    pub revision: i64,
    /// SIGKILL comes at this time, by `now`.
    pub deadline: Duration,
    /// SIGTERM comes so long before it.
    pub grace: Duration,
}

#[derive(Serialize, Deserialize)]
pub enum Order {
    Deadline(Duration),
    /// SIGTERM comes now. The end of the socket means the same.
    Stop,
    /// The program has finished, and what it has left in the background may stay.
    Leave,
}

/// The guard sends it when the program itself has ended. The socket ends when the guard has nothing more to wait for.
#[derive(Serialize, Deserialize)]
pub struct Report {
    pub end: End,
    pub has_met_deadline: bool,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub enum End {
    Exit(i32),
    Signal(i32),
    /// The guard has said why.
    NotStarted,
}

/// The time on a clock that both processes share. An `Instant` cannot be sent.
pub fn now() -> Duration {
    clock_gettime(ClockId::CLOCK_MONOTONIC).map(Duration::from).unwrap_or_default()
}

/// One write keeps the line in one piece. If the other process has gone, the next `receive` tells.
pub fn send(mut socket: &UnixStream, message: &impl Serialize) {
    if let Ok(line) = serde_json::to_string(message) {
        socket.write_all((line + "\n").as_bytes()).ok();
    }
}

/// None if the other process has gone.
pub fn receive<T: DeserializeOwned>(socket: &mut impl BufRead) -> Option<T> {
    serde_json::from_str(&socket.lines().next()?.ok()?).ok()
}
