//! Reads the notes that all contenders append to one file.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::time::Duration;

use etcd_test_checker::locks::Tenure;

pub(super) struct Notes {
    file: BufReader<File>,
    unfinished_line: String,
    pub(super) tenures: Vec<Tenure>,
    /// The leases of sessions that gave up and are no longer used, with their processes.
    pub(super) gave_up: BTreeMap<i64, usize>,
    /// The latest tenure that was seen waiting for permission to release.
    pub(super) kept: Option<Tenure>,
}

impl Notes {
    pub(super) fn of(file: File) -> Notes {
        let file = BufReader::new(file);
        Notes { file, unfinished_line: String::new(), tenures: Vec::new(), gave_up: BTreeMap::new(), kept: None }
    }

    pub(super) fn read_new(&mut self) {
        while self.file.read_line(&mut self.unfinished_line).expect("notes") > 0 && self.unfinished_line.ends_with('\n')
        {
            let line = std::mem::take(&mut self.unfinished_line);
            self.add(&line).unwrap_or_else(|| panic!("an invalid note: {line}"));
        }
    }

    fn add(&mut self, line: &str) -> Option<()> {
        let [process, time, what, id] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        let (process, time, id) = (process.parse().ok()?, Duration::from_micros(time.parse().ok()?), id.parse().ok()?);
        match what {
            "acquired" | "shared" => {
                let is_reader = what == "shared";
                self.tenures.push(Tenure {
                    process,
                    token: id,
                    is_reader,
                    acquired: time,
                    last_held: None,
                    lost: None,
                });
            }
            "held" => self.tenure(process)?.last_held = Some(time),
            "kept" => {
                self.tenure(process)?.last_held = Some(time);
                self.kept = self.tenure(process).cloned();
            }
            "lost" => self.tenure(process)?.lost = Some(time),
            "gave-up" => drop(self.gave_up.insert(id, process)),
            _ => return None,
        }
        Some(())
    }

    fn tenure(&mut self, process: usize) -> Option<&mut Tenure> {
        self.tenures.iter_mut().rfind(|tenure| tenure.process == process)
    }
}

/// The clock of the notes.
pub(super) fn now() -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `time` is valid for writes.
    assert_eq!(unsafe { libc::clock_gettime(libc::CLOCK_BOOTTIME, &mut time) }, 0);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}
