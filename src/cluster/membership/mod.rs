//! Chooses a client's cluster and its protocol. Members differ during an upgrade or after a loss of data, so no lasting
//! choice rests on the one that happens to answer.
//!
//! A call that lacks a verdict waits for the *survey*, a task that asks all servers at once. Each gets a *report*, in which
//! silence counts for nothing. Two pure functions judge the reports: one chooses the cluster, and the other the protocol
//! among that cluster's servers. Without enough evidence, the calls that wait fail unsent. Later, a new connection with
//! another id is refused, and starts another survey.
//!
//! Main types: `Membership` (the verdicts, a field of `Cluster`) and `Report`.
//!
//! Start reading at `verdict.rs`, which has the rules. `survey.rs` gathers the reports from `servers.rs`, and
//! `conclusion.rs` keeps the verdicts in `state.rs`, for which `waiting.rs` lets calls wait, or fail by `failure.rs`.
//! `second_store.rs` looks at the other members before v3 is chosen, and `connection_check.rs` at each new connection.
//! `release_survey.rs` finds out whether all members can take a batch. The requests for all this come from
//! `cluster/probe.rs`.

mod conclusion;
mod connection_check;
mod failure;
pub mod protocol;
mod release_survey;
pub mod releases;
pub mod report;
mod second_store;
mod servers;
pub mod state;
mod survey;
pub mod verdict;
mod waiting;
