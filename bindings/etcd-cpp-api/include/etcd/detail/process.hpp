// Tells a forked child from its parent. The child has none of the parent's threads, and a mutex that one of them held stays locked.
#pragma once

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

} // namespace detail
} // namespace etcdv3
