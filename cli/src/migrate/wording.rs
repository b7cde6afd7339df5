//! How the command names each finding, and what it advises.

use etcd_client::migrate::Finding;

/// The worst one of a pass decides the exit code.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Harmless,
    Difference,
    LeftOut,
}

pub struct Wording {
    /// At most 15 columns. Scripts and the guide know a finding by it.
    pub label: &'static str,
    pub severity: Severity,
    /// Empty if the label says it all.
    pub advice: &'static str,
}

impl Wording {
    pub fn of(finding: Finding) -> Wording {
        use Severity::{Difference, Harmless, LeftOut};
        let (label, severity, advice) = match finding {
            Finding::Copied => ("copy", Harmless, ""),
            Finding::Deleted => ("delete", Harmless, ""),
            Finding::Same => ("same", Harmless, ""),
            Finding::Kept => (
                "kept",
                Harmless,
                "The path was deleted over v2 as a whole, or has expired there. Its copies stay\n\
                 for as long as their TTL lasts, if they have one, because programs may have\n\
                 switched to them. If none has, delete them over v3, or with --force.\n\
                 --verify counts them as differences, so give it only the other paths.",
            ),
            Finding::Newer => (
                "newer over v3",
                Harmless,
                "The copy was changed or deleted over v3, and is left so.\n\
                 --force restores the state of the source, as is needed after a rehearsal whose\n\
                 copies were deleted.",
            ),
            Finding::Conflict => (
                "conflict",
                Difference,
                "Not copied, because somebody else has written there over v3.\n\
                 Make both sides equal, or overwrite the destination with --force.",
            ),
            Finding::WouldExpire => (
                "would expire",
                Difference,
                "A directory has a TTL over v3 that this run does not renew, so nothing new is\n\
                 copied into it. If migrate has put that TTL, give --directory-ttls and a path\n\
                 that includes the directory. Otherwise remove the TTL, or give --force.",
            ),
            Finding::Busy => (
                "busy over v3",
                Difference,
                "The directory's TTL was not changed, because others keep writing there over v3.\n\
                 Unless they refresh it, stop them and run the same command again.",
            ),
            Finding::ExpiredEarly => (
                "expired early",
                Difference,
                "The copy of the directory has expired before its source, so keys may be missing.\n\
                 Unless all keys are compared again now, run the command again, or with --follow.",
            ),
            Finding::Queue => (
                "in-order keys",
                LeftOut,
                "Over v3 an in-order name comes from the revision, which is usually below\n\
                 v2's index, so later entries would sort first. --renumber gives the entries\n\
                 new names in the same order. Without it, no copy begins.",
            ),
            Finding::Renumbered => ("renumber", Harmless, "The entries have other names over v3, in the same order."),
            Finding::Numbered => (
                "numbered names",
                Harmless,
                "Some names look like in-order ones, but are of directories or were set by a\n\
                 program, so they stay. In-order keys added over v3 may sort before them.",
            ),
            Finding::TooDeep => (
                "too deep",
                LeftOut,
                "Not copied, with all below it. migrate copies at most 42 levels, or fewer\n\
                 if etcd's --max-txn-ops is below 128. Move it up.",
            ),
            Finding::TooLarge => {
                ("too large", LeftOut, "Not copied, unless you raise etcd's --max-request-bytes (1.5 MiB by default).")
            }
            Finding::NulInName => (
                "NUL in a name",
                LeftOut,
                "Not copied, because the keys API cannot address it. The name is shown up to\n\
                 the NUL. Rename it.",
            ),
            Finding::NotUtf8 => (
                "not UTF-8",
                LeftOut,
                "Not copied, because v2 does not tell such bytes. Set the value again as UTF-8,\n\
                 or delete the key.",
            ),
            Finding::DirectoryTtl => (
                "directory TTL",
                LeftOut,
                "The copy would never expire. Give --directory-ttls and a path that includes\n\
                 the directory, or remove its TTL over v2. Otherwise no copy begins.",
            ),
            Finding::NestedTtl => (
                "nested TTL",
                LeftOut,
                "Over v3 a directory cannot have a TTL inside or around another that has one, so\n\
                 this one gets none. Give the TTL to the keys in it.",
            ),
            Finding::LongerTtl => (
                "longer TTL",
                LeftOut,
                "Over v3 a key's TTL must fit into that of its directory. So the copy has none\n\
                 of its own, and expires with the directory, unless a program gives it one.",
            ),
            Finding::TooManyKeys => (
                "too many keys",
                LeftOut,
                "Over v3 a directory's TTL needs one transaction, of at most 1000 keys, so this\n\
                 one never expires. Give the TTL to the keys in it, or to smaller directories.",
            ),
            Finding::TtlLeftOut => (
                "TTL left out",
                LeftOut,
                "The directory has copies that were kept, or made without --directory-ttls, or\n\
                 keys that were written over v3. So it gets no TTL, or keeps its longer one.\n\
                 If those may expire, let a program give it the TTL over v3.",
            ),
            Finding::EmptyDirectory => (
                "empty directory",
                Harmless,
                "Not copied, because without a marker a directory exists only through its keys.",
            ),
            Finding::User => ("user", Harmless, "Not copied. Create it over v3 with etcdc ctl user add."),
            Finding::Role => ("role", Harmless, "Not copied. Create it over v3 with etcdc ctl role add."),
            Finding::NoSource => ("not found", Harmless, "The v2 store has no such path."),
            Finding::OnNeitherSide => {
                ("on neither side", Difference, "Nothing was compared there. Check the spelling of the path.")
            }
            Finding::OnlyV2 => ("only over v2", Difference, ""),
            Finding::OnlyV3 => ("only over v3", Difference, ""),
            Finding::OtherValue => ("other value", Difference, ""),
            Finding::OtherTtl => ("TTL on one side", Difference, ""),
            Finding::OtherOrder => ("out of order", Difference, ""),
        };
        Wording { label, severity, advice }
    }
}
