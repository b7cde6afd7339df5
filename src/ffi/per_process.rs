//! A static that starts afresh in a forked child, where the parent's threads are gone and its locks may be held forever.

use once_cell::race::OnceBox;

use super::process;

/// Creates its value on first use in each process, and never drops it. `OnceLock` would block a child that was forked
/// during the creation.
pub struct PerProcess<T>(OnceBox<Link<T>>);

/// The value of one process, followed by those of its descendants.
struct Link<T> {
    process: u32,
    value: T,
    next: PerProcess<T>,
}

impl<T: Default> PerProcess<T> {
    pub const fn new() -> PerProcess<T> {
        PerProcess(OnceBox::new())
    }

    pub fn get(&self) -> &T {
        let process = process::id();
        let link = self.0.get_or_init(|| Box::new(Link { process, value: T::default(), next: PerProcess::new() }));
        // Only the last link counts, because an ancestor that has ended may have had the same id.
        if link.process == process && link.next.0.get().is_none() { &link.value } else { link.next.get() }
    }
}
