// Part of v3.cpp: config::dialer.

static int socket_to_etcd()
{
    const std::string all(check::endpoints());
    const std::string url = all.substr(0, all.find(','));
    const std::size_t host = url.find("//") + 2;
    const std::size_t colon = url.rfind(':');
    addrinfo hints{};
    hints.ai_family = AF_INET;
    addrinfo* found = nullptr;
    if (getaddrinfo(url.substr(host, colon - host).c_str(), url.substr(colon + 1).c_str(), &hints, &found) != 0) std::abort();
    const int connected = socket(AF_INET, SOCK_STREAM, 0);
    if (connected < 0 || connect(connected, found->ai_addr, found->ai_addrlen) != 0) std::abort();
    freeaddrinfo(found);
    return connected;
}

template <class Dial>
static etcd::client client_by(Dial dial)
{
    auto config = etcd::config().add_endpoint("https://etcd.invalid:1234").request_timeout(60s).dialer(std::move(dial));
    return etcd::client::make(config).value();
}

static void a_dialer_opens_the_connections(const etcd::client&)
{
    const auto client = client_by([](const etcd::dial_request& request, const etcd::context&) {
        const bool is_expected = request.host == "etcd.invalid" && request.port == 1234 && request.tls && request.protocol == "h2";
        return etcd::dial_result{is_expected ? socket_to_etcd() : -1, true};
    });
    CHECK(client.kv().get(check::key("dialed")).has_value(), "a dialer gets the endpoint, and can take over TLS");
    client.close().value();
}

static void a_dialer_says_why_it_fails(const etcd::client&)
{
    const auto is_reported = [](const etcd::client& client) {
        const auto got = client.kv().get("a");
        client.close().value();
        return !got && got.error().message().find("the dialer failed: no tunnel") != std::string_view::npos;
    };
    CHECK(is_reported(client_by([](auto&, auto&) { return etcd::dial_result{-1, false, "no tunnel"}; })), "by a message");
#if defined(__cpp_exceptions)
    CHECK(is_reported(client_by([](auto&, auto&) -> etcd::dial_result { throw std::runtime_error("no tunnel"); })), "or by an exception");
#endif
}

static void closing_ends_the_context_of_a_dialer(const etcd::client&)
{
    const auto begun = std::make_shared<etcd::context>(etcd::context::with_cancel());
    const auto ended = std::make_shared<etcd::context>(etcd::context::with_cancel());
    const auto client = client_by([begun, ended](const etcd::dial_request&, const etcd::context& wanted) {
        begun->cancel();
        if (wanted.wait()) ended->cancel();
        return etcd::dial_result{};
    });
    const auto pending = client.kv().get_async("a");
    begun->wait_for(60s).value();
    client.close().value();
    CHECK(ended->wait_for(60s).has_value(), "a dialer can wait for the end of its context");
}
