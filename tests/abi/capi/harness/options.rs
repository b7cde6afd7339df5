use ::etcd_client::capi::keys::options::*;

use crate::raw::Owned;

/// Options of a get.
#[derive(Debug, Clone, Copy, Default)]
pub struct Get {
    pub recursive: bool,
    pub sort: bool,
}

/// Options of a set.
#[derive(Debug, Clone, Copy, Default)]
pub struct Set {
    pub ttl_ms: Option<i64>,
    pub dir: bool,
}

impl Get {
    pub(crate) fn with<T>(&self, body: impl FnOnce(*const etcd_get_options) -> T) -> T {
        let options = Owned::new(etcd_get_options_new(), etcd_get_options_free);
        // SAFETY: the options are alive, and only this thread has them.
        unsafe {
            assert_eq!(etcd_get_options_set_recursive(options.get(), self.recursive.into()), 0);
            assert_eq!(etcd_get_options_set_sort(options.get(), self.sort.into()), 0);
        }
        body(options.get())
    }
}

impl Set {
    pub(crate) fn with<T>(&self, body: impl FnOnce(*const etcd_set_options) -> T) -> T {
        let options = Owned::new(etcd_set_options_new(), etcd_set_options_free);
        // SAFETY: the options are alive, and only this thread has them.
        unsafe {
            if let Some(ms) = self.ttl_ms {
                assert_eq!(etcd_set_options_set_ttl_ms(options.get(), ms), 0);
            }
            assert_eq!(etcd_set_options_set_dir(options.get(), self.dir.into()), 0);
        }
        body(options.get())
    }
}
