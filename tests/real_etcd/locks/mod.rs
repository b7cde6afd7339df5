//! `etcd_lock_*` and fenced writes on real servers.

mod crowds;
mod data_format;
mod endings;
mod faults;
mod fences;
mod fixture;
mod go;
mod leaders;
mod queue;
mod readers;
