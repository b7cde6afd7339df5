//! Adds a fence to a transaction. Neither branch may run without the lock, which takes a second level. But before
//! 3.4.42, 3.5.28 and 3.6.9 etcd checks no permissions below the first, so as much as possible stays there.

use crate::common::error::Result;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::txn::{Step, Txn, Visitor};

/// etcd's default `--max-txn-ops`. The longest lists of all levels count together.
const MAX_OPERATIONS: usize = 128;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// `if fence then T`, for a write without comparisons, whose else branch never runs.
    Flat,
    /// `if fence and C then T else (if fence then E)`. So many steps precede the nested transaction in the outline.
    ElseNested { begin: usize },
    /// `if fence then (if C then T else E)`, for branches that together exceed etcd's limit.
    Nested,
}

/// Where a step of the caller's transaction belongs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    If,
    Then,
    Else,
}

impl Layout {
    /// `fence` has the comparisons that check the lock.
    pub fn choose(txn: &Txn, fence: &[Operation<'_>]) -> Result<Layout> {
        let (mut comparisons, mut then, mut otherwise, mut below) = (fence.len(), 0, 0, 0);
        let (mut then_outline, mut then_writes) = (0, false);
        visit(txn, &mut |section, is_outermost, step| {
            let action = if let Step::Operation(operation) = step { Some(operation.action) } else { None };
            let count = match section {
                _ if !is_outermost => &mut below,
                Section::If => &mut comparisons,
                Section::Then => &mut then,
                Section::Else => &mut otherwise,
            };
            *count += usize::from(!matches!(step, Step::Else | Step::End));
            if section == Section::Then {
                then_outline += usize::from(!matches!(action, Some(Action::Compare(..))));
                then_writes |= action.is_some_and(|action| action.is_write());
            }
            Ok(())
        })?;
        // Without a write, only a nested transaction makes etcd check the fence through the quorum.
        Ok(if comparisons == fence.len() && then_writes {
            Layout::Flat
        } else if comparisons.max(then) + otherwise.max(fence.len()) + below <= MAX_OPERATIONS {
            Layout::ElseNested { begin: then_outline + 1 }
        } else {
            Layout::Nested
        })
    }

    /// Passes the steps of the fenced transaction to `visitor`.
    pub fn visit(self, txn: &Txn, fence: &[Operation<'_>], visitor: Visitor<'_>) -> Result<()> {
        let check = |visitor: Visitor<'_>| fence.iter().map(Step::Operation).try_for_each(visitor);
        let only = |is_else: bool, visitor: Visitor<'_>| {
            visit(txn, &mut |section, _, step| {
                if (section == Section::Else) == is_else { visitor(step) } else { Ok(()) }
            })
        };
        check(visitor)?;
        match self {
            Layout::Flat => return only(false, visitor),
            Layout::ElseNested { .. } => {
                only(false, visitor)?;
                visitor(Step::Else)?;
                visitor(Step::Begin)?;
                check(visitor)?;
                only(true, visitor)?;
            }
            Layout::Nested => {
                visitor(Step::Begin)?;
                txn.visit(visitor)?;
            }
        }
        visitor(Step::End)
    }

    /// The position in the outline of the step that begins the added transaction.
    pub fn added_step(self) -> Option<usize> {
        match self {
            Layout::Flat => None,
            Layout::ElseNested { begin } => Some(begin),
            Layout::Nested => Some(0),
        }
    }
}

type SectionVisitor<'v> = &'v mut dyn FnMut(Section, bool, Step<&Operation<'_>>) -> Result<()>;

/// Passes each step but the outermost else, with its section and whether it is on the outermost level.
fn visit(txn: &Txn, visitor: SectionVisitor<'_>) -> Result<()> {
    let (mut section, mut depth) = (Section::If, 0_usize);
    txn.visit(&mut |step| {
        let is_outermost = depth == 0;
        match step {
            Step::Else if is_outermost => {
                section = Section::Else;
                return Ok(());
            }
            Step::Begin => depth += 1,
            Step::End => depth = depth.saturating_sub(1),
            Step::Else | Step::Operation(_) => {}
        }
        if section == Section::If && !matches!(step, Step::Operation(Operation { action: Action::Compare(..), .. })) {
            section = Section::Then;
        }
        visitor(section, is_outermost, step)
    })
}
