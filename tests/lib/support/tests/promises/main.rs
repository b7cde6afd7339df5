//! The support crate's own promises: what the tests of the library rely on.

/// They run at night, because no change of the library can break them.
#[path = "."]
mod long {
    mod etcd_cluster;
    mod etcd_server;
    mod gate;
    mod laboratory;
    mod laboratory_machines;
    mod oracle;
    mod ports;
    mod private_dir;
    mod relay;
    mod scripted_answers;
    mod scripted_connections;
    mod scripted_faults;
    mod scripted_records;
    mod stage;
    mod wire;
}
