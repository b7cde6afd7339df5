//! What the clients of a load log, among the output of a test that fails.

use etcd_client::Config;

use crate::settings::{elapsed, log_level};

/// Logs where the settings say so.
pub(crate) fn logging(config: Config) -> Config {
    let Some(level) = log_level() else { return config };
    config.log(level, |level, message| println!("{:.3} s: log {level:?}: {message}", elapsed()))
}
