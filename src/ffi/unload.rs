//! Prevents unloading the library while its threads may be running. On ELF systems a linker flag does it (build.rs).

/// Pins the DLL, so that the last FreeLibrary does not unload it. Called before a thread is started.
#[cfg(windows)]
pub fn never_unload() {
    use std::ptr;
    use std::sync::Once;

    use windows_sys::Win32::System::LibraryLoader::{
        GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS, GET_MODULE_HANDLE_EX_FLAG_PIN, GetModuleHandleExW,
    };

    static PINNED: Once = Once::new();
    PINNED.call_once(|| {
        let by_address = GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN;
        let mut module = ptr::null_mut();
        // SAFETY: with this flag the name is any address inside the module, here a static, and `module` is writable. In
        // a statically linked program this pins the executable, which is harmless.
        unsafe { GetModuleHandleExW(by_address, ptr::from_ref(&PINNED).cast(), &raw mut module) };
    });
}

#[cfg(not(windows))]
pub fn never_unload() {}
