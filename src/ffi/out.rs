//! Out-parameters, which may be NULL.

use crate::common::error::Result;

/// # Safety
/// `out` is NULL or points to writable memory for a `T`.
pub unsafe fn put<T>(out: *mut T, value: T) {
    if !out.is_null() {
        // SAFETY: not NULL, so writable. `write` does not drop the old value, which belongs to the caller.
        unsafe { out.write(value) };
    }
}

/// Like `put`, as the last step of a function that can fail. `make` runs only if the pointer is not NULL.
///
/// # Safety
/// As for `put`.
pub unsafe fn put_with<T>(output: *mut T, make: impl FnOnce() -> Result<T>) -> Result<()> {
    if !output.is_null() {
        // SAFETY: the caller's contract.
        unsafe { put(output, make()?) };
    }
    Ok(())
}
