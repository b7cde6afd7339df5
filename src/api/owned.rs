//! The base of an object that belongs to a client, such as a scan or a session.

use std::mem;
use std::sync::Arc;

use super::client::Client;

/// Keeps its client alive. In a forked child the object is leaked, because dropping it may take its locks.
pub(crate) struct Owned<T> {
    pub(crate) client: Client,
    pub(crate) object: Arc<T>,
}

impl<T> Clone for Owned<T> {
    fn clone(&self) -> Owned<T> {
        Owned { client: self.client.clone(), object: self.object.clone() }
    }
}

impl<T> Drop for Owned<T> {
    fn drop(&mut self) {
        if self.client.is_inherited() {
            mem::forget(self.object.clone());
        }
    }
}
