//! The commands of `ctl`, with their arguments and flags. The help and the completions come from these comments.
//!
//! Flags that exclude each other are checked by their command, because clap would also refuse `--prefix=false`.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use etcd_client::admin::Permission;
use etcd_client::kv::SortField;

use super::values::{self, Consistency, Order, lease_id, member_id, number};

const TXN_HELP: &str = r#"The input has three lists: the comparisons, the commands to run if all of them
hold, and the commands to run otherwise. An empty line ends each list, even an
empty one. A file may end after its last command, but a pipe may not.

    value("state") = "old"
    version("lock") = "0"

    put state "brand new"
    del cache/ --prefix

    get state

A comparison takes value, version, create, mod or lease, and =, !=, < or >.
Its key and its operand are in quotes. A missing key has the version 0.
The commands are get, put and del, with their flags. Within double quotes,
you can write escapes such as \n and \xff."#;

const HISTORY_HELP: &str = "The list goes back to the key's creation or to the compaction, and says which.";

const EXPORT_HELP: &str = r#"Each line is an object such as {"key":"a","value":"b"}. Bytes that are not text
are in "keyBase64" or "valueBase64". The PREFIX "" means all keys."#;

const IMPORT_HELP: &str = "The input is the output of 'export' or of 'get -w json'. A file is checked
before anything is written, but a pipe is not. Existing keys are overwritten.
Leases are not copied, so a key that had one needs one of the last two flags.";

#[derive(Subcommand)]
pub enum Command {
    /// Print keys and values
    Get(Get),
    /// Set a key; without VALUE, to stdin
    Put(Put),
    /// Delete keys
    Del(Del),
    /// Run a transaction from stdin
    #[command(after_help = TXN_HELP)]
    Txn {
        /// Prompt for each list
        #[arg(short, long)]
        interactive: bool,
    },
    /// Print changes
    Watch(Watch),
    /// Print a key's versions, newest first
    #[command(after_help = HISTORY_HELP)]
    History(History),
    /// Print keys at one revision, as lines of JSON
    #[command(after_help = EXPORT_HELP)]
    Export(Export),
    /// Write the keys of an export; without FILE, from stdin
    #[command(after_help = IMPORT_HELP)]
    Import(Import),
    /// Discard the history before a revision
    Compaction {
        #[arg(value_parser = number)]
        revision: i64,
        /// Wait until the history has left the database
        #[arg(long)]
        physical: bool,
    },
    /// Grant, renew, list and revoke leases
    #[command(subcommand)]
    Lease(Lease),
    /// Hold a lock while PROGRAM runs, or until a signal
    Lock(Lock),
    /// Become the leader until a signal
    Elect(Elect),
    /// List and change the members
    #[command(subcommand)]
    Member(Member),
    /// Make a member the leader
    MoveLeader {
        #[arg(value_parser = member_id)]
        id: u64,
    },
    /// Ask each endpoint for its health, status or hash
    #[command(subcommand)]
    Endpoint(Endpoint),
    /// List and clear the alarms
    #[command(subcommand)]
    Alarm(Alarm),
    /// Shrink each endpoint's database
    Defrag(Scope),
    /// Save a member's database
    #[command(subcommand)]
    Snapshot(Snapshot),
    /// Prepare the cluster for the previous version of etcd
    #[command(subcommand)]
    Downgrade(Downgrade),
    /// Copy keys to another cluster, and keep them current
    MakeMirror(MakeMirror),
    /// Switch authentication on and off
    #[command(subcommand)]
    Auth(Auth),
    /// Manage users
    #[command(subcommand)]
    User(User),
    /// Manage roles and their permissions
    #[command(subcommand)]
    Role(Role),
    /// Print a script that completes the command etcdctl
    Completion {
        /// bash, zsh or fish
        shell: String,
    },
    /// Print the version of this program
    Version,
}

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

