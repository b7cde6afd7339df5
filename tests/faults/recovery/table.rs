//! The table in Markdown, and what its words mean.

use std::fmt::Write;
use std::time::Duration;

use etcd_test_support::fault_page::{date, machine};

use crate::judgement::Judgement;

const HEAD: &str = "\
| fault (the member: the pinned and watched one) | calls lost | v3 | Go | undecided | v3 | Go | recovers in | v3 | Go | events lost | v3 | Go | latest event | v3 | Go |
|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|
";

/// What came of one fault: of our client first, then of the same over v3, where it could meet it, and of Go's if it ran.
pub(crate) struct Row {
    pub(crate) name: &'static str,
    pub(crate) outcome: Result<Vec<Option<Judgement>>, String>,
}

/// The versions in the comparison.
pub(crate) struct Versions {
    pub(crate) etcd: String,
    pub(crate) ours: String,
    /// Or why it did not run.
    pub(crate) go: Result<String, String>,
}

pub(crate) fn table(rows: &[Row]) -> String {
    rows.iter().fold(HEAD.to_owned(), |mut table, row| {
        match &row.outcome {
            Ok(judgements) => {
                write!(table, "| {} |", row.name).expect("write to a string");
                for cell in COLUMNS {
                    let cell =
                        |number: usize| judgements.get(number).cloned().flatten().as_ref().map_or("-".into(), cell);
                    write!(table, " {} | {} | {} |", cell(0), cell(1), cell(2)).expect("write to a string");
                }
                table.push('\n');
            }
            Err(why) => writeln!(table, "| {} | skipped: {why} | | | | | | | | | | | | | | |", row.name)
                .expect("write to a string"),
        }
        table
    })
}

const COLUMNS: [fn(&Judgement) -> String; 5] = [
    |judged| judged.lost.len().to_string(),
    |judged| judged.undecided.len().to_string(),
    recovery,
    |judged| judged.events_lost.len().to_string(),
    |judged| seconds(judged.latest_event),
];

fn recovery(judged: &Judgement) -> String {
    let all = judged.recovered.map_or("never".into(), seconds);
    match judged.others_recovered.map(seconds) {
        Some(others) if others != all => format!("{all} ({others})"),
        _ => all,
    }
}

fn seconds(micros: u64) -> String {
    let seconds = Duration::from_micros(micros).as_secs_f64();
    if seconds < 0.1 { "< 0.1 s".into() } else { format!("{seconds:.1} s") }
}

/// The whole document.
pub(crate) fn document(rows: &[Row], versions: &Versions, length: Duration) -> String {
    let Versions { etcd, ours, go } = versions;
    let go = go.clone().unwrap_or_else(|why| format!("not run: {why}"));
    let calls: Vec<_> = rows
        .iter()
        .filter_map(|row| row.outcome.as_ref().ok())
        .flatten()
        .flatten()
        .map(|judged| judged.calls)
        .collect();
    let (least, most) = (calls.iter().min().unwrap_or(&0), calls.iter().max().unwrap_or(&0));
    format!(
        "# Faults, beside the Go client\n\n\
         Written by `make faults` on {}: {}, etcd {etcd} (three members), {ours}; Go: {go}.\n\n\
         {}\n\
         All clients run at once, under the same fault of {} seconds. At its start they all use and watch the member\n\
         that fails; {least} to {most} calls each. {LOAD}\n\
         {WORDS}",
        date(),
        machine(),
        table(rows),
        length.as_secs(),
    )
}

const LOAD: &str = "\
4 threads take turns through set, quorum get, create, get, delete and
compare-and-swap of the keys API, each on its own keys, with 5 seconds per call. A second client of the same kind watches a
separate writer, which sets a key ten times a second through healthy members. This library has its default settings. Go's has
`HeaderTimeoutPerRequest: time.Second`, as its README recommends. The columns *v3* show this library over the v3 protocol, on
the same members. The proxy of the last two faults supports only HTTP/1.1.
";

const WORDS: &str = "\
- **calls lost**: calls that failed although a majority of the members was reachable throughout.
- **undecided**: creates, deletes and compare-and-swaps in flight at the failing member that ended without a result. At most one
  per thread counts each time that a member fails or returns; the rest count as lost. This library reports `ETCD_MAYBE_APPLIED`.
  Go's client reports no outcome.
- **recovers in**: the time from the fault until the slowest thread completes a new call. Brackets exclude threads with an
  undecided call: this library waits for those until the member is found dead or the deadline passes, and Go's for one second.
  Plain gets are excluded, because an isolated member also answers them.
- **events lost**: acknowledged writes that the watcher has not seen 15 s after all members were healthy again.
- **latest event**: the longest time from the acknowledgement of a write to its event at the watcher.
";
