//! Leases, sessions and registrations against members that are slow, silent or wrong.

mod calls;
mod closing;
mod loss;
mod registrations;
mod renewal;
mod server;
