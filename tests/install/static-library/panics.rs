//! A small Rust library that catches its own panic. The test builds it twice, each time with another name for the function.

#[unsafe(export_name = env!("FUNCTION"))]
pub extern "C" fn catches_panic() -> bool {
    std::panic::set_hook(Box::new(|_| {}));
    std::panic::catch_unwind(|| panic!("on purpose")).is_err()
}
