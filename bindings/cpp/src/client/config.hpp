// --- Configuration ---

namespace detail {

/// Selects an overload for a pointer that may be NULL. With a `const char*`, a class that converts to both would be ambiguous.
template <class Text>
using if_c_string = std::enable_if_t<std::is_scalar_v<Text> && std::is_convertible_v<Text, const char*>, int>;

} // namespace detail

class client;

/// A client configuration. It records the first rejected setting, and client::make returns that error.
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
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_read_env(read.get(), flags.get(), &reason);
        read.noted("etcd_config_read_env", status, reason);
        return read;
    }

    /// Takes what was not set so far from those variables (etcd_config_fill_from_env). Call it after the setters.
    config& fill_from_env() &
    {
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_fill_from_env(get(), nullptr, &reason);
        return noted("etcd_config_fill_from_env", status, reason);
    }
    config&& fill_from_env() && { return std::move(fill_from_env()); }

    /// Sets a setting by its name, from text, as a configuration file has it: "request_timeout" and "3s" (etcd_config_set).
    config& set(std::string_view name, std::string_view value) &
    {
        const detail::text c_name(name, has_nul);
        if (c_name.refused().status != ETCD_OK) return refuse("etcd_config_set", c_name.refused());
        return set_as("etcd_config_set", c_name.c_str(), value);
    }
    config&& set(std::string_view name, std::string_view value) && { return std::move(set(name, value)); }

    /// The names that `set` takes.
    static result<strings> names() { return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_config_names)); }

    /// The settings that a client would have, as lines of "name = value", with defaults and without secrets.
    result<std::string> describe() const
    {
        if (reason_.status() != etcd::status::ok) return reason_;
        char* lines = nullptr;
        const auto described = detail::call<void>(
            "etcd_config_describe", [&](auto... out) { return etcd_config_describe(get(), &lines, out...); }, *this);
        if (!described) return described.error();
        const std::unique_ptr<char, detail::freer> owned(lines);
        return std::string(lines);
    }

#include "client/settings.inc"

    /// Adds an endpoint or a comma-separated list of endpoints. Default: http://127.0.0.1:2379.
    config& add_endpoint(std::string_view url) &
    {
        return pass("etcd_config_add_endpoint", etcd_config_add_endpoint, url).explain("endpoints", url);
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

    /// Credentials for Basic authentication over v2, or for the login over v3. If both are empty, there are none.
    config& credentials(std::string_view username, std::string_view password) &
    {
        return pass("etcd_config_set_credentials", etcd_config_set_credentials, username, password)
            .explain("username", username)
            .explain("password", password);
    }
    config&& credentials(std::string_view username, std::string_view password) &&
    {
        return std::move(credentials(username, password));
    }

    /// A token for the v3 API, in place of credentials. The client cannot renew it. An empty one means none.
    config& token(std::string_view text) &
    {
        return pass("etcd_config_set_token", etcd_config_set_token, text).explain("token", text);
    }
    config&& token(std::string_view text) && { return std::move(token(text)); }

    /// How the pinned endpoint is chosen.
    config& selection_mode(etcd::selection_mode mode) &
    {
        return noted("etcd_config_set_selection_mode",
                     etcd_config_set_selection_mode(get(), static_cast<etcd_selection_mode>(mode)));
    }
    config&& selection_mode(etcd::selection_mode mode) && { return std::move(selection_mode(mode)); }

    /// Keeps the client away from every server that reports another cluster id.
    config& cluster_id(std::uint64_t id) & { return noted("etcd_config_set_cluster_id", etcd_config_set_cluster_id(get(), id)); }
    config&& cluster_id(std::uint64_t id) && { return std::move(cluster_id(id)); }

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

    /// The PEM files of the client certificate and its key.
    config& client_cert_files(std::string_view certificate_path, std::string_view key_path) &
    {
        return pass("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files, certificate_path, key_path)
            .explain("cert_file", certificate_path)
            .explain("key_file", key_path);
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
                    path)
            .explain("cert_file", path);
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
        // By name, they are checked when the client is created, so key_password may follow.
        const char* const call = "etcd_config_set_client_cert_pem";
        return set_nonempty(call, "cert_pem", certificate).set_nonempty(call, "key_pem", key);
    }
    config&& client_cert_pem(std::string_view certificate, std::string_view key) &&
    {
        return std::move(client_cert_pem(certificate, key));
    }

private:
    friend class client;

    /// `call` is the function that an error names.
    config& set_as(const char* call, const char* name, std::string_view value)
    {
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_set(get(), name, value.empty() ? "" : value.data(), value.size(), &reason);
        return noted(call, status, reason);
    }

    /// Refuses an empty text as the typed setter does, because an empty file must not pass for a setting that is left out.
    config& set_nonempty(const char* call, const char* name, std::string_view value)
    {
        if (!value.empty()) return set_as(call, name, value);
        return refuse(call, {ETCD_ERR_INVALID_ARGUMENT, is_empty, nullptr});
    }

    /// A typed setter returns only a status. If the last one was the first to fail, etcd_config_set tells why.
    config& explain(const char* name, std::string_view value)
    {
        if (!awaits_reason_) return *this;
        config scratch;
        etcd_error* reason = nullptr;
        if (etcd_config_set(scratch.get(), name, value.empty() ? "" : value.data(), value.size(), &reason) != ETCD_OK) {
            reason_ = etcd::error(refused().status, reason, refused().call);
            awaits_reason_ = false;
        }
        return *this;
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

    /// Takes ownership of `reason`.
    config& noted(const char* call, etcd_status status, etcd_error* reason = nullptr)
    {
        const etcd::error failure(status, reason, call);
        const bool is_first = status != ETCD_OK && refused().status == ETCD_OK;
        if (is_first) reason_ = failure;
        awaits_reason_ = is_first && reason == nullptr;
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
        awaits_reason_ = false;
        note(call, refusal.status, refusal.message);
        return *this;
    }

    static constexpr const char* has_nul = "the text holds a NUL, which cannot be passed on";
    static constexpr const char* is_empty = "the text is empty; leave the call out, or use set(name, value), which takes it for none";
    static constexpr const char* endpoint_is_null =
        "endpoints: is NULL, as std::getenv returns for an unset variable; give a URL, or use client::from_env";

    etcd::error reason_;
    bool awaits_reason_ = false;
};
