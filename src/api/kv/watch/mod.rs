//! Watchers of the v3 API.
