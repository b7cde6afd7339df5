// From the arguments of a constructor to a client of the C API.
#pragma once

#include "compiler.hpp"
#include "failure.hpp"
#include "overrides.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string>
#include <vector>

namespace etcdv3 {
namespace detail {

/// The value of the variable ETCD_ENDPOINTS, or else `default_endpoints`.
ETCD_APIV3_LOCAL inline std::string resolve_etcd_endpoints(const std::string& default_endpoints)
{
    const char* const from_environment = std::getenv("ETCD_ENDPOINTS");
    return from_environment != nullptr ? from_environment : default_endpoints;
}

/// The addresses of a list. Commas, semicolons and white space separate them.
inline std::vector<std::string> addresses_in(const std::string& text)
{
    const char* const separators = ",; \t\r\n";
    std::vector<std::string> addresses;
    for (size_t begin = text.find_first_not_of(separators); begin != std::string::npos;) {
        const size_t end = text.find_first_of(separators, begin);
        addresses.push_back(text.substr(begin, end - begin));
        begin = text.find_first_not_of(separators, end);
    }
    return addresses;
}

/// Not by tolower, which depends on the locale.
inline std::string lower_case(std::string text)
{
    for (char& letter : text) {
        if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
    }
    return text;
}

/// Uses TLS if the constructor or the scheme asks for it. Any unknown scheme counts as http.
inline std::string endpoint_of(const std::string& address, bool tls)
{
    const size_t mark = address.find("://");
    const std::string scheme = mark == std::string::npos ? "" : lower_case(address.substr(0, mark));
    std::string place = mark == std::string::npos ? address : address.substr(mark + 3);
    if (scheme == "unix" || scheme == "unixs") return (tls ? "unixs" : scheme) + "://" + place;

    const bool is_bare_ipv6 =
        std::count(place.begin(), place.end(), ':') > 2 && place.find_first_not_of("0123456789abcdefABCDEF:.") == std::string::npos;
    if (is_bare_ipv6) place.insert(place.rfind(':'), "]").insert(0, "[");
    // The library decides for an address without a scheme, and refuses it if it has no port either.
    if (scheme.empty()) return place;
    return (tls || scheme == "https" ? "https://" : "http://") + place;
}

struct Settings {
    static Settings plain(const std::string& addresses)
    {
        Settings settings;
        settings.addresses = addresses;
        return settings;
    }

    static Settings with_user(const std::string& addresses, const std::string& user, const std::string& password)
    {
        Settings settings = plain(addresses);
        settings.user = user;
        settings.password = password;
        return settings;
    }

    static Settings with_tls(const std::string& addresses, const std::string& ca_file, const std::string& cert_file,
                             const std::string& key_file, const std::string& server_name)
    {
        Settings settings = plain(addresses);
        settings.tls = true;
        settings.ca_file = ca_file;
        settings.cert_file = cert_file;
        settings.key_file = key_file;
        settings.server_name = server_name;
        return settings;
    }

    std::string addresses, user, password;
    bool tls = false;
    std::string ca_file, cert_file, key_file, server_name;
};

/// A client of the C API, or the reason why there is none. Constructors do not throw for bad settings: each call reports them.
class Connection {
public:
    explicit Connection(const Settings& settings)
    {
        const std::vector<std::string> addresses = addresses_in(settings.addresses);
        // The library would take its default endpoint, which may belong to another cluster.
        if (addresses.empty()) {
            unusable_ = Failure(ERROR_GRPC_INVALID_ARGUMENT, "the client's address is empty; pass one such as http://host:2379");
            return;
        }
        const Owned<etcd_config> config(etcd_config_new());
        if (!config) {
            unusable_ = failure_of(c::err_no_memory, nullptr);
            return;
        }
        // etcd_client_new reports what a setter has refused, unless it is one endpoint of several.
        for (const std::string& address : addresses) etcd_config_add_endpoint(config.get(), endpoint_of(address, settings.tls).c_str());
        etcd_config_set_protocol(config.get(), c::protocol_v3);
        etcd_config_set_request_timeout_ms(config.get(), 0);
        etcd_config_set_max_response_bytes(config.get(), INT32_MAX);
        if (!settings.user.empty() && !settings.password.empty())
            etcd_config_set_credentials(config.get(), settings.user.c_str(), settings.password.c_str());
        if (settings.tls) set_tls(config.get(), settings);
        unusable_ = apply_overrides(config.get(), own_names(settings));
        if (unusable_) return;

        Owned<etcd_error> error;
        const etcd_status status = etcd_client_new(config.get(), Into<etcd_client>(client_), Into<etcd_error>(error));
        unusable_ = failure_of(status, error.get());
        unusable_.is_transient = false;
    }

    /// Null if the settings are unusable. The C API refuses that.
    etcd_client* client() const { return client_.get(); }
    const Failure& unusable() const { return unusable_; }
    /// The limit that applies until set_grpc_timeout is called. It is 0 unless the variable has a request_timeout.
    std::chrono::milliseconds default_limit() const { return std::chrono::milliseconds(etcd_client_request_timeout_ms(client())); }

private:
    static std::string own_names(const Settings& settings)
    {
        std::string names = "endpoints,protocol";
        if (!settings.user.empty() || !settings.password.empty() || settings.addresses.find('@') != std::string::npos) names += ",username";
        if (!settings.ca_file.empty()) names += ",ca_file";
        if (!settings.cert_file.empty() || !settings.key_file.empty()) names += ",cert_file";
        return names;
    }

    static void set_tls(etcd_config* config, const Settings& settings)
    {
        // This turns TLS on. Unlike system_roots, it lets a CA from the variable replace those of the system.
        etcd_config_set_insecure_skip_verify(config, 0);
        if (!settings.ca_file.empty()) etcd_config_add_ca_file(config, settings.ca_file.c_str());
        if (!settings.cert_file.empty()) {
            const std::string& key_file = settings.key_file.empty() ? settings.cert_file : settings.key_file;
            etcd_config_set_client_cert_files(config, settings.cert_file.c_str(), key_file.c_str());
        }
        etcd_config_set_server_name(config, settings.server_name.c_str());
    }

    Owned<etcd_client> client_;
    Failure unusable_;
};

} // namespace detail
} // namespace etcdv3
