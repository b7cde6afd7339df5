namespace detail {

/// One deleter for all types, because the address of a function in a Windows DLL is not a compile-time constant.
struct freer {
    void operator()(etcd_client* object) const noexcept { etcd_client_free(object); }
    void operator()(etcd_config* object) const noexcept { etcd_config_free(object); }
    void operator()(etcd_context* object) const noexcept { etcd_context_free(object); }
    void operator()(etcd_create_in_order_options* object) const noexcept { etcd_create_in_order_options_free(object); }
    void operator()(etcd_delete_options* object) const noexcept { etcd_delete_options_free(object); }
    void operator()(etcd_error* object) const noexcept { etcd_error_free(object); }
    void operator()(etcd_future* object) const noexcept { etcd_future_free(object); }
    void operator()(etcd_get_options* object) const noexcept { etcd_get_options_free(object); }
    void operator()(etcd_members* object) const noexcept { etcd_members_free(object); }
    void operator()(etcd_response* object) const noexcept { etcd_response_free(object); }
    void operator()(etcd_server_version* object) const noexcept { etcd_server_version_free(object); }
    void operator()(etcd_set_options* object) const noexcept { etcd_set_options_free(object); }
    void operator()(etcd_strings* object) const noexcept { etcd_strings_free(object); }
    void operator()(etcd_watcher* object) const noexcept { etcd_watcher_free(object); }
    void operator()(etcd_watcher_options* object) const noexcept { etcd_watcher_options_free(object); }
    void operator()(char* text) const noexcept { etcd_string_free(text); }
    inline void operator()(etcd_queue* object) const noexcept;
};

/// The base of every owning class: a C pointer that the destructor frees.
template <class Type>
class owner {
public:
    using c_type = Type;

    /// Returns the C object and keeps ownership. NULL after a move or a release.
    Type* get() const noexcept { return pointer_.get(); }

    /// Transfers ownership of the C object to the caller.
    [[nodiscard]] Type* release() noexcept { return pointer_.release(); }

protected:
    owner() noexcept = default;
    explicit owner(Type* pointer) noexcept : pointer_(pointer) {}
    owner(owner&&) noexcept = default;
    owner& operator=(owner&&) noexcept = default;
    ~owner() = default;

    void adopt(Type* pointer) noexcept { pointer_.reset(pointer); }

private:
    std::unique_ptr<Type, freer> pointer_;
};

/// Handles a failed allocation in the C library like any other failed allocation in C++.
template <class Type>
Type* allocated(Type* pointer)
{
    if (pointer == nullptr) {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        throw std::bad_alloc();
#else
        std::terminate();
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

} // namespace detail
