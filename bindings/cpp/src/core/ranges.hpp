// --- Ranges over C collections ---

namespace detail {

/// An iterator over an indexed C collection. Like that of std::vector<bool>, it returns elements by value.
template <class Access>
class index_iterator {
public:
    using value_type = typename Access::element;
    using reference = value_type;
    using difference_type = std::ptrdiff_t;
    using iterator_category = std::random_access_iterator_tag;

    class pointer {
    public:
        explicit pointer(value_type element) noexcept : element_(element) {}
        const value_type* operator->() const noexcept { return &element_; }

    private:
        value_type element_;
    };

    index_iterator() noexcept = default;
    index_iterator(const typename Access::parent* parent, std::size_t index) noexcept
        : parent_(parent), index_(static_cast<difference_type>(index))
    {
    }

    reference operator*() const noexcept { return Access::at(parent_, static_cast<std::size_t>(index_)); }
    pointer operator->() const noexcept { return pointer(**this); }
    reference operator[](difference_type offset) const noexcept { return *(*this + offset); }

    index_iterator& operator++() noexcept { return *this += 1; }
    index_iterator& operator--() noexcept { return *this -= 1; }
    index_iterator operator++(int) noexcept
    {
        const index_iterator before = *this;
        ++*this;
        return before;
    }
    index_iterator operator--(int) noexcept
    {
        const index_iterator before = *this;
        --*this;
        return before;
    }
    index_iterator& operator+=(difference_type offset) noexcept
    {
        index_ += offset;
        return *this;
    }
    index_iterator& operator-=(difference_type offset) noexcept { return *this += -offset; }

    friend index_iterator operator+(index_iterator from, difference_type offset) noexcept { return from += offset; }
    friend index_iterator operator+(difference_type offset, index_iterator from) noexcept { return from += offset; }
    friend index_iterator operator-(index_iterator from, difference_type offset) noexcept { return from -= offset; }
    friend difference_type operator-(index_iterator to, index_iterator from) noexcept { return to.index_ - from.index_; }
    friend bool operator==(index_iterator left, index_iterator right) noexcept { return left.index_ == right.index_; }
    friend bool operator!=(index_iterator left, index_iterator right) noexcept { return left.index_ != right.index_; }
    friend bool operator<(index_iterator left, index_iterator right) noexcept { return left.index_ < right.index_; }
    friend bool operator>(index_iterator left, index_iterator right) noexcept { return left.index_ > right.index_; }
    friend bool operator<=(index_iterator left, index_iterator right) noexcept { return left.index_ <= right.index_; }
    friend bool operator>=(index_iterator left, index_iterator right) noexcept { return left.index_ >= right.index_; }

private:
    const typename Access::parent* parent_ = nullptr;
    difference_type index_ = 0;
};

/// The range interface for a class whose get() returns an indexed C collection.
template <class Self, class Access>
class indexed {
public:
    using value_type = typename Access::element;
    using const_iterator = index_iterator<Access>;
    using iterator = const_iterator;

    std::size_t size() const noexcept { return Access::size(parent()); }
    bool empty() const noexcept { return size() == 0; }
    const_iterator begin() const noexcept { return const_iterator(parent(), 0); }
    const_iterator end() const noexcept { return const_iterator(parent(), size()); }

protected:
    const typename Access::parent* parent() const noexcept { return static_cast<const Self*>(this)->get(); }
};

/// A range over a borrowed C collection.
template <class Access>
class borrowed_range : public indexed<borrowed_range<Access>, Access> {
public:
    explicit borrowed_range(const typename Access::parent* borrowed) noexcept : parent_(borrowed) {}

    const typename Access::parent* get() const noexcept { return parent_; }
    /// The element at the index, which must be below size().
    typename Access::element operator[](std::size_t index) const noexcept { return Access::at(parent_, index); }
    typename Access::element front() const noexcept { return (*this)[0]; }

private:
    const typename Access::parent* parent_;
};

/// A range over a C collection that it owns.
template <class Access>
class owned_range : public owner<typename Access::parent>, public indexed<owned_range<Access>, Access> {
public:
    explicit owned_range(typename Access::parent* adopted) noexcept : owner<typename Access::parent>(adopted) {}

    /// The element at the index. Past the end it is empty: "", 0 or absent.
    typename Access::element operator[](std::size_t index) const& noexcept { return Access::at(this->get(), index); }
    typename Access::element operator[](std::size_t index) const&& = delete;
    typename Access::element front() const& noexcept { return (*this)[0]; }
    typename Access::element front() const&& = delete;
};

struct strings_access {
    using parent = etcd_strings;
    using element = std::string_view;
    static std::size_t size(const parent* strings) noexcept { return etcd_strings_len(strings); }
    static element at(const parent* strings, std::size_t index) noexcept { return view_of(etcd_strings_get(strings, index)); }
};

} // namespace detail
