//! An old server erases a delete just as a watcher resumes before it, and the reads that would tell are refused.

use etcd_client::kv::{Batch, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, Error, keys};
use etcd_test_simulation::etcd::Treatment::{Refuse, Serve};
use etcd_test_simulation::etcd::messages::RangeRequest;
use etcd_test_simulation::etcd::{PASSWORD, Refusal, Version};
use etcd_test_simulation::world::{Setup, World, simulate};

use crate::fixture::*;

const BARRED_BY_PROXY: Refusal = Refusal { grpc_code: 7, message: "RBAC: access denied" };

fn on(version: Version, test: impl FnOnce(&World) + 'static) {
    simulate(Setup { version, has_users: true, members: 1, ..Setup::default() }, test);
}

/// Puts a key, deletes it and puts it again. Returns the revision of the delete.
fn delete_between_puts(world: &World) -> i64 {
    as_other_client(world, |client| {
        client.kv().put("k", "v").wait().expect("a put");
        let deleted = client.kv().delete("k").wait().expect("a delete").header.revision;
        client.kv().put("k", "v").wait().expect("a put");
        deleted
    })
}

fn watch_from(client: &Client, revision: i64) -> Watcher {
    client.kv().watch_with("k", &WatchOptions::new().after_revision(revision - 1)).expect("a watcher")
}

/// The compaction comes after the check of the new watch, and before the member reads the history up to 100 ms later.
fn resume_and_compact(world: &World, revision: i64) -> Watcher {
    let client = client_of(world, &[0]);
    let watcher = watch_from(&client, revision);
    watcher.ready().wait().expect("a watch");
    // The login of another client would take too long.
    client.kv().compact_physically(revision).wait().expect("a compaction");
    watcher
}

#[track_caller]
fn assert_fails(watcher: &mut Watcher, code: ApiCode) {
    assert_eq!(next_result(watcher).expect_err("an error").api_code(), Some(code));
}

/// The client remembers a refused login for a moment, and a check may have been on its way.
fn after_refusals(watcher: &mut Watcher) -> Result<Batch, Error> {
    let refusals = [ApiCode::AUTH_FAILED, ApiCode::INVALID_AUTH_TOKEN, ApiCode::PERMISSION_DENIED];
    let is_refusal = |error: &Error| error.api_code().is_some_and(|code| refusals.contains(&code));
    let mut results = (0..10).map(|_| next_result(watcher));
    results.find(|result| !result.as_ref().is_err_and(is_refusal)).expect("an end of the refusals")
}

#[track_caller]
fn assert_finds_gap(watcher: &mut Watcher) {
    assert_eq!(after_refusals(watcher).expect_err("no event after a gap").api_code(), Some(ApiCode::COMPACTED));
}

#[test]
fn a_changed_password_hides_no_erased_delete() {
    on(Version::V3_4_23, |world| {
        let erased = delete_between_puts(world);
        let mut watcher = resume_and_compact(world, erased);
        set_password(world, "another");
        world.etcd.expire_tokens();
        assert_fails(&mut watcher, ApiCode::AUTH_FAILED);
        set_password(world, PASSWORD);
        assert_finds_gap(&mut watcher);
    });
}

#[test]
fn a_second_compaction_before_the_login_is_mended_hides_no_erased_delete() {
    on(Version::V3_4_23, |world| {
        let erased = delete_between_puts(world);
        let mut watcher = resume_and_compact(world, erased);
        treat_at(world, &[0], Asked::Read, Refuse(Refusal::INVALID_TOKEN));
        assert_fails(&mut watcher, ApiCode::INVALID_AUTH_TOKEN);
        compact(world, erased + 1);
        treat(world, |_, _| Serve);
        assert_finds_gap(&mut watcher);
    });
}

#[test]
fn a_revoked_right_hides_no_erased_delete() {
    on(Version::V3_4_23, |world| {
        let erased = delete_between_puts(world);
        let mut watcher = resume_and_compact(world, erased);
        treat_at(world, &[0], Asked::Read, Refuse(Refusal::PERMISSION_DENIED));
        assert_fails(&mut watcher, ApiCode::PERMISSION_DENIED);
        treat(world, |_, _| Serve);
        assert_finds_gap(&mut watcher);
    });
}

