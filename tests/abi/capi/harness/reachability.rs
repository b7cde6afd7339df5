//! A client's reports of reachability.

use std::ffi::c_void;
use std::ptr::null_mut;
use std::sync::mpsc::{Receiver, Sender, channel};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::client::monitoring::*;

use crate::harness::client::raw;
use crate::harness::{Client, Context, Failure, Queue};

/// Why the cluster is unreachable, or None if it is reachable again.
type Change = Option<Failure>;

impl Client {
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
