//! What the members are: which cluster they form, whether they serve v2, and which releases they run. During an upgrade
//! or after a loss of data they differ, so no lasting choice rests on the one member that happens to answer.
//!
//! Main types: `Identity` (the client's cluster), `ChosenProtocol` (v2 or v3) and `Releases`. All are fields of `Cluster`.
//!
//! Start reading at `requests.rs`, which both protocols call before and after each request.
//!
//! **The cluster** is the one that the application has named, or else that of most endpoints. `vote.rs` asks them all,
//! `tally.rs` chooses by their answers, and `identity.rs` keeps the choice. `first_vote.rs` runs the first vote beside the
//! first request. `own_cluster.rs` then judges each new connection, and calls another vote when it meets another id.
//!
//! **The protocol** is the one that the application has set, or else v2 if an endpoint serves it, or else v3.
//! `protocol_choice.rs` decides that at the first call, and `protocol.rs` keeps it. Before it takes v3 on an etcd that
//! could serve v2, `second_store.rs` asks the other members. Beside a stray member, `address_survey.rs` also asks the
//! addresses of the endpoints. The vote rules v2 out if it meets a member that v2 would crash, and `health_guard.rs`
//! extends that to `/health`. `v2_knowledge.rs` keeps what is known of each endpoint.
//!
//! **The releases** decide which requests are safe, because every member applies a write. `releases.rs` keeps what each
//! server has reported, and `release_survey.rs` asks those that no call goes to.
//!
//! The requests for all this come from `cluster/probe.rs`, and `address_families.rs` aims them at each server of a name.

mod address_families;
mod address_survey;
mod first_vote;
mod health_guard;
pub mod identity;
mod own_cluster;
pub mod protocol;
pub mod protocol_choice;
mod release_survey;
pub mod releases;
pub mod requests;
mod second_store;
mod tally;
mod v2_knowledge;
mod vote;
