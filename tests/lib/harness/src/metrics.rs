//! A client's counters, and its reports of reachability.

use std::ffi::c_void;
use std::ptr::{null, null_mut};
use std::sync::mpsc::{Receiver, Sender, channel};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::border::strings::etcd_string_free;
use ::etcd_client::capi::client::monitoring::*;

use crate::client::{outcome, raw};
use crate::{Client, Context, Failure, Queue, c, text};

/// Why the cluster is unreachable, or None if it is reachable again.
type Change = Option<Failure>;

impl Client {
    pub fn metrics(&self, prefix: Option<&str>) -> Result<String, Failure> {
        let (prefix, mut page, mut len, mut error) = (prefix.map(c), null_mut(), 0, null_mut());
        let prefix = prefix.as_ref().map_or(null(), |prefix| prefix.as_ptr());
        // SAFETY: everything lives for the call; the text is ours and is freed last.
        unsafe {
            let status = etcd_client_metrics(self.raw(), prefix, &mut page, &mut len, &mut error);
            outcome(status, error)?;
            let copy = text(page).expect("a text");
            assert_eq!(copy.len(), len);
            etcd_string_free(page);
            Ok(copy)
        }
    }

    /// The value of one sample, named without the prefix.
    pub fn metric(&self, name: &str) -> f64 {
        let (page, start) = (self.metrics(None).expect("metrics"), format!("etcd_client_{name} "));
        page.lines().find_map(|line| line.strip_prefix(&start)).expect(name).parse().expect("a number")
    }

    /// Probes every 20 ms. The channel disconnects when the library drops the callback.
    pub fn on_reachability(&self, context: Option<&Context>, queue: Option<&Queue>) -> Receiver<Change> {
        let (sender, receiver) = channel::<Change>();
        let (queue, sender) = (queue.map_or(null_mut(), Queue::raw), Box::into_raw(Box::new(sender)).cast());
        // SAFETY: the handles are alive; the sender is freed by the drop function.
        let status = unsafe {
            etcd_client_on_reachability(
                self.raw(),
                raw(context),
                20,
                queue,
                Some(changed),
                sender,
                Some(free),
                null_mut(),
            )
        };
        assert_eq!(status, 0);
        receiver
    }
}

unsafe extern "C" fn changed(sender: *mut c_void, reachable: bool, reason: *const etcd_error) {
    assert_eq!(reachable, reason.is_null());
    // SAFETY: `free` has not been called yet.
    let _ = unsafe { &*sender.cast::<Sender<Change>>() }.send((!reachable).then(|| Failure::read(reason)));
}

unsafe extern "C" fn free(sender: *mut c_void) {
    // SAFETY: it came from `on_reachability`, and is freed once.
    drop(unsafe { Box::from_raw(sender.cast::<Sender<Change>>()) });
}
