// Lists the tests, or runs the one that is named. They are compiled as one file, because reading the headers is what takes the time.
#include "clusters.hpp"
#include "connections.hpp"
#include "keys.hpp"
#include "leases.hpp"
#include "locks.hpp"
#include "tasks.hpp"
#include "watches.hpp"

int main(int count, char** arguments)
{
    if (count == 1) {
        for (const auto& test : tests()) std::cout << test.first << '\n';
        return 0;
    }
    const auto found = tests().find(arguments[1]);
    if (found == tests().end()) return 2;
    alarm(120);
    found->second();
    return 0;
}
