// --- Configuration ---

namespace detail {

/// Selects an overload for a pointer that may be NULL. With a `const char*`, a class that converts to both would be ambiguous.
template <class Text>
using if_c_string = std::enable_if_t<std::is_scalar_v<Text> && std::is_convertible_v<Text, const char*>, int>;

} // namespace detail

/// A client configuration. It records the first rejected setting, and client::make returns that error, with the reason
/// if the C API reports one.
class config : public detail::options<etcd_config> {
public:
    config() : options(detail::allocated(etcd_config_new())) {}
    explicit config(etcd_config* adopted) noexcept : options(adopted) {}

    /// Creates a configuration from etcdctl's variables and ETCD_ENDPOINTS (etcd_config_read_env). Setters that follow
    /// replace what was read, but add_endpoint and add_ca_file add to it. Each of `flags`, such as "--endpoints=URL",
    /// replaces its variable. Blocks only to look up ETCDCTL_DISCOVERY_SRV. The error of client::make names a bad variable.
    static config from_env(const strings& flags = {})
    {
        config read;
        read.refuse("etcd_config_read_env", flags.refused());
        read.noted("etcd_config_read_env", etcd_config_read_env(read.get(), flags.get(), nullptr));
        return read;
    }

    /// Adds an endpoint or a comma-separated list of endpoints. Default: http://127.0.0.1:2379.
    config& add_endpoint(std::string_view url) &
    {
        const bool was_fine = refused().status == ETCD_OK;
        pass("etcd_config_add_endpoint", etcd_config_add_endpoint, url);
        if (was_fine && refused().status != ETCD_OK && refused().message == nullptr) endpoint_error_ = error_of(url);
        return *this;
    }
    config&& add_endpoint(std::string_view url) && { return std::move(add_endpoint(url)); }
    /// The same for a C string. NULL, as from std::getenv, is rejected.
    template <class Text, detail::if_c_string<Text> = 0>
    config& add_endpoint(Text url) &
    {
        const char* const text = url;
        if (text != nullptr) return add_endpoint(std::string_view(text));
        return refuse("etcd_config_add_endpoint", {ETCD_ERR_INVALID_ARGUMENT, endpoint_is_null, nullptr});
    }
    template <class Text, detail::if_c_string<Text> = 0>
    config&& add_endpoint(Text url) &&
    {
        return std::move(add_endpoint(url));
    }

    /// Credentials for Basic authentication over v2, or for the login over v3. An empty user name means none.
    config& credentials(std::string_view username, std::string_view password) &
    {
        return pass("etcd_config_set_credentials", etcd_config_set_credentials, username, password);
    }
    config&& credentials(std::string_view username, std::string_view password) &&
    {
        return std::move(credentials(username, password));
    }

    /// A token for the v3 API, in place of credentials. The client cannot renew it. An empty one means none.
    config& token(std::string_view text) & { return pass("etcd_config_set_token", etcd_config_set_token, text); }
    config&& token(std::string_view text) && { return std::move(token(text)); }

    /// The timeout for calls without a context; 0 = none. Default: 5 seconds.
    config& request_timeout(duration time) &
    {
        return noted("etcd_config_set_request_timeout_ms", etcd_config_set_request_timeout_ms(get(), time.milliseconds()));
    }
    config&& request_timeout(duration time) && { return std::move(request_timeout(time)); }

    /// The timeout for one attempt at one endpoint, until the response headers arrive; 0 = none.
    config& header_timeout(duration time) &
    {
        return noted("etcd_config_set_header_timeout_ms", etcd_config_set_header_timeout_ms(get(), time.milliseconds()));
    }
    config&& header_timeout(duration time) && { return std::move(header_timeout(time)); }

    /// The timeout for establishing a connection; 0 = none. Default: 30 seconds.
    config& connect_timeout(duration time) &
    {
        return noted("etcd_config_set_connect_timeout_ms", etcd_config_set_connect_timeout_ms(get(), time.milliseconds()));
    }
    config&& connect_timeout(duration time) && { return std::move(connect_timeout(time)); }

