//! One pass through all keys of both sides.

use std::collections::BTreeMap;

use super::error::{Error, Refusal, Result, Side};
use super::listing::Listing;
use super::migration::Migration;
use super::record::Layout;
use super::report::{Finding, Note, Stage, Summary};
use super::scan::PathScan;
use crate::compat::txn::put;
use crate::v3::wire::messages::{PutRequest, TxnRequest};

/// By the names of their trees.
pub type Listings<'a> = BTreeMap<&'a str, Listing<'a>>;

impl Migration<'_> {
    /// A pass, and another one if the copy of a directory has expired meanwhile.
    pub fn run_last_pass(&mut self) -> Result<Summary> {
        self.run_pass()?;
        if self.needs_another_pass() {
            self.report.note(Note::PassRepeated);
            self.run_pass()?;
        }
        Ok(self.report.summary.clone())
    }

    /// Only a pass brings back the keys of a directory whose copy has expired.
    pub fn needs_another_pass(&self) -> bool {
        self.report.has(Finding::ExpiredEarly)
    }

    pub fn run_pass(&mut self) -> Result<()> {
        self.report.begin_pass();
        self.vanished.clear();
        let mut listings = Listings::new();
        for tree in self.options.paths.trees() {
            listings.insert(tree, self.list(tree)?);
        }
        self.check_directories_above()?;
        if !self.has_begun {
            self.begin(&listings)?;
        }
        self.reconcile(&listings)?;
        self.report.end_pass();
        Ok(())
    }

    /// The checks and preparations before the first copy.
    fn begin(&mut self, listings: &Listings<'_>) -> Result<()> {
        if let Some(refusal) = self.find_refusal(listings)? {
            return Err(Error::Refused(refusal, self.report.summary.clone()));
        }
        if !self.options.verifies() {
            self.report_users_and_roles();
        }
        self.has_begun = true;
        self.report.note(Note::Begun);
        // This comes before the copies, so that a kill leaves none of them unguarded.
        if self.options.writes() {
            self.store_named_keys(listings)?;
        }
        Ok(())
    }

    /// Also learns the place of the records, which is named after the source's cluster.
    fn find_refusal(&mut self, listings: &Listings<'_>) -> Result<Option<Refusal>> {
        let options = self.options;
        let Some(response) = listings.values().find_map(|listing| listing.reading.response.as_ref()) else {
            return Ok(Some(Refusal::NoSource));
        };
        self.layout = Layout::new(&self.layout.root, &String::from_utf8_lossy(response.cluster_id()));
        // A later run could not give a TTL to copies that were made without it.
        if options.writes() && (self.report.has(Finding::Queue) || self.report.has(Finding::DirectoryTtl)) {
            return Ok(Some(Refusal::OptionMissing));
        }
        // This is also the first request to the destination, so a run whose destination is unusable does not begin.
        let first_tree = listings.keys().next().copied().unwrap_or_default();
        let has_records = PathScan::new(&self.layout.records, first_tree).has_any(self)?;
        if options.verifies() {
            return Ok(None);
        }
        // A job that is started again after the v2 keys were deleted for the upgrade must not delete the only ones left.
        let is_store_empty = listings.get("").is_some_and(|root| root.len() == 0);
        if has_records && is_store_empty && !options.force {
            return Ok(Some(Refusal::EmptyStore));
        }
        // No batch would know of a TTL above its paths.
        if !self.layout.root.is_empty() && self.has_expiring_marker("/")? {
            return Ok(Some(Refusal::ExpiringRoot));
        }
        Ok(None)
    }

    /// Remembers which single keys this run names, because each may be a stage of its own: see `removals.rs`. A missing
    /// path counts too, because a follower may still copy it, or an earlier run may have.
    fn store_named_keys(&mut self, listings: &Listings<'_>) -> Result<()> {
        let mut requests = Vec::new();
        for (name, listing) in self.named_paths(listings) {
            if !listing.has_directory(name) {
                let key = self.layout.named_key(name).into();
                let success = vec![put(PutRequest { key, ..Default::default() })];
                requests.push(TxnRequest { success, ..Default::default() });
            }
        }
        self.persist(Side::Destination, |migration| migration.destination.write_each(requests.clone()))
    }

    fn reconcile(&mut self, listings: &Listings<'_>) -> Result<()> {
        let total = listings.values().map(Listing::len).sum();
        self.report.begin_stage(Stage::CheckingCopies, total);
        let named = PathScan::of_all(&self.layout.named_key("")).collect(self)?;
        self.named.extend(named);
        // A path of the run can be inside any of them.
        let expiring = PathScan::of_all(&self.layout.ttl_record("")).collect(self)?;
        self.expiring.extend(expiring);
        // Inner trees come first, because only an empty directory is deleted.
        for listing in listings.values().rev() {
            self.submit_unlisted(listing)?;
        }

        self.report.begin_stage(if self.options.writes() { Stage::Copying } else { Stage::Comparing }, total);
        for listing in listings.values() {
            self.submit_listing(listing)?;
        }

        if self.options.verifies() {
            self.report.begin_stage(Stage::LookingForOthers, total);
            self.report_unexpected_keys()?;
            self.report_unknown_paths(listings)?;
        }
        Ok(())
    }

    fn submit_listing(&mut self, listing: &Listing<'_>) -> Result<()> {
        for position in 0..listing.len() {
            let Some(entry) = listing.entry(self, position) else { continue };
            self.submit(entry)?;
            self.apply_due_rereads()?;
            self.report.advance();
        }
        self.apply_pending()
    }

    fn report_unexpected_keys(&mut self) -> Result<()> {
        for tree in self.options.paths.trees() {
            let mut scan = PathScan::new(&self.layout.root, tree);
            while let Some(path) = scan.next(self)? {
                if !self.expected.contains(&path) {
                    self.report.found(Finding::OnlyV3, path);
                }
                self.report.advance();
            }
        }
        Ok(())
    }

    /// A mistyped path must not pass for one that is equal on both sides.
    fn report_unknown_paths(&mut self, listings: &Listings<'_>) -> Result<()> {
        for (name, listing) in self.named_paths(listings) {
            let has_source = listing.has_directory(name) || listing.node(name).is_some();
            if !has_source && !PathScan::new(&self.layout.root, name).has_any(self)? {
                self.report.found(Finding::OnNeitherSide, name);
            }
        }
        Ok(())
    }
}

impl<'a> Migration<'a> {
    /// Each path of the run, with the listing that would show it.
    fn named_paths<'l>(&self, listings: &'l Listings<'l>) -> Vec<(&'a str, &'l Listing<'l>)> {
        let paths = &self.options.paths;
        paths.named().filter_map(|name| Some((name, listings.get(paths.tree_of(name)?)?))).collect()
    }
}
