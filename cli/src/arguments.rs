//! The command line of etcdc's own commands. The help, the completions and the manual's options come from these comments.

use std::ffi::OsString;

use clap::builder::{NonEmptyStringValueParser, OsStringValueParser, TypedValueParser};
use clap::{ArgAction, Args, Parser, Subcommand, ValueHint};

use crate::migrate;

#[derive(Parser)]
#[command(name = "etcdc", bin_name = "etcdc", version, args_override_self = true, max_term_width = 80)]
pub struct Arguments {
    #[command(subcommand)]
    pub command: Command,
    #[command(flatten)]
    pub global: Global,
}

#[derive(Subcommand)]
pub enum Command {
    /// Copy keys from the v2 store to the keys API over v3
    Migrate(Box<migrate::Arguments>),
}

/// The options of every command but `ctl`.
#[derive(Args)]
#[command(next_help_heading = "Options for every command", about = None, long_about = None)]
pub struct Global {
    /// The endpoints, as comma-separated URLs
    ///
    /// The default is in ETCDCTL_ENDPOINTS or ETCD_ENDPOINTS, and otherwise 127.0.0.1:2379.
    #[arg(long, global = true, value_name = "URLS", value_parser = filled_text(), value_hint = ValueHint::Other)]
    pub endpoints: Option<String>,
    /// The timeout of the whole call; 5 by default, 0 for none
    ///
    /// Decimals are allowed, and so is a unit, as in 500ms. watch has no timeout by default.
    #[arg(long, global = true, value_name = "SECONDS", value_hint = ValueHint::Other)]
    pub timeout: Option<String>,
    /// Trust only the CAs in this PEM file
    ///
    /// Here and in --cert and --key, an empty path means no file. Each endpoint then needs its scheme, and an empty
    /// --cacert is refused beside an endpoint with TLS.
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub cacert: Option<OsString>,
    /// The client certificate, in PEM
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub cert: Option<OsString>,
    /// Its private key; by default, the one in the file of --cert
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub key: Option<OsString>,
    /// The password of a key that is encrypted in PKCS#8
    ///
    /// Other users can see an option, so prefer ETCD_KEY_PASSWORD. etcdc ctl has this option too, with the variable
    /// ETCDCTL_KEY_PASSWORD.
    #[arg(long, global = true, value_name = "TEXT", allow_hyphen_values = true, value_hint = ValueHint::Other)]
    pub key_password: Option<OsString>,
    /// The user; by default, the one in ETCD_USER
    ///
    /// The password is in ETCD_PASSWORD, or is read from the terminal without echo.
    #[arg(long, global = true, value_name = "NAME", value_parser = filled_text(), value_hint = ValueHint::Other)]
    pub user: Option<String>,
    /// The API of etcd that serves the command
    ///
    /// It is v2, v3 or auto. The default is auto, which is v2 if the cluster serves it. The two have separate keys and
    /// users. migrate refuses this option, because it uses both.
    #[arg(long, global = true, value_name = "NAME", value_parser = ["auto", "v2", "v3"], ignore_case = true)]
    pub protocol: Option<String>,
    /// Over v3, work below this path
    ///
    /// With /team/app, the key /a is /team/app/a. A user whose permissions are limited to a prefix needs it to create
    /// and delete keys.
    #[arg(long, global = true, value_name = "PATH", value_parser = filled_bytes(), value_hint = ValueHint::Other)]
    pub v3_root: Option<OsString>,
    /// Print one JSON object on each line
    ///
    /// If a key or a value is not UTF-8, keyBase64 or valueBase64 has its bytes. Errors and warnings are objects too, on
    /// standard error, but wrong usage is reported in plain text. Over v3, a key has ttlIsGuessed if etcd could not tell
    /// its TTL, as can happen with --stale and in an event. Do not write such a TTL back, but read the key again.
    #[arg(long, global = true)]
    pub json: bool,
    /// Print indexes, and why each endpoint has failed
    ///
    /// Given twice, also print every attempt as a curl command.
    #[arg(short, long, global = true, action = ArgAction::Count)]
    pub verbose: u8,
}

/// An empty text usually comes from an unset variable.
pub fn filled_text() -> NonEmptyStringValueParser {
    NonEmptyStringValueParser::new()
}

/// Like `filled_text`, for any bytes.
pub fn filled_bytes() -> impl TypedValueParser<Value = OsString> {
    OsStringValueParser::new().try_map(|word| if word.is_empty() { Err("it is empty") } else { Ok(word) })
}

/// A key or a directory. An unset variable must not mean the whole store.
pub fn path() -> impl TypedValueParser<Value = OsString> {
    OsStringValueParser::new()
        .try_map(|word| if word.is_empty() { Err("it is empty; the root is /") } else { Ok(word) })
}
