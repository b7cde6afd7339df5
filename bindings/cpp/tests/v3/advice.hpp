// Part of v3.cpp: errors and logs name what a C++ program would write.

static bool has_c_name(std::string_view text)
{
    return text.find("etcd_") != text.npos || text.find("_set_") != text.npos || text.find("ETCD_") != text.npos;
}

static void check_advice(std::string_view text, std::string_view word)
{
    const bool is_native = text.find(word) != text.npos && !has_c_name(text);
    if (!CHECK(is_native, "the advice is " + std::string(word))) std::cout << "# got " << text << '\n';
}

static void check_advice(const etcd::error& error, std::string_view word)
{
    check_advice(error.message(), word);
    check_advice(error.detail(), word);
    for (const auto attempt : error.attempts()) check_advice(attempt.message(), word);
}

static void advice_names_methods(const etcd::client& client)
{
    const auto kv = client.kv();
    const auto held = client.lock("job").value();
    check_advice(client.try_lock("job").error(), "error.kv() has the holder's key, and lock() waits");
    check_advice(kv.put("a", "1", etcd::kv_put_options().prev_revision(1)).error(), "error.kv()");
    check_advice(kv.remove("", etcd::kv_delete_options().prefix()).error(), "from_key()");
    check_advice(kv.get("a", etcd::kv_get_options().limit(-1)).error(), "limit()");
    check_advice(client.set("/a", "1", etcd::set_options().ttl(0s)).error(), "ttl()");
    check_advice(client.set("/a", "1", etcd::set_options().prev_value("")).error(), "prev_value()");

    const silent_server silent;
    const auto waiting = etcd::client::make(silent.endpoint()).value();
    check_advice(waiting.mirror("a").value().get("a").error(), "call wait() first");
    waiting.close().value();
}

// Calls `use` with the URL of a private etcd whose authority nobody trusts. The tests run at the top of the source tree.
static void with_tls_etcd(const std::function<void(const std::string&)>& use)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) check::bail_out("socketpair failed");
    const pid_t child = fork();
    if (child < 0) check::bail_out("fork failed");
    if (child == 0) {
        close(ends[0]);
        dup2(ends[1], STDIN_FILENO);
        dup2(ends[1], STDOUT_FILENO);
        // cat keeps the server until our end is closed, which a crash does too.
        execl("scripts/with-etcd", "with-etcd", "--tls", "sh", "-c", "echo $ETCD_ENDPOINTS; cat", nullptr);
        std::_Exit(EXIT_FAILURE);
    }
    close(ends[1]);
    std::string url;
    for (char next = 0; read(ends[0], &next, 1) == 1 && next != '\n';) url += next;
    if (CHECK(!url.empty(), "scripts/with-etcd has started an etcd")) use(url);
    close(ends[0]);
    waitpid(child, nullptr, 0);
}

static void advice_on_connections_names_settings(const etcd::client&)
{
    with_tls_etcd([](const std::string& url) {
        const auto config = [&] { return etcd::config().add_endpoint(url).protocol(etcd::protocol::v3).request_timeout(60s); };
        const auto root = etcd::client::make(config().insecure_skip_verify().wait_for_ready()).value();
        if (!CHECK_SUCCESS(root.kv().get("a"), "the private etcd answers")) return;
        const auto careful = etcd::client::make(config()).value();
        check_advice(careful.kv().get("a").error(), "config::add_ca_file");

        CHECK(root.auth_user_add("root", "secret") && root.auth_enable(), "it wants a password");
        const auto wrong = etcd::client::make(config().insecure_skip_verify().credentials("root", "wrong")).value();
        check_advice(wrong.kv().get("a").error(), "config::credentials");
    });
}

static void logs_name_settings(const etcd::client&)
{
    const silent_server server(silent_server::refusing);
    const auto warn = [&](etcd::config&& config) {
        config.add_endpoint("https" + server.endpoint().substr(4)).insecure_skip_verify();
        const auto client = etcd::client::make(config).value();
        (void)client.kv().get("a");
        client.close().value();
    };
    std::string logged;
    const auto keep = [&](etcd::log_level, std::string_view message) { logged += message; };
    warn(etcd::config().log(etcd::log_level::warn, keep));
    check_advice(logged, "config::insecure_skip_verify");

    logged.clear();
    const etcd::queue queue;
    warn(etcd::config().log(etcd::log_level::warn, queue, keep));
    CHECK_EQUAL("", logged, "a log with a queue waits for the poll");
    queue.poll().value();
    check_advice(logged, "config::insecure_skip_verify");
}
