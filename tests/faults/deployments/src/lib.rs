//! What the two suites share. Their clients are other processes, which load the installed library.

pub mod dialogue;
pub mod installed;
pub mod servers;
