//! Replaces `src/common`.

pub mod error {
    pub type Result<T> = std::result::Result<T, Error>;

    #[derive(Debug)]
    pub struct Error(pub super::status::Status, pub String);

    impl Error {
        pub fn new(status: super::status::Status, text: String) -> Error {
            Error(status, text)
        }
    }
}

pub mod status {
    #[derive(Debug)]
    pub enum Status {
        Internal,
    }
}

/// No simulation runs here.
pub mod simulation {
    use std::task::{Context, Poll};
    use std::time::Instant;

    pub trait Simulation {
        fn wait_while(&self, condition: &mut dyn FnMut() -> bool, until: Option<Instant>);
        fn block(&self, poll: &mut dyn FnMut(&mut Context<'_>) -> Poll<()>, until: Option<Instant>);
    }

    pub fn current() -> Option<&'static dyn Simulation> {
        None
    }
}