#[derive(Args)]
pub struct PeerUrls {
    /// The member's peer URLs, with commas between
    #[arg(long, value_name = "LIST")]
    pub peer_urls: Option<String>,
}

#[derive(Subcommand)]
pub enum Member {
    /// List the members
    List {
        /// Linearizable, or from one member alone
        #[arg(long, value_name = "l|s", value_parser = values::consistency)]
        consistency: Option<Consistency>,
    },
    /// Add a member
    Add {
        name: String,
        #[command(flatten)]
        urls: PeerUrls,
        /// Without a vote, until it is promoted
        #[arg(long)]
        learner: bool,
    },
    /// Remove a member
    Remove {
        #[arg(value_parser = member_id)]
        id: u64,
    },
    /// Change a member's peer URLs
    Update {
        #[arg(value_parser = member_id)]
        id: u64,
        #[command(flatten)]
        urls: PeerUrls,
    },
    /// Give a learner a vote
    Promote {
        #[arg(value_parser = member_id)]
        id: u64,
    },
}

#[derive(Args, Clone, Copy)]
pub struct Scope {
    /// Use the client URLs of all members
    #[arg(long)]
    pub cluster: bool,
}

#[derive(Subcommand)]
pub enum Endpoint {
    /// Check each endpoint for a quorum and alarms
    Health(Scope),
    /// Print each endpoint's version, size and Raft state
    Status(Scope),
    /// Print the hash of each endpoint's history
    Hashkv {
        #[command(flatten)]
        scope: Scope,
        /// Hash up to this revision
        #[arg(long, value_name = "N", value_parser = number)]
        rev: Option<i64>,
    },
}

#[derive(Subcommand)]
pub enum Alarm {
    /// List the alarms
    List,
    /// Clear all alarms
    Disarm,
}

#[derive(Subcommand)]
pub enum Snapshot {
    /// Save one endpoint's database
    Save { file: PathBuf },
}

#[derive(Subcommand)]
pub enum Downgrade {
    /// Check that the cluster can go back to a version
    Validate { version: String },
    /// Prepare the cluster for that version
    Enable { version: String },
    /// Cancel a downgrade
    Cancel,
}

#[derive(Subcommand)]
pub enum Auth {
    /// Require a login
    Enable,
    /// Stop requiring a login
    Disable,
    /// Print whether a login is required
    Status,
}

#[derive(Args)]
pub struct Prompting {
    /// =false reads the password once, from stdin
    #[arg(short, long, default_value = "true")]
    pub interactive: bool,
}

#[derive(Subcommand)]
pub enum User {
    /// Add a user
    Add {
        #[arg(value_name = "USER[:PASSWORD]")]
        name: String,
        #[command(flatten)]
        prompting: Prompting,
        /// The password
        #[arg(long, value_name = "PASSWORD")]
        new_user_password: Option<String>,
        /// The user logs in with a certificate
        #[arg(long)]
        no_password: bool,
    },
    /// Delete a user
    Delete { name: String },
    /// Print a user's roles
    Get {
        name: String,
        /// Also print the permissions
        #[arg(long)]
        detail: bool,
    },
    /// List the users
    List,
    /// Change a password
    Passwd {
        name: String,
        #[command(flatten)]
        prompting: Prompting,
    },
    /// Give a user a role
    GrantRole { name: String, role: String },
    /// Take a role from a user
    RevokeRole { name: String, role: String },
}

#[derive(Subcommand)]
pub enum Role {
    /// Add a role
    Add { role: String },
    /// Delete a role
    Delete { role: String },
    /// Print a role's permissions
    Get { role: String },
    /// List the roles
    List,
    /// Permit keys
    GrantPermission {
        role: String,
        /// read, write or readwrite
        #[arg(value_parser = values::permission)]
        permission: Permission,
        #[command(flatten)]
        keys: Range,
    },
    /// Take a permission back
    RevokePermission {
        role: String,
        #[command(flatten)]
        keys: Range,
    },
}
