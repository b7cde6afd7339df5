//! The directories above its key that a write checks or makes.
//!
//! A write first assumes that its parent has a marker, and then that the directory above has one. Only if both are wrong,
//! or if it is denied, does it ask. That takes one round trip at any depth, and also shows which names the user may read.

use bytes::Bytes;

use super::call::KeysCall;
use super::format;
use super::lease_query::WINDOW;
use super::tree_key::TreeKey;
use crate::net::grpc::status::Code;
use crate::rt::future::join_bounded;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse};
use crate::v3::wire::method;

/// The lists go from the parent upwards.
#[derive(Default)]
pub struct Ancestors {
    pub basis: Basis,
    /// Those that are taken to lack their markers.
    pub unmarked: Vec<TreeKey>,
    /// How many of these get one, if the write creates its key.
    pub marker_count: usize,
    /// Those whose names must not be those of files.
    pub possible_files: Vec<TreeKey>,
    /// The nearest one with a marker. The root is no anchor, because it exists without one.
    pub anchor: Option<TreeKey>,
    /// The client's root, if it has one and the write names it. Another client can have given that a TTL.
    pub root: Option<TreeKey>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Basis {
    /// The write names none.
    #[default]
    Unseen,
    MarkedParent,
    UnmarkedParent,
    Survey,
}

/// What the read of one flat key has shown.
enum Sight {
    Present(KeyValue),
    Missing,
    Denied,
}

impl Ancestors {
    pub fn with_marked_parent(key: &TreeKey) -> Ancestors {
        let anchor = key.ancestors().next_back();
        Ancestors { basis: Basis::MarkedParent, anchor, root: key.configured_root(), ..Ancestors::default() }
    }

    pub fn with_unmarked_parent(key: &TreeKey) -> Ancestors {
        let mut upwards = key.ancestors().rev();
        let unmarked = Vec::from_iter(upwards.next());
        Ancestors {
            basis: Basis::UnmarkedParent,
            marker_count: unmarked.len(),
            possible_files: unmarked.clone(),
            unmarked,
            anchor: upwards.next(),
            root: key.configured_root(),
        }
    }

    /// Reads each ancestor by itself, because one denial would fail a whole transaction. The lowest `lost_levels` count
    /// as unmarked in any case, so that a client which keeps making and deleting them cannot win for ever.
    pub async fn survey(call: KeysCall<'_>, key: &TreeKey, lost_levels: usize) -> Result<Ancestors> {
        let upwards: Vec<TreeKey> = key.ancestors().rev().collect();
        let mut names = Vec::new();
        for above in &upwards {
            names.push(RangeRequest { key: above.directory(), ..Default::default() });
            names.push(RangeRequest { key: above.file(), keys_only: true, ..Default::default() });
        }
        let root = key.configured_root();
        if let Some(root) = &root {
            names.push(RangeRequest { key: root.directory(), keys_only: true, ..Default::default() });
        }
        let mut reads = Vec::new();
        for request in &names {
            reads.push(look_at(call, request));
        }
        let sights = join_bounded(reads.into_iter(), WINDOW, Vec::new()).await?;
        let sight_of = |name: Bytes| sights.iter().find(|(key, _)| *key == name).map(|(_, sight)| sight);

        let mut ancestors = Ancestors { basis: Basis::Survey, ..Ancestors::default() };
        let mut is_above_rights = false;
        for (level, above) in upwards.into_iter().enumerate() {
            match sight_of(above.directory()) {
                // Above a denied marker only a directory's TTL matters, for which the write has to be refused.
                Some(Sight::Present(marker)) if is_above_rights && !format::is_of_directory(marker.lease) => break,
                Some(Sight::Present(marker)) if level >= lost_levels || marker.lease != 0 => {
                    ancestors.anchor = Some(above);
                    break;
                }
                Some(Sight::Denied) | None => is_above_rights = true,
                Some(_) if is_above_rights => {}
                Some(_) => ancestors.unmarked.push(above.clone()),
            }
            if !matches!(sight_of(above.file()), Some(Sight::Denied)) {
                ancestors.possible_files.push(above);
            }
        }
        ancestors.marker_count = ancestors.unmarked.len();
        ancestors.root =
            root.filter(|root| !is_above_rights && !matches!(sight_of(root.directory()), Some(Sight::Denied)));
        Ok(ancestors)
    }

    /// The parent, if the write names its marker.
    pub fn parent(&self) -> Option<&TreeKey> {
        self.unmarked.first().or(self.nearest_marked())
    }

    pub fn nearest_marked(&self) -> Option<&TreeKey> {
        self.anchor.as_ref().or(self.root.as_ref())
    }

    /// For an ancestor that has turned out to have a marker.
    pub fn anchor_at(&mut self, level: usize) {
        let anchor = self.unmarked.drain(level..).next();
        self.marker_count = self.marker_count.min(level);
        let depth = anchor.as_ref().map_or(0, TreeKey::depth);
        self.possible_files.retain(|above| above.depth() > depth);
        self.anchor = anchor;
    }
}

async fn look_at(call: KeysCall<'_>, request: &RangeRequest) -> Result<(Bytes, Sight)> {
    let sight = match call.attempt.send_auxiliary::<RangeResponse>(method::RANGE, request).await {
        Ok(mut response) => response.kvs.pop().map_or(Sight::Missing, Sight::Present),
        Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => Sight::Denied,
        Err(attempt_error) => return Err(attempt_error),
    };
    Ok((request.key.clone(), sight))
}