    /// The age below which a connected mirror stays; more costs etcd fewer requests. Default: 5 seconds.
    config& max_mirror_age(duration time) &
    {
        return noted("etcd_config_set_max_mirror_age_ms", etcd_config_set_max_mirror_age_ms(get(), time.milliseconds()));
    }
    config&& max_mirror_age(duration time) && { return std::move(max_mirror_age(time)); }

    /// How the pinned endpoint is chosen.
    config& selection_mode(etcd::selection_mode mode) &
    {
        return noted("etcd_config_set_selection_mode",
                     etcd_config_set_selection_mode(get(), static_cast<etcd_selection_mode>(mode)));
    }
    config&& selection_mode(etcd::selection_mode mode) && { return std::move(selection_mode(mode)); }

    /// The maximum number of redirects to follow per endpoint. Default: 10.
    config& max_redirects(int most) &
    {
        return noted("etcd_config_set_max_redirects", etcd_config_set_max_redirects(get(), most));
    }
    config&& max_redirects(int most) && { return std::move(max_redirects(most)); }

    /// The maximum size of a response, in bytes. Default: 256 MiB.
    config& max_response_bytes(std::int64_t bytes) &
    {
        return noted("etcd_config_set_max_response_bytes", etcd_config_set_max_response_bytes(get(), bytes));
    }
    config&& max_response_bytes(std::int64_t bytes) && { return std::move(max_response_bytes(bytes)); }

    /// The URL path that precedes every key. Default: "/v2/keys".
    config& keys_prefix(std::string_view prefix) &
    {
        return pass("etcd_config_set_keys_prefix", etcd_config_set_keys_prefix, prefix);
    }
    config&& keys_prefix(std::string_view prefix) && { return std::move(keys_prefix(prefix)); }

    /// The prefix under which this client stores its keys in etcd v3, such as "/team/app". Default: none.
    config& v3_root(std::string_view root) & { return pass("etcd_config_set_v3_root", etcd_config_set_v3_root, root); }
    config&& v3_root(std::string_view root) && { return std::move(v3_root(root)); }

    /// Confines key-values, locks and mirrors to the keys that begin with this prefix, which the client adds and
    /// removes (etcd_config_set_namespace). Default: none.
    config& key_namespace(std::string_view prefix) &
    {
        return noted("etcd_config_set_namespace", etcd_config_set_namespace(get(), prefix.data(), prefix.size()));
    }
    config&& key_namespace(std::string_view prefix) && { return std::move(key_namespace(prefix)); }

    /// Keeps a receipt for each write of the v3 API below this prefix, so that the write is safe to send again, and the
    /// call knows whether it was applied. An empty prefix is rejected. Default: no receipts.
    config& receipts(std::string_view prefix) &
    {
        // C would take the null pointer of an empty view for "no receipts".
        return noted("etcd_config_set_receipts",
                     etcd_config_set_receipts(get(), prefix.empty() ? "" : prefix.data(), prefix.size()));
    }
    config&& receipts(std::string_view prefix) && { return std::move(receipts(prefix)); }

    /// Makes a call that no endpoint has taken try again until its deadline, as when the program starts before etcd.
    config& wait_for_ready(bool on = true) &
    {
        return noted("etcd_config_set_wait_for_ready", etcd_config_set_wait_for_ready(get(), detail::flag(on)));
    }
    config&& wait_for_ready(bool on = true) && { return std::move(wait_for_ready(on)); }

    /// Keeps the client away from every server that reports another cluster id.
    config& cluster_id(std::uint64_t id) & { return noted("etcd_config_set_cluster_id", etcd_config_set_cluster_id(get(), id)); }
    config&& cluster_id(std::uint64_t id) && { return std::move(cluster_id(id)); }

    /// Gives the metrics of calls the label "operation".
    config& operation_label(bool on = true) &
    {
        return noted("etcd_config_set_operation_label", etcd_config_set_operation_label(get(), detail::flag(on)));
    }
    config&& operation_label(bool on = true) && { return std::move(operation_label(on)); }

