// Part of v3.cpp: the environment, and the settings that change how calls run.

// It changes the environment, so it runs before the library has threads.
static void clients_come_from_the_environment()
{
    const silent_server server;
    const auto first_endpoint = [](const etcd::result<etcd::client>& client) {
        const auto all = client->endpoints().value();
        return std::string(all.front());
    };
    setenv("ETCDCTL_ENDPOINTS", ('"' + server.endpoint() + "\" # silent").c_str(), 1);
    CHECK(etcd::env_variable("ETCDCTL_ENDPOINTS").value() == server.endpoint(), "a variable loses its quotes and its comment");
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
    // At a silent server, because etcd can answer within the shortest timeout. `early` ends before the default timeout.
    const auto times_out_early = [](const etcd::result<etcd::client>& client) {
        const auto early = etcd::context::with_timeout(4s);
        const auto got = client->kv().get("a");
        client->close().value();
        return !got && got.error().code() == etcd::status::deadline_exceeded && early.status() == etcd::status::ok;
    };
    const std::string at_silent = "--endpoints=" + server.endpoint();
    setenv("ETCDCTL_COMMAND_TIMEOUT", "20ms", 1);
    const auto following = etcd::client::make(etcd::config::from_env({at_silent}));
    setenv("ETCDCTL_COMMAND_TIMEOUT", "10s", 1);
    const auto overriding = etcd::client::make(etcd::config::from_env({at_silent}).request_timeout(20ms));
    unsetenv("ETCDCTL_COMMAND_TIMEOUT");
    CHECK(times_out_early(following), "the request timeout follows its variable");
    CHECK(times_out_early(overriding), "unless it is set");
}

static void writes_have_receipts_and_labels(const etcd::client&)
{
    auto config = config_in("receipts/").receipts("r/").operation_label().selection_mode(etcd::selection_mode::nearest);
    const auto client = etcd::client::make(config).value();
    client.kv().put("a", "1").value();
    CHECK(!client.kv().get("r/etcd-receipt/", etcd::kv_get_options().prefix()).value().empty(), "a write has a receipt");
    CHECK(client.metrics().value().find("operation=\"kv_put\"") != std::string::npos, "and a label");
    client.kv().remove("a").value();
    client.close().value();
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config().receipts({})), "receipts need a prefix");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(etcd::config().token("a\n")), "a token is one word");
}

static void balanced_is_a_selection(const etcd::client&)
{
    const auto config = config_in("balanced/").selection_mode(etcd::selection_mode::balanced);
    CHECK(config.describe().value().find("selection = balanced\n") != std::string::npos, "the library has the selection");
    const auto client = etcd::client::make(config).value();
    CHECK_SUCCESS(client.kv().get("a"), "a balanced client reads");
    client.close().value();
}

static void calls_wait_for_ready(const etcd::client&)
{
    const silent_server server(silent_server::refusing);
    const auto get = [&](bool waits, etcd::duration limit) {
        const auto client = etcd::client::make(etcd::config().add_endpoint(server.endpoint()).wait_for_ready(waits)).value();
        return client.kv().get("a", {}, etcd::context::with_timeout(limit));
    };
    CHECK_FAILURE(etcd::status::cluster, get(false, 60s), "a call that no endpoint takes fails");
    CHECK_FAILURE(etcd::status::deadline_exceeded, get(true, 100ms), "or waits until its deadline");
}
