//! Replaces `thread_local!`, because all of loom's threads run on one real thread.

use std::cell::{Cell, RefCell};

macro_rules! thread_local {
    ($(#[$attribute:meta])* static $name:ident: $type:ty = const { $value:expr };) => {
        $(#[$attribute])*
        static $name: $crate::local::Local<$type> = {
            loom::thread_local!(static KEY: $type = $value);
            $crate::local::Local(&KEY)
        };
    };
}

/// Adds the methods that loom's key lacks.
pub struct Local<T: 'static>(pub &'static loom::thread::LocalKey<T>);

impl<T: Copy> Local<Cell<T>> {
    pub fn get(&self) -> T {
        self.0.with(Cell::get)
    }

    pub fn set(&self, value: T) {
        self.0.with(|cell| cell.set(value));
    }
}

impl<T> Local<RefCell<T>> {
    pub fn with_borrow_mut<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        self.0.with(|cell| change(&mut cell.borrow_mut()))
    }
}
