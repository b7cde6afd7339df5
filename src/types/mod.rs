//! TODO
#![forbid(unsafe_code)]

pub mod api_code;
pub mod key_path;
pub mod keys;
pub mod member;
pub mod peer_url;
pub mod response;
pub mod response_json;
pub mod role;
pub mod value;
pub mod version;
pub mod watch;