#[test]
fn a_right_that_is_revoked_before_the_check_of_a_new_watch_hides_no_erased_delete() {
    on(Version::V3_4_23, |world| {
        let erased = delete_between_puts(world);
        compact(world, erased);
        treat_at(world, &[0], Asked::Read, Refuse(Refusal::PERMISSION_DENIED));
        let mut watcher = watch_from(&client_of(world, &[0]), erased);
        assert_eq!(watcher.ready().wait().expect_err("no check").api_code(), Some(ApiCode::PERMISSION_DENIED));
        treat(world, |_, _| Serve);
        assert_finds_gap(&mut watcher);
    });
}

#[test]
fn the_keys_api_reports_a_denied_check_with_its_own_code() {
    on(Version::V3_4_23, |world| {
        let [first, _] = ["a", "b"].map(|value| write(world, value));
        world.etcd.intercept(|request| match &*request.method {
            "Range" if decode::<RangeRequest>(request).revision > 0 => Refuse(Refusal::PERMISSION_DENIED),
            _ => Serve,
        });
        let options = keys::WatchOptions::new().after_index(first);
        let mut watcher = client_of(world, &[0]).keys().watch_with("/k", &options).expect("a watcher");
        assert_eq!(watcher.next().wait().expect_err("no check").api_code(), Some(ApiCode::UNAUTHORIZED));
    });
}

#[test]
fn a_restore_hides_no_erased_delete() {
    on(Version::V3_4_23, |world| {
        let erased = delete_between_puts(world);
        let mut watcher = resume_and_compact(world, erased);
        treat_at(world, &[0], Asked::Read, Refuse(Refusal::FUTURE_REVISION));
        assert_fails(&mut watcher, ApiCode::FUTURE_REVISION);
    });
}

#[test]
fn a_watcher_whose_right_returns_goes_on_if_nothing_was_erased() {
    on(Version::V3_4_23, |world| {
        let quiet = as_other_client(world, |client| {
            let puts = [(); 2].map(|()| client.kv().put("other", "v").wait().expect("a put"));
            puts[1].header.revision
        });
        delete_between_puts(world);
        let mut watcher = watch_from(&client_of(world, &[0]), quiet);
        watcher.ready().wait().expect("a watch");
        treat_at(world, &[0], Asked::Read, Refuse(Refusal::PERMISSION_DENIED));
        assert_fails(&mut watcher, ApiCode::PERMISSION_DENIED);
        treat(world, |_, _| Serve);
        assert_eq!(after_refusals(&mut watcher).expect("the events").events.len(), 3);
    });
}

#[test]
fn a_proxy_that_hides_the_release_hides_no_erased_delete() {
    for refusal in [BARRED_BY_PROXY, Refusal::UNKNOWN_METHOD] {
        on(Version::V3_4_23, move |world| {
            let erased = delete_between_puts(world);
            compact(world, erased);
            treat_at(world, &[0], Asked::Status, Refuse(refusal));
            assert_fails(&mut watch_from(&client_of(world, &[0]), erased), ApiCode::COMPACTED);
        });
    }
}

#[test]
fn a_server_that_tells_only_root_its_release_keeps_its_deletes() {
    on(Version::V3_7_4, |world| {
        let deleted = delete_between_puts(world);
        compact(world, deleted);
        treat_at(world, &[0], Asked::Status, Refuse(Refusal::PERMISSION_DENIED));
        let mut watcher = watch_from(&client_of(world, &[0]), deleted);
        assert_eq!(next_events(&mut watcher, 2)[0].kv.mod_revision(), deleted);
    });
}

#[test]
fn a_proxy_that_bars_reads_still_serves_a_watch() {
    on(Version::V3_7_4, |world| {
        let deleted = delete_between_puts(world);
        treat_at(world, &[0], Asked::Read, Refuse(BARRED_BY_PROXY));
        let mut watcher = watch_from(&client_of(world, &[0]), deleted);
        assert_eq!(next_events(&mut watcher, 2)[0].kv.mod_revision(), deleted);
    });
}
