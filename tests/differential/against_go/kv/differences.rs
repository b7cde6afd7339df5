//! The intended differences from `clientv3`, each with its reason and an example.

use super::answer::{Answer, Response};
use super::operation::{Call, Delete, Get, Operation, Put, Range, Txn};
use super::pair::Pair;

struct Difference {
    reason: &'static str,
    rule: Rule,
    example: fn() -> Operation,
}

enum Rule {
    /// Our client refuses a call that contains such an operation.
    Invalid(fn(&mut Operation) -> bool),
    /// Go needs this change to an operation to give our answer.
    Request(fn(&mut Operation)),
    /// This change turns Go's response into ours.
    Response(fn(&mut Response)),
}

const DIFFERENCES: [Difference; 7] = [
    Difference {
        reason: "An empty key is refused without a request. Go leaves that to etcd, which cannot see it in a namespace.",
        rule: Rule::Invalid(|operation| match operation {
            Operation::Put(put) => put.key.0.is_empty(),
            _ => operation.range().is_some_and(|range| range.key.0.is_empty() && range.is_single()),
        }),
        example: || get(Range::single("")),
    },
    Difference {
        reason: "Every range may start at the empty key. Go allows that only with WithPrefix and WithFromKey.",
        rule: Rule::Request(|operation| {
            if let Some(range) = operation.range().filter(|range| range.key.0.is_empty() && !range.is_single()) {
                *range = Range { end: range.end.take().or(Some("\0".into())), ..Range::single("\0") };
            }
        }),
        example: || get(Range { end: Some("b".into()), ..Range::default() }),
    },
    Difference {
        reason: "A nested transaction has the revision of the outer one. etcd leaves it out, and Go reports 0.",
        rule: Rule::Response(inherit_revision),
        example: || Operation::Txn(Txn { then: vec![Operation::Txn(Txn::default())], ..Txn::default() }),
    },
    Difference {
        reason: "Two different ends of a range are refused. In Go the last option silently wins.",
        rule: Rule::Invalid(|operation| operation.range().is_some_and(|range| range.prefix && range.end.is_some())),
        example: || get(Range { prefix: true, end: Some("c".into()), ..Range::single("a") }),
    },
    Difference {
        reason: "A negative revision is refused. etcd silently treats it as 0.",
        rule: Rule::Invalid(|operation| matches!(operation, Operation::Get(get) if get.revision < 0)),
        example: || Operation::Get(Get { range: Range::single("a"), revision: -1, ..Get::default() }),
    },
    Difference {
        reason: "A delete of the empty prefix is refused, because one unset variable would empty the store.",
        rule: Rule::Invalid(
            |operation| matches!(operation, Operation::Delete(Delete { range, .. }) if range.prefix && range.key.0.is_empty()),
        ),
        example: || {
            Operation::Delete(Delete { range: Range { prefix: true, ..Range::default() }, ..Delete::default() })
        },
    },
    Difference {
        reason: "Lease 0 is refused, because a failed grant leaves that value. Go writes a permanent key.",
        rule: Rule::Invalid(|operation| matches!(operation, Operation::Put(Put { lease: Some(0), .. }))),
        example: || Operation::Put(Put { key: "a".into(), lease: Some(0), ..Put::default() }),
    },
];

/// What our client must answer. Go does not make a call that ours refuses, so the stores stay equal.
pub(super) fn expected(mut call: Call, ask_go: impl FnOnce(&Call) -> Answer) -> Answer {
    let rules = || DIFFERENCES.iter().map(|difference| &difference.rule);
    let mut is_invalid = false;
    call.operation.visit(&mut |operation| {
        is_invalid |= rules().any(|rule| matches!(rule, Rule::Invalid(applies) if applies(operation)));
        for rule in rules() {
            if let Rule::Request(change) = rule {
                change(operation);
            }
        }
    });
    let mut answer = if is_invalid { Answer::Invalid } else { ask_go(&call) };
    for rule in rules() {
        if let (Rule::Response(change), Answer::Response(response)) = (rule, &mut answer) {
            change(response);
        }
    }
    answer
}

fn inherit_revision(response: &mut Response) {
    for part in response.parts.iter_mut().filter(|part| part.revision == 0) {
        part.revision = response.revision;
        inherit_revision(part);
    }
}

fn get(range: Range) -> Operation {
    Operation::Get(Get { range, ..Get::default() })
}

fn call(namespace: &[u8], operation: Operation) -> Call {
    Call { namespace: namespace.into(), operation, as_future: false }
}

#[test]
fn each_listed_difference_exists() {
    let Some(mut pair) = Pair::start() else { return };
    for Difference { reason, example, .. } in DIFFERENCES {
        let call = call(b"", example());
        let ours = pair.compare(&call).expect(reason);
        assert_ne!(ours, pair.ask_go(&call), "{reason}");
    }
}

/// Go ends the namespace `n\xff` at `o\0`, and so includes the foreign key `o`. Random operations never write that key.
#[test]
fn a_namespace_that_ends_in_ff_excludes_the_next_key() {
    let Some(mut pair) = Pair::start() else { return };
    pair.compare(&call(b"", Operation::Put(Put { key: "o".into(), ..Put::default() }))).expect("a put");
    let range = Range { prefix: true, ..Range::default() };
    let count = call(b"n\xff", Operation::Get(Get { range, count_only: true, ..Get::default() }));
    assert!(matches!(pair.ask_ours(&count), Answer::Response(Response { count: 0, .. })));
    assert!(matches!(pair.ask_go(&count), Answer::Response(Response { count: 1, .. })));
}
