//! Random arguments end up in the right fields of prost's messages.

use fastrand::Rng;

use super::*;
use crate::types::kv::options::{PutOptions, Revisions};
use crate::types::kv::range::{KeyRange, RangeEnd};
use crate::types::kv::txn::{MAX_NESTING, Txn};
use crate::v3::wire::messages::compare::CompareResult;

/// Makes the same request in our types and in prost's.
struct Generator {
    rng: Rng,
    namespace: Namespace,
}

impl Generator {
    fn new(seed: u64) -> Generator {
        let mut rng = Rng::with_seed(seed);
        Generator { namespace: Namespace::new(if rng.bool() { b"" } else { b"n/" }).unwrap(), rng }
    }

    fn number(&mut self) -> i64 {
        if self.rng.bool() { 0 } else { self.rng.i64(..) >> self.rng.u32(..64) }
    }

    /// The lengths are near those at which a varint grows.
    fn bytes(&mut self) -> Vec<u8> {
        let length = self.rng.choice([2, 2, 2, 100, 16_350]).unwrap() + self.rng.usize(..40);
        vec![self.rng.u8(..); length]
    }

    fn bytes_or_empty(&mut self) -> Vec<u8> {
        if self.rng.bool() { Vec::new() } else { self.bytes() }
    }

    fn stored(&self, key: &[u8]) -> Bytes {
        if key.is_empty() { Bytes::new() } else { [self.namespace.prefix(), key].concat().into() }
    }

    fn get(&mut self, key: Bytes, range_end: Bytes) -> (Action, Request) {
        let sort = |field, descending| Some(Sort { field, descending });
        let sorts = [
            (None, SortTarget::Key, SortOrder::None),
            (sort(SortField::Key, false), SortTarget::Key, SortOrder::None),
            (sort(SortField::Key, true), SortTarget::Key, SortOrder::Descend),
            (sort(SortField::Version, false), SortTarget::Version, SortOrder::Ascend),
            (sort(SortField::CreateRevision, true), SortTarget::Create, SortOrder::Descend),
            (sort(SortField::ModRevision, false), SortTarget::Mod, SortOrder::Ascend),
            (sort(SortField::Value, true), SortTarget::Value, SortOrder::Descend),
        ];
        let (sort, target, order) = self.rng.choice(sorts).unwrap();
        let (limit, revision) = (self.number(), self.number());
        let [serializable, keys_only, count_only] = [(); 3].map(|()| self.rng.bool());
        let [mod_revisions, create_revisions] = [(); 2].map(|()| Revisions { min: self.number(), max: self.number() });
        let request = RangeRequest {
            key,
            range_end,
            limit,
            revision,
            sort_order: order.into(),
            sort_target: target.into(),
            serializable,
            keys_only,
            count_only,
            min_mod_revision: mod_revisions.min,
            max_mod_revision: mod_revisions.max,
            min_create_revision: create_revisions.min,
            max_create_revision: create_revisions.max,
        };
        let query =
            Query { limit, revision, sort, serializable, keys_only, count_only, mod_revisions, create_revisions };
        (Action::Get(query), Request::RequestRange(request))
    }

