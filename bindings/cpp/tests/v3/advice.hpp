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

// An etcd on a socket in a folder of its own, with a certificate that nobody has signed.
class untrusted_etcd {
public:
    untrusted_etcd()
    {
        if (mkdtemp(folder_.data()) == nullptr) check::bail_out("no temporary folder");
        const std::string command = "cd " + folder_ + " && exec env -i PATH=\"$PATH\" etcd --data-dir data --auto-tls" +
                                    " --listen-client-urls unixs://localhost:1 --advertise-client-urls unixs://localhost:1" +
                                    " --listen-peer-urls unix://localhost:2 --initial-advertise-peer-urls unix://localhost:2" +
                                    " --initial-cluster default=unix://localhost:2 --heartbeat-interval 10 --election-timeout 100" +
                                    " >log 2>&1";
        process_ = start(command);
    }
    untrusted_etcd(const untrusted_etcd&) = delete;
    untrusted_etcd& operator=(const untrusted_etcd&) = delete;
    ~untrusted_etcd()
    {
        kill(process_, SIGKILL);
        waitpid(process_, nullptr, 0);
        waitpid(start("rm -r " + folder_), nullptr, 0);
    }

    etcd::config config() const { return etcd::config().add_endpoint("unixs://" + folder_ + "/localhost:1").request_timeout(60s); }

private:
    static pid_t start(const std::string& command)
    {
        const pid_t child = fork();
        if (child < 0) check::bail_out("fork failed");
        if (child > 0) return child;
        execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
        std::_Exit(EXIT_FAILURE);
    }

    std::string folder_ = "/tmp/etcd-cpp-tls.XXXXXX"; // not TMPDIR: the path of a socket must be short
    pid_t process_ = 0;
};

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

static void advice_on_connections_names_settings(const etcd::client&)
{
    const untrusted_etcd server;
    const auto root = etcd::client::make(server.config().insecure_skip_verify().wait_for_ready()).value();
    if (!CHECK_SUCCESS(root.kv().get("a"), "the private etcd has started")) return;
    const auto careful = etcd::client::make(server.config()).value();
    check_advice(careful.kv().get("a").error(), "config::add_ca_file");

    CHECK(root.auth_user_add("root", "secret") && root.auth_enable(), "it wants a password");
    const auto wrong = etcd::client::make(server.config().insecure_skip_verify().credentials("root", "wrong")).value();
    check_advice(wrong.kv().get("a").error(), "config::credentials");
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
