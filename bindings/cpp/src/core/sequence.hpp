// --- Loops over the results of repeated calls ---

namespace detail {

struct sequence_end {
};

/// A single-pass iterator. Source::next makes the call, Source::is_end recognizes a result that ends the loop unseen, and
/// Source::is_final an error that is its last element.
template <class Source>
class sequence_iterator {
public:
    using value_type = result<typename Source::element>;
    using difference_type = std::ptrdiff_t;

    sequence_iterator(typename Source::parent* source, const etcd_context* context)
        : source_(source), context_(context), current_(Source::next(source, context)), has_ended_(Source::is_end(current_))
    {
    }

    value_type& operator*() const noexcept { return current_; }
    sequence_iterator& operator++()
    {
        has_ended_ = !current_ && Source::is_final(current_.error());
        if (!has_ended_) *this = sequence_iterator(source_, context_);
        return *this;
    }
    void operator++(int) { ++*this; }

    bool operator==(sequence_end) const noexcept { return has_ended_; }
    bool operator!=(sequence_end) const noexcept { return !has_ended_; }
    // A range of C++20 needs both orders, and a compiler does not reverse an == that has a matching !=.
    friend bool operator==(sequence_end, const sequence_iterator& iterator) noexcept { return iterator.has_ended_; }
    friend bool operator!=(sequence_end, const sequence_iterator& iterator) noexcept { return !iterator.has_ended_; }

private:
    typename Source::parent* source_;
    const etcd_context* context_;
    mutable value_type current_;
    bool has_ended_;
};

/// Owns its context, because a temporary in the head of a range-based for is destroyed before the first round.
template <class Source>
class sequence {
public:
    sequence(typename Source::parent* source, const context& limit)
        : source_(source), context_(limit.get() == nullptr ? context() : context::with_cancel(limit))
    {
    }

    sequence_iterator<Source> begin() const { return {source_, context_.get()}; }
    sequence_end end() const noexcept { return {}; }

private:
    typename Source::parent* source_;
    context context_;
};

} // namespace detail
