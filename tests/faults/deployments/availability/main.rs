//! The installed library works whenever its cluster does. A test breaks real servers, and its client is mostly a few lines of Python.

mod failover;
mod idle_connections;
mod migrations;
mod python;
mod receipts;
mod stray_member;
mod updates;

/// These wait for minutes, start many clients, or need root.
#[path = "."]
mod long {
    mod balance;
    mod crowds;
    mod idle_streams;
    mod restarts;
    mod several_addresses;
}
