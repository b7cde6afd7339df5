//! The arguments of the commands for keys, leases and locks.

use std::ffi::OsString;

use clap::{Args, Subcommand};
use etcd_client::kv::SortField;

use crate::ctl::line::values::{self, Consistency, Order, lease_id, number};

#[derive(Args)]
pub struct Range {
    #[arg(id = "KEY", value_name = "KEY")]
    pub key: OsString,
    /// The key before which the range ends
    pub range_end: Option<OsString>,
    /// All keys that begin with KEY
    #[arg(long)]
    pub prefix: bool,
    /// All keys from KEY on
    #[arg(long)]
    pub from_key: bool,
}

#[derive(Args)]
pub struct Get {
    #[command(flatten)]
    pub range: Range,
    /// Read at this revision
    #[arg(long, value_name = "N", value_parser = number)]
    pub rev: Option<i64>,
    /// At most this many keys
    #[arg(long, value_name = "N", value_parser = number)]
    pub limit: Option<i64>,
    /// KEY, VERSION, CREATE, MODIFY or VALUE
    #[arg(long, value_name = "FIELD", value_parser = values::sort_field)]
    pub sort_by: Option<SortField>,
    /// ASCEND or DESCEND
    #[arg(long, value_parser = values::order)]
    pub order: Option<Order>,
    /// Linearizable, or from one member alone
    #[arg(long, value_name = "l|s", value_parser = values::consistency)]
    pub consistency: Option<Consistency>,
    /// Omit the values
    #[arg(long)]
    pub keys_only: bool,
    /// Only count; needs -w fields or -w json
    #[arg(long)]
    pub count_only: bool,
    /// Omit the keys; needs -w simple
    #[arg(long)]
    pub print_value_only: bool,
    /// Omit keys created earlier
    #[arg(long, value_name = "N", value_parser = number)]
    pub min_create_rev: Option<i64>,
    /// Omit keys created later
    #[arg(long, value_name = "N", value_parser = number)]
    pub max_create_rev: Option<i64>,
    /// Omit keys last changed earlier
    #[arg(long, value_name = "N", value_parser = number)]
    pub min_mod_rev: Option<i64>,
    /// Omit keys last changed later
    #[arg(long, value_name = "N", value_parser = number)]
    pub max_mod_rev: Option<i64>,
    /// Read any number of keys, page by page; only in ascending order of keys
    #[arg(long)]
    pub stream: bool,
}

#[derive(Args)]
pub struct Put {
    #[arg(id = "KEY", value_name = "KEY")]
    pub key: OsString,
    pub value: Option<OsString>,
    /// Attach the key to this lease
    #[arg(long, value_name = "ID", value_parser = lease_id)]
    pub lease: Option<i64>,
    /// Also print the previous key and value
    #[arg(long)]
    pub prev_kv: bool,
    /// Keep the key's value
    #[arg(long)]
    pub ignore_value: bool,
    /// Keep the key's lease
    #[arg(long)]
    pub ignore_lease: bool,
}

#[derive(Args)]
pub struct Del {
    #[command(flatten)]
    pub keys: Range,
    /// Delete up to RANGE_END without the warning and its pause
    #[arg(long)]
    pub range: bool,
    /// Also print the deleted keys and values
    #[arg(long)]
    pub prev_kv: bool,
}

#[derive(Args)]
pub struct Watch {
    /// By default, ETCDCTL_WATCH_KEY
    #[arg(id = "KEY", value_name = "KEY")]
    pub key: Option<OsString>,
    /// The key before which the range ends
    pub range_end: Option<OsString>,
    /// Run this for each change
    #[arg(last = true)]
    pub program: Vec<OsString>,
    /// All keys that begin with KEY
    #[arg(long)]
    pub prefix: bool,
    /// Begin with the changes of this revision
    #[arg(long, value_name = "N", value_parser = number)]
    pub rev: Option<i64>,
    /// Also print the previous keys and values
    #[arg(long)]
    pub prev_kv: bool,
    /// After 5 s without changes, print the revision that has been reached
    #[arg(long)]
    pub progress_notify: bool,
    /// Read lines of 'watch ...' and 'progress' from stdin
    #[arg(short, long)]
    pub interactive: bool,
}

