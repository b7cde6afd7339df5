namespace detail {

/// Keys or values in one buffer. They are copied, because a range may make each element only for a moment.
class joined_bytes {
public:
    void add(bytes_view bytes)
    {
        buffer_.append(std::string_view(bytes.data(), bytes.size()));
        lengths_.push_back(bytes.size());
    }

    std::size_t size() const noexcept { return lengths_.size(); }
    const std::size_t* lengths() const noexcept { return lengths_.data(); }
    std::vector<const char*> pointers() const
    {
        std::vector<const char*> all;
        all.reserve(size());
        const char* next = buffer_.data();
        for (const std::size_t length : lengths_) all.push_back(std::exchange(next, next + length));
        return all;
    }

private:
    std::string buffer_;
    std::vector<std::size_t> lengths_;
};

template <class Range>
using range_element = decltype(*std::begin(std::declval<Range&>()));

} // namespace detail

/// The keys of get_many: a list in braces, or a range of whatever converts to std::string_view. It copies them.
class key_list {
public:
    key_list(std::initializer_list<std::string_view> keys)
    {
        for (const std::string_view key : keys) keys_.add(key);
    }
    template <class Range, std::enable_if_t<std::is_convertible_v<detail::range_element<Range>, std::string_view>, int> = 0>
    key_list(Range&& keys)
    {
        for (auto&& key : keys) keys_.add(std::string_view(key));
    }

    std::size_t size() const noexcept { return keys_.size(); }

private:
    friend class kv_client;
    detail::joined_bytes keys_;
};

/// The keys and values of put_many: a list of pairs in braces, or a range of pairs such as a std::map. It copies them.
class key_value_list {
public:
    key_value_list(std::initializer_list<std::pair<std::string_view, bytes_view>> pairs)
    {
        for (const auto& [key, value] : pairs) add(key, value);
    }
    template <class Range, std::enable_if_t<std::tuple_size<std::decay_t<detail::range_element<Range>>>::value == 2, int> = 0>
    key_value_list(Range&& pairs)
    {
        for (const auto& [key, value] : pairs) add(key, value);
    }

    std::size_t size() const noexcept { return keys_.size(); }

private:
    friend class kv_client;

    void add(std::string_view key, bytes_view value)
    {
        keys_.add(key);
        values_.add(value);
    }

    detail::joined_bytes keys_;
    detail::joined_bytes values_;
};
