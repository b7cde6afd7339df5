// --- The v3 API ---

/// A value as an argument: whatever converts to std::string_view, or contiguous bytes such as a std::vector<std::uint8_t>
/// or a std::span<const std::byte>. It borrows them.
class bytes_view {
public:
    bytes_view() noexcept = default;
    template <class Text, std::enable_if_t<std::is_convertible_v<const Text&, std::string_view>, int> = 0>
    bytes_view(const Text& text) : bytes_(text)
    {
    }
    template <class Range, class Byte = decltype(*std::data(std::declval<const Range&>())),
              std::enable_if_t<sizeof(Byte) == 1 && !std::is_convertible_v<const Range&, std::string_view>, int> = 0>
    bytes_view(const Range& range) : bytes_(reinterpret_cast<const char*>(std::data(range)), std::size(range))
    {
    }

    const char* data() const noexcept { return bytes_.data(); }
    std::size_t size() const noexcept { return bytes_.size(); }

private:
    std::string_view bytes_;
};

/// The keys that a comparison or a permission covers.
class key_range {
public:
    /// Only this key.
    static key_range single(std::string_view key) { return {key, {}, false}; }
    /// All keys that begin with `key`.
    static key_range prefix(std::string_view key) { return {key, {}, true}; }
    /// This key and all greater ones.
    static key_range from_key(std::string_view key) { return {key, std::string_view("\0", 1), false}; }
    /// The keys from `key` up to but excluding `range_end`.
    static key_range between(std::string_view key, std::string_view range_end) { return {key, range_end, false}; }

private:
    friend class client;
    friend class txn;

    key_range(std::string_view key, std::string_view end, bool is_prefix) : key_(key), end_(end), is_prefix_(is_prefix) {}

    const char* end_data() const noexcept { return end_.empty() ? nullptr : end_.data(); }
    std::size_t end_size() const noexcept { return is_prefix_ ? ETCD_PREFIX : end_.size(); }

    std::string key_;
    std::string end_;
    bool is_prefix_;
};
