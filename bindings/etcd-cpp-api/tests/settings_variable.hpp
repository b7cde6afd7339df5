// ETCD_CLIENT_SETTINGS overrides the layer's defaults, and not the program's arguments.
#pragma once

#include "processes.hpp"

inline void set_settings(const std::string& text) { CHECK(setenv("ETCD_CLIENT_SETTINGS", text.c_str(), 1) == 0); }

TEST(the_variable_overrides_only_defaults)
{
    etcd::SyncClient plain(endpoints());
    set_settings("namespace=" + key("") + "\r\nrequest_timeout=1m;endpoints=" + own_address(9300));
    etcd::SyncClient client(endpoints());
    OK(client.put("a", "1"));
    CHECK(OK(plain.get(key("a"))).value().as_string() == "1");
    CHECK(client.get_grpc_timeout() == std::chrono::minutes(1));
}

TEST(the_program_can_lift_the_timeout_of_the_variable)
{
    set_settings("request_timeout=1ms;wait_for_ready=true");
    etcd::Client client(own_address(9300));
    CHECK(client.head().get().is_grpc_timeout());
    client.set_grpc_timeout(std::chrono::seconds(0));
    const auto waiting = client.head();
    const Cluster cluster(1);
    OK(waiting.get());
}

TEST(a_bad_pair_of_the_variable_fails_each_call)
{
    set_settings("insecure_skip_verify=true");
    const etcd::Response response = CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, etcd::SyncClient(endpoints()).head());
    CHECK(contains(response.error_message(), "ETCD_CLIENT_SETTINGS: insecure_skip_verify: "));
}

TEST(the_variable_adds_no_ca_to_that_of_the_program)
{
    set_settings("ca_file=missing.pem");
    CHECK(contains(etcd::SyncClient(own_address(9300), "", "", "", "").head().error_message(), "missing.pem"));
    CHECK(!contains(etcd::SyncClient(own_address(9300), "cert.pem", "", "", "").head().error_message(), "missing.pem"));
}
