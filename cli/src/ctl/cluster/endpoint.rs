//! The endpoint commands. Each asks the endpoints in turn, and goes on after a failure.

use std::io::{self, Write};
use std::time::Instant;

use etcd_client::admin::{KvHash, MemberStatus};
use etcd_client::{ApiCode, Client};

use crate::ctl::Ctl;
use crate::ctl::client::reach_quorum;
use crate::ctl::failure::{Code, Failure, Result, error_text};
use crate::ctl::line::commands::{Endpoint, Scope};
use crate::ctl::output::fields::Fields;
use crate::ctl::output::message::{Message, NO_TAG, write_json_line};
use crate::ctl::output::{Format, Header, table, time_since};
use crate::output::text::{alarm_name, escaped, size};
use crate::output::{Out, progress, tell};

/// The columns of `endpoint status`, and whether etcdctl 3.4 and 3.5 have each.
const STATUS_COLUMNS: [(&str, bool); 16] = [
    ("ENDPOINT", true),
    ("ID", true),
    ("VERSION", true),
    ("STORAGE VERSION", false),
    ("DB SIZE", true),
    ("IN USE", false),
    ("PERCENTAGE NOT IN USE", false),
    ("QUOTA", false),
    ("IS LEADER", true),
    ("IS LEARNER", true),
    ("RAFT TERM", true),
    ("RAFT INDEX", true),
    ("RAFT APPLIED INDEX", true),
    ("ERRORS", true),
    ("DOWNGRADE TARGET VERSION", false),
    ("DOWNGRADE ENABLED", false),
];

pub fn run(ctl: &Ctl, command: Endpoint, out: &mut Out) -> Result<Code> {
    match command {
        Endpoint::Health(scope) => health(ctl, scope, out),
        Endpoint::Status(scope) => {
            let has_old_columns = ctl.compat.decide_on_old_status_columns(ctl.style.format);
            let (answers, code) = ask_each(ctl, scope, "status", |_, member| {
                Ok(Status { status: member.maintenance().status(None).wait()?, has_old_columns })
            })?;
            write_all(ctl, out, &status_columns(STATUS_COLUMNS.map(|(title, _)| title), has_old_columns), &answers)?;
            Ok(code)
        }
        Endpoint::Hashkv { scope, rev } => {
            let (answers, code) = ask_each(ctl, scope, "hash", |endpoint, member| {
                let call = member.maintenance().hash_kv(None, rev.unwrap_or(0));
                let hash = progress::timed(format!("Hashing {endpoint}"), || call.wait())?;
                Ok(Hash { hash, header: Header::from(&member.maintenance().status(None).wait()?) })
            })?;
            write_all(ctl, out, &["ENDPOINT", "HASH", "HASH REVISION"], &answers)?;
            Ok(code)
        }
    }
}

