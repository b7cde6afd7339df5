//! docs/faults.md, of which each measuring test writes one part.

use std::fs;
use std::sync::Mutex;
use std::thread::available_parallelism;
use std::time::{SystemTime, UNIX_EPOCH};

use crate::stage::repository;

const SECTION: &str = "\n## ";

/// Replaces all that comes before the first section.
pub fn write_head(text: &str) {
    change(|parts| parts[0] = text.to_owned());
}

/// Replaces the section with this heading, or appends it. The text ends with a line feed.
pub fn write_section(heading: &str, text: &str) {
    let section = format!("{heading}\n\n{text}");
    change(|parts| match parts.iter().position(|part| part.lines().next() == Some(heading)) {
        Some(index) => parts[index] = section,
        None => parts.push(section),
    });
}

fn change(edit: impl FnOnce(&mut Vec<String>)) {
    static PAGE: Mutex<()> = Mutex::new(());
    let (_alone, path) = (PAGE.lock(), repository().join("docs/faults.md"));
    let mut parts = fs::read_to_string(&path).expect("read docs/faults.md").split(SECTION).map(String::from).collect();
    edit(&mut parts);
    fs::write(&path, parts.join(SECTION)).expect("write docs/faults.md");
}

/// Today, as `2026-12-31`.
pub fn date() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock after 1970");
    let seconds = i64::try_from(since.as_secs()).expect("seconds fit");
    time::OffsetDateTime::from_unix_timestamp(seconds).expect("a date").date().to_string()
}

/// The processor, how many there are, and the kernel.
pub fn machine() -> String {
    let read = |path: &str| fs::read_to_string(path).unwrap_or_default();
    let cpu = read("/proc/cpuinfo");
    let model = cpu.lines().find_map(|line| line.strip_prefix("model name")).unwrap_or(": unknown processor");
    let count = available_parallelism().map_or(0, usize::from);
    format!(
        "{count} x {}, Linux {}",
        model.trim_start_matches([' ', '\t', ':']),
        read("/proc/sys/kernel/osrelease").trim()
    )
}
