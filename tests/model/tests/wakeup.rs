//! Checks that a lane loses no wakeup: its next poll sees every write made before the wakeup, or it is woken again.

use std::sync::Arc;
use std::task::Wake;

use etcd_test_model::rt::lane::wakeup::Wakeup;
use loom::sync::atomic::{AtomicBool, Ordering};
use loom::thread;

#[test]
fn a_lane_does_not_wait_for_what_it_was_woken_for() {
    check(|wakeup| {
        if wakeup.begin_wait() {
            wakeup.descriptor();
            wakeup.end_wait(true);
        }
    });
}

#[test]
fn a_lane_does_not_sleep_through_a_wakeup() {
    check(|wakeup| _ = wakeup.sleep(None));
}

fn check(wait: fn(&Wakeup)) {
    // A higher bound adds thousands of interleavings but no new behaviour.
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(2);
    model.check(move || {
        let wakeup = Arc::new(Wakeup::new().expect("a descriptor"));
        let flags = Arc::new([AtomicBool::new(false), AtomicBool::new(false)]);
        let writers: Vec<_> = (0..2)
            .map(|writer| {
                let (wakeup, flags) = (wakeup.clone(), flags.clone());
                thread::spawn(move || {
                    flags[writer].store(true, Ordering::Release);
                    wakeup.wake_by_ref();
                })
            })
            .collect();
        while !flags.iter().all(|flag| flag.load(Ordering::Acquire)) {
            wait(&wakeup);
        }
        writers.into_iter().for_each(|writer| writer.join().expect("no panic"));
    });
}
