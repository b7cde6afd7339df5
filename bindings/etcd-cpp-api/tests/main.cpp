// Lists the tests, or runs the test or the program that is named. They are compiled as one file, because reading the headers is what
// takes the time.
#include "advice.hpp"
#include "clusters.hpp"
#include "connections.hpp"
#include "keys.hpp"
#include "leases.hpp"
#include "locks.hpp"
#include "outages.hpp"
#include "settings_variable.hpp"
#include "tasks.hpp"
#include "watches.hpp"

int main(int count, char** arguments)
{
    if (count == 1) {
        for (const auto& test : tests()) std::cout << test.first << '\n';
        return 0;
    }
    if (count == 4) {
        programs::run(arguments[1], {arguments[2], std::stoi(arguments[3])});
        return 0;
    }
    const auto found = tests().find(arguments[1]);
    if (found == tests().end()) return 2;
    alarm(120);
    found->second();
    return 0;
}
