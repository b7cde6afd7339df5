//! Out-parameters, which may be NULL.

/// # Safety
/// `out` is NULL or points to writable memory for a `T`.
pub unsafe fn put<T>(out: *mut T, value: T) {
    if !out.is_null() {
        // SAFETY: not NULL, so writable. `write` does not drop the old value, which belongs to the caller.
        unsafe { out.write(value) };
    }
}
