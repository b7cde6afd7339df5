namespace detail {

struct page_source {
    using parent = etcd_kv_scan;
    using element = kv_response;
    static result<element> next(parent* source, const etcd_context* context)
    {
        return call_c<element>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next), source, context);
    }
    static bool is_end(const result<element>& page) { return page && page->empty(); }
    static bool is_final(const error&) noexcept { return true; }
};

} // namespace detail

/// Reads a range of any size page by page, at one revision. Use it from one thread at a time.
class kv_scan : public detail::owner<etcd_kv_scan> {
public:
    explicit kv_scan(etcd_kv_scan* adopted) noexcept : owner(adopted) {}

    /// Reads the next page. An empty page means the end. After an error, the next call goes on at the same key.
    result<kv_response> next(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next), get(), context);
    }
    future<kv_response> next_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next_async), get(), context);
    }

    /// A loop over the scan gives a result<kv_response> for each page. An error is the last element; another loop
    /// continues with the page that failed.
    detail::sequence_iterator<detail::page_source> begin() const { return {get(), nullptr}; }
    detail::sequence_end end() const noexcept { return {}; }
    /// The same loop, limited as a whole by a context.
    detail::sequence<detail::page_source> pages(const context& context) const& { return {get(), context}; }
    detail::sequence<detail::page_source> pages(const context& context) const&& = delete;
};
