/// Reads at one revision, and writes that wait for a commit, from kv_client::stm. It is for a program that runs the loop
/// of kv_client::transact itself, as in a coroutine: read, write and commit, and all that again while the commit fails
/// with status::condition. Commit also after a failed read: the commit reports it, or begins the next run.
///
/// Pass the same context to all its calls. Without one, they share the client's request timeout, measured from the
/// creation. put, remove and discard must not run at the same time as another of its functions.
class stm : public detail::options<etcd_kv_stm> {
public:
    explicit stm(etcd_kv_stm* adopted) noexcept : options(adopted) {}

    /// Reads one key, as the puts and removes of this run have left it. A missing key gives an empty response.
    result<kv_response> get(std::string_view key, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_get), *this, context, key.data(), key.size());
    }
    future<kv_response> get_async(std::string_view key, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_get_async), *this, context,
                                            key.data(), key.size());
    }

    /// Sets the value of a key at the commit, which also reports a mistake. The key keeps its lease, unless the options
    /// have a lease or a TTL.
    void put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) noexcept
    {
        // The C object records a failed call itself, but cannot know that the options were moved from.
        note("etcd_kv_stm_put", settings.refused().status, settings.refused().message);
        etcd_kv_stm_put(get(), key.data(), key.size(), value.data(), value.size(), settings.get());
    }

    /// Deletes a key at the commit, which also reports a mistake (etcd_kv_stm_delete).
    void remove(std::string_view key) noexcept { etcd_kv_stm_delete(get(), key.data(), key.size()); }

    /// Forgets the writes of this run, to give up. Returns true if the run has read a value that is not committed, as it
    /// can with config::combine_updates. Then commit before you act on that value, and run again after status::condition.
    [[nodiscard]] bool discard() noexcept { return etcd_kv_stm_discard(get()); }

    /// Applies the writes, if none of the keys that were read has changed. Otherwise it pauses, fails with
    /// status::condition, and leaves the STM empty for the next run. Any other result ends the STM.
    result<kv_response> commit(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_commit), *this, context);
    }
    future<kv_response> commit_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_commit_async), *this, context);
    }

    /// The C object. (get(key) reads a key.)
    etcd_kv_stm* get() const noexcept { return options::get(); }
};

namespace detail {

/// The result for a function that returns a value, void or a result.
template <class Returned>
struct as_result {
    static_assert(!std::is_same_v<Returned, error>, "to return an error, declare that the function returns an etcd::result");
    using type = result<Returned>;
};
template <class Value>
struct as_result<result<Value>> {
    using type = result<Value>;
};

template <class Function, class Argument>
using result_for = typename as_result<std::decay_t<std::invoke_result_t<Function&, Argument>>>::type;

} // namespace detail

/// One run of the function of kv_client::transact, which must not keep it or share it between threads. Its functions are
/// those of stm, with the context of the whole call.
class stm_run {
public:
    stm_run(const stm_run&) = delete;
    stm_run& operator=(const stm_run&) = delete;

    /// If it fails, return its error, or let value() throw it.
    result<kv_response> get(std::string_view key)
    {
        auto found = stm_.get(key, context_);
        if (found.error().status() == status::condition) is_outdated_ = true;
        return found;
    }
    void put(std::string_view key, bytes_view value, const kv_put_options& options = {}) noexcept
    {
        stm_.put(key, value, options);
    }
    void remove(std::string_view key) noexcept { stm_.remove(key); }

private:
    friend class kv_client;
    using maybe_value = std::optional<std::string>;

    stm_run(stm& changes, const context& limit) noexcept : stm_(changes), context_(limit) {}

    // The loop is here and not in etcd_kv_transact, so that no C frame lies between the function and its caller.
    template <class Function>
    static detail::result_for<Function, stm_run&> repeat(result<stm> made, Function& function, const context& limit)
    {
        if (!made) return made.error();
        for (;;) {
            stm_run run(*made, limit);
            auto returned = run.result_of(function);
            // The status alone would not do: the function's own calls can fail with status::condition too.
            if (!returned.has_value() && !run.is_outdated_ && !run.unconfirmed_ && !made->discard()) return returned;
            const auto committed = made->commit(limit);
#if ETCD_CLIENT_HPP_EXCEPTIONS
            if (committed && run.unconfirmed_) std::rethrow_exception(run.unconfirmed_);
#endif
            if (committed) return returned;
            if (committed.error().status() != status::condition) return committed.error();
        }
    }

    template <class Function>
    detail::result_for<Function, stm_run&> result_of(Function& function)
    {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        try {
#endif
            if constexpr (std::is_void_v<std::invoke_result_t<Function&, stm_run&>>) {
                function(*this);
                return {};
            } else {
                return function(*this);
            }
#if ETCD_CLIENT_HPP_EXCEPTIONS
        } catch (const exception& thrown) {
            if (!is_outdated_ && !postpone_exception()) throw;
            return thrown.error();
        } catch (...) {
            if (!postpone_exception()) throw;
            return error(ETCD_ERR_CANCELED, nullptr);
        }
#endif
    }

    /// Keeps the current exception, if a commit has to confirm the value on which the function has thrown it.
    bool postpone_exception() noexcept
    {
        // The cancellation of a thread has no exception_ptr, so it passes at once.
        if (stm_.discard()) unconfirmed_ = std::current_exception();
        return unconfirmed_ != nullptr;
    }

    /// Turns the function of kv_client::update into one for kv_client::transact.
    template <class Function>
    static auto updating(std::string_view key, Function& function) noexcept
    {
        static_assert(std::is_invocable_v<Function&, maybe_value>, "the function of update takes a std::optional<std::string>");
        return [key, &function](stm_run& run) -> result<maybe_value> {
            const auto found = run.get(key);
            if (!found) return found.error();
            // It has a name, because the function may return a view of it.
            maybe_value current = found->first_value();
            return run.store(key, function(std::move(current)));
        };
    }

    template <class Value>
    result<maybe_value> store(std::string_view key, Value value)
    {
        maybe_value stored(std::move(value));
        if (stored) put(key, *stored);
        else remove(key);
        return stored;
    }
    template <class Value>
    result<maybe_value> store(std::string_view key, result<Value> returned)
    {
        if (!returned.has_value()) return returned.error();
        return store(key, std::move(returned).value());
    }

    stm& stm_;
    const context& context_;
    bool is_outdated_ = false;
    std::exception_ptr unconfirmed_;
};
