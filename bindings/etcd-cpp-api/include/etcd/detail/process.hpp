// Tells a forked child from its parent. The child has none of the parent's threads, and a mutex that one of them held stays locked.
#pragma once

#include <atomic>
#include <memory>

#ifndef _WIN32
#include <unistd.h>
#endif

namespace etcdv3 {
namespace detail {

/// The process in which an object was made.
class Birthplace {
public:
    bool is_inherited() const { return process_ != this_process(); }

private:
#ifdef _WIN32
    static long this_process() { return 0; }
#else
    static long this_process() { return getpid(); }
#endif

    long process_ = this_process();
};

/// The one object of a class with a member `birthplace`. It is never destroyed, because threads may use it while the process exits.
template <class Shared>
Shared& of_this_process()
{
    static std::atomic<Shared*> current{nullptr};
    Shared* shared = current.load();
    while (shared == nullptr || shared->birthplace.is_inherited()) {
        std::unique_ptr<Shared> fresh(new Shared);
        if (current.compare_exchange_strong(shared, fresh.get())) return *fresh.release();
    }
    return *shared;
}

} // namespace detail
} // namespace etcdv3
