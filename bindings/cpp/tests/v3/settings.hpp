// Part of v3.cpp: the environment.

// It changes the environment, so it runs before the library has threads.
static void clients_come_from_the_environment()
{
    const silent_server server;
    const auto first_endpoint = [](const etcd::result<etcd::client>& client) {
        const auto all = client->endpoints().value();
        return std::string(all.front());
    };
    setenv("ETCDCTL_ENDPOINTS", server.endpoint().c_str(), 1);
    CHECK(etcd::env_variable("ETCDCTL_ENDPOINTS").value() == server.endpoint(), "a variable is read");
    CHECK_EQUAL(server.endpoint(), first_endpoint(etcd::client::from_env()), "a client has its endpoint");
    const silent_server other;
    const auto flagged = etcd::client::make(etcd::config::from_env({"--endpoints=" + other.endpoint()}));
    CHECK_EQUAL(other.endpoint(), first_endpoint(flagged), "a flag replaces it");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config::from_env({"\0"sv})), "a flag with a NUL is refused");
    unsetenv("ETCDCTL_ENDPOINTS");
    CHECK(!etcd::env_variable("ETCDCTL_ENDPOINTS").value(), "an unset variable is nothing");

    setenv("ETCDCTL_COMMAND_TIMEOUT", "soon", 1);
    for (const auto& error : {etcd::client::from_env().error(), etcd::client::make(etcd::config::from_env()).error()}) {
        CHECK(error.message().find("ETCDCTL_COMMAND_TIMEOUT") != std::string_view::npos, "an error names the variable");
    }
    unsetenv("ETCDCTL_COMMAND_TIMEOUT");
}
