//! One workload runs on this library and on Go's clients in many set-ups. Wherever they keep working, the library must.
//!
//! Each client gets servers of its own, so that neither uses up a limit or a link for the other.

mod faults;
mod keys;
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

/// The rows of one API, and the two programs that run in them.
struct Table {
    rows: &'static [&'static [Row]],
    ours: &'static str,
    go_client: &'static str,
    go_source: &'static str,
    go_program: &'static str,
}

const TABLES: [Table; 2] = [
    Table {
        rows: &[faults::ROWS, limits::ROWS],
        ours: "tests/faults/deployments/table/workload.c",
        go_client: "clientv3",
        go_source: "tests/lib/go/v3/workload",
        go_program: "go-workload",
    },
    Table {
        rows: &[keys::ROWS],
        ours: "tests/faults/deployments/table/keys_workload.c",
        go_client: "Go's v2 client",
        go_source: "tests/lib/go/v2/workload",
        go_program: "go-keys-workload",
    },
];

impl Table {
    fn rows(&self) -> impl Iterator<Item = &'static Row> {
        self.rows.iter().copied().flatten()
    }
}

#[test]
fn the_library_works_wherever_gos_clients_do() {
    assert_rows_pass(|row| row.is_in_ci);
}

mod long {
    #[test]
    fn it_does_so_in_all_other_rows() {
        super::assert_rows_pass(|row| !row.is_in_ci);
    }
}

fn assert_rows_pass(is_wanted: fn(&Row) -> bool) {
    // The two tests take turns, because together they would overload the machine.
    static TURN: Mutex<()> = Mutex::new(());
    let failed: Vec<_> = {
        let _turn = TURN.lock();
        TABLES.iter().flat_map(|table| failed_rows(table, is_wanted)).collect()
    };
    assert!(failed.is_empty(), "repeat the failed rows with ETCD_FAULT_ONLY={}", failed.join(","));
}

/// Runs and prints one table.
fn failed_rows(table: &Table, is_wanted: fn(&Row) -> bool) -> Vec<&'static str> {
    let rows: Vec<_> = selected_rows(table).into_iter().filter(|row| is_wanted(row)).collect();
    if rows.is_empty() {
        return Vec::new();
    }
    let waiting = Mutex::new(rows.into_iter());
    let go = match go_program::build(table.go_source, table.go_program) {
        Ok(program) => program,
        Err(why) => {
            report_skip(format_args!("the table of deployments: {why}"));
            return Vec::new();
        }
    };
    let ours = installed::compile_c(table.ours);

    println!("{}", line("set-up", "this library", table.go_client, "result"));
    thread::scope(|scope| {
        let work = || {
            let rows = std::iter::from_fn(|| waiting.lock().unwrap().next());
            rows.filter(|row| !passes(row, [ours.as_ref(), &go])).map(|row| row.name).collect::<Vec<_>>()
        };
        let workers = [work; ROWS_AT_ONCE].map(|work| scope.spawn(work));
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    })
}

fn selected_rows(table: &Table) -> Vec<&'static Row> {
    let names: Vec<_> = TABLES.iter().flat_map(Table::rows).map(|row| row.name).collect();
    let only = std::env::var("ETCD_FAULT_ONLY").unwrap_or_default();
    for text in only.split(',') {
        let is_known = names.iter().any(|name| name.contains(text));
        assert!(is_known, "ETCD_FAULT_ONLY: there is no row '{text}', only: {}", names.join(" "));
    }
    table.rows().filter(|row| only.split(',').any(|text| row.name.contains(text))).collect()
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
    for (client, failures) in [("this library", ours), ("Go", go)] {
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
