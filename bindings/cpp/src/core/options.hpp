// --- Options: pass them as temporaries, or reuse them for many calls ---

namespace detail {

inline void make(etcd_get_options*& options) { options = allocated(etcd_get_options_new()); }
inline void make(etcd_set_options*& options) { options = allocated(etcd_set_options_new()); }
inline void make(etcd_delete_options*& options) { options = allocated(etcd_delete_options_new()); }
inline void make(etcd_create_in_order_options*& options) { options = allocated(etcd_create_in_order_options_new()); }
inline void make(etcd_watcher_options*& options) { options = allocated(etcd_watcher_options_new()); }
inline void make(etcd_kv_get_options*& options) { options = etcd_kv_get_options_new(); }
inline void make(etcd_kv_put_options*& options) { options = etcd_kv_put_options_new(); }
inline void make(etcd_kv_delete_options*& options) { options = etcd_kv_delete_options_new(); }
inline void make(etcd_kv_watcher_options*& options) { options = etcd_kv_watcher_options_new(); }

/// Options that are allocated by the first setter, and record the first rejected setting. Moved-from or released
/// options are also rejected, because C would treat them as options without a condition.
template <class Type>
class options : public owner<Type> {
public:
    const refusal& refused() const noexcept { return refusal_; }

    /// Transfers ownership of the C object to the caller. NULL if nothing was set.
    [[nodiscard]] Type* release() noexcept
    {
        refusal_ = gone();
        return owner<Type>::release();
    }

protected:
    options() noexcept = default;
    explicit options(Type* adopted) noexcept : owner<Type>(adopted) {}
    options(options&& other) noexcept : owner<Type>(std::move(other)), refusal_(std::exchange(other.refusal_, gone())) {}
    options& operator=(options&& other) noexcept
    {
        // Read before the source is marked as moved-from, because this may be a self-assignment.
        const refusal taken = std::exchange(other.refusal_, gone());
        owner<Type>::operator=(std::move(other));
        refusal_ = taken;
        return *this;
    }
    ~options() = default;

    Type* made()
    {
        if (this->get() == nullptr) {
            Type* fresh = nullptr;
            make(fresh);
            this->adopt(fresh);
        }
        return this->get();
    }
    void note(const char* call, etcd_status status, const char* message = nullptr) noexcept
    {
        if (status != ETCD_OK && refusal_.status == ETCD_OK) refusal_ = {status, message, call};
    }
    void note_invalid(const char* call, const char* if_invalid, etcd_status status) noexcept
    {
        note(call, status, status == ETCD_ERR_INVALID_ARGUMENT ? if_invalid : nullptr);
    }

private:
    static refusal gone() noexcept { return {ETCD_ERR_INVALID_ARGUMENT, "the options were moved or given away", nullptr}; }

    refusal refusal_;
};

inline int flag(bool on) noexcept
{
    return on ? 1 : 0;
}

} // namespace detail
