// --- Clients ---

/// A client for one etcd cluster. It is thread-safe, so its calls are const. The destructor does not block: calls in
/// progress on other threads run to completion.
class client : public detail::owner<etcd_client> {
public:
    explicit client(etcd_client* adopted) noexcept : owner(adopted) {}

    /// Creates a client from a configuration, or with all defaults (etcd_client_new). Sends no request.
    static result<client> make(const config& config = etcd::config())
    {
        if (config.endpoint_error().get() != nullptr) return config.endpoint_error();
        const auto create = [&](auto... out) { return etcd_client_new(config.get(), out...); };
        const detail::refusal& refused = config.refused();
        if (refused.status != ETCD_OK && config.get() != nullptr) {
            // A setter returns only a status. Creating the client fails for the same reason, and supplies the message.
            auto made = detail::call<client>(refused.call, create);
            if (!made && made.error().status() == etcd::status(refused.status)) return made;
        }
        return detail::call<client>("etcd_client_new", create, config);
    }
    /// Creates a client with default settings for a comma-separated list of endpoints.
    static result<client> make(std::string_view endpoints) { return make(config().add_endpoint(endpoints)); }

#include "client/keys.inc"
#include "client/members.inc"
#include "client/auth.inc"
#include "client/endpoints.inc"

    // Closing.

    /// Ends all calls with status::closed, and waits until they have returned and the library's threads have exited.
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
    static etcd_permission number(permission permission) noexcept { return static_cast<etcd_permission>(permission); }

    static constexpr const char* key_has_nul = "key: it holds a NUL, which cannot be passed on";
    static constexpr const char* dir_has_nul = "dir: it holds a NUL, which cannot be passed on";
    static constexpr const char* url_has_nul = "URL: it holds a NUL, which cannot be passed on";
    static constexpr const char* id_has_nul = "member_id: it holds a NUL, which cannot be passed on";
    static constexpr const char* user_has_nul = "user: it holds a NUL, which cannot be passed on";
    static constexpr const char* password_has_nul = "password: it holds a NUL, which cannot be passed on";
    static constexpr const char* role_has_nul = "role: it holds a NUL, which cannot be passed on";
    static constexpr const char* kind_has_nul = "kind: it holds a NUL, which cannot be passed on";
};
