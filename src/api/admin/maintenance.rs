//! Maintenance: status, hash, defragmentation, leadership, downgrades, snapshots and alarms.

use std::path::Path;

use crate::api::output::FromValue;
use crate::api::values::owned;
use crate::api::{Call, Client, Context, Error, Result};
use crate::client::call::Call as RawCall;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error as RawError, Result as RawResult};
use crate::rt::callback;
use crate::rt::context::Context as RawContext;
use crate::types::maintenance::{self, Downgrade, KvHash, MemberStatus};
use crate::types::value::Value;

/// The calls of maintenance, which always speak v3. An `endpoint` is the URL of one member, which need not be among the
/// client's endpoints. `None` means the first endpoint that answers.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// let status = client.maintenance().status(None).wait()?;
/// assert!(status.db_size >= status.db_size_in_use);
/// assert!(client.maintenance().alarms().wait()?.is_empty());
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Maintenance<'a> {
    client: &'a Client,
}

impl Client {
    /// The maintenance of the cluster.
    pub fn maintenance(&self) -> Maintenance<'_> {
        Maintenance { client: self }
    }
}

impl Maintenance<'_> {
    /// Reads what a member reports about itself. This needs no quorum.
    pub fn status(self, endpoint: Option<&str>) -> Call<MemberStatus> {
        Call::new(self.client, c"maintenance_status", |_| {
            let endpoint = endpoint.map(owned).transpose()?;
            Ok(RawCall::read(move |dispatcher| dispatcher.member_status(endpoint)).at_named_member())
        })
    }

    /// Rewrites a member's database, which returns the space that compaction has freed. The member serves nothing
    /// meanwhile. By default the call has no time limit, and etcd carries on if it ends.
    pub fn defragment(self, endpoint: &str) -> Call<()> {
        Call::new(self.client, c"maintenance_defragment", |_| {
            let endpoint = owned(endpoint)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.defragment(endpoint))
                .at_named_member()
                .without_default_timeout())
        })
    }

    /// Hashes a member's keys and their history up to `revision`; 0 means the newest.
    pub fn hash_kv(self, endpoint: Option<&str>, revision: i64) -> Call<KvHash> {
        Call::new(self.client, c"maintenance_hash_kv", |_| {
            let endpoint = endpoint.map(owned).transpose()?;
            Ok(RawCall::read(move |dispatcher| dispatcher.hash_kv(endpoint, revision)).at_named_member())
        })
    }

    /// Lists the raised alarms of all members.
    pub fn alarms(self) -> Call<Vec<Alarm>> {
        Call::new(self.client, c"maintenance_alarms", |_| Ok(RawCall::read(Dispatcher::alarms)))
    }

    /// Disarms the alarms of a member and a kind. `None` means all. etcd raises an alarm again while its cause remains.
    pub fn disarm(self, member_id: Option<u64>, kind: Option<AlarmKind>) -> Call<()> {
        self.disarm_hex(member_id.map(|id| format!("{id:x}")).as_deref(), kind.map(i32::from))
    }

    /// Makes a member the leader, and ends when it leads.
    pub fn move_leader(self, member_id: u64) -> Call<()> {
        self.move_leader_hex(&format!("{member_id:x}"))
    }

    /// Checks, starts or cancels a downgrade, and gives the cluster's version. This needs etcd 3.5, which starts or cancels
    /// one but never confirms that.
    pub fn downgrade(self, step: Downgrade) -> Call<String> {
        let is_write = !matches!(step, Downgrade::Validate(_));
        Call::new(self.client, c"maintenance_downgrade", |_| {
            Ok(RawCall::new(is_write, |dispatcher| dispatcher.downgrade(step)))
        })
    }

    /// Saves a member's database in the file `path`, for `etcdutl snapshot restore`. It blocks, because this thread writes
    /// the file, until the file is verified and on the disk or `context` ends. After each chunk, `progress` gets the bytes
    /// that were received and those that remain. It cannot wait for a call, and a panic in it poisons the client.
    ///
    /// # Errors
    ///
    /// The member has failed, the digest is wrong, or the file cannot be written. `path` is then as it was.
    pub fn snapshot(
        self,
        endpoint: &str,
        path: impl AsRef<Path>,
        context: &Context,
        progress: impl Fn(u64, u64),
    ) -> Result<()> {
        let path = path.as_ref().to_str().ok_or_else(|| Error(RawError::invalid_argument("path", "is not UTF-8")))?;
        self.client.call(|_| self.save_snapshot(endpoint, path, Some(&context.0), progress)).map_err(Error)
    }
}

/// The forms for C, where an id is a text.
impl Maintenance<'_> {
    pub(crate) fn disarm_hex(self, id: Option<&str>, kind: Option<i32>) -> Call<()> {
        Call::new(self.client, c"maintenance_disarm", |_| {
            let id = id.map(owned).transpose()?;
            Ok(RawCall::write(move |dispatcher| dispatcher.disarm(id, kind)))
        })
    }

    pub(crate) fn move_leader_hex(self, id: &str) -> Call<()> {
        Call::new(self.client, c"maintenance_move_leader", |_| {
            let id = owned(id)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.move_leader(id)))
        })
    }

    /// It runs inside `Client::call`.
    pub(crate) fn save_snapshot(
        self,
        endpoint: &str,
        path: &str,
        context: Option<&RawContext>,
        progress: impl Fn(u64, u64),
    ) -> RawResult<()> {
        let progress = |received, remaining| callback::inside(|| progress(received, remaining));
        self.client.core().snapshot(context, owned(endpoint)?, path, &progress)
    }
}

/// An alarm that a member has raised.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Alarm {
    /// The id of the member.
    pub member_id: u64,
    /// What is wrong.
    pub kind: AlarmKind,
}

/// What an alarm is about. It converts to and from etcd's number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum AlarmKind {
    /// The database has reached its quota.
    NoSpace,
    /// The data of the members differ.
    Corrupt,
    /// A kind that a newer etcd has added.
    Other(i32),
}

impl From<i32> for AlarmKind {
    fn from(number: i32) -> AlarmKind {
        match number {
            1 => AlarmKind::NoSpace,
            2 => AlarmKind::Corrupt,
            other => AlarmKind::Other(other),
        }
    }
}

impl From<AlarmKind> for i32 {
    fn from(kind: AlarmKind) -> i32 {
        match kind {
            AlarmKind::NoSpace => 1,
            AlarmKind::Corrupt => 2,
            AlarmKind::Other(number) => number,
        }
    }
}

impl FromValue for Vec<Alarm> {
    type Raw = Vec<maintenance::Alarm>;

    fn from_value(value: Value, _: &Client) -> RawResult<Vec<Alarm>> {
        let alarms: Self::Raw = value.into_object()?;
        Ok(alarms.iter().map(|alarm| Alarm { member_id: alarm.member_id, kind: alarm.kind.into() }).collect())
    }
}
