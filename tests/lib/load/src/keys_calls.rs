//! Random calls of the keys API on one key, and their results as the checker's answers.

use etcd_client::keys::{DeleteOptions, PrevExist, Response, SetOptions};
use etcd_client::{ApiCode, Client, Context, Error, Outcome, Result};
use etcd_test_checker::{Answer, Call, Held, Seeded};
use etcd_test_clients::text;

use crate::within;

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

pub fn carry_out(client: &Client, context: Option<&Context>, key: &str, call: &Call) -> Result<Response> {
    let keys = client.keys();
    let set = |value: &str, condition: SetOptions| keys.set_with(key, value, &condition);
    let delete = |condition: DeleteOptions| keys.delete_with(key, &condition);
    let prepared = match call {
        Call::Get => keys.get(key),
        Call::Set { value } => keys.set(key, value),
        Call::Create { value } => set(value, SetOptions::new().prev_exist(PrevExist::NoExist)),
        Call::Update { value } => set(value, SetOptions::new().prev_exist(PrevExist::Exist)),
        Call::SwapValue { previous, value } => set(value, SetOptions::new().prev_value(previous)),
        Call::SwapIndex { previous, value } => set(value, SetOptions::new().prev_index(*previous)),
        Call::Delete => keys.delete(key),
        Call::DeleteValue { previous } => delete(DeleteOptions::new().prev_value(previous)),
        Call::DeleteIndex { previous } => delete(DeleteOptions::new().prev_index(*previous)),
    };
    within(context, prepared).wait()
}

pub fn answer(call: &Call, result: &Result<Response>) -> Answer {
    match result {
        Ok(response) => {
            let node = response.node().expect("a node");
            match call {
                Call::Get => Answer::Found {
                    value: text(node.value()),
                    modified_index: node.modified_index(),
                    etcd_index: response.index(),
                },
                _ => Answer::Done { modified_index: Some(node.modified_index()) },
            }
        }
        Err(error) if is_told_by_the_store(error) => Answer::Refused {
            code: i32::from(error.api_code().expect("a code")) as u32,
            etcd_index: error.api_index().unwrap_or(0),
            held: error.api_cause().and_then(|cause| held(call, cause)),
        },
        Err(error) => match error.outcome() {
            Outcome::NotApplied => Answer::NotApplied,
            Outcome::MaybeApplied => Answer::Maybe,
            Outcome::Applied => Answer::Done { modified_index: None },
        },
    }
}

pub(crate) fn is_told_by_the_store(error: &Error) -> bool {
    matches!(error.api_code(), Some(ApiCode::KEY_NOT_FOUND | ApiCode::COMPARE_FAILED | ApiCode::NODE_EXIST))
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
