//! The commands of `ctl`, with their arguments and flags. The help and the completions come from these comments.
//!
//! Flags that exclude each other are checked by their command, because clap would also refuse `--prefix=false`.

mod administration;
mod keys;

use clap::Subcommand;

pub use self::administration::*;
pub use self::keys::*;
use super::values::{member_id, number};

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
