//! The processes that compete for the lock.

use std::fs::{self, File};
use std::ops::Range;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

use etcd_test_checker::Seeded;
use etcd_test_support::child_process::{self, Change};
use etcd_test_support::{Fault, Laboratory, PrivateDir, Skipped};

use super::notes::Notes;

/// Each process has a group of its own, by which the firewall recognizes its sockets.
const FIRST_GROUP: u32 = 40_000;

pub(super) struct Contenders<'a> {
    laboratory: &'a Laboratory,
    endpoints: &'a [String],
    programs: &'a [&'a Path],
    ttl_seconds: u64,
    seeds: Seeded,
    dir: PrivateDir,
    children: Vec<Child>,
    notes: Notes,
}

impl<'a> Contenders<'a> {
    /// Starts one process of each program.
    pub(super) fn start(
        laboratory: &'a Laboratory,
        endpoints: &'a [String],
        programs: &'a [&'a Path],
        ttl_seconds: u64,
        seeds: Seeded,
    ) -> Self {
        let dir = PrivateDir::in_memory();
        let notes = Notes::of(File::create_new(dir.path().join("notes")).expect("create the notes"));
        let mut contenders =
            Contenders { laboratory, endpoints, programs, ttl_seconds, seeds, dir, children: Vec::new(), notes };
        contenders.children = (0..programs.len()).map(|process| contenders.spawn(process)).collect();
        contenders
    }

    fn spawn(&mut self, process: usize) -> Child {
        let mut command = Command::new(self.programs[process]);
        command.env_clear().args([process.to_string(), self.endpoints.join(",")]);
        command
            .args([self.ttl_seconds.to_string(), self.seeds.below(1 << 30).to_string()])
            .arg(self.keep_file(process));
        command.stdout(File::options().append(true).open(self.dir.path().join("notes")).expect("open the notes"));
        if self.laboratory.without_namespaces().is_none() {
            command.gid(FIRST_GROUP + process as u32);
        }
        self.laboratory.confine_to_client(&mut command);
        child_process::spawn_for_life(command).expect("start a contender")
    }

    fn keep_file(&self, process: usize) -> PathBuf {
        self.dir.path().join(format!("keep-{process}"))
    }

    pub(super) fn count(&self) -> usize {
        self.children.len()
    }

    /// All notes until now.
    pub(super) fn notes(&mut self) -> &Notes {
        for child in &mut self.children {
            assert_eq!(child.try_wait().expect("a child"), None, "a contender has ended");
        }
        self.notes.read_new();
        &self.notes
    }

    pub(super) fn forbid_release(&self, processes: Range<usize>) {
        processes.for_each(|process| fs::write(self.keep_file(process), "").expect("create the file"));
    }

    /// It is for one process, because readers that keep the lock together would leave it to no successor.
    pub(super) fn forbid_release_as_reader(&self, process: usize) {
        fs::write(self.readers_keep_file(process), "").expect("create the file");
    }

    fn readers_keep_file(&self, process: usize) -> PathBuf {
        self.dir.path().join(format!("keep-{process}-reading"))
    }

    pub(super) fn allow_release(&self) {
        let files = (0..self.count()).flat_map(|process| [self.keep_file(process), self.readers_keep_file(process)]);
        for file in files.filter(|file| file.exists()) {
            fs::remove_file(file).expect("remove the file");
        }
    }

    pub(super) fn stop(&self, process: usize) {
        child_process::signal(&self.children[process], libc::SIGSTOP);
        child_process::wait_for_change(&self.children[process], Change::Stop);
    }

    pub(super) fn wake(&self, process: usize) {
        child_process::signal(&self.children[process], libc::SIGCONT);
    }

    pub(super) fn cut_off(&self, process: usize) -> Result<Fault<'a>, Skipped> {
        self.laboratory.cut_off_group(FIRST_GROUP + process as u32)
    }

    /// Cuts it off from all members but one.
    pub(super) fn confine(&self, process: usize, member: usize) -> Result<Fault<'a>, Skipped> {
        self.laboratory.confine_group(FIRST_GROUP + process as u32, member)
    }

    pub(super) fn kill_and_replace(&mut self, process: usize) {
        // SIGKILL could cut a note short; SIGSTOP cannot.
        self.stop(process);
        kill(&mut self.children[process]);
        _ = fs::remove_file(self.readers_keep_file(process));
        self.children[process] = self.spawn(process);
    }
}

impl Drop for Contenders<'_> {
    fn drop(&mut self) {
        self.children.iter_mut().for_each(kill);
    }
}

fn kill(child: &mut Child) {
    child.kill().and_then(|()| child.wait()).expect("kill a contender");
}
