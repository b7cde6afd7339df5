/// A list of strings. It records the first failure to add a string, and a call that receives the list returns that
/// error.
class strings : public detail::owner<etcd_strings>, public detail::indexed<strings, detail::strings_access> {
public:
    strings() : owner(detail::allocated(etcd_strings_new())) {}
    strings(std::initializer_list<std::string_view> texts) : strings()
    {
        for (const std::string_view text : texts) add(text);
    }
    explicit strings(etcd_strings* adopted) noexcept : owner(adopted) {}

    /// Creates a list from any range whose elements convert to std::string_view.
    template <class Range>
    static strings from(const Range& texts)
    {
        strings all;
        for (const auto& text : texts) all.add(text);
        return all;
    }

    strings& add(std::string_view text)
    {
        const detail::text copy(text, "strings: a string holds a NUL, which cannot be passed on");
        if (refusal_.status != ETCD_OK) return *this;
        refusal_ = copy.refused();
        if (refusal_.status != ETCD_OK) return *this;
        const etcd_status status = etcd_strings_add(get(), copy.c_str());
        if (status != ETCD_OK) refusal_ = {status, nullptr, "etcd_strings_add"};
        return *this;
    }

    /// The string at the index, which must be below size().
    std::string_view operator[](std::size_t index) const& noexcept { return strings_view(get())[index]; }
    std::string_view operator[](std::size_t index) const&& = delete;
    std::string_view front() const& noexcept { return (*this)[0]; }
    std::string_view front() const&& = delete;

    const detail::refusal& refused() const noexcept { return refusal_; }

private:
    detail::refusal refusal_;
};
