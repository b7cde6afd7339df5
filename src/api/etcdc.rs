//! What `etcdc` needs and no other program does: messages that name its flags, and the flags of etcdctl. It is not stable.

use std::time::Duration;

use super::{Config, Error, Result};
use crate::client::environment;
use crate::common::language::Language;
use crate::common::status::Status;
pub use crate::v3::refusal_code::RefusalCode;

/// A configuration whose log names the flags of `etcdc`.
pub fn config() -> Config {
    Config::new().change(|raw| {
        raw.log_language = Language::Etcdc;
        Ok(())
    })
}

/// Returns the configuration, unless it has refused a value.
///
/// # Errors
///
/// The first refusal.
pub fn checked(config: Config) -> Result<Config> {
    config.clone().into_raw().map_err(Error)?;
    Ok(config)
}

/// Takes from etcdctl's variables what is not set yet.
pub fn fill_from_env(config: Config) -> Config {
    config.change(|raw| environment::fill(raw, &[]))
}

/// Applies etcdctl's flags, each as `--NAME=VALUE`, and the variables of the others.
pub fn read_flags(config: Config, flags: &[&str]) -> Config {
    config.change(|raw| environment::read(raw, flags))
}

/// Whether the configuration has more than one endpoint.
pub fn has_several_endpoints(config: &Config) -> bool {
    config.clone().into_raw().is_ok_and(|raw| raw.endpoints.len() > 1)
}

/// The limit of a call, if it has one.
pub fn request_timeout(config: &Config) -> Option<Duration> {
    config.clone().into_raw().ok()?.request_timeout
}

/// The error's message, whose advice names flags and commands.
pub fn message(error: &Error) -> String {
    Language::Etcdc.translate(&error.0.message_with_outcome()).into_owned()
}

/// The name of the error's kind in C, such as `ETCD_ERR_CONNECT`.
pub fn status_name(error: &Error) -> &'static str {
    error.0.status().name().to_str().unwrap_or_default()
}

/// Whether no endpoint gave a usable response.
pub fn is_unreachable(error: &Error) -> bool {
    (Status::Cluster.number()..Status::Api.number()).contains(&error.0.status().number())
}

/// Whether the error is this refusal of the v3 API.
pub fn is_refusal(error: &Error, code: RefusalCode) -> bool {
    error.api_code() == Some(code as i32)
}
