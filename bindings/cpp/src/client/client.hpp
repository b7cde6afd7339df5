// --- Clients ---

/// A client for one etcd cluster. It is thread-safe, so its calls are const. The destructor does not block: calls in
/// progress on other threads run to completion.
class client : public detail::owner<etcd_client> {
public:
    explicit client(etcd_client* adopted) noexcept : owner(adopted) {}

    /// Creates a client from a configuration, or with all defaults (etcd_client_new). Sends no request.
    static result<client> make(const config& config = etcd::config())
    {
        if (config.reason_.status() != etcd::status::ok) return config.reason_;
        const auto create = [&](auto... out) { return etcd_client_new(config.get(), out...); };
        return detail::call<client>("etcd_client_new", create, config);
    }
    /// Creates a client with default settings for a comma-separated list of endpoints.
    static result<client> make(std::string_view endpoints) { return make(config().add_endpoint(endpoints)); }
    /// The same for a C string. NULL, as from std::getenv, is an error.
    template <class Text, detail::if_c_string<Text> = 0>
    static result<client> make(Text endpoints)
    {
        return make(config().add_endpoint(endpoints));
    }
    /// Creates a client from etcdctl's variables and ETCD_ENDPOINTS. To add other settings, use config::from_env.
    static result<client> from_env() { return detail::call_c<client>(ETCD_CLIENT_HPP_NAMED(etcd_client_from_env)); }

    /// Replaces the user name and password. Sessions, locks and watchers go on. Sends nothing, so a wrong password shows
    /// in the next call.
    result<void> set_credentials(std::string_view username, std::string_view password) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_credentials), c(),
                                    detail::text(username, user_has_nul), detail::text(password, password_has_nul));
    }

    /// Replaces the token, or the user name and password. Call it before the old token expires. Sessions, locks and watchers
    /// go on. An empty token means no credentials.
    result<void> set_token(std::string_view token) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_token), c(), detail::text(token, token_has_nul));
    }

    /// Sets or replaces one of the headers, such as an authorization that is about to expire. Sessions, locks and watchers go
    /// on. An empty value removes the header.
    result<void> set_header(std::string_view name, std::string_view value) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_header), c(), detail::text(name, header_has_nul),
                                    detail::text(value, header_has_nul));
    }

#include "client/kv.inc"
#include "client/leases.inc"
#include "client/locks.inc"
#include "client/keys.inc"
#include "client/members.inc"
#include "client/auth.inc"
#include "client/endpoints.inc"
#include "client/maintenance.inc"

    // Closing.

    /// Ends all calls with status::closed, and waits until they have returned and the library's threads have exited.
    /// Revokes the leases of sessions, locks and registrations.
    result<void> close() const
    {
        return detail::call<void>("etcd_client_close", [&](auto... out) { return etcd_client_close(c(), 0, out...); });
    }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> close(duration time) const
    {
        return detail::call<void>("etcd_client_close", [&](auto... out) {
            return etcd_client_close(c(), time.milliseconds() > 1 ? time.milliseconds() : 1, out...);
        });
    }

    /// The C object. (get(key) reads a key.)
    using owner::get;

private:
    etcd_client* c() const noexcept { return owner::get(); }

    template <class Receive>
    result<void> probe(etcd_queue* queue, Receive&& receive, duration interval, const context& context) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, bool, error_view>, "the callback takes a bool and an etcd::error_view");
        const etcd_reachability_fn pass = [](void* kept, bool reachable, const etcd_error* reason) noexcept {
            detail::call_back([&] { (*static_cast<function*>(kept))(reachable, error_view(reason)); });
        };
        const auto callback = detail::call_of(receive, pass);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_on_reachability), c(), context, interval, queue,
                                    callback, new function(std::forward<Receive>(receive)), &detail::drop<function>);
    }

    static constexpr const char* key_has_nul = "key: it holds a NUL, which cannot be passed on";
    static constexpr const char* dir_has_nul = "dir: it holds a NUL, which cannot be passed on";
    static constexpr const char* url_has_nul = "URL: it holds a NUL, which cannot be passed on";
    static constexpr const char* id_has_nul = "member_id: it holds a NUL, which cannot be passed on";
    static constexpr const char* user_has_nul = "user: it holds a NUL, which cannot be passed on";
    static constexpr const char* password_has_nul = "password: it holds a NUL, which cannot be passed on";
    static constexpr const char* token_has_nul = "token: it holds a NUL, which cannot be passed on";
    static constexpr const char* header_has_nul = "header: it holds a NUL, which cannot be passed on";
    static constexpr const char* role_has_nul = "role: it holds a NUL, which cannot be passed on";
    static constexpr const char* path_has_nul = "path: it holds a NUL, which cannot be passed on";
    static constexpr const char* prefix_has_nul = "prefix: it holds a NUL, which cannot be passed on";
    static constexpr const char* kind_has_nul = "kind: it holds a NUL, which cannot be passed on";
};