/// What one endpoint has answered, in each format.
trait Answer {
    fn message<'a>(&'a self, endpoint: &'a str) -> Message<'a>;
    fn write_fields(&self, endpoint: &str, fields: &mut Fields<'_>) -> io::Result<()>;
    fn row(&self, endpoint: &str) -> Vec<String>;
}

fn ask_each<T>(
    ctl: &Ctl,
    scope: Scope,
    what: &str,
    ask: impl Fn(&str, &Client) -> etcd_client::Result<T>,
) -> Result<(Vec<(String, T)>, Code)> {
    let mut answers = Vec::new();
    let mut code = Code::DONE;
    for endpoint in ctl.endpoints(scope.cluster)? {
        match ask(&endpoint, &ctl.client_of(&endpoint)?) {
            Ok(answer) => answers.push((endpoint, answer)),
            Err(error) => {
                ctl.print_error(&format!("Failed to get the {what} of endpoint {endpoint}"), &error);
                code = Code::ERROR;
            }
        }
    }
    Ok((answers, code))
}

fn write_all(ctl: &Ctl, out: &mut Out, titles: &[&str], answers: &[(String, impl Answer)]) -> io::Result<()> {
    let answers = answers.iter();
    match ctl.style.format {
        Format::Json => {
            write_json_line(out, &answers.map(|(endpoint, answer)| answer.message(endpoint)).collect::<Vec<_>>())
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            for (endpoint, answer) in answers {
                answer.write_fields(endpoint, &mut fields)?;
                fields.gap()?;
            }
            Ok(())
        }
        format => table::write(
            out,
            format,
            titles,
            &answers.map(|(endpoint, answer)| answer.row(endpoint)).collect::<Vec<_>>(),
        ),
    }
}

fn health(ctl: &Ctl, scope: Scope, out: &mut Out) -> Result<Code> {
    let (answers, _) = ask_each(ctl, scope, "health", |_, member| {
        let start = Instant::now();
        Ok(Health { problem: find_problem(ctl, member), took: time_since(start) })
    })?;
    if ctl.style.format == Format::Simple {
        for (endpoint, Health { problem, took }) in &answers {
            match problem {
                Some(problem) => tell!("{endpoint} is unhealthy: failed to commit proposal: {}", escaped(problem)),
                None => writeln!(out, "{endpoint} is healthy: successfully committed proposal: took = {took}")?,
            }
        }
    } else {
        write_all(ctl, out, &["ENDPOINT", "HEALTH", "TOOK", "ERROR"], &answers)?;
    }
    if answers.iter().any(|(_, health)| health.problem.is_some()) {
        return Err(Failure::new(Code::ERROR, "unhealthy cluster"));
    }
    Ok(Code::DONE)
}

fn find_problem(ctl: &Ctl, member: &Client) -> Option<String> {
    match reach_quorum(member).and_then(|()| member.maintenance().alarms().wait()) {
        Ok(alarms) if alarms.is_empty() => None,
        Ok(alarms) => {
            let names: Vec<&str> = alarms.iter().map(|alarm| alarm_name(alarm.kind)).collect();
            Some(format!("Active Alarm(s): {} ", names.join(" ")))
        }
        Err(error) if error.api_code() == Some(ApiCode::PERMISSION_DENIED) => None,
        Err(error) => {
            ctl.compat.note_failure(&error);
            Some(error_text(&error))
        }
    }
}

struct Health {
    problem: Option<String>,
    took: String,
}

impl Answer for Health {
    fn message<'a>(&'a self, endpoint: &'a str) -> Message<'a> {
        Message::new()
            .field("endpoint", NO_TAG, endpoint)
            .always("health", NO_TAG, self.problem.is_none())
            .field("took", NO_TAG, &self.took)
            .field("error", NO_TAG, self.problem.as_deref().unwrap_or_default())
    }

    fn write_fields(&self, endpoint: &str, fields: &mut Fields<'_>) -> io::Result<()> {
        fields.quoted("Endpoint", endpoint)?;
        fields.plain("Health", self.problem.is_none())?;
        fields.plain("Took", &self.took)?;
        fields.plain("Error", self.problem.as_deref().unwrap_or_default())
    }