#[derive(Args)]
pub struct History {
    #[arg(id = "KEY", value_name = "KEY")]
    pub key: OsString,
    /// At most this many versions
    #[arg(long, value_name = "N", value_parser = number)]
    pub limit: Option<i64>,
    /// Begin at this revision, where a deleted key can still be found
    #[arg(long, value_name = "N", value_parser = number)]
    pub rev: Option<i64>,
}

#[derive(Args)]
pub struct Export {
    pub prefix: OsString,
    /// Read at this revision
    #[arg(long, value_name = "N", value_parser = number)]
    pub rev: Option<i64>,
}

#[derive(Args)]
pub struct Prefixes {
    /// Only the keys that begin with this
    #[arg(long)]
    pub prefix: Option<OsString>,
    /// Replace the prefix with this
    #[arg(long, value_name = "PREFIX")]
    pub dest_prefix: Option<OsString>,
    /// Remove the prefix
    #[arg(long)]
    pub no_dest_prefix: bool,
}

#[derive(Args)]
pub struct Import {
    pub file: Option<OsString>,
    #[command(flatten)]
    pub prefixes: Prefixes,
    /// Leave out the keys that had a lease
    #[arg(long)]
    pub skip_leased: bool,
    /// Write the keys that had a lease, which then never expire
    #[arg(long)]
    pub keep_leased: bool,
}

#[derive(Args)]
pub struct MakeMirror {
    /// An endpoint of the other cluster
    pub destination: String,
    #[command(flatten)]
    pub prefixes: Prefixes,
    /// Make no first copy, and begin with the changes of this revision
    #[arg(long, value_name = "N", value_parser = number)]
    pub rev: Option<i64>,
    /// The destination's limit for a transaction
    #[arg(long, value_name = "N", value_parser = number, default_value = "128")]
    pub max_txn_ops: i64,
    /// --cacert for the destination
    #[arg(long, value_name = "FILE")]
    pub dest_cacert: Option<String>,
    /// --cert for the destination
    #[arg(long, value_name = "FILE")]
    pub dest_cert: Option<String>,
    /// --key for the destination
    #[arg(long, value_name = "FILE")]
    pub dest_key: Option<String>,
    /// =false uses TLS for the destination
    #[arg(long, default_value = "true")]
    pub dest_insecure_transport: bool,
    /// --user for the destination
    #[arg(long, value_name = "NAME[:PASSWORD]")]
    pub dest_user: Option<String>,
    /// --password for the destination
    #[arg(long, value_name = "PASSWORD")]
    pub dest_password: Option<String>,
}

#[derive(Subcommand)]
pub enum Lease {
    /// Create a lease
    Grant {
        #[arg(value_parser = values::seconds)]
        seconds: i64,
    },
    /// End a lease and delete its keys
    Revoke {
        #[arg(value_parser = lease_id)]
        id: i64,
    },
    /// Print what is left of a lease
    Timetolive {
        #[arg(value_parser = lease_id)]
        id: i64,
        /// List the attached keys
        #[arg(long)]
        keys: bool,
    },
    /// List the leases
    List,
    /// Renew a lease until a signal
    KeepAlive {
        #[arg(value_parser = lease_id)]
        id: i64,
        /// Renew once and exit
        #[arg(long)]
        once: bool,
    },
}

#[derive(Args)]
pub struct Lock {
    pub name: OsString,
    pub program: Vec<OsString>,
    /// How long the lock outlives a crash
    #[arg(long, value_name = "SECONDS", value_parser = number, default_value = "10")]
    pub ttl: i64,
    /// Hold the lock as a reader, together with other readers
    #[arg(long)]
    pub shared: bool,
}

#[derive(Args)]
pub struct Elect {
    pub name: OsString,
    pub value: Option<OsString>,
    /// Print each leader
    #[arg(short, long)]
    pub listen: bool,
}
