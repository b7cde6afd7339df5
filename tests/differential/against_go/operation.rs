//! A call that both clients can make.

use etcd_client::Client;
use etcd_client::keys::{self, CreateInOrderOptions, DeleteOptions, GetOptions, WatchOptions};
use etcd_test_clients::ms;
use serde::Serialize;

use crate::admin::Admin;
use crate::answer::{Answer, Response};

/// The JSON of it is what the Go driver reads.
#[derive(Debug, Clone, Serialize)]
#[serde(tag = "operation")]
pub(crate) enum Operation {
    #[serde(rename = "keys.get")]
    Get { key: String, recursive: bool, sort: bool, quorum: bool },
    #[serde(rename = "keys.set")]
    Set {
        key: String,
        value: String,
        #[serde(flatten)]
        options: SetOptions,
    },
    #[serde(rename = "keys.create")]
    Create { key: String, value: String },
    #[serde(rename = "keys.update")]
    Update { key: String, value: String },
    #[serde(rename = "keys.create_in_order")]
    CreateInOrder { key: String, value: String, ttl_ms: Option<u64> },
    #[serde(rename = "keys.delete")]
    Delete { key: String, prev_value: Option<String>, prev_index: u64, recursive: bool, dir: bool },
    /// All events up to the one of the index `until`.
    #[serde(rename = "watch")]
    Watch {
        key: String,
        recursive: bool,
        after_index: u64,
        until: u64,
        /// Ours alone: Go asks for each event.
        #[serde(skip)]
        stream: bool,
    },
    #[serde(rename = "version")]
    Version,
    #[serde(untagged)]
    Admin(Admin),
}

#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct SetOptions {
    pub(crate) prev_value: Option<String>,
    pub(crate) prev_index: u64,
    pub(crate) prev_exist: PrevExist,
    pub(crate) ttl_ms: Option<u64>,
    pub(crate) refresh: bool,
    pub(crate) dir: bool,
    pub(crate) no_value_on_success: bool,
}

/// As the Go client calls them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub(crate) enum PrevExist {
    #[default]
    #[serde(rename = "")]
    Ignore,
    #[serde(rename = "true")]
    Exist,
    #[serde(rename = "false")]
    NoExist,
}

impl Operation {
    /// The key of a keys operation.
    pub(crate) fn key(&self) -> &str {
        match self {
            Operation::Get { key, .. }
            | Operation::Set { key, .. }
            | Operation::Create { key, .. }
            | Operation::Update { key, .. }
            | Operation::CreateInOrder { key, .. }
            | Operation::Delete { key, .. }
            | Operation::Watch { key, .. } => key,
            Operation::Version | Operation::Admin(_) => "",
        }
    }

    pub(crate) fn admin(&self) -> Option<&Admin> {
        match self {
            Operation::Admin(admin) => Some(admin),
            _ => None,
        }
    }

    pub(crate) fn ttl_ms(&self) -> Option<u64> {
        match self {
            Operation::Set { options, .. } => options.ttl_ms,
            Operation::CreateInOrder { ttl_ms, .. } => *ttl_ms,
            _ => None,
        }
    }

    /// Makes the call with our client.
    pub(crate) fn run(&self, client: &Client) -> Answer {
        let keys = client.keys();
        match self {
            Operation::Get { key, recursive, sort, quorum } => {
                let mut options = GetOptions::new().recursive(*recursive).sort(*sort);
                // Go's false is its default, so it stands for ours.
                if *quorum {
                    options = options.quorum(true);
                }
                keys.get_with(key, &options).wait().into()
            }
            Operation::Set { key, value, options } => keys.set_with(key, value, &options.ours()).wait().into(),
            Operation::Create { key, value } => keys.create(key, value).wait().into(),
            Operation::Update { key, value } => keys.update(key, value).wait().into(),
            Operation::CreateInOrder { key, value, ttl_ms } => {
                let mut options = CreateInOrderOptions::new();
                if let Some(ttl_ms) = *ttl_ms {
                    options = options.ttl(ms(ttl_ms));
                }
                keys.create_in_order_with(key, value, &options).wait().into()
            }
            Operation::Delete { key, prev_value, prev_index, recursive, dir } => {
                let mut options = DeleteOptions::new().prev_index(*prev_index).recursive(*recursive).dir(*dir);
                if let Some(prev_value) = prev_value {
                    options = options.prev_value(prev_value);
                }
                keys.delete_with(key, &options).wait().into()
            }
            Operation::Watch { key, recursive, after_index, until, stream } => {
                let options = WatchOptions::new().after_index(*after_index).recursive(*recursive).stream(*stream);
                watch(client, key, &options, *until)
            }
            Operation::Admin(admin) => admin.run(client),
            Operation::Version => client.version().wait().map(|version| vec![version.server, version.cluster]).into(),
        }
    }
}

fn watch(client: &Client, key: &str, options: &WatchOptions, until: u64) -> Answer {
    let mut watcher = client.keys().watch_with(key, options).expect("a watcher");
    let mut events = Vec::new();
    loop {
        match watcher.next().timeout(ms(20_000)).wait() {
            Ok(event) => events.push(Response::from(event)),
            Err(error) => return Answer::Failure(error.into()),
        }
        let index = |event: &Response| event.node.as_ref().map_or(0, |node| node.modified_index);
        if events.last().is_some_and(|event| index(event) >= until) {
            return Answer::Events(events);
        }
    }
}

impl SetOptions {
    fn ours(&self) -> keys::SetOptions {
        let prev_exist = match self.prev_exist {
            PrevExist::Ignore => keys::PrevExist::Ignore,
            PrevExist::Exist => keys::PrevExist::Exist,
            PrevExist::NoExist => keys::PrevExist::NoExist,
        };
        let mut options = keys::SetOptions::new()
            .prev_index(self.prev_index)
            .prev_exist(prev_exist)
            .refresh(self.refresh)
            .dir(self.dir)
            .no_value_on_success(self.no_value_on_success);
        if let Some(prev_value) = &self.prev_value {
            options = options.prev_value(prev_value);
        }
        if let Some(ttl_ms) = self.ttl_ms {
            options = options.ttl(ms(ttl_ms));
        }
        options
    }
}
