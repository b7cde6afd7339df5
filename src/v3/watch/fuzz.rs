//! The fuzz target for the decoder of events, which is compared with prost.

use prost::Message;

use super::events::{Envelope, EventDecoder};
use crate::common::fuzz::FuzzTarget;
use crate::common::key_value::{Entry, Span};
use crate::types::kv::events::Chunk;
use crate::v3::wire::messages::{Event, KeyValue, WatchResponse};

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "v3_events", seeds, check }];

fn seeds() -> Vec<Vec<u8>> {
    let put =
        KeyValue { key: "/a".into(), value: "b".into(), create_revision: 2, mod_revision: 9, version: 4, lease: 0 };
    let delete = KeyValue { key: "/a".into(), mod_revision: 300, ..KeyValue::default() };
    let of_kine = KeyValue { value: "b".into(), mod_revision: 9, ..KeyValue::default() };
    let events = vec![
        Event { r#type: 0, kv: Some(put.clone()), prev_kv: None },
        Event { r#type: 1, kv: Some(delete.clone()), prev_kv: Some(put) },
        Event { r#type: 1, kv: Some(delete), prev_kv: Some(of_kine) },
    ];
    vec![WatchResponse { watch_id: 7, fragment: true, events, ..WatchResponse::default() }.encode_to_vec()]
}

/// prost merges repeated messages, which etcd never sends. So the results are compared after it has encoded them again.
fn check(input: &[u8]) -> bool {
    if let Ok(expected) = WatchResponse::decode(input)
        && let Some((envelope, events)) = decode(&expected.encode_to_vec())
    {
        assert_eq!((envelope.watch_id, envelope.is_fragment), (expected.watch_id, expected.fragment));
        let header = expected.header.unwrap_or_default();
        assert_eq!((envelope.cluster_id, envelope.revision), (header.cluster_id, header.revision));
        assert_eq!(events, expected.events.into_iter().map(complete_previous).collect::<Vec<_>>());
    }
    decode(input).is_some()
}

/// kine 0.13 leaves out the previous key and its create revision, which are then those of the event.
fn complete_previous(mut event: Event) -> Event {
    if let (Some(current), Some(previous)) = (&event.kv, &mut event.prev_kv)
        && previous.key.is_empty()
        && previous.create_revision == 0
    {
        (previous.key, previous.create_revision) = (current.key.clone(), current.create_revision);
    }
    event
}

/// Decodes a response as the stream does, with previous key-values.
pub fn decode_chunk(input: &[u8], namespace: &[u8]) -> Option<(Envelope, Chunk)> {
    let envelope = Envelope::of_events(input)?;
    let decoder = EventDecoder { namespace, prev_kv: true, after_revision: 0, skip_puts: false, skip_deletes: false };
    Some((envelope, decoder.decode(input.to_vec().into(), envelope.event_count).ok()?))
}

fn decode(input: &[u8]) -> Option<(Envelope, Vec<Event>)> {
    let (envelope, chunk) = decode_chunk(input, b"/")?;
    assert!(chunk.entries.is_sorted_by_key(|entry| entry.mod_revision));
    let text = |prefix: &[u8], span: Span| {
        assert_eq!(chunk.buffer[span.end()], 0, "C reads up to a NUL");
        [prefix, span.of(&chunk.buffer)].concat().into()
    };
    let convert = |&Entry { key, value, version, create_revision, mod_revision, lease }: &Entry| KeyValue {
        key: text(b"/", key),
        value: text(b"", value),
        version,
        create_revision,
        mod_revision,
        lease,
    };
    let events = chunk.iter().map(|event| Event {
        r#type: event.is_delete.into(),
        kv: Some(convert(event.entry)),
        prev_kv: event.previous.map(convert),
    });
    Some((envelope, events.collect()))
}
