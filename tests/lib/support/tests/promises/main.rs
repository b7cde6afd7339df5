//! Each fault of the support crate strikes. A test of the library would also pass if its fault did nothing.

/// They run at night, because no change of the library can break them.
#[path = "."]
mod long {
    mod laboratory;
    mod laboratory_machines;
    mod ports;
    mod relay;
    mod scripted_faults;
    mod wire;
}
