//! The installed library works whenever its cluster does. A test breaks real servers, and its client is a few lines of Python.

mod balance;
mod crowds;
mod failover;
mod idle_streams;
mod migrations;
mod python;
mod receipts;
mod restarts;
mod stray_member;
mod updates;
