// Part of v3.cpp: the hook around each call.

static void hooks_see_each_call(const etcd::client&)
{
    std::atomic<int> alive{0};
    std::string seen;
    const auto here = [id = std::this_thread::get_id()] { return std::this_thread::get_id() == id ? " here" : " elsewhere"; };
    const auto before = [&](etcd::call_view call) {
        return std::make_pair(std::string(call.operation()) + here(), std::make_unique<check::counted>(alive));
    };
    const auto after = [&](etcd::call_view call, const auto& state) {
        seen = state.first + here() + " " + std::to_string(call.attempts()) + " " + std::string(etcd::status_name(call.status()));
        CHECK(!call.endpoint().empty() && check::endpoints().find(call.endpoint()) != std::string::npos, "a hook has the endpoint");
        CHECK_EQUAL(call.status(), call.error().status(), "and the error");
    };
    const auto client = etcd::client::make(config_in("hook/").hook(before, after)).value();
    CHECK(!client.kv().put("a", "1", etcd::kv_put_options().prev_revision(1)), "a call fails");
    CHECK_EQUAL("kv_put here here 1 ETCD_ERR_CONDITION", seen, "both halves run on the calling thread");

    const auto call = client.kv().get_async("a");
    call.wait().value();
    CHECK_EQUAL(1, alive.load(), "the state of a future waits for its result to be taken");
    call.take().value();
    CHECK_EQUAL("kv_get here here 1 ETCD_OK", seen, "which runs the second half");
    CHECK_EQUAL(0, alive.load(), "and destroys the state");
    client.close().value();
}

static void hooks_send_a_traceparent(const etcd::client&)
{
    const silent_server server;
    const std::string parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    const auto before = [&](etcd::call_view call) {
        CHECK_FAILURE(etcd::status::invalid_argument, call.set_traceparent("00-1"), "a traceparent has its form");
        call.set_traceparent(parent).value();
    };
    auto config = etcd::config().add_endpoint(server.endpoint()).protocol(etcd::protocol::v2).hook(before, nullptr);
    const auto client = etcd::client::make(config).value();
    const auto call = client.get_async("/a");
    CHECK(server.read_headers().find(parent) != std::string::npos, "the server gets it");
    client.close().value();
}

#if defined(__cpp_exceptions)
static void exceptions_of_hooks_are_reported(const etcd::client&)
{
    const auto before = [](etcd::call_view call) { return call.operation() == "kv_put" ? throw 1 : 0; };
    const auto after = [](etcd::call_view, int) { throw std::runtime_error("no span"); };
    const auto client = etcd::client::make(config_in("throwing-hook/").hook(before, after)).value();

    int ends[2];
    const int original = dup(STDERR_FILENO);
    if (original < 0 || pipe(ends) != 0 || dup2(ends[1], STDERR_FILENO) < 0) check::bail_out("stderr cannot be redirected");
    const bool is_written = client.kv().put("a", "1") && client.kv().remove("a").value().count() == 1;
    dup2(original, STDERR_FILENO);
    close(original);
    close(ends[1]);
    char reports[1000] = "";
    CHECK(read(ends[0], reports, sizeof reports - 1) > 0 && is_written, "an exception of a hook changes no outcome");
    close(ends[0]);
    CHECK_EQUAL("etcd_client: the hook of kv_put threw an exception, which was ignored: it is no std::exception\n"
                "etcd_client: the hook of kv_delete threw an exception, which was ignored: no span\n"sv, reports, "each is reported");
    client.close().value();
}
#endif
