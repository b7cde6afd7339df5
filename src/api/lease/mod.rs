//! Leases, with which keys expire.
