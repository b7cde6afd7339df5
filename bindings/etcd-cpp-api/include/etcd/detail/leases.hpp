// The calls on leases.
#pragma once

#include "call.hpp"

namespace etcdv3 {
namespace detail {

struct Lease {
    int64_t id = 0;
    int64_t ttl_ms = 0;
};

/// etcd raises a short TTL to its minimum.
inline Failure grant_lease(const Call& call, int ttl_seconds, Lease& lease)
{
    const int64_t ttl_ms = int64_t{1000} * (std::max)(ttl_seconds, 1);
    return call.attempt(
        [&](etcd_error** error) { return etcd_lease_grant(call.client(), call.context(), ttl_ms, 0, &lease.id, &lease.ttl_ms, error); });
}

inline Failure revoke_lease(const Call& call, int64_t id)
{
    return call.attempt([&](etcd_error** error) { return etcd_lease_revoke(call.client(), call.context(), id, error); });
}

inline ResponseFields fields_of_lease(int64_t id, int64_t ttl_seconds)
{
    ValueFields lease;
    lease.lease = id;
    lease.ttl = static_cast<int>((std::min)(ttl_seconds, int64_t{INT32_MAX}));
    ResponseFields fields;
    fields.value = etcd::Value(std::move(lease));
    return fields;
}

inline etcd::Response run_leasegrant(const Call& call, int ttl_seconds)
{
    Lease lease;
    const Failure failure = grant_lease(call, ttl_seconds, lease);
    return call.respond(LEASEGRANT, failure, fields_of_lease(lease.id, lease.ttl_ms / 1000));
}

inline etcd::Response run_leasetimetolive(const Call& call, int64_t id)
{
    Owned<etcd_lease_info> info;
    const Failure failure = call.attempt(
        [&](etcd_error** error) { return etcd_lease_get(call.client(), call.context(), id, 0, Into<etcd_lease_info>(info), error); });
    if (failure.api_code == c::api_lease_not_found) return call.respond(LEASETIMETOLIVE, Failure(), fields_of_lease(id, -1));
    if (failure) return call.respond(LEASETIMETOLIVE, failure);
    return call.respond(LEASETIMETOLIVE, Failure(), fields_of_lease(id, etcd_lease_info_ttl_ms(info.get()) / 1000));
}

inline etcd::Response run_leases(const Call& call)
{
    Owned<etcd_leases> leases;
    const Failure failure =
        call.attempt([&](etcd_error** error) { return etcd_lease_list(call.client(), call.context(), Into<etcd_leases>(leases), error); });
    ResponseFields fields;
    for (size_t index = 0; index < etcd_leases_len(leases.get()); ++index) fields.leases.push_back(etcd_leases_get(leases.get(), index));
    return call.respond(LEASELEASES, failure, std::move(fields));
}

} // namespace detail
} // namespace etcdv3
