//! The flags of every command. Each has a variable, and a message names the one of the two that was given.

use std::collections::BTreeMap;
use std::env;

use clap::{Arg, ArgAction, ArgMatches};

use super::values;
use crate::advice::decoration_of;
use crate::ctl::failure::{Code, Failure, Result};

const HEADING: &str = "Flags of every command, each with a variable such as ETCDCTL_DIAL_TIMEOUT";

/// The name, the name of the value or "" for a switch, and the help.
const FLAGS: &[[&str; 3]] = &[
    ["endpoints", "LIST", "URLs or HOST:PORT, with commas between; default 127.0.0.1:2379"],
    ["discovery-srv", "DOMAIN", "Take the endpoints from this domain's SRV records"],
    ["discovery-srv-name", "NAME", "The suffix of the service in those records"],
    ["insecure-discovery", "", "=false ignores discovered endpoints without TLS"],
    ["cacert", "FILE", "Trust only these certificate authorities"],
    ["cert", "FILE", "The client's certificate"],
    ["key", "FILE", "The private key of that certificate"],
    ["key-password", "PASSWORD", "The password of an encrypted key, also of that in --dest-key"],
    ["insecure-transport", "", "=false uses TLS for HOST:PORT"],
    ["insecure-skip-tls-verify", "", "Accept any server certificate"],
    ["user", "NAME[:PASSWORD]", "Log in; a missing password is asked for, or without a terminal read from stdin"],
    ["password", "PASSWORD", "The user's password"],
    ["auth-jwt-token", "TOKEN", "Send this token, and do not log in"],
    ["dial-timeout", "DURATION", "The limit for connecting; default 2s"],
    ["command-timeout", "DURATION", "The limit for a request; default 5s, and none for defrag and snapshot"],
    ["keepalive-time", "DURATION", "No effect: connections are always checked"],
    ["keepalive-timeout", "DURATION", "No effect"],
    ["max-request-bytes", "N", "No effect: the server's limit applies"],
    ["max-recv-bytes", "N", "The limit for a response, in bytes or as in 64MiB; default 2 GiB"],
    ["write-out", "FORMAT", "simple, json, fields, table or protobuf"],
    ["hex", "", "Print bytes and IDs in hexadecimal"],
    [
        "compat",
        "VERSION",
        "3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does",
    ],
    ["debug", "", "Log every attempt"],
];

pub fn definitions() -> impl Iterator<Item = Arg> {
    let define = |&[name, value, help]: &[&'static str; 3]| {
        let flag = Arg::new(name).long(name).help(help);
        match name {
            _ if value.is_empty() => flag.action(ArgAction::SetTrue),
            "endpoints" => flag.value_name(value).action(ArgAction::Append),
            "discovery-srv" => flag.value_name(value).short('d'),
            "write-out" => flag.value_name(value).short('w'),
            _ => flag.value_name(value),
        }
    };
    let help = Arg::new("help").long("help").short('h').help("Describe the command").action(ArgAction::Help);
    FLAGS.iter().map(define).chain([help]).map(|flag| flag.global(true).help_heading(HEADING))
}

pub struct Given {
    pub text: String,
    /// The flag or the variable.
    pub source: String,
}

impl Given {
    pub fn by_flag(name: &str, text: &str) -> Given {
        Given { text: text.to_owned(), source: format!("--{name}") }
    }
}

pub struct Flags(BTreeMap<&'static str, Given>);

impl Flags {
    pub fn of(matches: &ArgMatches) -> Flags {
        let given = |&[name, ..]: &[&'static str; 3]| {
            let texts: Vec<&str> = matches.get_many::<String>(name)?.map(String::as_str).collect();
            Some((name, Given::by_flag(name, &texts.join(","))))
        };
        Flags(FLAGS.iter().filter_map(given).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Takes each flag that is missing from its variable.
    pub fn with_variables(mut self) -> Result<Flags> {
        // On etcd 3.4 and 3.5, such a script means another store.
        if plain_variable("ETCDCTL_API")?.is_some_and(|api| api == "2") {
            let problem = "ETCDCTL_API is 2, but these are the commands of v3; see 'etcdc --help' for v2";
            return Err(Failure::new(Code::ERROR, problem));
        }
        for &[name, ..] in FLAGS {
            if self.0.contains_key(name) {
                continue;
            }
            let source = format!("ETCDCTL_{}", name.to_uppercase().replace('-', "_"));
            let Some(text) = variable(&source)? else { continue };
            // As in etcdctl, quotes are part of a password.
            let has_password = name.ends_with("password") || (name == "user" && text.contains(':'));
            if !has_password {
                refuse_decoration(&source, &text)?;
            }
            self.0.insert(name, Given { text, source });
        }
        Ok(self)
    }

    pub fn get(&self, name: &str) -> Option<&Given> {
        self.0.get(name)
    }

    /// Like `get`, but not from a variable.
    pub fn on_line(&self, name: &str) -> Option<&Given> {
        self.get(name).filter(|given| given.source.starts_with("--"))
    }

    pub fn switch(&self, name: &str) -> Result<Option<bool>> {
        self.get(name).map(|given| values::switch(&given.text).map_err(|bad| bad.of(&given.source))).transpose()
    }

    pub fn choice<T: Copy>(&self, name: &str, choices: &[(&str, T)]) -> Result<Option<T>> {
        let Some(given) = self.get(name) else { return Ok(None) };
        values::choice(&given.text, choices).map_err(|bad| bad.of(&given.source))
    }
}

/// A variable that is no password. None if it is unset or empty.
pub fn plain_variable(name: &str) -> Result<Option<String>> {
    let text = variable(name)?;
    refuse_decoration(name, text.as_deref().unwrap_or_default())?;
    Ok(text)
}

fn variable(name: &str) -> Result<Option<String>> {
    let text = env::var_os(name).filter(|text| !text.is_empty()).map(|text| text.into_string());
    text.transpose().map_err(|_| Failure::arguments(format_args!("{name}: is not UTF-8")))
}

fn refuse_decoration(name: &str, text: &str) -> Result {
    match decoration_of(text) {
        Some(decoration) => Err(Failure::arguments(format_args!("{name}: {decoration}; remove that"))),
        None => Ok(()),
    }
}
