// ETCD_CLIENT_SETTINGS, which overrides the layer's defaults, and not the arguments of the program.
#pragma once

#include "failure.hpp"

#include <cstdlib>
#include <string>

namespace etcdv3 {
namespace detail {

/// `own` names the settings that the program has set, with commas between them.
inline Failure apply_overrides(etcd_config* config, const std::string& own)
{
    const char* const text = std::getenv("ETCD_CLIENT_SETTINGS");
    if (text == nullptr) return {};
    Owned<etcd_strings> pairs;
    Owned<etcd_error> error;
    etcd_status status = etcd_config_overrides(text, own.c_str(), Into<etcd_strings>(pairs), Into<etcd_error>(error));
    for (size_t at = 0; status == c::ok && at < etcd_strings_len(pairs.get()); at += 2) {
        const std::string value = etcd_strings_get(pairs.get(), at + 1);
        status = etcd_config_set(config, etcd_strings_get(pairs.get(), at), value.data(), value.size(), Into<etcd_error>(error));
    }
    return failure_of(status, error.get());
}

} // namespace detail
} // namespace etcdv3
