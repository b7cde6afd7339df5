//! Handles: the opaque pointers of the C API. Each object starts with a type tag, so that a handle of the wrong type is
//! rejected. That mistake is easy in Ruby or Python, where handles are untyped pointers.
//!
//! A `Counted` handle is for an object that the library may still use, and pass to callbacks, after the application has
//! freed it. Its pointer stays the same while any reference exists.

use std::alloc::{Layout, alloc};
use std::ops::Deref;
use std::ptr;
use std::ptr::NonNull;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// An opaque C type and the Rust value that it points to.
pub trait Handle: Sized {
    type Value;
    /// `Boxed`, `RefCounted` or `Embedded`. Allocating or freeing a handle in another way does not compile.
    type Storage;
    /// Different for every type.
    const TAG: u64;

    /// True if the value was created before a fork. Its locks may be held forever by threads that no longer exist.
    fn is_inherited(_value: &Self::Value) -> bool {
        false
    }
}

/// Storage in a `Box` that C owns: see `give` and `take`. Individual objects may also be embedded.
pub enum Boxed {}

/// Storage in an `Arc` that C and the library share: see `counted`.
pub enum RefCounted {}

/// Storage inside another object only, so C never frees it: see `Object::borrowed`.
pub enum Embedded {}

/// Storage that allows `Object::borrowed`. Not `RefCounted`, whose handles must all point into an `Arc`.
pub trait Embeddable {}
impl Embeddable for Boxed {}
impl Embeddable for Embedded {}

/// The target of a handle.
#[repr(C)]
#[derive(Debug)]
pub struct Object<V> {
    pub(super) tag: u64,
    pub(super) value: V,
}

/// Marks an object that belongs to another one: it can be read, and freeing it does nothing.
const BORROWED: u64 = 1 << 63;

/// Overwrites the tag of a freed object, so that a later use or a second free is usually rejected. That check reads
/// freed memory, which is undefined behaviour, and works only until the allocator reuses or unmaps it. It is a
/// debugging aid for callers that have already broken the contract; nothing may rely on it.
const FREED: u64 = 0xdead_dead_dead_dead;

impl<V> Object<V> {
    /// Creates an object that another one owns, and that C receives as a `const` pointer.
    pub fn borrowed<H: Handle<Value = V, Storage: Embeddable>>(value: V) -> Object<V> {
        Object { tag: H::TAG | BORROWED, value }
    }

    pub fn value(&self) -> &V {
        &self.value
    }
}

/// The handle of an object in a list.
pub fn element<H: Handle>(objects: &[Object<H::Value>], position: usize) -> Option<*const H> {
    (position < objects.len()).then(|| objects.as_ptr().wrapping_add(position).cast())
}

/// The handle of an object embedded in another one.
pub fn inside<H: Handle>(object: &Object<H::Value>) -> *const H {
    ptr::from_ref(object).cast()
}

/// The position of a handle in its list, or `None` if it points before the list.
pub fn position<H: Handle>(objects: &[Object<H::Value>], handle: *const H) -> Option<usize> {
    Some(handle.addr().checked_sub(objects.as_ptr().addr())? / size_of::<Object<H::Value>>())
}

/// Transfers the value to C; `take` reclaims it.
pub fn give<H: Handle<Storage = Boxed>>(value: H::Value) -> *mut H {
    Box::into_raw(Box::new(Object { tag: H::TAG, value })).cast()
}

/// Like `give`, but returns `None` instead of aborting if there is no memory.
pub fn try_give<H: Handle<Storage = Boxed>>(value: H::Value) -> Option<*mut H> {
    // SAFETY: an object has a tag, so its size is not zero.
    let memory = NonNull::new(unsafe { alloc(Layout::new::<Object<H::Value>>()) })?;
    // SAFETY: the memory is new and has the object's layout, which is also what the `Box` in `take` requires.
    unsafe { memory.cast().write(Object { tag: H::TAG, value }) };
    Some(memory.as_ptr().cast())
}

/// Borrows a handle's value. Returns `None` for NULL and for a handle of another type.
///
/// # Safety
/// `handle` is NULL or points to an object of this library that is not freed while the borrow lasts.
pub unsafe fn borrow<'a, H: Handle>(handle: *const H) -> Option<&'a H::Value> {
    let object = handle.cast::<Object<H::Value>>();
    if object.is_null() {
        return None;
    }
    // SAFETY: every object of this library starts with its tag.
    let tag = unsafe { ptr::read(object.cast::<u64>()) };
    if tag & !BORROWED != H::TAG {
        return None;
    }
    // SAFETY: the tag says that it is an object of this type.
    Some(unsafe { &(*object).value })
}

/// Like `borrow`, but mutable. Also returns `None` for a borrowed object, which other threads may be reading.
///
/// # Safety
/// As for `borrow`, and no other borrow of the same object exists.
pub unsafe fn borrow_mut<'a, H: Handle<Storage = Boxed>>(handle: *mut H) -> Option<&'a mut H::Value> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { borrow(handle.cast_const()) }?;
    let object = handle.cast::<Object<H::Value>>();
    // SAFETY: the tag matches, so this is an object of this type.
    if unsafe { (*object).tag } & BORROWED != 0 {
        return None;
    }
    // SAFETY: the tag matches, and the caller guarantees exclusive access.
    Some(unsafe { &mut (*object).value })
}

