//! The tables about the keys API under faults in docs/performance.md.

use std::time::Duration;

use crate::judgement::Judgement;

const TIMES: &str = "\
| fault | calls over v2 | calls over v3 | Go's calls | events over v2 | events over v3 | Go's events |
|---|---|---|---|---|---|---|
";
const TOTALS: &str = "| in all faults together | over v2 | over v3 | Go |\n|---|---|---|---|\n";

/// What came of one fault: of our client first, then of the same over v3, where it could meet it, and of Go's if it ran.
pub(crate) struct Row {
    pub(crate) name: &'static str,
    pub(crate) outcome: Result<Vec<Option<Judgement>>, String>,
}

impl Row {
    fn judgements(&self) -> [Option<&Judgement>; 3] {
        [0, 1, 2].map(|client| self.outcome.as_ref().ok()?.get(client)?.as_ref())
    }

    fn times(&self) -> String {
        if let Err(why) = &self.outcome {
            return format!("| {} | skipped: {why} | | | | | |\n", self.name);
        }
        let cells = |cell: fn(&Judgement) -> String| self.judgements().map(|judged| judged.map_or("-".into(), cell));
        let (calls, events) = (cells(recovery), cells(|judged| seconds(judged.latest_event)));
        format!("| {} | {} | {} |\n", self.name, calls.join(" | "), events.join(" | "))
    }
}

pub(crate) fn tables(rows: &[Row]) -> String {
    let total = |name: &str, count: fn(&Judgement) -> usize| {
        let of = |client: usize| rows.iter().filter_map(|row| row.judgements()[client]).map(count).sum::<usize>();
        format!("| {name} | {} | {} | {} |\n", of(0), of(1), of(2))
    };
    let totals = [
        total("faults", |_| 1),
        total("calls", |judged| judged.calls),
        total("calls lost", |judged| judged.lost.len()),
        total("writes undecided", |judged| judged.undecided.len()),
        total("events lost", |judged| judged.events_lost.len()),
    ];
    format!("{TIMES}{}\n{TOTALS}{}", rows.iter().map(Row::times).collect::<String>(), totals.concat())
}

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