    /// Calls `before(etcd::call_view)` and `after(etcd::call_view)` around each call. Either may be nullptr. If `before`
    /// returns something, such as a span, `after` gets a reference to it as a second argument, and it is then destroyed.
    ///
    /// Both must be thread-safe. They run on the calling thread, except that for a future `after` runs where the result
    /// is taken or the future is destroyed. An exception is written to stderr and does not affect the call; if it has
    /// left `after` without its second argument, `after` is skipped.
    template <class Before, class After>
    config& hook(Before&& before, After&& after) &
    {
        using halves = detail::hook<detail::half<Before>, detail::half<After>>;
        auto* const kept = new halves{std::forward<Before>(before), std::forward<After>(after)};
        return noted("etcd_config_set_hook",
                     etcd_config_set_hook(get(), halves::pass_start, halves::pass_end, kept, detail::drop<halves>));
    }
    template <class Before, class After>
    config&& hook(Before&& before, After&& after) &&
    {
        return std::move(hook(std::forward<Before>(before), std::forward<After>(after)));
    }

    /// Opens every connection with `dial(const dial_request&, const context&)`, in place of DNS and of any proxy. It
    /// returns a dial_result, or throws to fail. It runs on up to 64 threads of the library at once, and may block; the
    /// context ends when the library no longer waits for it. It can outlast the client, so it should own what it uses.
    template <class Dial>
    config& dialer(Dial&& dial) &
    {
        using function = std::decay_t<Dial>;
        static_assert(std::is_invocable_r_v<dial_result, function&, const dial_request&, const context&>,
                      "a dialer takes an etcd::dial_request and an etcd::context, and returns an etcd::dial_result");
        const auto callback = detail::call_of(dial, detail::pass_dial<function>);
        auto* const kept = new function(std::forward<Dial>(dial));
        return noted("etcd_config_set_dialer", etcd_config_set_dialer(get(), callback, kept, detail::drop<function>));
    }
    template <class Dial>
    config&& dialer(Dial&& dial) &&
    {
        return std::move(dialer(std::forward<Dial>(dial)));
    }

    /// The HTTP proxy for all endpoints. By default it is read from the environment.
    config& proxy(std::string_view url) & { return pass("etcd_config_set_proxy", etcd_config_set_proxy, url); }
    config&& proxy(std::string_view url) && { return std::move(proxy(url)); }

    /// Disables the proxy, regardless of the environment.
    config& no_proxy() & { return noted("etcd_config_set_proxy", etcd_config_set_proxy(get(), nullptr)); }
    config&& no_proxy() && { return std::move(no_proxy()); }

    /// Sends log messages to `receive(log_level, std::string_view)`. It runs on calling threads and library threads, so
    /// it must be thread-safe. It is destroyed when neither this configuration nor a client created from it can log any
    /// more. If it throws, std::terminate is called.
    template <class Receive>
    config& log(log_level level, Receive&& receive) &
    {
        return set_log(nullptr, level, std::forward<Receive>(receive));
    }
    template <class Receive>
    config&& log(log_level level, Receive&& receive) &&
    {
        return std::move(log(level, std::forward<Receive>(receive)));
    }

    /// As above, but `receive` runs in queue::poll, which rethrows its exception. At most 1000 messages wait there.
    template <class Receive>
    config& log(log_level level, const queue& queue, Receive&& receive) &
    {
        if (queue.get() == nullptr) {
            return refuse("etcd_config_set_log", {ETCD_ERR_INVALID_ARGUMENT, "the queue was moved or given away", nullptr});
        }
        return set_log(queue.get(), level, std::forward<Receive>(receive));
    }
    template <class Receive>
    config&& log(log_level level, const queue& queue, Receive&& receive) &&
    {
        return std::move(log(level, queue, std::forward<Receive>(receive)));
    }

