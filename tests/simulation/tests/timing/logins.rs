//! Logins that take longer than calls.

use etcd_test_harness::Context;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::world::{Setup, simulate};

use crate::fixture::Asked::*;
use crate::fixture::*;

// The first call abandons its own login. The second starts one that outlasts it, and the fourth gets the token.
#[test]
fn a_login_that_is_slower_than_each_deadline_succeeds_across_calls() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        // With the check of the password, a login takes 250 ms.
        treat_at(world, &[0], Login, ServeAfter(ms(170)));
        let client = client_of(world, &[0]);
        let get = || client.kv_with(Some(&Context::with_timeout_ms(100))).get("k");
        for _ in 0..3 {
            let failure = get().expect_err("no token yet");
            assert!(failure.message.contains("while waiting for the login token of"), "{failure:?}");
        }
        get().expect("a call with the token");
        assert_eq!(asked(world), [(ms(0), 0, Login), (ms(100), 0, Login), (ms(350), 0, Read)]);
    });
}
