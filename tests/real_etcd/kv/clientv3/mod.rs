//! What the tests of Go's v3 client check, under their names. `tests/real_etcd/catalogue/clientv3.md` is the table.

mod election;
mod kv;
mod learner;
mod lease;
mod lease_outages;
mod mirror;
mod mutex;
mod namespace;
mod ordering;
mod outages;
mod txn;
mod user;
mod watch_ends;
mod watch_events;
mod watch_resuming;
mod watching;
