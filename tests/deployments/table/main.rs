//! One workload runs on this library and on clientv3 in many set-ups. Wherever clientv3 keeps working, the library must.
//!
//! Each client gets servers of its own, so that neither uses up a limit or a link for the other.

mod faults;
mod limits;
mod row;
mod workload;

use std::path::Path;
use std::sync::Mutex;
use std::thread;

use etcd_test_deployments::installed;
use etcd_test_support::{go_program, report_skip};

use row::Row;
use workload::Failures;

/// The rows mostly wait.
const ROWS_AT_ONCE: usize = 5;

#[test]
fn the_library_works_wherever_clientv3_does() {
    let waiting = Mutex::new(selected_rows().into_iter());
    let go = match go_program::build("tests/lib/go/v3/workload", "go-workload") {
        Ok(program) => program,
        Err(why) => return report_skip(format_args!("the table of deployments: {why}")),
    };
    let ours = installed::compile_c("tests/deployments/table/workload.c");

    println!("{}", line("set-up", "this library", "clientv3", "result"));
    let failed: Vec<_> = thread::scope(|scope| {
        let work = || {
            let rows = std::iter::from_fn(|| waiting.lock().unwrap().next());
            rows.filter(|row| !passes(row, [ours.as_ref(), &go])).map(|row| row.name).collect::<Vec<_>>()
        };
        let workers = [work; ROWS_AT_ONCE].map(|work| scope.spawn(work));
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    });
    assert!(failed.is_empty(), "repeat the failed rows with ETCD_FAULT_ONLY={}", failed.join(","));
}

fn selected_rows() -> Vec<&'static Row> {
    let rows = faults::ROWS.iter().chain(limits::ROWS);
    let names: Vec<_> = rows.clone().map(|row| row.name).collect();
    let only = std::env::var("ETCD_FAULT_ONLY").unwrap_or_default();
    for text in only.split(',') {
        let is_known = names.iter().any(|name| name.contains(text));
        assert!(is_known, "ETCD_FAULT_ONLY: there is no row '{text}', only: {}", names.join(" "));
    }
    rows.filter(|row| only.split(',').any(|text| row.name.contains(text))).collect()
}

/// Runs both programs side by side, and prints the row.
fn passes(row: &Row, programs: [&Path; 2]) -> bool {
    let results =
        thread::scope(|scope| programs.map(|program| scope.spawn(|| (row.set_up)(program))).map(|run| run.join()));
    let [Ok(ours), Ok(go)] = results else {
        println!("{}", line(row.name, "", "", "FAILED: the set-up has panicked"));
        return false;
    };
    let Some((ours, go)) = ours.zip(go) else {
        println!("{}", line(row.name, "", "", "skipped"));
        return true;
    };
    let objection = row.objection(&ours, &go);
    let result = objection.map_or("ok".into(), |why| format!("FAILED: {why}"));
    let mut text = line(row.name, &summary(&ours), &summary(&go), &result);
    for (client, failures) in [("this library", ours), ("clientv3", go)] {
        text.extend(failures.values().map(|failure| format!("\n    {client}: {failure}")));
    }
    println!("{text}");
    objection.is_none()
}

fn summary(failures: &Failures) -> String {
    let parts: Vec<_> = failures.keys().map(|part| format!("{part:?}").to_lowercase()).collect();
    if parts.is_empty() { "works".into() } else { format!("fails: {}", parts.join(", ")) }
}

fn line(name: &str, ours: &str, go: &str, result: &str) -> String {
    format!("{name:30}{ours:28}{go:28}{result}")
}