/// Reclaims the value from C. Returns `None` for NULL, a borrowed object or another type.
///
/// # Safety
/// As for `borrow`. Afterwards the handle is invalid.
pub unsafe fn take<H: Handle<Storage = Boxed>>(handle: *mut H) -> Option<H::Value> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { borrow(handle.cast_const()) }?;
    let object = handle.cast::<Object<H::Value>>();
    // SAFETY: the tag matches, so this is an object of this type, boxed or embedded.
    if unsafe { (*object).tag } & BORROWED != 0 {
        return None;
    }
    // SAFETY: it is not embedded, so `give` boxed it. The write is volatile so that the optimiser keeps it.
    let object = unsafe {
        ptr::write_volatile(object.cast::<u64>(), FREED);
        Box::from_raw(object)
    };
    Some(object.value)
}

/// A counted reference to an object that C and the library share.
pub struct Counted<H: Handle<Storage = RefCounted>>(Arc<CountedObject<H::Value>>);

/// Starts with an `Object`, so that `handle::borrow` can read it.
#[repr(C)]
struct CountedObject<V> {
    object: Object<V>,
    /// Ensures that C's reference is released only once.
    is_freed: AtomicBool,
}

impl<V> Drop for CountedObject<V> {
    fn drop(&mut self) {
        // SAFETY: the pointer comes from `&mut self`. The write is volatile so that the optimiser keeps it.
        unsafe { ptr::write_volatile(&raw mut self.object.tag, FREED) };
    }
}

impl<H: Handle<Storage = RefCounted>> Counted<H> {
    pub fn new(value: H::Value) -> Counted<H> {
        Counted(Arc::new(CountedObject { object: Object { tag: H::TAG, value }, is_freed: AtomicBool::new(false) }))
    }

    /// The C pointer, valid while this reference lives.
    pub fn handle(&self) -> *mut H {
        Arc::as_ptr(&self.0).cast_mut().cast()
    }

    /// Transfers this reference to C; `take_counted` reclaims it.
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
pub unsafe fn share_counted<H: Handle<Storage = RefCounted>>(handle: *const H) -> Option<Counted<H>> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { borrow(handle) }?;
    let object = handle.cast::<CountedObject<H::Value>>();
    // SAFETY: the tag matches, so the pointer came from `Arc::into_raw` or `as_ptr`, and the object is alive.
    unsafe {
        Arc::increment_strong_count(object);
        Some(Counted(Arc::from_raw(object)))
    }
}

/// Reclaims C's reference. Returns `None` for NULL, another type, or a reference that was already reclaimed.
///
/// # Safety
/// As for `share_counted`. Afterwards the handle is valid only while another reference exists.
pub unsafe fn take_counted<H: Handle<Storage = RefCounted>>(handle: *mut H) -> Option<Counted<H>> {
    // SAFETY: the caller passes NULL or a live object.
    unsafe { borrow(handle.cast_const()) }?;
    let object = handle.cast_const().cast::<CountedObject<H::Value>>();
    // SAFETY: the tag matches, so this is a live `Arc`. The flag ensures that C's reference is reclaimed once.
    unsafe {
        if (*object).is_freed.swap(true, Ordering::AcqRel) {
            return None;
        }
        Some(Counted(Arc::from_raw(object)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Apple;
    impl Handle for Apple {
        type Value = String;
        type Storage = Boxed;
        const TAG: u64 = 0x6170_706c;
    }

    struct Pear;
    impl Handle for Pear {
        type Value = String;
        type Storage = Boxed;
        const TAG: u64 = 0x7065_6172;
    }

    #[test]
    fn what_is_given_can_be_read_changed_and_taken_back() {
        let apple = give::<Apple>("red".into());
        // SAFETY: `apple` was given above and is used by this thread only.
        unsafe {
            borrow_mut(apple).expect("an apple").push('!');
            assert_eq!(borrow(apple).expect("an apple"), "red!");
            assert_eq!(take(apple).expect("an apple"), "red!");
        }
    }

    #[test]
    fn null_and_other_types_are_refused() {
        let apple = give::<Apple>("red".into());
        // SAFETY: `apple` is alive; as a pear its tag is wrong.
        unsafe {
            assert!(borrow(apple.cast::<Pear>()).is_none());
            assert!(take(apple.cast::<Pear>()).is_none());
            assert!(borrow(ptr::null::<Apple>()).is_none());
            assert!(take(ptr::null_mut::<Apple>()).is_none());
            take(apple);
        }
    }

    #[test]
    fn a_borrowed_object_can_be_neither_changed_nor_freed() {
        let objects = [Object::borrowed::<Apple>("green".into()), Object::borrowed::<Apple>("red".into())];
        let handle = element::<Apple>(&objects, 1).expect("an element");
        assert_eq!(position(&objects, handle), Some(1));
        // SAFETY: `objects` lives on this stack.
        unsafe {
            assert!(borrow_mut(handle.cast_mut()).is_none());
            assert!(take(handle.cast_mut()).is_none());
            assert_eq!(borrow(handle).expect("an apple"), "red");
        }
    }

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
            assert_eq!(share_counted(handle).expect("a plum").as_str(), "blue");
            drop(take_counted(handle).expect("C's share"));
            assert!(take_counted(handle).is_none(), "freed twice");
            assert_eq!(ours.handle(), handle);
            assert_eq!(borrow(handle).expect("a plum"), "blue");
        }
    }

    #[test]
    fn null_is_rejected() {
        // SAFETY: NULL is allowed.
        unsafe {
            assert!(share_counted(ptr::null::<Plum>()).is_none());
            assert!(take_counted(ptr::null_mut::<Plum>()).is_none());
        }
    }
}
