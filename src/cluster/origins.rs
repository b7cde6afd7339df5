//! How the user has given a setting, so that advice names that and not a function that the program never calls.

use crate::common::language;

pub const LOGIN: &str = "«etcd_config_set_credentials»";
pub const CA: &str = "«etcd_config_add_ca_file»";
pub const SKIP_VERIFY: &str = "«etcd_config_set_insecure_skip_verify»";

/// Advice names both ways to give a CA, but a variable or a flag is always a file.
const CA_OR_PEM: &str = "«etcd_config_add_ca_file» or «etcd_config_add_ca_pem»";

/// Marked names of functions, each with the words that take its place.
#[derive(Clone, Default)]
pub struct Origins(Vec<(&'static str, String)>);

impl Origins {
    /// `source` names the variables or flags that have given what `function` would.
    pub fn record(&mut self, function: &'static str, source: &str) {
        self.forget(function);
        self.0.push((function, source.to_owned()));
    }

    /// For a setting that was given by its name.
    pub fn record_setting(&mut self, name: &str) {
        if let Some((function, words)) = language::setting(name) {
            self.record(function, words);
        }
    }

    pub fn forget(&mut self, function: &str) {
        self.0.retain(|(other, _)| *other != function);
    }

    /// None if the message stays as it is.
    pub fn reword(&self, message: &str) -> Option<String> {
        let mut reworded: Option<String> = None;
        for (function, words) in self.0.iter().filter(|(function, _)| message.contains(function)) {
            let text = reworded.get_or_insert_with(|| message.to_owned());
            if *function == CA && language::marked_len(words) == 0 {
                *text = text.replace(CA_OR_PEM, CA);
            }
            *text = text.replace(function, words);
        }
        reworded
    }
}
