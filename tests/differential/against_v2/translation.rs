//! The two stores count their changes from different beginnings. Here an index of one becomes that of the other: the same change.

use std::collections::BTreeMap;

use crate::answer::{Answer, Node, Response};
use crate::directories::Effect;
use crate::operation::{Operation, PrevExist};

/// Beyond all that a test reaches: for indexes at which nothing happened.
const NEVER: u64 = 1 << 40;

pub(crate) struct Translation {
    /// The revision of v3 after each index of v2.
    revisions: BTreeMap<u64, u64>,
    /// Where a file was overwritten, v3 goes on with its first createdIndex.
    created: BTreeMap<u64, u64>,
    /// The revision that a plain file has had since the TTL of its directory last changed, by its index in v2.
    moved: BTreeMap<u64, u64>,
}

impl Translation {
    pub(crate) fn beginning(index: u64, revision: u64) -> Translation {
        let revisions = [(0, 0), (index, revision)].into();
        Translation { revisions, created: BTreeMap::new(), moved: BTreeMap::new() }
    }

    fn revision(&self, index: u64) -> u64 {
        self.revisions.get(&index).copied().unwrap_or_else(|| NEVER.saturating_add(index))
    }

    fn created(&self, index: u64) -> u64 {
        self.created.get(&index).copied().unwrap_or_else(|| self.revision(index))
    }

    fn modified(&self, index: u64) -> u64 {
        self.moved.get(&index).copied().unwrap_or_else(|| self.revision(index))
    }

    /// Notes at which revision v3 did what v2 did at an index. `before` is what v2 had at the key.
    pub(crate) fn learn(
        &mut self,
        operation: &Operation,
        before: Option<&Node>,
        effect: &Effect,
        old: &Response,
        new: &Response,
    ) {
        let newest = *self.revisions.keys().next_back().expect("the beginning");
        if old.index <= newest {
            return;
        }
        if let Effect::Move(files) = effect {
            self.moved.extend(files.iter().map(|index| (*index, new.index)));
        }
        let Operation::Set { options, .. } = operation else {
            self.revisions.insert(old.index, new.index);
            return;
        };
        let file = before.filter(|before| !before.is_dir && options.prev_exist != PrevExist::NoExist);
        if let Some(file) = file.filter(|_| old.action == "set" && !options.dir) {
            self.created.insert(old.index, self.created(file.created_index));
        }
        assert_eq!(new.index > self.revision(newest), *effect != Effect::Renewal, "a new revision for {operation:?}");
        self.revisions.insert(old.index, new.index);
    }

    /// The same call for v3.
    pub(crate) fn operation(&self, operation: &Operation, before: Option<&Node>) -> Operation {
        let index = |index: &mut u64| *index = self.condition(*index, before);
        let mut translated = operation.clone();
        match &mut translated {
            Operation::Get { key, .. } | Operation::Create { key, .. } | Operation::Update { key, .. } => {
                *key = self.key(key);
            }
            Operation::CreateInOrder { key, .. } => *key = self.key(key),
            Operation::Set { key, options, .. } => {
                *key = self.key(key);
                index(&mut options.prev_index);
            }
            Operation::Delete { key, prev_index, .. } => {
                *key = self.key(key);
                index(prev_index);
            }
            Operation::Watch { .. } | Operation::Version | Operation::Admin(_) => {}
        }
        translated
    }

    /// Several indexes can have one revision, and a wrong index has to stay wrong.
    fn condition(&self, index: u64, before: Option<&Node>) -> u64 {
        match before.map(|before| before.modified_index) {
            _ if index == 0 => 0,
            Some(right) if right == index => self.modified(index),
            Some(right) if self.modified(right) == self.revision(index) => NEVER + index,
            _ => self.revision(index),
        }
    }

    /// What a watch of v3 has to tell. The node is as it was then, before any move.
    pub(crate) fn event(&self, event: Response) -> Response {
        let index = self.revision(event.index);
        let node = event.node.map(|node| Node { modified_index: index, ..self.node(node) });
        Response { index, node, prev_node: event.prev_node.map(|node| self.node(node)), ..event }
    }

    /// What v3 has to answer to `translated` where v2 answers this.
    pub(crate) fn answer(&self, operation: &Operation, translated: &Operation, answer: &Answer) -> Answer {
        match answer.clone() {
            Answer::Response(response) => Answer::Response(Response {
                index: self.revision(response.index),
                node: response.node.map(|node| self.node(node)),
                prev_node: response.prev_node.map(|node| self.node(node)),
                ..response
            }),
            Answer::Failure(mut failure) => {
                failure.index = self.revision(failure.index);
                failure.cause = self.cause(operation, translated, &failure.cause);
                Answer::Failure(failure)
            }
            other => other,
        }
    }

    fn node(&self, node: Node) -> Node {
        let created_index =
            if node.is_dir { self.revision(node.created_index) } else { self.created(node.created_index) };
        Node {
            key: self.key(&node.key),
            created_index,
            modified_index: if node.is_dir {
                self.revision(node.modified_index)
            } else {
                self.modified(node.modified_index)
            },
            nodes: node.nodes.into_iter().map(|node| self.node(node)).collect(),
            ..node
        }
    }

    /// Names that creates in order have made are indexes.
    fn key(&self, key: &str) -> String {
        let segment = |segment: &str| match segment.parse() {
            Ok(index) if segment.len() == 20 => format!("{:020}", self.revision(index)),
            _ => segment.to_owned(),
        };
        key.split('/').map(segment).collect::<Vec<_>>().join("/")
    }

    /// A path, or what was compared: `[value != value] [index != index]`.
    fn cause(&self, operation: &Operation, translated: &Operation, cause: &str) -> String {
        let prev_index_of = |operation: &Operation| match operation {
            Operation::Set { options, .. } => options.prev_index,
            Operation::Delete { prev_index, .. } => *prev_index,
            _ => 0,
        };
        let prev_index = prev_index_of(operation);
        let of_index = format!("[{prev_index} != ");
        let numbers = cause.rfind(&of_index).filter(|_| prev_index != 0);
        let found = numbers.and_then(|at| Some((at, cause[at + of_index.len()..].strip_suffix(']')?.parse().ok()?)));
        match found {
            Some((at, index)) => {
                format!("{}[{} != {}]", &cause[..at], prev_index_of(translated), self.modified(index))
            }
            None => self.key(cause),
        }
    }
}
