//! The arguments of the commands that manage the cluster, its users and its roles.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use etcd_client::admin::Permission;

use super::keys::Range;
use crate::ctl::line::values::{self, Consistency, member_id, number};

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
