//! The command line of etcdc's own commands. The help, the completions and the manual's options come from these comments.

use std::ffi::OsString;

use clap::builder::{NonEmptyStringValueParser, OsStringValueParser, TypedValueParser};
use clap::{ArgAction, Args, CommandFactory, Parser, Subcommand};

use crate::commands::{generate, read, watch, write};
use crate::{migrate, serve_v2, words};

const ABOUT: &str = "A command-line etcd client.

get, set, mk, rm, ls and watch use the keys API: a tree of keys and directories, over etcd's v2 or v3. ctl uses the v3 \
API, whose flat keys, such as 'greeting', are not in that tree.";

const AFTER_HELP: &str = "\
'etcdc help COMMAND' lists the options of a command. What no option gives comes
from etcdctl's variables, such as ETCDCTL_CACERT. Options may stand anywhere.
After -- there are none, so that a value can begin with '-', or be '-'.

Exit codes:
  0  done; watch: ended by SIGINT, SIGTERM or --count
  1  no such key
  2  wrong usage, or an argument that cannot be used; nothing was changed
  3  the comparison failed, or the key exists already; migrate: the sides differ
  4  no endpoint gave a usable answer
  5  --timeout was over
  6  not allowed: user, password or permission
  7  refused for another reason, such as a directory in place of a key
  8  health: a member is not healthy
  9  nobody knows whether the write happened: look before sending it again
 10  anything else: an invalid answer, or output that cannot be written
141  the reader of the output went away (SIGPIPE), as with | head";

#[derive(Parser)]
#[command(name = "etcdc", version = etcd_client::VERSION, about = ABOUT, after_help = AFTER_HELP, max_term_width = 80)]
#[command(args_override_self = true, disable_help_subcommand = true, disable_help_flag = true)]
#[command(disable_version_flag = true, propagate_version = true, arg_required_else_help = false)]
pub struct Arguments {
    #[command(subcommand)]
    pub command: Command,
    #[command(flatten)]
    pub global: Global,
}

#[derive(Subcommand)]
pub enum Command {
    /// Print a key's value and a newline
    Get(read::Get),
    /// Set a key
    Set(write::Set),
    /// Make a directory
    Mk(write::Mk),
    /// Delete a key or a directory
    Rm(write::Rm),
    /// List keys, one on a line
    Ls(read::Ls),
    /// Print changes until SIGINT or SIGTERM
    Watch(watch::Watch),
    /// Copy keys from the v2 store to the keys API over v3
    Migrate(Box<migrate::Arguments>),
    /// Serve etcd's v2 HTTP API to programs that speak it, on any etcd 3
    ServeV2(serve_v2::Arguments),
    /// Run a command of etcdctl, or export, import or history
    Ctl,
    /// Show the state of the cluster and of each member
    Health,
    /// List the members of the cluster
    Members,
    /// Print the versions of library, server and cluster
    Version,
    /// Print the help of a command
    Help {
        /// The command, such as 'set' or 'ctl put'
        #[arg(value_name = "COMMAND")]
        words: Vec<OsString>,
    },
    /// Print a shell's completion, or the options for the manual page
    #[command(hide = true)]
    Generate { file: generate::File },
}

pub fn definition() -> clap::Command {
    words::with_plain_values(Arguments::command())
}

/// The options of every command but `ctl`.
#[derive(Args)]
#[command(next_help_heading = "Options for every command", about = None, long_about = None)]
pub struct Global {
    /// The endpoints, as comma-separated URLs
    ///
    /// The default is in ETCDCTL_ENDPOINTS or ETCD_ENDPOINTS, and otherwise 127.0.0.1:2379.
    #[arg(long, global = true, value_name = "URLS", value_parser = filled_text())]
    pub endpoints: Option<String>,
    /// The timeout of the whole call; 5 by default, 0 for none
    ///
    /// Decimals are allowed, and so is a unit, as in 500ms. watch has no timeout by default.
    #[arg(long, global = true, value_name = "SECONDS")]
    pub timeout: Option<String>,
    /// Trust only the CAs in this PEM file
    ///
    /// Here and in --cert and --key, an empty path means no file. Each endpoint then needs its scheme, and an empty
    /// --cacert is refused beside an endpoint with TLS.
    #[arg(long, global = true, value_name = "FILE")]
    pub cacert: Option<OsString>,
    /// The client certificate, in PEM
    #[arg(long, global = true, value_name = "FILE")]
    pub cert: Option<OsString>,
    /// Its private key; by default, the one in the file of --cert
    #[arg(long, global = true, value_name = "FILE")]
    pub key: Option<OsString>,
    /// The password of a key that is encrypted in PKCS#8
    ///
    /// Other users can see an option, so prefer ETCD_KEY_PASSWORD. etcdc ctl has this option too, with the variable
    /// ETCDCTL_KEY_PASSWORD.
    #[arg(long, global = true, value_name = "TEXT")]
    pub key_password: Option<OsString>,
    /// The user; by default, the one in ETCD_USER
    ///
    /// The password is in ETCD_PASSWORD, or is read from the terminal without echo.
    #[arg(long, global = true, value_name = "NAME", value_parser = filled_text())]
    pub user: Option<String>,
    /// The API of etcd that serves the command
    ///
    /// The default is auto, which is v2 if the cluster serves it. The two have separate keys and
    /// users. migrate refuses this option, because it uses both, and serve-v2 always uses v3.
    #[arg(long, global = true, value_name = "NAME", value_parser = ["auto", "v2", "v3"], ignore_case = true)]
    pub protocol: Option<String>,
    /// Over v3, work below this path
    ///
    /// With /team/app, the key /a is /team/app/a.
    #[arg(long, global = true, value_name = "PATH", value_parser = filled_bytes())]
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
    /// Print the usage
    #[arg(short, long, global = true, action = ArgAction::HelpShort)]
    help: (),
    /// Print the version, without contacting a server
    #[arg(long, global = true, action = ArgAction::Version)]
    version: (),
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