    fn row(&self, endpoint: &str) -> Vec<String> {
        let is_healthy = self.problem.is_none();
        vec![endpoint.to_owned(), is_healthy.to_string(), self.took.clone(), self.problem.clone().unwrap_or_default()]
    }
}

struct Status {
    status: MemberStatus,
    has_old_columns: bool,
}

fn status_columns<T>(all: [T; STATUS_COLUMNS.len()], are_old: bool) -> Vec<T> {
    all.into_iter().zip(STATUS_COLUMNS).filter(|(_, (_, is_old))| *is_old || !are_old).map(|(cell, _)| cell).collect()
}

impl Answer for Status {
    fn message<'a>(&'a self, endpoint: &'a str) -> Message<'a> {
        let status = &self.status;
        let downgrade = Message::new().field("enabled", NO_TAG, status.is_downgrading).field(
            "targetVersion",
            NO_TAG,
            &status.downgrade_version,
        );
        let response = Header::from(status)
            .response()
            .field("version", NO_TAG, &status.version)
            .field("dbSize", NO_TAG, status.db_size)
            .field("leader", NO_TAG, status.leader_id)
            .field("raftIndex", NO_TAG, status.raft_index)
            .field("raftTerm", NO_TAG, status.raft_term)
            .field("raftAppliedIndex", NO_TAG, status.raft_applied_index)
            .field("errors", NO_TAG, &status.errors)
            .field("dbSizeInUse", NO_TAG, status.db_size_in_use)
            .field("isLearner", NO_TAG, status.is_learner)
            .field("storageVersion", NO_TAG, &status.storage_version)
            .field("dbSizeQuota", NO_TAG, status.db_quota)
            .field("downgradeInfo", NO_TAG, downgrade);
        Message::new().field("Endpoint", NO_TAG, endpoint).field("Status", NO_TAG, response)
    }

    fn write_fields(&self, endpoint: &str, fields: &mut Fields<'_>) -> io::Result<()> {
        let status = &self.status;
        fields.header(status.into())?;
        fields.quoted("Version", &status.version)?;
        fields.quoted("StorageVersion", &status.storage_version)?;
        fields.plain("DBSize", status.db_size)?;
        fields.plain("DBSizeInUse", status.db_size_in_use)?;
        fields.plain("DBSizeQuota", status.db_quota)?;
        fields.plain("Leader", status.leader_id)?;
        fields.plain("IsLearner", status.is_learner)?;
        fields.plain("RaftIndex", status.raft_index)?;
        fields.plain("RaftAppliedIndex", status.raft_applied_index)?;
        fields.plain("Errors", format_args!("[{}]", status.errors.join(" ")))?;
        fields.quoted("Endpoint", endpoint)?;
        fields.quoted("DowngradeTargetVersion", &status.downgrade_version)?;
        fields.plain("DowngradeEnabled", status.is_downgrading)
    }

    fn row(&self, endpoint: &str) -> Vec<String> {
        let status = &self.status;
        let total = status.db_size.unsigned_abs();
        let in_use = status.db_size_in_use.unsigned_abs();
        let cells = [
            endpoint.to_owned(),
            format!("{:x}", status.member_id),
            status.version.clone(),
            status.storage_version.clone(),
            size(total),
            size(in_use),
            format!("{}%", if in_use < total { 100 - in_use.saturating_mul(100) / total } else { 0 }),
            size(status.db_quota.unsigned_abs()),
            (status.member_id == status.leader_id).to_string(),
            status.is_learner.to_string(),
            status.raft_term.to_string(),
            status.raft_index.to_string(),
            status.raft_applied_index.to_string(),
            status.errors.join(", "),
            status.downgrade_version.clone(),
            status.is_downgrading.to_string(),
        ];
        status_columns(cells, self.has_old_columns)
    }
}

struct Hash {
    hash: KvHash,
    header: Header,
}

impl Answer for Hash {
    fn message<'a>(&'a self, endpoint: &'a str) -> Message<'a> {
        let response = self
            .header
            .response()
            .field("hash", NO_TAG, u64::from(self.hash.hash))
            .field("compact_revision", NO_TAG, self.hash.compact_revision)
            .field("hash_revision", NO_TAG, self.hash.revision);
        Message::new().field("Endpoint", NO_TAG, endpoint).field("HashKV", NO_TAG, response)
    }

    fn write_fields(&self, endpoint: &str, fields: &mut Fields<'_>) -> io::Result<()> {
        fields.header(self.header)?;
        fields.quoted("Endpoint", endpoint)?;
        fields.plain("Hash", self.hash.hash)?;
        fields.plain("HashRevision", self.hash.revision)
    }

    fn row(&self, endpoint: &str) -> Vec<String> {
        vec![endpoint.to_owned(), self.hash.hash.to_string(), self.hash.revision.to_string()]
    }
}
