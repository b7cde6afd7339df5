namespace detail {

/// One deleter for all types, because the address of a function in a Windows DLL is not a compile-time constant.
struct freer {
    void operator()(etcd_alarms* object) const noexcept { etcd_alarms_free(object); }
    void operator()(etcd_client* object) const noexcept { etcd_client_free(object); }
    void operator()(etcd_config* object) const noexcept { etcd_config_free(object); }
    void operator()(etcd_context* object) const noexcept { etcd_context_free(object); }
    void operator()(etcd_create_in_order_options* object) const noexcept { etcd_create_in_order_options_free(object); }
    void operator()(etcd_delete_options* object) const noexcept { etcd_delete_options_free(object); }
    void operator()(etcd_error* object) const noexcept { etcd_error_free(object); }
    void operator()(etcd_future* object) const noexcept { etcd_future_free(object); }
    void operator()(etcd_get_options* object) const noexcept { etcd_get_options_free(object); }
    void operator()(etcd_kv_delete_options* object) const noexcept { etcd_kv_delete_options_free(object); }
    void operator()(etcd_kv_events* object) const noexcept { etcd_kv_events_free(object); }
    void operator()(etcd_kv_get_options* object) const noexcept { etcd_kv_get_options_free(object); }
    void operator()(etcd_kv_put_options* object) const noexcept { etcd_kv_put_options_free(object); }
    void operator()(etcd_kv_response* object) const noexcept { etcd_kv_response_free(object); }
    void operator()(etcd_kv_scan* object) const noexcept { etcd_kv_scan_free(object); }
    void operator()(etcd_kv_stm* object) const noexcept { etcd_kv_stm_free(object); }
    void operator()(etcd_kv_txn* object) const noexcept { etcd_kv_txn_free(object); }
    void operator()(etcd_kv_watcher* object) const noexcept { etcd_kv_watcher_free(object); }
    void operator()(etcd_kv_watcher_options* object) const noexcept { etcd_kv_watcher_options_free(object); }
    void operator()(etcd_lease_info* object) const noexcept { etcd_lease_info_free(object); }
    void operator()(etcd_leases* object) const noexcept { etcd_leases_free(object); }
    void operator()(etcd_member_status* object) const noexcept { etcd_member_status_free(object); }
    void operator()(etcd_members* object) const noexcept { etcd_members_free(object); }
    void operator()(etcd_mirror* object) const noexcept { etcd_mirror_free(object); }
    void operator()(etcd_ranges* object) const noexcept { etcd_ranges_free(object); }
    void operator()(etcd_registration* object) const noexcept { etcd_registration_free(object); }
    void operator()(etcd_response* object) const noexcept { etcd_response_free(object); }
    void operator()(etcd_server_version* object) const noexcept { etcd_server_version_free(object); }
    void operator()(etcd_session* object) const noexcept { etcd_session_free(object); }
    void operator()(etcd_set_options* object) const noexcept { etcd_set_options_free(object); }
    void operator()(etcd_strings* object) const noexcept { etcd_strings_free(object); }
    void operator()(etcd_watcher* object) const noexcept { etcd_watcher_free(object); }
    void operator()(etcd_watcher_options* object) const noexcept { etcd_watcher_options_free(object); }
    void operator()(char* text) const noexcept { etcd_string_free(text); }
    inline void operator()(etcd_lock* object) const noexcept;
    inline void operator()(etcd_queue* object) const noexcept;
};

/// The base of every owning class: a C pointer that the destructor frees. A std::unique_ptr of each type would slow
/// down the compilation of every program.
template <class Type>
class owner {
public:
    using c_type = Type;

    /// Returns the C object and keeps ownership. NULL after a move or a release.
    Type* get() const noexcept { return pointer_; }

    /// Transfers ownership of the C object to the caller.
    [[nodiscard]] Type* release() noexcept { return std::exchange(pointer_, nullptr); }

protected:
    owner() noexcept = default;
    explicit owner(Type* pointer) noexcept : pointer_(pointer) {}
    owner(owner&& other) noexcept : pointer_(other.release()) {}
    owner& operator=(owner&& other) noexcept
    {
        adopt(other.release());
        return *this;
    }
    ~owner() { adopt(nullptr); }

    void adopt(Type* pointer) noexcept
    {
        Type* const old = std::exchange(pointer_, pointer);
        if (old != nullptr) freer()(old);
    }

private:
    Type* pointer_ = nullptr;
};

/// Stands for a throw where there are no exceptions, since std::terminate alone gives no reason.
[[noreturn]] inline void terminate_with(const char* what, const char* why) noexcept
{
    std::fprintf(stderr, "etcd: %s: %s\n", what, why);
    std::terminate();
}

/// Handles a failed allocation in the C library like any other failed allocation in C++.
template <class Type>
Type* allocated(Type* pointer)
{
    if (pointer == nullptr) {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        throw std::bad_alloc();
#else
        terminate_with("an object could not be created", "out of memory");
#endif
    }
    return pointer;
}

inline std::string_view view_of(const char* text) noexcept
{
    return text == nullptr ? std::string_view("") : std::string_view(text);
}

inline std::string_view view_of(const char* text, std::size_t length) noexcept
{
    return text == nullptr ? std::string_view("") : std::string_view(text, length);
}

/// Calls an accessor that returns bytes, and their number through its last parameter.
template <class Accessor, class... Arguments>
std::string_view read_bytes(Accessor* accessor, Arguments... arguments) noexcept
{
    std::size_t length = 0;
    const char* const data = accessor(arguments..., &length);
    return view_of(data, length);
}

/// The reason why an argument or option is invalid. The strings are static.
struct refusal {
    etcd_status status = ETCD_OK;
    const char* message = nullptr;
    const char* call = nullptr;
};

/// A NUL-terminated string for C. Rejects an embedded NUL, at which C would silently truncate it.
class text {
public:
    text(std::string_view bytes, const char* if_one_is_nul)
    {
        if (bytes.find('\0') != std::string_view::npos) {
            refusal_ = {ETCD_ERR_INVALID_ARGUMENT, if_one_is_nul, nullptr};
            return;
        }
        if (bytes.size() < sizeof short_) {
            if (!bytes.empty()) std::memcpy(short_, bytes.data(), bytes.size());
            short_[bytes.size()] = '\0';
        } else {
            long_.assign(bytes);
            c_str_ = long_.c_str();
        }
    }
    text(const text&) = delete;
    text& operator=(const text&) = delete;

    const char* c_str() const noexcept { return c_str_; }
    const refusal& refused() const noexcept { return refusal_; }

private:
    char short_[256] = {'\0'};
    std::string long_;
    const char* c_str_ = short_;
    refusal refusal_;
};

/// A text that is passed as NULL if it is empty.
class optional_text : public text {
public:
    using text::text;

    const char* c_str() const noexcept { return *text::c_str() == '\0' ? nullptr : text::c_str(); }
};

} // namespace detail
