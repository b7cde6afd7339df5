// Unwinds in C++ and in two Rust libraries, and then uses etcd.
#include <cstdio>
#include <cstdlib>
#include <stdexcept>

extern "C" {
bool neighbour_catches_panic();
bool etcd_stand_in_catches_panic();
int use_etcd();
}

namespace {

bool catches_exception()
{
    try {
        throw std::runtime_error("on purpose");
    } catch (const std::runtime_error &) {
        return true;
    }
}

} // namespace

int main()
{
    if (catches_exception() && neighbour_catches_panic() && etcd_stand_in_catches_panic()) return use_etcd();
    std::puts("A panic or an exception was not caught.");
    return EXIT_FAILURE;
}
