//! The support crate's own promises: what the tests of the library rely on.

/// They run at night, because no change of the library can break them.
#[path = "."]
mod long {
    mod laboratory;
    mod laboratory_machines;
    mod oracle;
    mod ports;
    mod relay;
    mod scripted_faults;
    mod wire;
}
