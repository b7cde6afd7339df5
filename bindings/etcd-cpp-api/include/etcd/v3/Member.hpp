// A member of the cluster.
#pragma once

#include "../detail/compiler.hpp"

#include <cstdint>
#include <string>
#include <vector>

// etcd-cpp-apiv3's header has this directive, and programs depend on it without knowing.
using namespace std;

namespace etcdv3 {

/// An entry of Response::members(). The setters change only this object.
class Member {
public:
    ETCD_APIV3_LOCAL Member() = default;
    ETCD_APIV3_COPYABLE(Member);

    ETCD_APIV3_LOCAL const uint64_t& get_id() const { return id_; }
    /// Empty for a member that has never started.
    ETCD_APIV3_LOCAL const std::string& get_name() const { return name_; }
    ETCD_APIV3_LOCAL const std::vector<std::string>& get_peerURLs() const { return peer_urls_; }
    ETCD_APIV3_LOCAL const std::vector<std::string>& get_clientURLs() const { return client_urls_; }
    ETCD_APIV3_LOCAL bool get_learner() const { return learner_; }

    ETCD_APIV3_LOCAL void set_id(const uint64_t& id) { id_ = id; }
    ETCD_APIV3_LOCAL void set_name(const std::string& name) { name_ = name; }
    ETCD_APIV3_LOCAL void set_peerURLs(const std::vector<std::string>& urls) { peer_urls_ = urls; }
    ETCD_APIV3_LOCAL void set_clientURLs(const std::vector<std::string>& urls) { client_urls_ = urls; }
    ETCD_APIV3_LOCAL void set_learner(bool learner) { learner_ = learner; }

private:
    // The layout is fixed, as that of etcd::Value is.
    uint64_t id_ = 0;
    std::string name_;
    std::vector<std::string> peer_urls_;
    std::vector<std::string> client_urls_;
    bool learner_ = false;
};

} // namespace etcdv3
