//! Reads the values of flags and arguments. etcdctl's exit code depends on the kind of value.

use std::fmt;

use clap::builder::{BoolishValueParser, TypedValueParser};
use etcd_client::admin::Permission;
use etcd_client::kv::SortField;

use crate::ctl::failure::{Code, Failure};
use crate::output::text::escaped;

#[derive(Debug)]
pub struct BadValue {
    code: Code,
    /// It goes on from the name of the flag.
    text: String,
}

impl BadValue {
    pub fn of(&self, name: &str) -> Failure {
        Failure::new(self.code, format_args!("{name}{}", self.text))
    }
}

impl fmt::Display for BadValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}

impl std::error::Error for BadValue {}

type Result<T> = std::result::Result<T, BadValue>;

pub fn switch(text: &str) -> Result<bool> {
    let parsed = BoolishValueParser::new().parse_ref(&clap::Command::new("ctl"), None, text.as_ref());
    parsed.map_err(|_| BadValue { code: Code::ERROR, text: format!(" takes true or false, not '{}'", escaped(text)) })
}

/// Takes any letter case. An empty text gives None.
pub fn choice<T: Copy>(text: &str, choices: &[(&str, T)]) -> Result<Option<T>> {
    let found = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)).map(|(_, value)| *value);
    if found.is_some() || text.is_empty() {
        return Ok(found);
    }
    let names: Vec<&str> = choices.iter().map(|(name, _)| *name).collect();
    Err(BadValue {
        code: Code::BAD_FEATURE,
        text: format!(" cannot be '{}': give one of {}", escaped(text), names.join(", ")),
    })
}

pub fn number_in(radix: u32, text: &str, code: Code) -> Result<i64> {
    let kind = if radix == 16 { "hexadecimal" } else { "whole" };
    let problem = |_| BadValue { code, text: format!(": '{}' is not a {kind} number of 64 bits", escaped(text)) };
    i64::from_str_radix(text, radix).map_err(problem)
}

pub fn number(text: &str) -> Result<i64> {
    number_in(10, text, Code::ERROR)
}

pub fn seconds(text: &str) -> Result<i64> {
    number_in(10, text, Code::BAD_ARGUMENTS)
}

pub fn lease_id(text: &str) -> Result<i64> {
    number_in(16, text, Code::BAD_ARGUMENTS)
}

pub fn member_id(text: &str) -> Result<u64> {
    let problem = format!(": '{}' is not a member's ID; 'member list' shows them", escaped(text));
    u64::from_str_radix(text, 16).map_err(|_| BadValue { code: Code::BAD_ARGUMENTS, text: problem })
}

pub fn permission(text: &str) -> Result<Permission> {
    let choices = [("read", Permission::Read), ("write", Permission::Write), ("readwrite", Permission::ReadWrite)];
    let problem = format!(" is read, write or readwrite, not '{}'", escaped(text));
    choice(text, &choices).ok().flatten().ok_or(BadValue { code: Code::BAD_ARGUMENTS, text: problem })
}

pub fn sort_field(text: &str) -> Result<SortField> {
    use SortField::{CreateRevision, Key, ModRevision, Value, Version};
    let choices =
        [("KEY", Key), ("VERSION", Version), ("CREATE", CreateRevision), ("MODIFY", ModRevision), ("VALUE", Value)];
    Ok(choice(text, &choices)?.unwrap_or(Key))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Order {
    NotGiven,
    Ascending,
    Descending,
}

pub fn order(text: &str) -> Result<Order> {
    Ok(choice(text, &[("ASCEND", Order::Ascending), ("DESCEND", Order::Descending)])?.unwrap_or(Order::NotGiven))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Consistency {
    Linearizable,
    Serializable,
}

pub fn consistency(text: &str) -> Result<Consistency> {
    let choices = [("l", Consistency::Linearizable), ("s", Consistency::Serializable)];
    Ok(choice(text, &choices)?.unwrap_or(Consistency::Linearizable))
}

/// Divides a list at its commas. The library allows spaces beside them.
pub fn split_list(text: &str) -> Vec<String> {
    text.split(',').map(|item| item.trim_matches(' ').to_owned()).collect()
}