    /// Disables logging. This is the default.
    config& no_log() &
    {
        return noted("etcd_config_set_log", etcd_config_set_log(get(), ETCD_LOG_ERROR, nullptr, nullptr, nullptr));
    }
    config&& no_log() && { return std::move(no_log()); }

    /// Selects the etcd API. By default the first call detects it.
    config& protocol(etcd::protocol protocol) &
    {
        return noted("etcd_config_set_protocol",
                     etcd_config_set_protocol(get(), static_cast<etcd_protocol>(protocol)));
    }
    config&& protocol(etcd::protocol protocol) && { return std::move(this->protocol(protocol)); }

    /// Trusts the certificate authorities in this PEM file, and no others; see system_roots.
    config& add_ca_file(std::string_view path) & { return pass("etcd_config_add_ca_file", etcd_config_add_ca_file, path); }
    config&& add_ca_file(std::string_view path) && { return std::move(add_ca_file(path)); }

    /// Like add_ca_file, but takes PEM text.
    config& add_ca_pem(std::string_view pem) &
    {
        return noted("etcd_config_add_ca_pem", etcd_config_add_ca_pem(get(), pem.data(), pem.size()));
    }
    config&& add_ca_pem(std::string_view pem) && { return std::move(add_ca_pem(pem)); }

    /// Whether the system's certificate authorities are trusted. By default they are, unless a CA was added.
    config& system_roots(bool on = true) &
    {
        return noted("etcd_config_set_system_roots", etcd_config_set_system_roots(get(), detail::flag(on)));
    }
    config&& system_roots(bool on = true) && { return std::move(system_roots(on)); }

