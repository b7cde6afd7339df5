//! The program `etcdc`.

// Rust's own start would open /dev/null in place of a closed stdin, and `etcdc set KEY -` would store an empty value.
#![cfg_attr(all(unix, not(test)), no_main)]

#[cfg(all(unix, not(test)))]
#[unsafe(no_mangle)]
unsafe extern "C" fn main(count: std::ffi::c_int, words: *const *const std::ffi::c_char) -> std::ffi::c_int {
    // SAFETY: these are the arguments of a C program.
    unsafe { etcdc::etcd_cli_main(count, words) }
}

#[cfg(not(unix))]
fn main() -> std::process::ExitCode {
    etcdc::run(std::env::args_os().collect()).into()
}
