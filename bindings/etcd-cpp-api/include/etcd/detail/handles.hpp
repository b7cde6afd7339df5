// Owners for the objects of the C API.
#pragma once

#include "c_api.hpp"

#include <memory>

namespace etcdv3 {
namespace detail {

struct Free {
    void operator()(etcd_client* object) const { etcd_client_free(object); }
    void operator()(etcd_config* object) const { etcd_config_free(object); }
    void operator()(etcd_context* object) const { etcd_context_free(object); }
    void operator()(etcd_error* object) const { etcd_error_free(object); }
    void operator()(etcd_future* object) const { etcd_future_free(object); }
    void operator()(etcd_kv_delete_options* object) const { etcd_kv_delete_options_free(object); }
    void operator()(etcd_kv_events* object) const { etcd_kv_events_free(object); }
    void operator()(etcd_kv_get_options* object) const { etcd_kv_get_options_free(object); }
    void operator()(etcd_kv_put_options* object) const { etcd_kv_put_options_free(object); }
    void operator()(etcd_kv_response* object) const { etcd_kv_response_free(object); }
    void operator()(etcd_kv_txn* object) const { etcd_kv_txn_free(object); }
    void operator()(etcd_kv_watcher* object) const { etcd_kv_watcher_free(object); }
    void operator()(etcd_kv_watcher_options* object) const { etcd_kv_watcher_options_free(object); }
    void operator()(etcd_lease_info* object) const { etcd_lease_info_free(object); }
    void operator()(etcd_leases* object) const { etcd_leases_free(object); }
    void operator()(etcd_members* object) const { etcd_members_free(object); }
    void operator()(etcd_strings* object) const { etcd_strings_free(object); }
};

template <class Object>
using Owned = std::unique_ptr<Object, Free>;

/// An out-parameter, whose object goes to the owner at the end of the full expression.
template <class Object>
class Into {
public:
    explicit Into(Owned<Object>& owner) : owner_(owner) {}
    Into(const Into&) = delete;
    Into& operator=(const Into&) = delete;
    ~Into() { owner_.reset(object_); }
    operator Object**() { return &object_; }

private:
    Owned<Object>& owner_;
    Object* object_ = nullptr;
};

} // namespace detail
} // namespace etcdv3