    /// The PEM files of the client certificate and its key.
    config& client_cert_files(std::string_view certificate_path, std::string_view key_path) &
    {
        return pass("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files, certificate_path, key_path);
    }
    config&& client_cert_files(std::string_view certificate_path, std::string_view key_path) &&
    {
        return std::move(client_cert_files(certificate_path, key_path));
    }

    /// One PEM file with both the client certificate and its key.
    config& client_cert_file(std::string_view path) &
    {
        return pass("etcd_config_set_client_cert_files",
                    [](etcd_config* settings, const char* text) { return etcd_config_set_client_cert_files(settings, text, nullptr); },
                    path);
    }
    config&& client_cert_file(std::string_view path) && { return std::move(client_cert_file(path)); }

    /// No client certificate, which is the default.
    config& no_client_cert() &
    {
        return noted("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files(get(), nullptr, nullptr));
    }
    config&& no_client_cert() && { return std::move(no_client_cert()); }

    /// The client certificate and its key as PEM text.
    config& client_cert_pem(std::string_view certificate, std::string_view key) &
    {
        return noted("etcd_config_set_client_cert_pem",
                     etcd_config_set_client_cert_pem(get(), certificate.data(), certificate.size(), key.data(), key.size()));
    }
    config&& client_cert_pem(std::string_view certificate, std::string_view key) &&
    {
        return std::move(client_cert_pem(certificate, key));
    }

    /// The name that server certificates must match, instead of each endpoint's host. "" selects that host.
    config& server_name(std::string_view name) &
    {
        return pass("etcd_config_set_server_name", etcd_config_set_server_name, name);
    }
    config&& server_name(std::string_view name) && { return std::move(server_name(name)); }

    /// Accepts any server certificate. Use this only for tests.
    config& insecure_skip_verify(bool on = true) &
    {
        return noted("etcd_config_set_insecure_skip_verify",
                     etcd_config_set_insecure_skip_verify(get(), detail::flag(on)));
    }
    config&& insecure_skip_verify(bool on = true) && { return std::move(insecure_skip_verify(on)); }

    /// Makes gets quorum reads unless their options override it.
    config& quorum_reads(bool on = true) &
    {
        return noted("etcd_config_set_quorum_reads", etcd_config_set_quorum_reads(get(), detail::flag(on)));
    }
    config&& quorum_reads(bool on = true) && { return std::move(quorum_reads(on)); }

    /// Allows only members of the majority to serve non-quorum gets.
    config& refuse_isolated(bool on = true) &
    {
        return noted("etcd_config_set_refuse_isolated", etcd_config_set_refuse_isolated(get(), detail::flag(on)));
    }
    config&& refuse_isolated(bool on = true) && { return std::move(refuse_isolated(on)); }

    /// Whether unconditional sets may be retried on a second endpoint. Enabled by default.
    config& resend_sets(bool on = true) &
    {
        return noted("etcd_config_set_resend_sets", etcd_config_set_resend_sets(get(), detail::flag(on)));
    }
    config&& resend_sets(bool on = true) && { return std::move(resend_sets(on)); }

    /// Over v3, a watcher of the keys API reports a new key as `set`, and not as `create`.
    config& new_keys_as_set(bool on = true) &
    {
        return noted("etcd_config_set_new_keys_as_set", etcd_config_set_new_keys_as_set(get(), detail::flag(on)));
    }
    config&& new_keys_as_set(bool on = true) && { return std::move(new_keys_as_set(on)); }

    /// The error for an invalid endpoint, if that was the first rejected setting.
    const etcd::error& endpoint_error() const noexcept { return endpoint_error_; }

private:
    /// etcd_client_new reports why a URL is invalid only if the configuration has no other endpoint.
    etcd::error error_of(std::string_view url) const
    {
        const config alone;
        etcd_client* none = nullptr;
        etcd_error* error = nullptr;
        etcd_config_add_endpoint(alone.get(), std::string(url).c_str());
        const etcd_status status = etcd_client_new(alone.get(), &none, &error);
        etcd_client_free(none);
        return etcd::error(status, error, refused().call);
    }

    template <class Function>
    static void pass_message(void* function, etcd_log_level level, const char* message) noexcept
    {
        (*static_cast<Function*>(function))(log_level(level), std::string_view(message));
    }

    template <class Function>
    static void pass_queued_message(void* function, etcd_log_level level, const char* message) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(log_level(level), std::string_view(message)); });
    }

    template <class Receive>
    config& set_log(etcd_queue* queue, log_level level, Receive&& receive)
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, log_level, std::string_view>,
                      "a log callback takes an etcd::log_level and a std::string_view");
        const auto callback = detail::call_of(receive, queue == nullptr ? &pass_message<function> : &pass_queued_message<function>);
        etcd_config_set_log_language(get(), ETCD_LANGUAGE_CPP);
        return noted("etcd_config_set_log",
                     etcd_config_set_log_on_queue(get(), static_cast<etcd_log_level>(level), queue, callback,
                                                  new function(std::forward<Receive>(receive)), detail::drop<function>));
    }

    config& noted(const char* call, etcd_status status) noexcept
    {
        note(call, status);
        return *this;
    }

    template <class Setter>
    config& pass(const char* call, Setter setter, std::string_view first)
    {
        const detail::text text(first, has_nul);
        if (text.refused().status != ETCD_OK) return refuse(call, text.refused());
        return noted(call, setter(get(), text.c_str()));
    }
    template <class Setter>
    config& pass(const char* call, Setter setter, std::string_view first, std::string_view second)
    {
        const detail::text first_text(first, has_nul), second_text(second, has_nul);
        if (first_text.refused().status != ETCD_OK) return refuse(call, first_text.refused());
        if (second_text.refused().status != ETCD_OK) return refuse(call, second_text.refused());
        return noted(call, setter(get(), first_text.c_str(), second_text.c_str()));
    }

    config& refuse(const char* call, const detail::refusal& refusal) noexcept
    {
        note(call, refusal.status, refusal.message);
        return *this;
    }

    static constexpr const char* has_nul = "the text holds a NUL, which cannot be passed on";
    static constexpr const char* endpoint_is_null =
        "endpoints: is NULL, as std::getenv returns for an unset variable; give a URL, or use client::from_env";

    etcd::error endpoint_error_;
};
