//! From a request's method and fields to a call of the keys API.

use std::time::Duration;

use etcd_client::ApiCode;
use etcd_client::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, PrevExist, SetOptions};
use hyper::Method;

use super::answer::Refusal;
use super::form::Form;
use super::polls::Poll;

pub enum Operation<'a> {
    Get(GetOptions),
    Poll(Poll),
    Set { value: &'a [u8], options: SetOptions, wants_nodes: bool },
    CreateInOrder { value: &'a [u8], options: CreateInOrderOptions, wants_nodes: bool },
    Delete(DeleteOptions),
}

impl<'a> Operation<'a> {
    pub fn of(method: &Method, form: &'a Form) -> Result<Operation<'a>, Refusal> {
        let fields = Fields::check(method, form)?;
        let Fields { value, recursive, stream, wants_nodes, .. } = fields;
        Ok(match *method {
            Method::PUT => Operation::Set { value, options: fields.set_options(), wants_nodes },
            Method::POST => Operation::CreateInOrder { value, options: fields.in_order_options(), wants_nodes },
            Method::DELETE => Operation::Delete(fields.delete_options()),
            _ if fields.wait => Operation::Poll(Poll { wait_index: fields.wait_index, recursive, stream }),
            _ => Operation::Get(GetOptions::new().recursive(recursive).sort(fields.sorted)),
        })
    }
}

/// An index of 0 means none.
struct Fields<'a> {
    value: &'a [u8],
    ttl: Option<Duration>,
    dir: bool,
    refresh: bool,
    prev_value: Option<&'a [u8]>,
    prev_index: u64,
    prev_exist: PrevExist,
    wants_nodes: bool,
    recursive: bool,
    sorted: bool,
    wait: bool,
    wait_index: u64,
    stream: bool,
}

impl<'a> Fields<'a> {
    /// Like v2, it checks every field whatever the method, and in the same order, so that the same error comes first.
    fn check(method: &Method, form: &'a Form) -> Result<Fields<'a>, Refusal> {
        let prev_index = number(form, "prevIndex", ApiCode::INDEX_NAN)?;
        let wait_index = number(form, "waitIndex", ApiCode::INDEX_NAN)?;
        let recursive = flag(form, "recursive")?;
        let sorted = flag(form, "sorted")?;
        let wait = flag(form, "wait")?;
        let dir = flag(form, "dir")?;
        let quorum = flag(form, "quorum")?;
        let stream = flag(form, "stream")?;
        if wait && method != Method::GET {
            return Err(Refusal::new(ApiCode::INVALID_FIELD, "\"wait\" can only be used with GET requests"));
        }
        let prev_value = form.get("prevValue");
        if prev_value.is_some_and(<[u8]>::is_empty) {
            return Err(Refusal::new(ApiCode::PREV_VALUE_REQUIRED, "\"prevValue\" cannot be empty"));
        }
        let wants_nodes = !flag(form, "noValueOnSuccess")?;
        let ttl = match form.get("ttl") {
            None | Some([]) => None,
            Some(_) => Some(Duration::from_secs(number(form, "ttl", ApiCode::TTL_NAN)?.max(1))),
        };
        let prev_exist = match optional_flag(form, "prevExist")? {
            None => PrevExist::Ignore,
            Some(true) => PrevExist::Exist,
            Some(false) => PrevExist::NoExist,
        };
        let refresh = optional_flag(form, "refresh")?.unwrap_or(false);
        let value = form.get("value").unwrap_or_default();
        if refresh && !value.is_empty() {
            return Err(Refusal::new(ApiCode::REFRESH_VALUE, "A value was provided on a refresh"));
        }
        if refresh && ttl.is_none() {
            return Err(Refusal::new(ApiCode::REFRESH_TTL_REQUIRED, "No TTL value set"));
        }
        Ok(Fields {
            value,
            ttl,
            dir,
            refresh,
            prev_value,
            prev_index,
            prev_exist,
            wants_nodes,
            recursive,
            sorted,
            // v2 answers a quorum get at once. Otherwise that field changes nothing, because every get is fresh.
            wait: wait && !quorum,
            wait_index,
            stream,
        })
    }

    /// The nodes are always asked for, because the status tells whether there was a previous one.
    fn set_options(&self) -> SetOptions {
        // v2 ignores `dir` in an update and a swap, where the library would drop the two values for it.
        let is_dir = match self.prev_exist {
            PrevExist::NoExist => self.dir,
            PrevExist::Ignore => self.dir && self.prev_value.is_none() && self.prev_index == 0,
            PrevExist::Exist => false,
        };
        let mut options =
            SetOptions::new().dir(is_dir).refresh(self.refresh).prev_exist(self.prev_exist).prev_index(self.prev_index);
        if let Some(value) = self.prev_value {
            options = options.prev_value(value);
        }
        if let Some(ttl) = self.ttl {
            options = options.ttl(ttl);
        }
        options
    }

    fn in_order_options(&self) -> CreateInOrderOptions {
        let options = CreateInOrderOptions::new().dir(self.dir);
        match self.ttl {
            Some(ttl) => options.ttl(ttl),
            None => options,
        }
    }

    fn delete_options(&self) -> DeleteOptions {
        let options = DeleteOptions::new().dir(self.dir).recursive(self.recursive).prev_index(self.prev_index);
        match self.prev_value {
            Some(value) => options.prev_value(value),
            None => options,
        }
    }
}

fn number(form: &Form, name: &str, code: ApiCode) -> Result<u64, Refusal> {
    let Some(text) = form.get(name) else { return Ok(0) };
    // Unlike Go, Rust would take a plus sign.
    let digits = str::from_utf8(text).ok().filter(|text| !text.starts_with('+'));
    digits
        .and_then(|digits| digits.parse().ok())
        .ok_or_else(|| Refusal::new(code, format!("invalid value for \"{name}\"")))
}

fn flag(form: &Form, name: &str) -> Result<bool, Refusal> {
    let refusal = || Refusal::new(ApiCode::INVALID_FIELD, format!("invalid value for \"{name}\""));
    form.get(name).map_or(Ok(false), |text| boolean(text).ok_or_else(refusal))
}

/// v2 names these fields without quotes.
fn optional_flag(form: &Form, name: &str) -> Result<Option<bool>, Refusal> {
    let refusal = || Refusal::new(ApiCode::INVALID_FIELD, format!("invalid value for {name}"));
    form.get(name).map(|text| boolean(text).ok_or_else(refusal)).transpose()
}

fn boolean(text: &[u8]) -> Option<bool> {
    match text {
        b"1" | b"t" | b"T" | b"true" | b"True" | b"TRUE" => Some(true),
        b"0" | b"f" | b"F" | b"false" | b"False" | b"FALSE" => Some(false),
        _ => None,
    }
}
