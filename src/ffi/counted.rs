//! Reference-counted handles, for objects that the library may still use, and pass to callbacks, after the application
//! has freed them. The pointer stays the same while any reference exists.

use std::ops::Deref;
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::handle;
use super::handle::{FREED, Handle, Object, RefCounted};

/// A counted reference to such an object.
pub struct Counted<H: Handle<Storage = RefCounted>>(Arc<Slot<H::Value>>);

/// Starts with an `Object`, so that `handle::borrow` can read it.
#[repr(C)]
struct Slot<V> {
    object: Object<V>,
    /// Ensures that C's reference is released only once.
    is_freed: AtomicBool,
}

impl<V> Drop for Slot<V> {
    fn drop(&mut self) {
        // SAFETY: the pointer comes from `&mut self`. The write is volatile so that the optimiser keeps it.
        unsafe { ptr::write_volatile(&raw mut self.object.tag, FREED) };
    }
}

impl<H: Handle<Storage = RefCounted>> Counted<H> {
    pub fn new(value: H::Value) -> Counted<H> {
        Counted(Arc::new(Slot { object: Object { tag: H::TAG, value }, is_freed: AtomicBool::new(false) }))
    }

    /// The C pointer, valid while this reference lives.
    pub fn handle(&self) -> *mut H {
        Arc::as_ptr(&self.0).cast_mut().cast()
    }

    /// Transfers this reference to C; `take` reclaims it.
    pub fn give(self) -> *mut H {
        Arc::into_raw(self.0).cast_mut().cast()
    }
}

impl<H: Handle<Storage = RefCounted>> Clone for Counted<H> {
    fn clone(&self) -> Counted<H> {
        Counted(self.0.clone())
    }
}

impl<H: Handle<Storage = RefCounted>> Deref for Counted<H> {
    type Target = H::Value;

    fn deref(&self) -> &H::Value {
        &self.0.object.value
    }
}

/// Returns a new reference to the object, or `None` for NULL and for a handle of another type.
///
/// # Safety
/// `handle` is NULL, or an object of this library that is not freed meanwhile.
pub unsafe fn share<H: Handle<Storage = RefCounted>>(handle: *const H) -> Option<Counted<H>> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { handle::borrow(handle) }?;
    let slot = handle.cast::<Slot<H::Value>>();
    // SAFETY: the tag matches, so the pointer came from `Arc::into_raw` or `as_ptr`, and the object is alive.
    unsafe {
        Arc::increment_strong_count(slot);
        Some(Counted(Arc::from_raw(slot)))
    }
}

/// Reclaims C's reference. Returns `None` for NULL, another type, or a reference that was already reclaimed.
///
/// # Safety
/// As for `share`. Afterwards the handle is valid only while another reference exists.
pub unsafe fn take<H: Handle<Storage = RefCounted>>(handle: *mut H) -> Option<Counted<H>> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { handle::borrow(handle.cast_const()) }?;
    let slot = handle.cast_const().cast::<Slot<H::Value>>();
    // SAFETY: the tag matches, so this is a live `Arc`. The flag ensures that C's reference is reclaimed once.
    unsafe {
        if (*slot).is_freed.swap(true, Ordering::AcqRel) {
            return None;
        }
        Some(Counted(Arc::from_raw(slot)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Plum;
    impl Handle for Plum {
        type Value = String;
        type Storage = RefCounted;
        const TAG: u64 = 0x706c_756d;
    }

    #[test]
    fn a_freed_handle_stays_valid_while_another_reference_exists() {
        let plum = Counted::<Plum>::new("blue".into());
        let ours = plum.clone();
        let handle = plum.give();
        // SAFETY: `ours` keeps the object alive.
        unsafe {
            assert_eq!(share(handle).expect("a plum").as_str(), "blue");
            drop(take(handle).expect("C's share"));
            assert!(take(handle).is_none(), "freed twice");
            assert_eq!(ours.handle(), handle);
            assert_eq!(handle::borrow(handle).expect("a plum"), "blue");
        }
    }

    #[test]
    fn null_is_rejected() {
        // SAFETY: NULL is allowed.
        unsafe {
            assert!(share(ptr::null::<Plum>()).is_none());
            assert!(take(ptr::null_mut::<Plum>()).is_none());
        }
    }
}
