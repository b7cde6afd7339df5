//! The fuzz target for the body of a watch.

use super::event;
use super::event::DocumentSplitter;
use crate::common::fuzz::{FuzzTarget, same_however_split};
use crate::v2::fuzz::{ENDPOINT, response};
use crate::v2::keys::fuzz::DOCUMENTS;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "v2_watch", seeds, check }];

fn seeds() -> Vec<Vec<u8>> {
    ["\n", ""].map(|separator| DOCUMENTS.join(separator).into_bytes()).into()
}

/// Objects end where serde_json ends them, and every event has an index.
fn check(input: &[u8]) -> bool {
    let (documents, _) = same_however_split(input, |pieces| {
        let (mut splitter, mut documents) = (DocumentSplitter::default(), Vec::new());
        for piece in pieces {
            splitter.add(piece).expect("memory");
            documents.extend(std::iter::from_fn(|| splitter.take()));
        }
        (documents, splitter.is_unfinished())
    });
    let values = serde_json::Deserializer::from_slice(input).into_iter().map_while(Result::ok);
    for (number, expected) in values.take_while(serde_json::Value::is_object).enumerate() {
        assert_eq!(serde_json::from_slice(&documents[number]).ok(), Some(expected));
    }
    let decode = |document| event::decode(document, &response(200, b""), ENDPOINT).ok();
    let events: Vec<_> = documents.into_iter().filter_map(decode).collect();
    assert!(events.iter().all(|(event, index)| (1..=event.index()).contains(index)));
    !events.is_empty()
}
