//! Checks that a lane loses no wakeup: its next poll sees every write made before the wakeup, or it is woken again.

use std::sync::Arc;
use std::task::Wake;

use etcd_test_model::check;
use etcd_test_model::rt::lane::sleeper::{Sleeper, together};
use etcd_test_model::rt::lane::wakeup::Wakeup;
use etcd_test_model::rt::portable_lane;
use loom::sync::atomic::{AtomicBool, Ordering};
use loom::thread;

#[test]
fn a_lane_does_not_wait_for_what_it_was_woken_for() {
    check_two_wakers(Wakeup::new, |wakeup| {
        if wakeup.begin_wait() {
            wakeup.descriptor();
            wakeup.end_wait(true);
        }
    });
}

#[test]
fn a_lane_does_not_sleep_through_a_wakeup() {
    check_two_wakers(Wakeup::new, |wakeup| _ = wakeup.sleep(None));
}

#[test]
fn nor_does_a_lane_without_a_futex() {
    check_two_wakers(portable_lane::wakeup::Wakeup::new, |wakeup| _ = wakeup.sleep(None));
}

fn check_two_wakers<W: Wake + 'static>(new: fn() -> Option<W>, wait: fn(&W)) {
    check(2, move || {
        let wakeup = Arc::new(new().expect("a descriptor"));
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

#[test]
fn lanes_of_one_group_are_woken_together() {
    check_together(1);
}

#[test]
fn lanes_of_two_groups_are_woken_together() {
    check_together(32);
}

/// The second lane is made `distance` lanes after the first.
fn check_together(distance: usize) {
    check(2, move || {
        let first = Arc::new(Wakeup::new().expect("a descriptor"));
        (1..distance).for_each(|_| _ = Sleeper::default());
        let lanes = [first, Arc::new(Wakeup::new().expect("a descriptor"))];
        let has_response = Arc::new(AtomicBool::new(false));
        let threads = lanes.clone().map(|lane| {
            let has_response = has_response.clone();
            thread::spawn(move || {
                while !has_response.load(Ordering::Acquire) {
                    lane.sleep(None);
                }
            })
        });
        has_response.store(true, Ordering::Release);
        together(|| lanes.iter().for_each(Wake::wake_by_ref));
        threads.into_iter().for_each(|thread| thread.join().expect("no panic"));
    });
}
