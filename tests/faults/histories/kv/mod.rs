//! `Kv` is linearizable, with ranges and transactions, and its outcomes are true, whatever happens to the cluster.
//! The same holds for current reads of a mirror, and for the updates of a counter.

mod current_reads;
mod load;

use std::convert::identity;
use std::iter::once;

use etcd_client::Config;
use etcd_test_checker::transactions::{Counts, History, Outcome, check};
use etcd_test_support::{Authority, EtcdServer, Laboratory, TlsFiles};

use crate::faults::{BETWEEN_BEHIND_PROXY, Progress, drive, drive_all};
use crate::laboratory::laboratory;
use crate::linearizable::without_answers;
use crate::load_client::LoadClient;
use crate::schedule::{ALL, Fault, Kind, Lasts, Step, Victim, schedule};
use load::Load;

/// A try finds nothing only if no undecided write was applied, which is rare.
const TRIES: usize = 10;

fn assert_linearizable(history: &History) -> Counts {
    let counts = check(history).unwrap_or_else(|violation| panic!("{violation}"));
    println!("{counts:?}");
    assert!(counts.answered >= 300, "a running load: {counts:?}");
    counts
}

/// Checks the load of a client of these endpoints while `steps` happen to the cluster.
pub(crate) fn check_at(laboratory: &Laboratory, endpoints: &[String], steps: impl Iterator<Item = Step> + Send) {
    let faults =
        |client: &LoadClient, progress: &Progress| drive_all(laboratory, client, steps, BETWEEN_BEHIND_PROXY, progress);
    assert_linearizable(&Load::new("transactions").run_at(laboratory, endpoints, identity, faults));
}

#[test]
fn transactions_are_linearizable_under_random_faults() {
    check_under_random_faults(&laboratory(), Load::new("transactions"));
}

fn check_under_random_faults(laboratory: &Laboratory, load: Load) -> Counts {
    let steps = schedule(load.seed, ALL);
    assert_linearizable(&load.run(laboratory, identity, |client, progress| drive(laboratory, client, steps, progress)))
}

fn under(laboratory: &Laboratory, load: Load, step: Step) -> History {
    load.run(laboratory, identity, |client, progress| drive(laboratory, client, once(step), progress))
}

/// Loses answers under the load, until the check finds a revision that no call accounts for.
fn assert_found(load: Load, distort: fn(&mut History)) {
    let laboratory = laboratory();
    let violation = (0..TRIES).find_map(|_| {
        let mut history = under(&laboratory, load, without_answers(&laboratory, true));
        distort(&mut history);
        check(&history).err()
    });
    let violation = violation.expect("the planted violation is found");
    assert!(violation.what.starts_with("a write was applied"), "{violation}");
}

#[test]
fn a_client_that_takes_no_answer_for_not_applied_is_found() {
    assert_found(Load { shares_commits: false, ..Load::new("wrong outcomes") }, |history| {
        assert_linearizable(history);
        let undecided = history.calls.iter_mut().filter(|call| call.outcome == Outcome::Maybe);
        undecided.for_each(|call| call.outcome = Outcome::NotApplied);
    });
}

#[test]
fn a_client_that_sends_an_undecided_write_again_is_found() {
    assert_found(Load { resends: true, ..Load::new("resent writes") }, |_| {});
}

mod long {
    use super::*;

    // The usual etcd may be too old for nested transactions, and for true reports of progress.
    #[test]
    #[ignore = "starts a cluster of its own: make faults"]
    fn transactions_share_revisions_and_are_linearizable_on_a_new_etcd() {
        let laboratory = Laboratory::start_with(3, EtcdServer::builder().enable_v2(false).plain().version("3.7"));
        let counts = check_under_random_faults(&laboratory, Load::new("batched transactions"));
        assert!(counts.sharing > 0, "{counts:?}");
    }

    #[test]
    #[ignore = "takes a minute: make faults"]
    fn transactions_that_share_no_commit_are_linearizable_under_random_faults() {
        check_under_random_faults(&laboratory(), Load { shares_commits: false, ..Load::new("separate transactions") });
    }

    #[test]
    #[ignore = "takes minutes: make faults"]
    fn transactions_are_linearizable_under_each_fault_at_the_pinned_member_the_leader_and_a_majority() {
        let (laboratory, load): (&Laboratory, _) = (&laboratory(), Load::new("each fault"));
        for kind in [ALL, &[Kind::Throttle, Kind::CutLink, Kind::Grow]].concat() {
            let majority = kind.stops_a_majority().then_some(Victim::Majority);
            for victim in [Victim::Pinned, Victim::Leader].into_iter().chain(majority) {
                assert_linearizable(&under(laboratory, load, Step::new(Fault { kind, victim }, || Lasts::Writes(300))));
            }
        }
    }

    #[test]
    #[ignore = "starts a cluster of its own: make faults"]
    fn transactions_are_linearizable_over_tls_while_the_members_have_an_untrusted_certificate() {
        let files = TlsFiles::new();
        let laboratory = Laboratory::start_with(3, EtcdServer::builder().tls(&files));
        let trusting = |config: Config| config.ca_file(files.ca_path());
        let history = Load::new("certificate").run(&laboratory, trusting, |_, progress| {
            progress.wait(Lasts::Writes(150), "before the swap");
            let swapped = laboratory.swap_certificate(&files, &Authority::new("unknown").server(&["localhost"]));
            // Only new connections see the certificate.
            laboratory.cluster().members().iter().for_each(EtcdServer::restart);
            progress.wait(Lasts::Undecided(50), "with the untrusted certificate");
            drop(swapped);
            progress.wait(Lasts::Writes(150), "after the swap");
        });
        assert_linearizable(&history);
    }
}
