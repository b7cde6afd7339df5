//! Random calls of the keys API on one key, and their results as the checker's answers.

use etcd_test_checker::{Answer, Call, Held, Seeded};
use etcd_test_harness::capi::keys::options::{ETCD_PREV_EXIST, ETCD_PREV_NO_EXIST};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Delete, Failure, Get, Response, Set};

/// Makes one call with `make`, after a get where its condition needs one.
pub fn make_random(random: &mut Seeded, value: String, mut make: impl FnMut(Call) -> Answer) {
    let call = match random.below(16) {
        0..5 => Call::Get,
        5 => Call::Set { value },
        6 => Call::Update { value },
        7..9 => Call::Create { value },
        9 => Call::Delete,
        choice => {
            let Answer::Found { value: previous, modified_index, .. } = make(Call::Get) else {
                return;
            };
            match choice {
                10..12 => Call::SwapIndex { previous: modified_index, value },
                12..14 => Call::SwapValue { previous, value },
                14 => Call::DeleteIndex { previous: modified_index },
                _ => Call::DeleteValue { previous },
            }
        }
    };
    make(call);
}

pub fn carry_out(client: &Client, context: Option<&Context>, key: &str, call: &Call) -> Result<Response, Failure> {
    let none = Set::default();
    let set = |value: &str, condition: Set<'_>| client.set_with(context, key, value, &condition);
    let delete = |condition: Delete<'_>| client.delete_with(context, key, &condition);
    match call {
        Call::Get => client.get_with(context, key, &Get::default()),
        Call::Set { value } => set(value, none),
        Call::Create { value } => set(value, Set { prev_exist: ETCD_PREV_NO_EXIST, ..none }),
        Call::Update { value } => set(value, Set { prev_exist: ETCD_PREV_EXIST, ..none }),
        Call::SwapValue { previous, value } => set(value, Set { prev_value: Some(previous), ..none }),
        Call::SwapIndex { previous, value } => set(value, Set { prev_index: *previous, ..none }),
        Call::Delete => delete(Delete::default()),
        Call::DeleteValue { previous } => delete(Delete { prev_value: Some(previous), ..Delete::default() }),
        Call::DeleteIndex { previous } => delete(Delete { prev_index: *previous, ..Delete::default() }),
    }
}

pub fn answer(call: &Call, result: &Result<Response, Failure>) -> Answer {
    match result {
        Ok(response) => {
            let node = response.node.as_ref().expect("a node");
            match call {
                Call::Get => Answer::Found {
                    value: node.value.clone(),
                    modified_index: node.modified_index,
                    etcd_index: response.index,
                },
                _ => Answer::Done { modified_index: Some(node.modified_index) },
            }
        }
        Err(failure) if is_told_by_the_store(failure) => Answer::Refused {
            code: failure.api_code as u32,
            etcd_index: failure.api_index,
            held: failure.api_cause.as_deref().and_then(|cause| held(call, cause)),
        },
        Err(failure) => match failure.outcome {
            ETCD_NOT_APPLIED => Answer::NotApplied,
            ETCD_MAYBE_APPLIED => Answer::Maybe,
            ETCD_APPLIED => Answer::Done { modified_index: None },
            other => panic!("an unknown outcome, {other}: {failure:?}"),
        },
    }
}

pub(crate) fn is_told_by_the_store(failure: &Failure) -> bool {
    [ETCD_API_KEY_NOT_FOUND, ETCD_API_COMPARE_FAILED, ETCD_API_NODE_EXIST].contains(&failure.api_code)
}

/// The second of "[wanted != held]", the cause of a 101.
fn held(call: &Call, cause: &str) -> Option<Held> {
    let (_, held) = cause.strip_prefix('[')?.strip_suffix(']')?.split_once(" != ")?;
    match call {
        Call::SwapValue { .. } | Call::DeleteValue { .. } => Some(Held::Value(held.to_owned())),
        Call::SwapIndex { .. } | Call::DeleteIndex { .. } => held.parse().ok().map(Held::Index),
        _ => None,
    }
}
