//! Settings for calls that reach a frozen or partitioned member.

use std::ffi::c_int;

use super::config::{change, etcd_config};
use super::status::etcd_status;

/// If `on` is non-zero, gets are quorum reads unless their options override it (etcd_get_options_set_quorum). A quorum
/// read sees every previously acknowledged write, and costs the cluster about as much as a write. Default: 0, as in the
/// Go client.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_quorum_reads(config: *mut etcd_config, on: c_int) -> etcd_status {
    change(config, |config| {
        config.keys.quorum_reads = on != 0;
        Ok(())
    })
}

/// If `on` is non-zero, a non-quorum get is served only by a member that has proved within the last 3 seconds that it
/// belongs to the cluster's majority. The response therefore includes every write acknowledged more than 3 seconds ago.
/// One get every 3 seconds waits for this check, which is a quorum read; the others cost nothing extra. A member that
/// is cut off is skipped. If all members are cut off, the get fails with ETCD_ERR_CLUSTER, and the error's list
/// contains ETCD_ERR_NO_LEADER.
///
/// Default: 0, as in the Go client. A partitioned member then serves its local data.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_refuse_isolated(config: *mut etcd_config, on: c_int) -> etcd_status {
    change(config, |config| {
        config.refuse_isolated = on != 0;
        Ok(())
    })
}

/// Sets whether a plain set (no condition, dir or refresh) is retried after it may have reached an endpoint.
///
/// With the default, 1, it is retried on another endpoint and once more on the same one, as in the Go client. The first
/// copy may still be applied later and overwrite newer values, even if only that endpoint's leader froze.
/// etcd_response_was_resent reports when this is possible.
///
/// If `on` is zero, such a set is never retried. When the endpoint does not respond, it fails with the outcome
/// ETCD_MAYBE_APPLIED, like every other write. etcd_set_options_set_resend overrides this setting for one set.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_resend_sets(config: *mut etcd_config, on: c_int) -> etcd_status {
    change(config, |config| {
        config.keys.resend_sets = on != 0;
        Ok(())
    })
}
