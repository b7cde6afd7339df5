//! Gets sockets from the application's dialer. It may block, so each dial has a short-lived thread, and a call that
//! gives up does not wait for it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use socket2::Socket;
use tokio::sync::{Semaphore, oneshot};

use super::permits::Permits;
use super::tls::Alpn;
use super::url::Origin;
use crate::rt::context::Context;
use crate::rt::thread;

const MAX_DIALS: usize = 64;
/// Leaves threads for the majority of a cluster of seven while the dials to all other members hang.
const MAX_DIALS_PER_ORIGIN: usize = 16;

const ABANDONED: &str = "the dial was abandoned";

/// Connects to an origin, or says why it cannot. The context ends when nobody waits for the result any more.
pub type Dial = Arc<dyn Fn(&Context, &Origin, Alpn) -> Result<Dialed, DialFailure> + Send + Sync>;

pub struct Dialed {
    pub socket: Socket,
    pub did_tls: bool,
}

pub struct DialFailure {
    pub why: String,
    /// What the application has returned, or 0.
    pub code: i32,
}

impl From<String> for DialFailure {
    fn from(why: String) -> DialFailure {
        DialFailure { why, code: 0 }
    }
}

pub struct Dialer {
    dial: Dial,
    /// Limits the dial's context, because a client without a thread cannot cancel that between calls.
    connect_timeout: Option<Duration>,
    threads: Arc<Semaphore>,
    threads_by_origin: Permits,
    has_done_tls: AtomicBool,
}

struct CancelOnDrop(Context);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.cancel();
    }
}

impl Dialer {
    pub fn new(dial: Dial, connect_timeout: Option<Duration>) -> Dialer {
        Dialer {
            dial,
            connect_timeout,
            threads: Arc::new(Semaphore::new(MAX_DIALS)),
            threads_by_origin: Permits::new(MAX_DIALS_PER_ORIGIN),
            has_done_tls: AtomicBool::new(false),
        }
    }

    /// Whether the application has set up TLS for any connection so far.
    pub fn has_done_tls(&self) -> bool {
        self.has_done_tls.load(Ordering::Relaxed)
    }

    pub async fn dial(&self, origin: &Origin, alpn: Alpn) -> Result<Dialed, DialFailure> {
        let origin = Arc::new(origin.clone());
        // In this order, so that the dials that wait for one origin take nothing from the others.
        let permits = (self.threads_by_origin.take(&origin).await, self.threads.clone().acquire_owned().await);
        let interest = CancelOnDrop(Context::for_call(None, self.connect_timeout));
        let (sender, receiver) = oneshot::channel();
        let (dial, context) = (self.dial.clone(), interest.0.clone());
        let run = move || {
            let _permits = permits;
            let dialed =
                if sender.is_closed() { Err(ABANDONED.to_owned().into()) } else { dial(&context, &origin, alpn) };
            // Once the call has its result, this thread must not delay the release of the user data.
            drop(dial);
            // A socket that comes too late is closed here.
            let _ = sender.send(dialed);
        };
        thread::spawn("etcd-dialer", run).map_err(|error| format!("cannot start a thread for the dialer: {error}"))?;
        let dialed = receiver.await.map_err(|_| ABANDONED.to_owned())??;
        self.has_done_tls.fetch_or(dialed.did_tls, Ordering::Relaxed);
        Ok(dialed)
    }
}
