//! A transaction as a flat list of steps, and the fence that makes it depend on a lock. Nesting appends to the list, so
//! copying and dropping need no recursion.

use super::KvCall;
use super::operation::{Action, Operand, Operation, Relation};
use super::range::{KeyRange, Namespace};
use crate::common::error::{Error, Result};
use crate::common::memory;

/// The most levels below the outermost transaction. With its default `--max-txn-ops`, etcd accepts no more.
pub const MAX_NESTING: usize = 128;

/// etcd's default `--max-txn-ops`. The longest lists of all levels count together.
pub const MAX_OPERATIONS: usize = 128;

/// Far more than etcd accepts. Without a limit, nesting a transaction in itself would double its memory each time.
const MAX_SIZE: usize = 256 << 20;

const WHAT: &str = "a transaction";

#[derive(Debug, Clone, Copy)]
pub enum Step<T> {
    /// An operation or a comparison.
    Operation(T),
    Else,
    /// The steps up to the matching `End` are a nested transaction.
    Begin,
    End,
}

/// An operation whose key, range end and value are the next bytes of `Txn::bytes`.
#[derive(Debug, Clone, Copy)]
struct Stored {
    action: Action,
    lengths: [usize; 3],
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Section {
    #[default]
    If,
    Then,
    Else,
}

/// Receives the steps of a transaction in order.
pub type Visitor<'v> = &'v mut dyn FnMut(Step<&Operation<'_>>) -> Result<()>;

#[derive(Debug, Clone, Default)]
pub struct Txn {
    steps: Vec<Step<Stored>>,
    bytes: Vec<u8>,
    section: Section,
    nesting: usize,
    has_operations: bool,
    /// Neither branch runs unless it holds.
    pub fence: Option<Fence>,
}

impl Txn {
    pub fn add(&mut self, operation: &Operation<'_>) -> Result<()> {
        let is_comparison = matches!(operation.action, Action::Compare(..));
        if is_comparison && self.section != Section::If {
            return Err(Error::invalid_argument("txn", "comparisons must come before all operations and before else"));
        }
        if operation.action.prev_revision().is_some() {
            let why = "«_set_prev_revision» does not work in a transaction; compare «ETCD_KV_MOD_REVISION» instead";
            return Err(Error::invalid_argument("options", why));
        }
        let pieces = [&*operation.range.key, &*operation.range.end, operation.value];
        let lengths = pieces.map(<[u8]>::len);
        self.reserve(1, lengths.iter().sum())?;
        pieces.iter().for_each(|piece| self.bytes.extend_from_slice(piece));
        self.steps.push(Step::Operation(Stored { action: operation.action, lengths }));
        if !is_comparison {
            self.note_operation();
        }
        Ok(())
    }

    /// Adds a put or a delete.
    pub fn add_write(&mut self, write: &KvCall<'_>) -> Result<()> {
        let KvCall::Single(operation) = write else {
            let why = "«_set_lock» does not work on an operation of a transaction; use «etcd_kv_txn_set_lock»";
            return Err(Error::invalid_argument("options", why));
        };
        self.add(operation)
    }

    pub fn add_nested(&mut self, nested: &Txn) -> Result<()> {
        if nested.fence.is_some() {
            let why = "has a lock; call «etcd_kv_txn_set_lock» on the outermost transaction instead";
            return Err(Error::invalid_argument("nested", why));
        }
        if nested.nesting >= MAX_NESTING {
            let why = format!("transactions nest at most {MAX_NESTING} levels deep; use fewer levels");
            return Err(Error::invalid_argument("nested", why));
        }
        self.reserve(nested.steps.len() + 2, nested.bytes.len())?;
        self.bytes.extend_from_slice(&nested.bytes);
        self.steps.push(Step::Begin);
        self.steps.extend_from_slice(&nested.steps);
        self.steps.push(Step::End);
        self.nesting = self.nesting.max(nested.nesting + 1);
        self.note_operation();
        Ok(())
    }

    pub fn start_else(&mut self) -> Result<()> {
        if self.section == Section::Else {
            return Err(Error::invalid_argument("txn", "has an else already; nest a transaction for a third branch"));
        }
        self.reserve(1, 0)?;
        self.steps.push(Step::Else);
        self.section = Section::Else;
        Ok(())
    }

    pub fn try_clone(&self) -> Result<Txn> {
        let steps = memory::collect(self.steps.iter().copied(), WHAT)?;
        let fence = self.fence.as_ref().map(Fence::try_clone).transpose()?;
        Ok(Txn { steps, bytes: memory::copy_bytes(&self.bytes, WHAT)?, fence, ..*self })
    }

    /// The number of levels below this transaction.
    pub fn nesting(&self) -> usize {
        self.nesting
    }

    /// The key of the first comparison, if both branches are empty.
    pub fn key_if_only_comparisons(&self) -> Option<&[u8]> {
        match self.steps.first() {
            Some(Step::Operation(Stored { lengths: [key, ..], .. })) if !self.has_operations => self.bytes.get(..*key),
            _ => None,
        }
    }

    pub fn steps(&self) -> impl Iterator<Item = Step<Operation<'_>>> {
        let mut bytes = self.bytes.as_slice();
        self.steps.iter().map(move |step| match *step {
            Step::Operation(Stored { action, lengths }) => {
                let [key, end, value] = lengths.map(|length| bytes.split_off(..length).unwrap_or_default());
                let range = KeyRange { key: key.into(), end: end.into() };
                Step::Operation(Operation { action, range, value })
            }
            Step::Else => Step::Else,
            Step::Begin => Step::Begin,
            Step::End => Step::End,
        })
    }

    pub fn visit(&self, visitor: Visitor<'_>) -> Result<()> {
        self.steps().try_for_each(|step| match step {
            Step::Operation(operation) => visitor(Step::Operation(&operation)),
            Step::Else => visitor(Step::Else),
            Step::Begin => visitor(Step::Begin),
            Step::End => visitor(Step::End),
        })
    }

    fn note_operation(&mut self) {
        self.section = self.section.max(Section::Then);
        self.has_operations = true;
    }

    fn reserve(&mut self, steps: usize, bytes: usize) -> Result<()> {
        if (self.steps.len() + steps) * size_of::<Step<Stored>>() + self.bytes.len() + bytes > MAX_SIZE {
            let why = format!("would take more than the {MAX_SIZE} bytes that are accepted; split it");
            return Err(Error::invalid_argument("txn", why));
        }
        memory::reserve(&mut self.steps, steps, WHAT)?;
        memory::reserve(&mut self.bytes, bytes, WHAT)
    }
}

/// Comparisons of create revisions, which hold while a lock does. The first is that of the lock's entry. Their keys include
/// the lock's namespace, because the client that writes may have another.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Fence(Vec<(KeyRange<'static>, Relation, i64)>);

impl Fence {
    /// `range` is one key, or has an upper bound.
    pub fn add(
        &mut self,
        namespace: &Namespace,
        range: &KeyRange<'_>,
        relation: Relation,
        revision: i64,
    ) -> Result<()> {
        let in_store = |key: &[u8]| memory::collect(namespace.prefix().iter().chain(key).copied(), "a key");
        let end = if range.is_single() { Vec::new() } else { in_store(&range.end)? };
        self.0.push((KeyRange { key: in_store(&range.key)?.into(), end: end.into() }, relation, revision));
        Ok(())
    }

    pub fn try_clone(&self) -> Result<Fence> {
        let copies = self.0.iter().map(|(range, relation, revision)| Ok((range.try_to_owned()?, *relation, *revision)));
        Ok(Fence(copies.collect::<Result<_>>()?))
    }

    pub fn comparisons(&self) -> Vec<Operation<'_>> {
        let all = self.0.iter().map(|(KeyRange { key, end }, relation, revision)| Operation {
            action: Action::Compare(*relation, Operand::Fence(*revision)),
            range: KeyRange { key: (&**key).into(), end: (&**end).into() },
            value: b"",
        });
        all.collect()
    }
}

/// The options of a put or delete. The fence is apart, because it belongs to the call and not to the operation.
#[derive(Debug, Clone, Default)]
pub struct Fenced<T> {
    pub options: T,
    pub fence: Option<Fence>,
}