    fn operation(&mut self, consume: impl FnOnce(&Operation<'_>, &Namespace)) -> Request {
        let (start, end, value) = (self.bytes(), self.bytes_or_empty(), self.bytes_or_empty());
        let (key, range_end, lease) = (self.stored(&start), self.stored(&end), self.number());
        let [prev_kv, ignore_value, ignore_lease] = [(); 3].map(|()| self.rng.bool());
        let (action, request) = match self.rng.u8(..3) {
            0 => self.get(key, range_end),
            1 => (
                Action::Put(PutOptions { lease, prev_kv, ignore_value, ignore_lease, ..PutOptions::default() }),
                Request::RequestPut(PutRequest {
                    key,
                    value: value.clone().into(),
                    lease,
                    prev_kv,
                    ignore_value,
                    ignore_lease,
                }),
            ),
            _ => (
                Action::Delete { prev_kv, prev_revision: None },
                Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv }),
            ),
        };
        let range = KeyRange::new(&start, RangeEnd::Key(&end)).unwrap();
        consume(&Operation { action, range, value: &value }, &self.namespace);
        request
    }

    fn compare(&mut self, txn: &mut Txn) -> Compare {
        let (key, end, value, number) = (self.bytes(), self.bytes_or_empty(), self.bytes_or_empty(), self.number());
        let relations = [
            (Relation::Equal, CompareResult::Equal),
            (Relation::Greater, CompareResult::Greater),
            (Relation::Less, CompareResult::Less),
            (Relation::NotEqual, CompareResult::NotEqual),
        ];
        let operands = [
            (Operand::Version(number), CompareTarget::Version, TargetUnion::Version(number)),
            (Operand::CreateRevision(number), CompareTarget::Create, TargetUnion::CreateRevision(number)),
            (Operand::ModRevision(number), CompareTarget::Mod, TargetUnion::ModRevision(number)),
            (Operand::Value, CompareTarget::Value, TargetUnion::Value(value.clone().into())),
            (Operand::Lease(number), CompareTarget::Lease, TargetUnion::Lease(number)),
        ];
        let (relation, result) = self.rng.choice(relations).unwrap();
        let (operand, target, union) = self.rng.choice(operands).unwrap();
        let range = KeyRange::new(&key, RangeEnd::Key(&end)).unwrap();
        txn.add(&Operation { action: Action::Compare(relation, operand), range, value: &value }).unwrap();
        let (key, range_end) = (self.stored(&key), self.stored(&end));
        Compare { result: result.into(), target: target.into(), key, range_end, target_union: Some(union) }
    }

    fn branch(&mut self, txn: &mut Txn, nesting: usize) -> Vec<RequestOp> {
        let requests = (0..self.rng.u8(..4)).map(|_| {
            if nesting == 0 || self.rng.bool() {
                return self.operation(|operation, _| txn.add(operation).unwrap());
            }
            let (nested, request) = self.txn(nesting - 1);
            txn.add_nested(&nested).unwrap();
            Request::RequestTxn(request)
        });
        requests.map(|request| RequestOp { request: Some(request) }).collect()
    }

    fn txn(&mut self, nesting: usize) -> (Txn, TxnRequest) {
        let mut txn = Txn::default();
        let compare = (0..self.rng.u8(..3)).map(|_| self.compare(&mut txn)).collect();
        let mut request = TxnRequest { compare, success: self.branch(&mut txn, nesting), failure: Vec::new() };
        if self.rng.bool() {
            txn.start_else().unwrap();
            request.failure = self.branch(&mut txn, nesting);
        }
        (txn, request)
    }
}

#[test]
fn an_operation_has_all_its_arguments() {
    for seed in 0..2000 {
        let mut ours = Bytes::new();
        let request =
            Generator::new(seed).operation(|operation, namespace| ours = single(operation, namespace, &[]).unwrap());
        let expected = match request {
            Request::RequestRange(request) => encode(&request),
            Request::RequestPut(request) => encode(&request),
            Request::RequestDeleteRange(request) => encode(&request),
            Request::RequestTxn(request) => encode(&request),
        };
        assert!(ours == expected.unwrap(), "seed {seed}");
    }
}

#[test]
fn a_transaction_has_all_its_steps() {
    for seed in 0..1000 {
        let mut generator = Generator::new(seed);
        let (ours, expected) = generator.txn(3);
        let ours = txn(&|visitor| ours.visit(visitor), &generator.namespace, &[]).unwrap();
        assert!(ours == encode(&expected).unwrap(), "seed {seed}");
    }
}

#[test]
fn the_deepest_transaction_is_encoded_on_a_small_stack() {
    let mut deepest = Txn::default();
    deepest.add(&Operation::put(b"key", b"value", None).unwrap()).unwrap();
    for _ in 0..MAX_NESTING {
        let nested = mem::take(&mut deepest);
        deepest.add_nested(&nested).unwrap();
    }
    let encode = move || txn(&|visitor| deepest.visit(visitor), &Namespace::default(), &[]);
    // The stack of a thread in musl.
    let thread = std::thread::Builder::new().stack_size(128 << 10).spawn(encode);
    assert!(thread.unwrap().join().unwrap().unwrap().ends_with(b"value"));
}
