// --- The dialer ---

/// The connection that config::dialer is to open.
struct dial_request {
    /// A name, an address without brackets, or the path of a unix socket.
    std::string host;
    /// -1 for a unix socket.
    int port = -1;
    /// Whether the endpoint is https or unixs.
    bool tls = false;
    /// "h2" or "http/1.1". A dialer that does TLS offers only this by ALPN.
    std::string protocol;
};

/// What config::dialer returns: `{socket}`, `{socket, true}` if it has done TLS, or `{-1, false, "the reason"}`.
struct dial_result {
    /// A connected stream socket, which the library then owns, or -1.
    std::int64_t socket = -1;
    /// Whether the application has verified the server, and encrypts what passes the socket.
    bool did_tls = false;
    /// Why there is no socket. It becomes part of the endpoint's error, which has status::connect.
    std::string message = {};
};

namespace detail {

/// An exception must not unwind into C, so it becomes the dialer's message.
template <class Function>
std::int64_t pass_dial(void* function, const etcd_context* wanted, const char* host, std::int32_t port, bool tls,
                       const char* alpn, bool* did_tls, char* message, std::size_t message_size) noexcept
{
    const auto dial = [&] {
        const dial_request request{host, port, tls, alpn};
        const context child(allocated(etcd_context_new(wanted)));
        const dial_result dialed = (*static_cast<Function*>(function))(request, child);
        *did_tls = dialed.did_tls;
        (void)std::snprintf(message, message_size, "%s", dialed.message.c_str());
        return dialed.socket;
    };
#if ETCD_CLIENT_HPP_EXCEPTIONS
    try {
        return dial();
    } catch (const std::exception& thrown) {
        (void)std::snprintf(message, message_size, "%s", thrown.what());
    } catch (...) {
        (void)std::snprintf(message, message_size, "it threw something that is not a std::exception");
    }
    return -1;
#else
    return dial();
#endif
}

} // namespace detail
